// A commit that has the node to itself. Part of replica.ipp.
//
// Waking a thread takes as long as all the work on a short commit. So the thread that waits for such a commit does two things in the
// loop's place: it sends the entry, and it applies it once the group has agreed. Storing the entry stays with the loop: while that
// hangs, the client can still be told of a lost leadership. Commits that have company leave all to the loop, which gathers them into fewer syncs.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/cluster/replica_state.hpp>

#include <algorithm>

namespace phantomdb::cluster {

/// Also among many clients a commit is alone now and then.
bool replica::state::count_lone_commit() {
    lone_commits_ = member_->commits() == 1 ? lone_commits_ + 1 : 0;
    return are_commits_alone();
}

void replica::state::await_fate(std::unique_lock<std::mutex>& hold, member_type::commit& own, std::uint64_t epoch) {
    if (are_commits_alone()) {
        lone_waiter_ = &own.settled;
        while (help_loop(hold, own, epoch), own.fate == commit_fate::open) own.settled.wait(hold);
        lone_waiter_ = nullptr;
    }
    own.settled.wait(hold, [&] { return own.fate != commit_fate::open; });
}

/// Afterwards nothing is left to do, or the loop knows of it.
void replica::state::help_loop(std::unique_lock<std::mutex>& hold, member_type::commit const& own,
                               std::uint64_t epoch) {
    if (is_at_work_) return;
    if (!stopping_ && failed_.empty()) {
        cancellable const has_to_be_finished(nullptr);
        is_at_work_ = true;
        try {
            do {
                turn(hold);
            } while (apply_short_job(hold, own, epoch));
            announce_commit_if_due();
        } catch (std::exception const& e) {
            if (!hold.owns_lock()) hold.lock();
            fail(e);
        }
        is_at_work_ = false;
    }
    if (stopping_ || has_work() || next_duty() < loop_wakes_at_) wake_.notify_all();
}

/// Returns false, and leaves the job, unless it has only a few commits to apply and needs no sync.
bool replica::state::apply_short_job(std::unique_lock<std::mutex>& hold, member_type::commit const& own,
                                     std::uint64_t epoch) {
    // A commit that was given up is applied as another node's. That takes the catalog's mutex, which this thread may hold.
    auto const is_awaited = [&] { return own.fate == commit_fate::open && epoch == this->epoch(); };
    auto const is_command = [](raft::entry const& e) { return e.kind == raft::entry_kind::command; };
    if (jobs_.empty() || !is_awaited()) return false;
    raft::ready& next = jobs_.front();
    if (next.must_sync || next.image != nullptr || !next.entries.empty() || !next.after_persist.empty() ||
        raft::size_of(next.committed) > long_job_bytes || !std::ranges::all_of(next.committed, is_command))
        return false;
    busy_until_ = clock::now() + patience(0);
    bool const goes_on = !try_to_store(hold, next) && is_awaited();  // only the commit index, which may be stored twice
    if (goes_on) {
        raft::ready work = std::move(next);
        jobs_.pop_front();
        finish_job(hold, work);
    }
    busy_until_.reset();
    return goes_on;
}

}  // namespace phantomdb::cluster
