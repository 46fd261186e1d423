/// @file Defines `change_watch`, which collects the keys that a group commits while a mover copies them.
#pragma once

#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/mvcc/commit_queue.hpp>

#include <chrono>
#include <cstdint>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

struct watched_changes {
    std::set<std::string> keys;
    std::vector<key_range> ranges;  ///< Any key in these may have changed too. Each lies within one watched range.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & keys & ranges;
    }
};

/// A replica owns one, which serves one mover at a time. It is thread-safe, and it never waits.
class change_watch {
public:
    using milliseconds = std::chrono::milliseconds;

    /// Replaces the last watch. `ranges` are sorted and disjoint.
    void begin(std::uint64_t id, std::vector<key_range> ranges, milliseconds now);
    /// Without an ID, it ends any watch.
    void end(std::optional<std::uint64_t> id = {});
    /// Ends a watch whose mover has been silent for a minute.
    void expire(milliseconds now);

    void applied(std::span<mvcc::queued_commit const> commits, storage::lsn_type position);

    /// Returns nothing if the watch has ended.
    std::optional<std::vector<key_range>> ranges(std::uint64_t id) const;
    /// Returns whether the watch has ended, or has seen the log up to `position`.
    bool has_seen(storage::lsn_type position) const;
    /// Returns the changes since the round before, or nothing if the watch has ended. Rounds count from 1, and the last
    /// one may be asked for again.
    std::optional<watched_changes> take(std::uint64_t id, std::uint64_t round, milliseconds now);

private:
    struct watch {
        std::uint64_t id = 0;
        std::vector<key_range> ranges;
        storage::lsn_type position = 0;
        milliseconds asked_at{};
        std::uint64_t round = 0;
        std::set<std::string> keys{};
        std::size_t bytes = 0;
        std::vector<key_range> spans{};  // One for each of `ranges` covers its changed spans. It is empty without any.
        watched_changes taken{};

        void add_key(std::string_view key);
        void add_span(std::string_view from, std::string_view to);
    };

    mutable std::mutex mutex_;
    std::optional<watch> watch_;
};

}  // namespace phantomdb::cluster
