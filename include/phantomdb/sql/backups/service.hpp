/// @file Defines `service`, which schedules the backups, retention and trial restores of a repository.
#pragma once

#include <phantomdb/sql/backups/chunked_backup.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/retrying_task.hpp>

namespace phantomdb::sql::backups {

struct listed_backup {
    manifest backup;
    std::int64_t restorable_until_us = 0, tested_us = 0;  ///< Both count from 1970, and 0 means never.
};

/// A database that archives to a URL owns one. In a cluster, only the leader's acts by itself. Any thread may call it.
/// What `step` throws ends the work.
class service {
public:
    service(instance::shared_state& shared, mvcc::background_listener const& listener);

    /// Takes a backup and applies the retention. Returns the bytes that were uploaded.
    std::uint64_t back_up(function_ref<void()> step);
    /// Restores the newest backup and its WAL into a temporary directory, and checks that. Returns the last commit's time.
    std::string run_trial(function_ref<void()> step);
    std::vector<listed_backup> list() const;
    /// Wraps the repository's key with the directory's current master keys.
    void rewrap_key();

private:
    using clock = std::chrono::steady_clock;

    repository_address address() const;
    bool is_leader() const;
    bool is_due(char const* setting, std::int64_t last_us) const;
    bool is_claimed(repository& home) const;
    std::unique_lock<std::mutex> await_turn(function_ref<void()> step);
    std::uint64_t back_up_in_turn(function_ref<void()> step);
    void rewrap_key(repository& home);
    void note_backup(manifest const& backup);
    void maintain(function_ref<void()> step);
    void run_trial_if_due(function_ref<void()> step);

    instance::shared_state& shared_;
    std::string const directory_;
    std::mutex rewrapping_;
    std::mutex turn_;  // Backups, trials and merges take turns.
    std::atomic<std::int64_t> last_backup_us_{0}, last_trial_us_{0};
    std::atomic<bool> needs_full_backup_{false};
    std::unique_ptr<log_objects> log_;  // Only `maintain` uses this and the next.
    clock::time_point next_merge_{};
    retrying_task maintenance_, trials_;
};

}  // namespace phantomdb::sql::backups
