/// @file Defines `stamp_rounds`, which gets the commits that write change feeds a time of their own from the oracle.
///
/// 1. The log turns such a commit away, and the commit joins a *round*. One request gets the times of the whole round.
/// 2. The commit is logged at its time, unless the group has meanwhile logged a later time or served a later snapshot.
///    In that case it joins another round.
/// 3. If that keeps happening, its round holds back the group's other commits and snapshots for a moment.
#pragma once

#include <phantomdb/cluster/calls.hpp>
#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/env/per_thread.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

namespace phantomdb::cluster {

/// `log_times` owns it, and its callers hold the mutex of that class unless a member says otherwise.
class stamp_rounds {
public:
    /// Returns the last of `count` new times in a row.
    using time_request = std::function<group_time(std::uint64_t count)>;

    /// Both arguments are used only while a transaction commits.
    void start(call_surroundings& around, time_request issue) {
        around_ = &around;
        issue_ = std::move(issue);
    }
    bool is_started() const { return around_ != nullptr; }

    /// Returns the time of this thread's commit, or nothing if it must call `await_turn` first. No snapshot lies between
    /// the result and `group_floor`. With `is_exact`, the result is not below that floor either.
    std::optional<group_time> take(group_time group_floor, bool is_exact) {
        turn& own = own_turn();
        std::optional<group_time> time;
        round* const joined = own.joined.get();
        if (joined != nullptr && joined->last != 0 && group_floor <= (is_exact ? joined->next : joined->last))
            time = joined->next++;
        own = {nullptr, !time, joined != nullptr && !time ? own.misses + 1 : 0};
        if (has_holder_) changed_.notify_all();
        return time;
    }

    /// Returns whether other commits and snapshots must wait.
    bool holds_others() {
        if (has_holder_ && (holder_.expired() || around_->now() >= held_until_)) has_holder_ = false;
        return has_holder_;
    }
    void await_release(std::unique_lock<std::mutex>& hold) {
        while (holds_others())
            around_->wait(hold, changed_, [&] { return !holds_others(); }, held_until_ - around_->now());
    }

    /// Must precede each attempt to log a commit. The caller does not hold `mutex`. Throws what the request throws.
    void await_turn(std::mutex& mutex) {
        turn& own = own_turn();
        own.joined.reset();
        bool const needs_time = std::exchange(own.needs_time, false);
        if (!needs_time && !has_holder_) return;
        int const misses = own.misses;
        std::unique_lock hold(mutex);
        if (!needs_time) return await_release(hold);
        std::shared_ptr<round> joined = join(hold, misses);
        if (joined->failure) throw error(*joined->failure);
        own = {std::move(joined), false, misses};
    }

private:
    using milliseconds = std::chrono::milliseconds;

    struct round {
        std::uint64_t commits = 0;
        milliseconds holds_for{0};
        bool is_over = false;
        group_time next = 0, last = 0;  // They stay 0 if the request fails.
        std::optional<error> failure;
    };
    /// The log's interface does not identify a commit, but its thread does nothing else between two attempts.
    struct turn {
        std::shared_ptr<round> joined;
        bool needs_time = false;
        int misses = 0;
    };

    static turn& own_turn() { return per_thread<turn>(); }

    /// The request leaves after the call, so its times are above those of all commits that the caller has seen.
    std::shared_ptr<round> join(std::unique_lock<std::mutex>& hold, int misses) {
        constexpr int tolerated_misses = 2, most_doublings = 8;
        constexpr milliseconds shortest_hold{4}, longest_wait{1000};
        if (open_ == nullptr) open_ = std::make_shared<round>();
        std::shared_ptr<round> joined = open_;
        ++joined->commits;
        if (misses >= tolerated_misses) {
            int const factor = 1 << std::min(misses - tolerated_misses, most_doublings);
            joined->holds_for = std::max(joined->holds_for, shortest_hold * factor);
        }
        auto const can_go_on = [&] { return joined->is_over || !is_asking_; };
        while (!joined->is_over) {
            if (!can_go_on()) around_->wait(hold, changed_, can_go_on, longest_wait);
            else if (holds_others()) await_release(hold);
            else ask(hold);
        }
        return joined;
    }

    void ask(std::unique_lock<std::mutex>& hold) {
        std::shared_ptr<round> const asked = std::move(open_);
        holder_ = asked;
        has_holder_ = asked->holds_for.count() > 0;
        held_until_ = around_->now() + asked->holds_for;
        is_asking_ = true;
        hold.unlock();
        auto const end = [&] {
            hold.lock();
            is_asking_ = false;
            asked->is_over = true;
            changed_.notify_all();
        };
        try {
            group_time const last = issue_(asked->commits);
            end();
            asked->last = last;
            asked->next = last - asked->commits + 1;
        } catch (error const& failure) {
            end();
            if (failure.code == no_leader_answers) asked->failure = failure;  // Others concern only this commit.
            throw;
        } catch (...) {
            end();
            throw;
        }
    }

    call_surroundings* around_ = nullptr;
    time_request issue_;
    std::condition_variable changed_;
    std::shared_ptr<round> open_;  // Its request has not left yet.
    bool is_asking_ = false;
    std::atomic<bool> has_holder_{false};
    std::weak_ptr<round> holder_;  // It expires when its last commit has been logged.
    milliseconds held_until_{};
};

}  // namespace phantomdb::cluster
