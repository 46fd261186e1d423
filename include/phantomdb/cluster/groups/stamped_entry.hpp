/// @file Defines `stamped_entry`: a log entry that waits for the commit time of its change feed records.
#pragma once

#include <phantomdb/cluster/groups/commit_record.hpp>
#include <phantomdb/mvcc/feed_records.hpp>
#include <phantomdb/mvcc/staging/records.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// Such an entry ends with a put of the clock record. Its first clock record has the placeholder of all its times.
/// That is `unstamped`, unless the transaction began its commit before the cluster had groups.
class stamped_entry {
public:
    /// Returns nothing for any other entry, usually in constant time.
    static std::optional<stamped_entry> of(std::string_view payload) {
        static std::string const clock_put = [] {
            storage::write_batch batch;
            batch.put(clock_key(), big_endian(0));
            return batch.bytes().substr(0, batch.bytes().size() - time_bytes);
        }();
        if (!payload.substr(0, payload.size() - std::min(payload.size(), time_bytes)).ends_with(clock_put))
            return std::nullopt;
        stamped_entry entry(storage::write_batch::from_bytes(std::string(payload)));
        if (entry.clocks_.empty()) return std::nullopt;
        return entry;
    }

    /// Returns the commit time if the entry is the outcome of a commit in several groups.
    std::optional<group_time> decided_time() const { return decided_time_; }
    bool is_staged() const { return mvcc::staging::role_of(batch_) == mvcc::staging::batch_role::commit_record; }

    /// The clock record gets the entry's time, because outcomes are not logged in the order of their commit times.
    std::string_view stamp(group_time commit_time, group_time entry_time) {
        std::string const commit_bytes = big_endian(commit_time), entry_bytes = big_endian(entry_time);
        for (std::size_t const offset : places_) batch_.overwrite(offset, commit_bytes);
        for (std::size_t const offset : clocks_) batch_.overwrite(offset, entry_bytes);
        return batch_.bytes();
    }

private:
    static constexpr std::size_t time_bytes = sizeof(mvcc::commit_time);

    static std::string clock_key() { return mvcc::feed_prefix(0, mvcc::feed_part::clock); }

    /// Returns the bytes of a put that begin with a commit time, if it has any.
    static std::string_view time_in(std::string_view key, std::string_view value) {
        static std::string const staged_record = mvcc::staging::key_of(mvcc::staging::key_kind::record);
        if (mvcc::is_keyed_by_time(key)) return key.substr(mvcc::feed_prefix_bytes);
        bool const is_version = mvcc::is_feed_key(key) && key.size() >= mvcc::feed_prefix_bytes &&
                                key[mvcc::feed_prefix_bytes - 1] == static_cast<char>(mvcc::feed_part::versions);
        return is_version || key.starts_with(staged_record) ? value : std::string_view();
    }

    explicit stamped_entry(storage::write_batch batch) : batch_(std::move(batch)) {
        std::string_view const bytes = batch_.bytes();
        std::string const clock = clock_key();
        auto const on_put = [&](std::string_view key, std::string_view value) {
            auto const offset_of = [&](std::string_view part) {
                return static_cast<std::size_t>(part.data() - bytes.data());
            };
            if (key == clock) clocks_.push_back(offset_of(value));
            if (has_kind(key, group_key_kind::commit_record)) decided_time_ = commit_record::from_bytes(value).time;
            if (auto const time = time_in(key, value); time.size() >= time_bytes) places_.push_back(offset_of(time));
        };
        batch_.for_each(on_put, [](std::string_view) {}, [](std::string_view, std::string_view) {});
        if (clocks_.empty()) return;
        std::string_view const placeholder = bytes.substr(clocks_.front(), time_bytes);
        std::erase_if(places_, [&](std::size_t offset) { return bytes.substr(offset, time_bytes) != placeholder; });
    }

    storage::write_batch batch_;
    std::vector<std::size_t> places_, clocks_;  // These are offsets in the batch.
    std::optional<group_time> decided_time_;
};

}  // namespace phantomdb::cluster
