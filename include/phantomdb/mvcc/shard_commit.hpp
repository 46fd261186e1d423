/// @file Defines the members by which a `shard` commits. shard.hpp lists the steps.
#pragma once

#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/mvcc/shard.hpp>

namespace phantomdb::mvcc {

template <storage::ordered_store Store, class Log, env::environment Environment>
storage::lsn_type shard<Store, Log, Environment>::commit(commit_request request) {
    if constexpr (in_files) {
        if (auto refused = store_.refusal()) {
            background_.wake();  // a checkpoint ends it, once there is room
            throw error(*std::move(refused));
        }
    }
    staging::batch_role const role = staging::role_of(request.batch);
    if (filter_ != nullptr && role != staging::batch_role::invisible) filter_->admit(request.batch);
    if constexpr (has_any_log) log_->await_turn(request.epoch);
    env::memory_gauge::exemption const once_in_the_log_it_has_to_be_applied;
    auto const batch = std::make_shared<storage::write_batch>(std::move(request.batch));

    if (role != staging::batch_role::ordinary) [[unlikely]]
        return commit_staging(request, batch, role);
    for (auto ticket = merger_.take_ticket();;) {
        if (!merger_.is_valid(ticket) || applier_.may_have_staged()) [[unlikely]]
            ticket = merger_.admit(*batch, request.epoch);
        if (storage::lsn_type const lsn = log_and_apply(request, batch, ticket)) {
            commits_.fetch_add(1, std::memory_order_relaxed);
            return lsn;
        }
    }
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::hold(commit_request request, hold_request how) {
    held_content content{request.batch.bytes(), {}, {}};
    request.batch = how.first != nullptr ? *how.first : storage::write_batch();
    if (how.locks != nullptr) content.locks = locks_.held_by(*how.locks);
    if (request.reads != nullptr) content.reads = *std::exchange(request.reads, nullptr);
    request.batch.put(held_label_key(how.label.name), codec::pack(how.label));
    request.batch.put(held_content_key(how.label.name), codec::pack(content));
    if (request.batch.bytes().size() > max_value_bytes) {
        throw error(errc::program_limit_exceeded, "a transaction that is prepared holds at most 1 GiB")
            .with_hint("Divide the work among several transactions.");
    }
    auto claim = held_.add(how.label, content, how.locks, request.snapshot, how.most_held);
    content = {};
    try {
        commit(std::move(request));
    } catch (...) {
        // A commit in doubt ends the epoch or the log; `restore` finds the records before anybody writes again.
        claim.remove();
        throw;
    }
}

template <storage::ordered_store Store, class Log, env::environment Environment>
storage::lsn_type shard<Store, Log, Environment>::log_and_apply(commit_request const& request,
                                                                std::shared_ptr<storage::write_batch> const& batch,
                                                                std::optional<staging::merger::ticket> ticket) {
    stamp_places places;
    if (request.is_stamped) {
        places = stamp_places(*batch);
        feed_.raise(newest_commit_time(store_.snapshot()));  // of an earlier process, or of another leader
    }
    auto const log = [&] {
        if (ticket && !merger_.is_valid(*ticket)) return storage::lsn_type{0};
        if (request.is_stamped) places.write(*batch, feed_.next(wall_time()));
        return request.late ? append_behind(request.late->builds_on, *batch, request.epoch)
                            : append(*batch, request.epoch);
    };
    storage::lsn_type const lsn =
        queue_.enter(batch, request.snapshot, request.reads, log, request.late ? request.late->keys : nullptr);
    if (lsn == 0) [[unlikely]] {
        if constexpr (has_any_log) log_->await_turn(request.epoch);
        return 0;
    }
    if (request.late) request.late->on_logged(lsn);
    wait_for_log(lsn, request);
    if (!log_applies()) applier_.apply_up_to(lsn, *log_);
    if (request.is_stamped) announce_feed();
    changes_.count(*batch);
    if (!request.synchronous && !log_applies()) background_.owe_sync();
    if (!request.synchronous || checkpoints_.is_log_long(*log_)) background_.wake();
    return lsn;
}

template <storage::ordered_store Store, class Log, env::environment Environment>
storage::lsn_type shard<Store, Log, Environment>::commit_staging(commit_request const& request,
                                                                 std::shared_ptr<storage::write_batch> const& batch,
                                                                 staging::batch_role role) {
    storage::lsn_type lsn = 0;
    auto const log = [&] {
        while (lsn == 0) lsn = log_and_apply(request, batch, std::nullopt);
    };
    if (role == staging::batch_role::commit_record) {
        merger_.commit_record(*batch, request.epoch, log);
        commits_.fetch_add(1, std::memory_order_relaxed);
        return lsn;
    }
    if (filter_ != nullptr) filter_->admit(staging::writes_in_part(*batch));
    log();
    queue_.forget(*batch);
    merger_.note_work();
    return lsn;
}

template <storage::ordered_store Store, class Log, env::environment Environment>
staging::merger::services shard<Store, Log, Environment>::merger_services() {
    staging::merger::services services;
    if constexpr (stages) services.newest = [this] { return std::make_unique<overlay_type>(store_.snapshot()); };
    // Each slice is synced, so that the sync of another commit never has much to write.
    services.commit = [this](storage::write_batch batch, std::uint64_t in_epoch) {
        commit({std::move(batch), 0, nullptr, true, in_epoch});
    };
    services.now = [this] { return environment_.steady_now(); };
    services.drain = [&] {
        if constexpr (in_files && has_engines) {
            if (!options_.background || store_.whereabouts()->empty()) return;
            auto const one = maintenance_.turn();
            maintenance_.catch_up();
        }
    };
    return services;
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::wait_for_log(storage::lsn_type lsn, commit_request const& request) {
    try {
        if constexpr (has_any_log) {
            if (request.synchronous) log_->wait_durable(lsn, request.epoch);
            else log_->wait_written(lsn, request.epoch);
        } else if (request.synchronous) {
            log_->wait_durable(lsn);
        } else {
            log_->wait_written(lsn);
        }
    } catch (error const& e) {
        if (e.code == errc::disk_full) {  // what a checkpoint sets free of the log is room
            checkpoints_.log_lacks_room();
            background_.wake();
        }
        throw;
    }
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::announce_feed() {
    if (!feed_.is_awaited()) return;
    try {
        feed_.announce(newest_commit_time(store_.snapshot()));
    } catch (std::exception const&) {  // NOLINT(bugprone-empty-catch): The commit stands, and waiters poll again.
    }
}

}  // namespace phantomdb::mvcc
