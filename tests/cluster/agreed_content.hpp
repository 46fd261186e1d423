/// @file Defines `agreed_content`: what a simulated group has agreed on, and so what each of its databases has to hold after each entry.
///
/// Whoever applies an entry first settles it for all. The content after it is computed here from the batches alone, in a map, and kept
/// as a digest, so that any snapshot of any node at any time can be compared: with one that has applied the same and nothing else.
#pragma once

#include <phantomdb/codec/engine.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/mvcc/staging/merger.hpp>
#include <phantomdb/raft/entry.hpp>
#include <phantomdb/sim/random.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/write_batch.hpp>
#include <phantomdb/testing/simulation/node_surroundings.hpp>

#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::test {

/// What must not be has happened; says what.
using testing::violation;

/// Keys of the simulated databases: a table's begin with its number, as all keys do that a store sends to an engine.
enum class table : std::uint32_t { accounts = 20'001, lists, registers, scratch, told };

inline std::string key_of(table in, std::uint64_t row) {
    std::string key;
    for (int shift = 24; shift >= 0; shift -= 8)
        key.push_back(static_cast<char>(static_cast<std::uint32_t>(in) >> shift));
    for (int shift = 24; shift >= 0; shift -= 8) key.push_back(static_cast<char>(row >> shift));
    return key;
}
/// The first key behind a table.
inline std::string end_of(table in) {
    return key_of(static_cast<table>(static_cast<std::uint32_t>(in) + 1), 0).substr(0, 4);
}

/// Stores add to the records of engines, and the model applies a staged commit all at once.
inline bool is_outside_model(std::string_view key) {
    return codec::object_of_engine_record(key) || storage::object_of(key) == mvcc::staged_commits_id;
}

/// Of a content: equal for equal ones.
class content_digest {
public:
    void put(std::string_view key, std::string_view value) { sum_ += of(key, value); }
    void take(std::string_view key, std::string_view value) { sum_ -= of(key, value); }
    friend bool operator==(content_digest, content_digest) = default;

private:
    static std::uint64_t of(std::string_view key, std::string_view value) {
        return is_outside_model(key) ? 0 : sim::mix(codec::hash64(key), codec::hash64(value));
    }
    std::uint64_t sum_ = 0;
};

class agreed_content {
public:
    /// `total`: what all accounts hold together, once there are any.
    explicit agreed_content(std::int64_t total) : total_(total) { after_.emplace_back(); }

    raft::log_index last() const { return entries_.empty() ? first_ : entries_.rbegin()->first; }
    std::uint64_t staged_commits() const { return staged_commits_; }
    bool has_tables() const { return has_tables_; }

    /// Some node is about to apply `e`, having applied all before it.
    void settle(raft::entry const& e, raft::node_id by) {
        auto const found = entries_.find(e.index);
        if (found != entries_.end()) {
            if (found->second == e) return;
            throw violation("node " + std::to_string(by) + " applies another entry at " + std::to_string(e.index) +
                            " than was applied before");
        }
        if (e.index != last() + 1)
            throw violation("node " + std::to_string(by) + " applies " + std::to_string(e.index) + " after " +
                            std::to_string(last()));
        entries_.emplace(e.index, e);
        if (e.kind == raft::entry_kind::command && !e.data.empty()) apply(visible_writes(e.data.view()), e.index);
        after_.push_back(digest_);
    }

    /// The number under which a client was told of a commit, where it is in the log.
    std::optional<raft::log_index> place_of(std::uint64_t number) const {
        auto const found = told_.find(number);
        return found == told_.end() ? std::nullopt : std::optional(found->second);
    }

    /// Holds a snapshot that says to be as of `index` against what was agreed on.
    template <class Snapshot>
    void compare(Snapshot const& snapshot, std::string const& whose) const {
        raft::log_index const index = snapshot.lsn();
        content_digest found;
        auto cursor = snapshot.cursor();
        for (cursor.seek({}); cursor.valid(); cursor.next()) found.put(cursor.key(), cursor.value());
        if (index <= last() && found == after(index)) return;
        std::string said = whose + " holds something else than was agreed on up to " + std::to_string(index);
        for (raft::log_index i = last(); i >= first_; --i) {
            if (found == after(i)) throw violation(said + ", but what was agreed on up to " + std::to_string(i));
        }
        throw violation(said + difference(snapshot, index));
    }

