/// @file Defines what instance/sagas/worker_pool.hpp declares.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/instance/sagas/board.hpp>
#include <phantomdb/instance/sagas/worker_pool.hpp>

#include <algorithm>
#include <chrono>
#include <optional>
#include <random>
#include <utility>

namespace phantomdb::sagas {

namespace {

constexpr std::int64_t idle_life = one_second;
/// A rollback wakes nobody, so what was locked is tried again.
constexpr std::int64_t locked_pause = one_second / 4;
constexpr std::int64_t trouble_pause = one_second;
/// A node is woken shortly before it takes writes.
constexpr std::int64_t new_leader_pause = one_second / 100;
/// The clock may be set meanwhile.
constexpr std::int64_t longest_sleep = 60 * one_second;
/// For a clock that was ahead and is back before any worker has read it.
constexpr std::int64_t sweep_interval = 60 * one_second;
constexpr int most_conflicts = 30;

}  // namespace

worker_pool::worker_pool(data_directory::engine& parts, std::string queue, std::size_t limit, host_factory make_host)
    : parts_(parts), queue_(std::move(queue)), make_host_(std::move(make_host)), limit_(limit), called_(parts) {
    parts_.saga_board->add(*this);
    wake();
}

void worker_pool::stop() {
    parts_.saga_board->remove(*this);
    {
        std::lock_guard const hold(mutex_);
        is_stopping_ = true;  // from here on the list of workers stays
        for (worker& one : workers_) one.host->interrupt();
    }
    called_.ring_all();
    for (worker& one : workers_) one.join();
    workers_.clear();
}

void worker_pool::wake() noexcept {
    std::lock_guard const hold(mutex_);
    locked_.clear();
    call_worker();
}

void worker_pool::set_limit(std::size_t limit) {
    limit_ = limit;
    wake();
}

std::map<std::string, std::int32_t> worker_pool::running() const {
    std::lock_guard const hold(mutex_);
    std::map<std::string, std::int32_t> all;
    for (auto const& [key, host] : claims_) all.emplace(key, host->session_number());
    return all;
}

std::map<std::string, error> worker_pool::troubles() const {
    std::lock_guard const hold(mutex_);
    std::map<std::string, error> all;
    for (auto const& [key, pause] : troubled_) all.emplace(key, pause.cause);
    return all;
}

void worker_pool::call_worker() {
    if (!alarms_.empty()) return called_.ring_one();
    if (is_stopping_ || starting_ > 0 || living_ >= limit_) return;
    try {
        bool has_entries = false;
        exec::sql_view const view = parts_.view();
        if (placement_of(view) != nullptr) has_entries = parts_.host->epoch() != 0;  // The caller must not wait.
        else each_queued(view, queue_, [&](queue_entry) { return !(has_entries = true); });
        if (!has_entries) return;
        workers_.remove_if([](worker& one) { return one.has_ended && (one.join(), true); });
        std::list<worker> fresh(1);
        worker& self = fresh.front();
        self.host = make_host_();
        self.join = start_thread(parts_, [this, &self] { serve(self); });
        workers_.splice(workers_.end(), fresh);
        ++living_, ++starting_;
    } catch (std::exception const&) {  // no thread, no memory: the next call tries again
    }
}

worker_pool::outlook worker_pool::look(std::int64_t now, bool leads, std::unique_lock<std::mutex>& hold) {
    outlook found{{}, never};
    // Also where the clock has gone back since the pause began.
    auto const has_ended = [&](std::int64_t until) { return until <= now || until > now + trouble_pause; };
    std::erase_if(locked_, [&](auto const& pause) { return has_ended(pause.second); });
    std::erase_if(troubled_, [&](auto const& pause) { return has_ended(pause.second.until); });
    for (auto const& [key, until] : locked_) found.next = std::min(found.next, until);
    for (auto const& [key, pause] : troubled_) found.next = std::min(found.next, pause.until);
    auto const is_paused = [&](std::string_view key) { return locked_.contains(key) || troubled_.contains(key); };
    auto const may_claim = [&](std::string_view key) {
        return !claims_.contains(key) && !is_paused(key) && !is_paused(definition_key_of(key));
    };
    for (std::string const& key : misdated_) {
        if (may_claim(key)) return {key, now};
    }
    std::string paused_definition;
    try {
        exec::sql_view const view = parts_.view();
        if (mvcc::placed_sagas const* const placed = placement_of(view)) {
            if (!leads) return {{}, parts_.host->epoch() != 0 ? now + new_leader_pause : never};
            found.claim = group_queue_.take(*placed, now, hold, may_claim);
            found.next = std::min(found.next, group_queue_.next_time(*placed, now));
            return found;
        }
        // Started on a node whose clock is ahead.
        auto const is_misdated = [&](std::string_view key) {
            auto const one = read_record(view, key);
            return one && !one->is_over() && one->is_due(now);
        };
        each_queued(view, queue_, [&](queue_entry entry) {
            if (entry.due <= now || (found.claim.empty() && is_misdated(entry.record_key))) {
                std::string definition = definition_key_of(entry.record_key);
                if (!hold && definition == paused_definition) return true;
                if (!hold) hold.lock();
                if (claims_.contains(entry.record_key) || is_paused(entry.record_key)) return true;
                if (found.claim.empty()) {
                    if (!is_paused(definition)) return found.claim = entry.record_key, true;
                    // A call that is missed meanwhile is made up for when this pause ends.
                    paused_definition = std::move(definition);
                    found.next = std::min(found.next, now + locked_pause);
                    return hold.unlock(), true;
                }
            }
            found.next = std::min(found.next, entry.due);
            return false;
        });
    } catch (std::exception const&) {  // the store cannot be read now
        found.next = std::min(found.next, now + trouble_pause);
    }
    if (!hold) hold.lock();
    return found;
}

void worker_pool::sweep(std::int64_t now, std::unique_lock<std::mutex>& hold) {
    next_sweep_ = now + sweep_interval;
    hold.unlock();
    std::set<std::string, std::less<>> keys;
    bool is_complete = false;
    try {
        auto const collect = [&](std::string_view key, record const& one) {
            if (one.is_due(now)) keys.emplace(key);
            return !is_stopping_;
        };
        if (exec::sql_view const view = parts_.view(); are_records_reachable(view)) {
            each_unfinished(view, queue_, now + 1, collect);
            is_complete = true;
        }
    } catch (std::exception const&) {  // the store cannot be read now
    }
    hold.lock();
    if (!is_complete) next_sweep_ = parts_.clock() + trouble_pause;
    misdated_.merge(keys);
}

void worker_pool::serve(worker& self) {
    std::unique_lock hold(mutex_);
    --starting_;
    std::int64_t busy_at = parts_.clock();
    bool has_rested = false;
    while (!is_stopping_ && living_ <= limit_) {
        hold.unlock();  // the replica's thread wakes this pool, and may hold its own mutex then
        bool const leads = takes_writes();
        std::uint64_t const epoch = parts_.host->epoch();
        hold.lock();
        std::int64_t const now = parts_.clock();
        if (now < std::exchange(latest_time_, now) || epoch != swept_epoch_) next_sweep_ = now;
        if (!leads) misdated_.clear();
        if (leads && now >= next_sweep_) {
            swept_epoch_ = epoch;
            sweep(now, hold);
            continue;
        }
        bool const is_idle = now - busy_at >= idle_life || now < busy_at;
        outlook next = look(now, leads, hold);
        if (!leads && !next.claim.empty()) next = {{}, now + (is_idle ? one_second : new_leader_pause)};

        if (!next.claim.empty()) {
            auto const claim = claims_.emplace(next.claim, self.host.get()).first;
            if (next.next != never && (next.next <= now || !is_watched(next.next))) call_worker();
            hold.unlock();
            std::optional<attempt_outcome> outcome;
            std::optional<error> failure;
            std::string troubled_key = next.claim;
            try {
                outcome = work_on(*self.host, next.claim);
            } catch (unfit_host const& cause) {
                failure = cause;
                troubled_key = definition_key_of(next.claim);
            } catch (...) {  // a full disk, another leader: the record is as it was
                failure = current_failure();
            }
            hold.lock();
            claims_.erase(claim);
            if (outcome == attempt_outcome::rests) misdated_.erase(next.claim);
            busy_at = parts_.clock();
            has_rested = false;
            if (failure) troubled_.insert_or_assign(troubled_key, trouble{busy_at + trouble_pause, *failure});
            if (outcome == attempt_outcome::record_locked) locked_[next.claim] = busy_at + locked_pause;
            if (outcome == attempt_outcome::definition_locked)
                locked_[definition_key_of(next.claim)] = busy_at + locked_pause;
        } else if (is_idle && !has_rested) {
            hold.unlock();
            self.host->rest();
            hold.lock();
            has_rested = true;
        } else if (is_idle && (next.next == never || is_watched(next.next))) {
            break;
        } else if (!is_stopping_) {
            std::int64_t const until = std::min(next.next, is_idle ? now + longest_sleep : busy_at + idle_life);
            auto const alarm = alarms_.insert(until);
            bool const was_called = called_.wait_for(hold, std::chrono::microseconds(until - now));
            alarms_.erase(alarm);
            if (was_called && !leads) busy_at = parts_.clock();
        }
    }
    // Over the limit: a call that was meant for this worker goes to another.
    --living_;
    if (living_ >= limit_) called_.ring_one();
    hold.unlock();
    self.host->rest();
    hold.lock();
    self.has_ended = true;
}

attempt_outcome worker_pool::work_on(step_host& host, std::string const& record_key) {
    std::minstd_rand random(static_cast<std::uint_fast32_t>(parts_.clock() % one_second + 1));
    for (int conflicts = 0; !is_stopping_ && limit_ > 0 && takes_writes();) {
        attempt_outcome const outcome = advance(parts_, host, record_key, conflicts < most_conflicts, is_stopping_);
        if (outcome == attempt_outcome::goes_on) {
            conflicts = 0;
        } else if (outcome == attempt_outcome::conflict) {
            int const longest_us = 50 << std::min(conflicts++, 10);
            sleep_for(parts_, std::chrono::microseconds(std::uniform_int_distribution(0, longest_us)(random)));
        } else {
            return outcome;
        }
    }
    return attempt_outcome::rests;
}

bool worker_pool::takes_writes() const {
    try {
        if (parts_.group.refuse_writes) parts_.group.refuse_writes();
        return true;
    } catch (std::exception const&) {
        return false;
    }
}

}  // namespace phantomdb::sagas
