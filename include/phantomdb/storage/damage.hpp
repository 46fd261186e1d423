/// @file Describes damaged ranges of keys, and passes findings on to the database that owns the file.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/persistent_store.hpp>

#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::storage {

inline constexpr char const* restore_hint = "Restore a backup with phantomd --restore.";
inline constexpr char const* repair_hint =
    "phantomdb_check() names the table or index. Repair an index with REINDEX. Recover rows with phantomd --restore, "
    "or accept their loss with phantom.give_up_range. In a cluster, replace the node instead.";

/// The keys in [from, to) cannot be listed. An empty `to` means the end of the store.
///
/// A cursor that reaches such a range stops, and returns it from `obstacle()`. From then on `valid()` throws `cause`,
/// and so does a request for a chunk unless its bound excludes the range.
struct damaged_range {
    std::string from, to;
    error cause;

    bool overlaps(std::string_view first, std::string_view end) const {
        return (end.empty() || from < end) && (to.empty() || first < to);
    }
    void require_outside(std::string_view first, std::string_view end) const {
        if (overlaps(first, end)) raise();
    }
    [[noreturn, gnu::noinline]] void raise() const { throw error(cause); }
};

template <class Cursor>
damaged_range const* obstacle_of(Cursor const& cursor) {
    if constexpr (requires { cursor.obstacle(); }) return cursor.obstacle();
    else return nullptr;
}

/// Returns whether an engine's cursor, moving forward, is on a key below `end`. Damage from `end` on does not throw.
template <class Cursor>
bool is_below(Cursor const& cursor, std::string_view end) {
    if (damaged_range const* const obstacle = obstacle_of(cursor)) {
        obstacle->require_outside({}, end);
        return false;
    }
    return cursor.valid() && (end.empty() || cursor.key() < end);
}

/// Runs `work`, and returns false if it throws `data_corrupted`.
template <class Work>
bool avoids_damage(Work const& work) {
    try {
        work();
        return true;
    } catch (error const& failure) {
        if (failure.code != errc::data_corrupted) throw;
        return false;
    }
}

/// Runs a step of opening a database. Its errors must not recommend statements, because none can run.
template <class Work>
decltype(auto) while_opening(Work const& work) {
    try {
        return work();
    } catch (error& failure) {
        if (failure.hint == repair_hint) failure.hint = restore_hint;
        throw;
    }
}

/// Collects the findings that any thread of the process reports for files below one directory. A shard owns one, so the
/// root shard of a node also learns of the damage in its other replicas. All members are thread-safe.
class damage_log {
public:
    static constexpr std::size_t most_findings = 1000;

    explicit damage_log(std::string const& directory) : prefix_(directory.empty() ? "" : env::join(directory, "")) {
        std::lock_guard const hold(all().mutex);
        all().logs.push_back(this);
    }
    damage_log(damage_log const&) = delete;
    damage_log& operator=(damage_log const&) = delete;
    ~damage_log() {
        std::lock_guard const hold(all().mutex);
        std::erase(all().logs, this);
    }

    static void report(finding const& damage) {
        std::lock_guard const hold(all().mutex);
        for (damage_log* const log : all().logs) {
            if (!log->prefix_.empty() && damage.file.starts_with(log->prefix_)) log->insert(damage);
        }
    }
    /// Adds a finding that need not belong to a file.
    void add(finding const& damage) {
        std::lock_guard const hold(all().mutex);
        insert(damage);
    }
    /// Returns one finding for each place, oldest first.
    std::vector<finding> findings() const {
        std::lock_guard const hold(all().mutex);
        return findings_;
    }
    void clear() {
        std::lock_guard const hold(all().mutex);
        findings_.clear();
    }

private:
    struct registry {
        std::mutex mutex;
        std::vector<damage_log*> logs;
    };
    /// The registry is never destroyed, because a database in a static variable may close later.
    static registry& all() {
        static auto* const instance = new registry;
        return *instance;
    }

    void insert(finding const& damage) {
        for (finding const& known : findings_) {
            if (known.offset == damage.offset && known.file == damage.file) return;
        }
        if (findings_.size() < most_findings) findings_.push_back(damage);
    }

    std::string const prefix_;
    std::vector<finding> findings_;
};

/// Reads from a file of a store, and reports a failure of the disk before it is thrown.
template <class Read>
std::size_t read_or_report(std::string const& path, std::uint64_t offset, Read const& read) {
    try {
        return read();
    } catch (error const& failure) {
        damage_log::report({path, offset, failure.message});
        throw;
    }
}

}  // namespace phantomdb::storage