    /// The same for a store that has all keys for which `must_have` holds, and may have those for which `may_have` does.
    template <class Snapshot, class Must, class May>
    void compare_part(Snapshot const& snapshot, std::string const& whose, Must must_have, May may_have) const {
        std::string const wrong = difference(snapshot, snapshot.lsn(), must_have, may_have);
        if (wrong.empty()) return;
        throw violation(whose + " holds something else than its shards up to " + std::to_string(snapshot.lsn()) +
                        wrong);
    }

private:
    using key_filter = std::function<bool(std::string_view)>;
    static bool any_key(std::string_view) { return true; }

    template <class Snapshot>
    std::string difference(Snapshot const& snapshot, raft::log_index index, key_filter const& must_have = any_key,
                           key_filter const& may_have = any_key) const {
        agreed_content then(total_);
        for (auto const& [at, e] : entries_) {
            if (at <= index) then.settle(e, raft::nobody);
        }
        std::string said;
        std::size_t shown = 0;
        auto const show = [&](std::string_view key, char const* how) {
            if (is_outside_model(key) || ++shown > 5) return;
            said += "; ";
            for (unsigned char const byte : key)
                said += "0123456789abcdef"[byte >> 4], said += "0123456789abcdef"[byte & 15];
            said += how;
        };
        auto cursor = snapshot.cursor();
        for (cursor.seek({}); cursor.valid(); cursor.next()) {
            auto const at = then.content_.find(cursor.key());
            if (at == then.content_.end() || !may_have(cursor.key())) {
                show(cursor.key(), " should not be there");
            } else {
                if (at->second != cursor.value()) show(cursor.key(), " has another value");
                then.content_.erase(at);
            }
        }
        for (auto const& [key, value] : then.content_) {
            if (must_have(key)) show(key, " is missing");
        }
        return said;
    }

    static constexpr raft::log_index first_ = 1;  // stands for an empty database

    content_digest after(raft::log_index index) const {
        return index < first_ ? content_digest{} : after_[index - first_];
    }

    /// The writes of a staged commit take effect with its commit record, and merges change nothing.
    std::string visible_writes(std::string_view command) {
        namespace staging = mvcc::staging;
        auto const batch = storage::write_batch::from_bytes(std::string(command));
        staging::batch_role const role = staging::role_of(batch);
        if (role == staging::batch_role::ordinary) return batch.bytes();
        std::string& writes = staged_[std::string(batch.first_key().substr(staging::id_offset, 8))];
        if (role == staging::batch_role::invisible) {
            writes += staging::writes_in_part(batch).bytes();
            return {};
        }
        ++staged_commits_;
        return batch.bytes() + writes;
    }

    void apply(std::string bytes, raft::log_index index) {
        auto const accounts = key_of(table::accounts, 0).substr(0, 4), told = key_of(table::told, 0).substr(0, 4);
        auto const take = [&](auto at) {
            digest_.take(at->first, at->second);
            if (at->first.starts_with(accounts)) sum_ -= std::atoll(at->second.c_str());
            return content_.erase(at);
        };
        auto const erase = [&](std::string_view key) {
            if (auto const at = content_.find(key); at != content_.end()) take(at);
        };
        storage::write_batch::from_bytes(std::move(bytes))
            .for_each(
                [&](std::string_view key, std::string_view value) {
                    erase(key);
                    digest_.put(key, value);
                    content_.emplace(key, value);
                    if (key.starts_with(accounts)) sum_ += std::atoll(std::string(value).c_str()), has_tables_ = true;
                    if (key.starts_with(told)) {
                        std::uint64_t number = 0;
                        for (unsigned char const byte : key.substr(4)) number = number << 8 | byte;
                        if (!told_.emplace(number, index).second)
                            throw violation("transaction " + std::to_string(number) + " is committed twice");
                    }
                },
                erase,
                [&](std::string_view from, std::string_view to) {
                    for (auto at = content_.lower_bound(from); at != content_.end() && (to.empty() || at->first < to);)
                        at = take(at);
                });
        if (has_tables_ && sum_ != total_)
            throw violation("the accounts hold " + std::to_string(sum_) + " after " + std::to_string(index));
    }

    std::int64_t total_, sum_ = 0;
    bool has_tables_ = false;
    std::map<raft::log_index, raft::entry> entries_;
    std::map<std::string, std::string, std::less<>> content_;  // after the last of them
    std::map<std::uint64_t, raft::log_index> told_;
    std::map<std::string, std::string> staged_;
    std::uint64_t staged_commits_ = 0;
    content_digest digest_;
    std::vector<content_digest> after_;
};

}  // namespace phantomdb::test
