/// @file Decides when backups and trial restores are due, and runs them.
#pragma once

#include <phantomdb/cluster/cluster_clock.hpp>
#include <phantomdb/cluster/groups/single_store.hpp>
#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/backup_steps.hpp>
#include <phantomdb/instance/encryption.hpp>
#include <phantomdb/sql/backups/archives.hpp>
#include <phantomdb/sql/backups/service.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/maintenance.hpp>
#include <phantomdb/sql/tls_settings.hpp>

namespace phantomdb::sql::backups {

namespace {

/// Returns the time of the last successful trial of each backup.
std::map<std::uint64_t, std::int64_t> passed_trials(repository& home) {
    using storage::detail::is_numbered, storage::detail::number_of;
    std::map<std::uint64_t, std::int64_t> times;
    for (auto const& [name, bytes] : home.store().list("trials/", "")) {
        if (std::string const time = name.substr(0, 16); is_numbered(time, "") && is_numbered(name, time + '-'))
            times[number_of(name)] = static_cast<std::int64_t>(number_of(time));
    }
    return times;
}

}  // namespace

service::service(instance::shared_state& shared, mvcc::background_listener const& listener)
    : shared_(shared),
      directory_(shared.shard->directory()),
      maintenance_(mvcc::background_task::backup, listener, std::chrono::minutes(5),
                   [this](auto step) { maintain(step); }),
      trials_(mvcc::background_task::trial_restore, listener, std::chrono::hours(6),
              [this](auto step) { run_trial_if_due(step); }) {}

repository_address service::address() const { return address_of(directory_, tls_policy_of(shared_.configuration)); }
bool service::is_leader() const { return !shared_.replica || shared_.replica->takes_writes(); }

bool service::is_due(char const* setting, std::int64_t last_us) const {
    std::chrono::seconds const interval(shared_.configuration.number(setting));
    return is_leader() && interval.count() != 0 &&
           shared_.clock->now() >= std::chrono::microseconds(last_us) + interval;
}

/// Returns false until the archiver has claimed the repository. A copy of the directory must never change it.
bool service::is_claimed(repository& home) const {
    if (!home.owner()) return false;
    std::string identity;
    if (shared_.replica) {
        auto const snapshot = shared_.shard->stored();
        auto const record = snapshot.get(cluster::archive_identity_key());
        if (!record) return false;
        identity = record->value;
    } else {
        log_archive::require_original(directory_);
        identity = log_archive::identity_of(directory_);
    }
    if (identity != home.owner()->identity) throw home.has_other_owner();
    return true;
}

std::unique_lock<std::mutex> service::await_turn(function_ref<void()> step) {
    std::unique_lock turn(turn_, std::defer_lock);
    while (!turn.try_lock()) step(), std::this_thread::sleep_for(std::chrono::milliseconds(20));
    return turn;
}

void service::note_backup(manifest const& backup) {
    if (last_backup_us_.exchange(backup.finished_us) != backup.finished_us)
        list_backup(*shared_.shard, backup.name(), "archived", backup.facts, backup.finished_us);
}

std::uint64_t service::back_up(function_ref<void()> step) {
    auto const turn = await_turn(step);
    return back_up_in_turn(step);
}

std::uint64_t service::back_up_in_turn(function_ref<void()> step) {
    log_objects log(address());
    // The WAL of a single server has been compared with the archive once it was copied.
    auto const is_archiving = [&] {
        return is_claimed(log.home()) && (shared_.replica || shared_.shard->statistics().log.archive.copies > 0);
    };
    for (auto const deadline = clock::now() + std::chrono::seconds(30); !is_archiving(); step()) {
        if (clock::now() > deadline)
            throw error(errc::object_not_in_prerequisite_state, "the WAL is not being archived")
                .with_hint("The server's log says why.");
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    }
    manifest const backup = write_chunked_backup(*shared_.shard, log, needs_full_backup_, step);
    needs_full_backup_ = false;
    note_backup(backup);
    apply_retention(log,
                    log_archive::instant(shared_.clock->now()) -
                        std::chrono::seconds(shared_.configuration.number("phantomdb.backup_retention")),
                    step);
    return backup.uploaded_bytes;
}

void service::rewrap_key(repository& home) {
    std::lock_guard const alone(rewrapping_);
    home.refresh_envelope(env::keys_of(directory_).get(),
                          shared_.replica ? cluster::number_of(shared_.replica->id()) : 0);
}

void service::rewrap_key() try {
    repository home(address());
    if (is_claimed(home)) rewrap_key(home);
} catch (error& failure) {
    failure.message = "the directory has the new key, but its archive does not yet: " + failure.message;
    failure.hint = "Keep the earlier master key. The server tries again in the background.";
    throw;
}

void service::maintain(function_ref<void()> step) {
    constexpr std::size_t unmerged_objects = 300;
    if (!log_) log_ = std::make_unique<log_objects>(address());
    repository& home = log_->home();
    if (!is_claimed(home)) return;
    rewrap_key(home);
    auto const needs_backup = [&] {
        return is_due("phantomdb.backup_interval", needs_full_backup_ ? 0 : last_backup_us_.load());
    };
    if (!needs_backup() && clock::now() < next_merge_) return;

    auto const turn = await_turn(step);
    try {
        if (auto const ids = backup_ids(home); !ids.empty() && !needs_full_backup_)
            note_backup(read_manifest(home, ids.back()));
    } catch (error const& failure) {
        if (failure.code == errc::data_corrupted && is_leader()) needs_full_backup_ = true;
        throw;
    }
    if (needs_backup()) back_up_in_turn(step);
    if (clock::now() < next_merge_) return;
    if (is_leader()) {
        for (group_id const group : log_->groups()) log_->merge(group, unmerged_objects, step);
    }
    next_merge_ = clock::now() + std::chrono::minutes(10);
}

void service::run_trial_if_due(function_ref<void()> step) {
    constexpr char const* setting = "phantomdb.trial_restore_interval";
    if (last_backup_us_ == 0 || !is_due(setting, last_trial_us_)) return;
    repository home(address());
    for (auto const& [id, time] : passed_trials(home)) last_trial_us_ = std::max(last_trial_us_.load(), time);
    if (is_due(setting, last_trial_us_)) run_trial(step);
}

std::string service::run_trial(function_ref<void()> step) {
    auto const turn = await_turn(step);
    repository_address const source = address();
    repository home(source);
    is_claimed(home);
    std::string const folder = env::join(directory_, "temp/trial"), target = env::join(folder, "data");
    env::remove_tree(folder);
    auto const remove = [](std::string const* path) { env::remove_tree(*path); };
    std::unique_ptr<std::string const, decltype(remove)> const removal(&folder, remove);
    auto const require_space = [&](std::uint64_t bytes) {
        constexpr std::uint64_t reserve_bytes = std::uint64_t{512} << 20;  // Commits must not run out of space.
        if (std::filesystem::space(directory_).available >= bytes + reserve_bytes) return;
        throw error(errc::disk_full, "the data directory has too little free space for a trial restore")
            .with_hint("Add space, or set phantomdb.trial_restore_interval to 0 and test restores on another machine.");
    };
    step_progress const progress = [&, next_look = clock::now()](auto, auto, auto) mutable {
        step();
        if (clock::now() < next_look) return;
        next_look = clock::now() + std::chrono::milliseconds(100);
        require_space(0);
    };
    std::uint64_t id = 0;
    backup_facts restored;
    try {
        id = backups_before(home, std::nullopt).front();
        require_space(read_manifest(home, id).facts.bytes);
        restored = restore_backup(source.url, id, target, progress, {.key = source.key}, source.policy);
    } catch (error const& failure) {
        // The next backup must not share the damaged chunk, and does not need the damaged WAL.
        if (failure.code == errc::data_corrupted || failure.code == errc::object_not_in_prerequisite_state)
            needs_full_backup_ = true;
        throw;
    }
    auto const keys = encryption::unlock(target, source.key.get());
    std::string problem;
    if (check_directory(target,
                        {[&](auto const& object, auto const& text) { problem = object + ": " + text; }, progress}) != 0)
        throw error(errc::data_corrupted, "the database of a trial restore fails the integrity check")
            .with_detail(problem);

    std::int64_t const now_us = shared_.clock->now().count();
    using storage::detail::numbered;
    home.store().put_if_absent(numbered(numbered("trials/", static_cast<std::uint64_t>(now_us)) + '-', id), "passed\n");
    last_trial_us_ = now_us;
    return restored.reached;
}

std::vector<listed_backup> service::list() const {
    log_objects log(address());
    std::vector<listed_backup> result;
    if (!log.home().owner()) return result;
    auto trials = passed_trials(log.home());
    auto const end = log.end(cluster::root_group);
    for (std::uint64_t const id : backup_ids(log.home())) {
        result.push_back(
            {read_manifest(log.home(), id), end ? end->position.mark.time_since_epoch().count() : 0, trials[id]});
        result.back().backup.chunks = std::vector<std::string>();
    }
    return result;
}

}  // namespace phantomdb::sql::backups
