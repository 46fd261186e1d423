/// @file Defines increments, which hold what has changed since an earlier image, and `image_chain`, which reads them as one image.
///
/// An increment is an image file (image.hpp) of format 2 with these entries:
///
///     empty key   u64 entries · u32 checksum, as a full image would have them · path of the base, relative to the increment's folder
///     others      '+' · the new value; or nothing, for a key that is gone
///
/// Changes are found by comparing with the base, so the store tracks nothing and any image can be a base.
#pragma once

#include <phantomdb/env/paths.hpp>
#include <phantomdb/storage/image.hpp>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace phantomdb::storage {

/// An image, or an increment merged with all that it rests on. Not thread-safe. Holds one block of each file.
template <env::environment Environment>
class image_chain {
public:
    static constexpr std::size_t most_files = 500;

    /// Throws as `image_reader`; undefined_file for a base that is missing.
    image_chain(Environment& environment, std::string const& path, key_source const* key = nullptr) : path_(path) {
        for (std::string file = path; !file.empty();) file = open(environment, file, key);
        facts_ = {lsn(), 0, codec::crc32c(detail::image_header(lsn())), 0};
        for (std::size_t age = 0; age < links_.size(); ++age) advance(age);
    }

    lsn_type lsn() const { return links_.front().reader.lsn(); }
    std::size_t files() const { return links_.size(); }

    /// The next entry in the order of keys, borrowed until the next call. False at the end, when the whole is known to be right.
    /// Throws data_corrupted, also where a base was replaced by another file.
    bool next(slice& entry) {
        for (;;) {
            for (std::size_t const age : used_) advance(age);
            used_.clear();
            if (heap_.empty()) return verify(), false;
            std::size_t const newest = heap_.front();
            entry = links_[newest].entry;
            while (!heap_.empty() && links_[heap_.front()].entry.key == entry.key) {
                std::pop_heap(heap_.begin(), heap_.end(), comes_later());
                used_.push_back(heap_.back());
                heap_.pop_back();
            }
            if (newest + 1 == links_.size()) break;
            if (entry.value.empty()) continue;
            entry.value.remove_prefix(1);
            break;
        }
        bytes_.clear();
        codec::append_bytes(bytes_, entry.key);
        codec::append_bytes(bytes_, entry.value);
        facts_.checksum = codec::crc32c(bytes_, facts_.checksum);
        ++facts_.entries;
        return true;
    }

    /// Calls `use(key, value)` with all entries. Returns the facts that a full image would have, with the bytes of the newest file.
    template <class Use>
    image_facts read_entries(Use&& use, image_progress const& progress = {}) {
        auto const& full = links_.back().reader;
        for (slice entry; next(entry);) {
            use(entry.key, entry.value);
            if (progress && facts_.entries % 1024 == 1) progress(full.offset(), full.facts().bytes);
        }
        if (progress) progress(full.offset(), full.facts().bytes);
        facts_.bytes = links_.front().reader.facts().bytes;
        return facts_;
    }

private:
    struct link {
        image_reader<Environment> reader;
        slice entry{};
        image_facts result{};  // of an increment
    };

    /// Returns the path of the file's base, or nothing for a full image.
    std::string open(Environment& environment, std::string const& file, key_source const* key) {
        if (links_.size() == most_files) throw_mismatch();  // files were renamed into a circle
        links_.push_back({image_reader<Environment>(environment, file, detail::increment_format, key)});
        link& last = links_.back();
        if (!last.reader.is_increment()) return {};
        slice head;
        if (!last.reader.next(head) || !head.key.empty() || head.value.size() <= 12) throw_mismatch();
        last.result.entries = codec::load_fixed<std::uint64_t>(head.value.data());
        last.result.checksum = codec::load_fixed<std::uint32_t>(head.value.data() + 8);
        std::string const named(head.value.substr(12));
        std::string const base =
            env::real_path(env::is_absolute(named) ? named : env::join(env::parent(env::real_path(file)), named));
        if (environment.exists(base)) return base;
        throw error(errc::undefined_file,
                    "backup \"" + file + "\" holds only the changes since \"" + base + "\", which is missing")
            .with_hint("Put that file back under this name.");
    }

    auto comes_later() const {
        return [this](std::size_t a, std::size_t b) {
            return std::tie(links_[a].entry.key, a) > std::tie(links_[b].entry.key, b);
        };
    }
    void advance(std::size_t age) {
        if (!links_[age].reader.next(links_[age].entry)) return;
        heap_.push_back(age);
        std::push_heap(heap_.begin(), heap_.end(), comes_later());
    }
    void verify() const {
        image_facts const& expected = links_.front().result;
        if (files() > 1 && (facts_.entries != expected.entries || facts_.checksum != expected.checksum))
            throw_mismatch();
    }
    [[noreturn]] void throw_mismatch() const {
        throw error(errc::data_corrupted, "backup \"" + path_ + "\" does not fit the earlier backups that it names")
            .with_hint("One of them was replaced by another file. Put the original back.");
    }

    std::string path_, bytes_;
    std::deque<link> links_;                // newest first
    std::vector<std::size_t> heap_, used_;  // of links: those with an entry to give; those whose entry was given
    image_facts facts_;
};

/// Writes to `path` how `snapshot` differs from the image or increment `base`. Returns the facts of the snapshot with the bytes of the
/// file. Throws as `write_image` and `image_chain`, and program_limit_exceeded for a chain that is full.
template <env::environment Environment, store_snapshot Snapshot>
image_facts write_increment(Environment& environment, std::string const& path, std::string const& base,
                            Snapshot const& snapshot, image_progress const& progress = {},
                            env::key_ring* ring = nullptr) {
    image_chain<Environment> earlier(environment, base, ring != nullptr ? ring->source().get() : nullptr);
    if (earlier.files() == earlier.most_files) {
        throw error(errc::program_limit_exceeded,
                    "a chain of backups has at most " + std::to_string(earlier.most_files) + " files")
            .with_hint("Write a full backup, or name an earlier one as the base.");
    }
    image_facts facts = facts_of_snapshot(snapshot, [&](std::uint64_t done, std::uint64_t total) {
        if (progress) progress(done, 2 * total);
    });
    std::string head;
    codec::append_fixed(head, facts.entries);
    codec::append_fixed(head, facts.checksum);
    head += env::relative_path(base, env::parent(path));

    std::string const header = detail::image_header(facts.lsn, detail::increment_format);
    auto const differences = [&](auto&& use) {
        detail::image_blocks blocks(header, use);
        blocks.add({}, head);
        auto now = snapshot.cursor();
        now.seek({});
        slice before;
        std::uint64_t steps = 0;
        for (bool more = earlier.next(before); more || now.valid(); ++steps) {
            int const order = !more ? 1 : !now.valid() ? -1 : before.key.compare(now.key());
            if (order < 0) blocks.add(before.key, {});
            else if (order > 0 || before.value != now.value())
                blocks.add(now.key(), std::string("+").append(now.value()));
            if (order <= 0) more = earlier.next(before);
            if (order >= 0) now.next();
            if (progress && steps % 1024 == 0)
                progress(facts.entries + std::min(steps, facts.entries), 2 * facts.entries);
        }
        return blocks.finish();
    };
    facts.bytes = detail::write_image_file(environment, path, header, ring, differences).bytes;
    return facts;
}

}  // namespace phantomdb::storage
