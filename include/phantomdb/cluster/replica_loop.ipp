// The threads of a replica. Part of replica.ipp.
//
// The *loop* turns: time, messages and requests go into the member, and what it has to say goes out at once. What takes time (storing,
// applying, images) is queued as jobs, which the same thread works off in order: so a commit wakes no more threads than it must.
// Where a job takes longer than a tick or two, the *stand-in* turns meanwhile: a disk that stalls for a second must not cost the
// leadership, since an election would cost more. But a leader that cannot store cannot serve either: after `patience` it falls
// silent, so that the others choose another one, and it hears of that.
//
// A commit that is alone does a part of the loop's work itself: replica_lone_commit.ipp.
#pragma once

#include <phantomdb/cluster/replica_state.hpp>

#include <phantomdb/cluster/log_conflicts.hpp>

#include <algorithm>

namespace phantomdb::cluster {

void replica::state::run() {
    std::unique_lock hold(mutex_);
    try {
        while (!stopping_ && failed_.empty()) {
            await_work(hold);
            while (!stopping_ && failed_.empty()) {
                turn(hold);
                if (!jobs_.empty()) {
                    raft::ready work = std::move(jobs_.front());
                    jobs_.pop_front();
                    std::uint64_t const bytes = raft::size_of(work.entries) + raft::size_of(work.committed);
                    busy_until_ = clock::now() + patience(bytes);
                    if (bytes > long_job_bytes) announce_commit(hold);  // so that followers apply meanwhile
                    store(hold, work);
                    finish_job(hold, work);
                    busy_until_.reset();
                }
                look_after_things(hold);
                announce_commit_if_due();
                if (!has_work()) break;
            }
        }
        if (failed_.empty()) announce_commit(hold);  // no other leader may come to tell them
    } catch (std::exception const& e) {
        if (!hold.owns_lock()) hold.lock();
        fail(e);
    }
}

/// May return without any.
void replica::state::await_work(std::unique_lock<std::mutex>& hold) {
    is_at_work_ = false;
    loop_wakes_at_ = next_duty();
    // Before the notice of that commit is due, so that it need not wake the loop to tell the time.
    if (lone_waiter_ != nullptr) loop_wakes_at_ = std::min(loop_wakes_at_, clock::now() + notice_delay());
    if (!stopping_ && !has_work() && !(notice_due_ && is_notice_needed_)) wake_.wait_until(hold, loop_wakes_at_);
    loop_wakes_at_ = clock::time_point::max();
    wake_.wait(hold, [&] { return !is_at_work_; });
    is_at_work_ = true;
}

/// From the transport's thread.
void replica::state::receive(raft::message m) {
    std::unique_lock hold(mutex_);
    if (!failed_.empty()) return;  // Nothing would take it from the inbox.
    if (!step_at_once(m)) inbox_.push_back(std::move(m));
    else if (!member_->has_work() && (notice_due_ || !member_->core().owes_commit_notice())) return;
    if (is_at_work_) return;
    if (lone_waiter_ != nullptr) return lone_waiter_->notify_all();
    hold.unlock();  // first, or the loop wakes up only to wait for it
    wake_.notify_all();
}

/// The answers of followers beyond a majority mostly lead to nothing, so nobody is woken for them. Returns false, and leaves the message,
/// unless it is such an answer and nothing is due before it.
bool replica::state::step_at_once(raft::message& m) {
    if (m.kind != raft::message_kind::append_reply || epoch() == 0 || !inbox_.empty() || clock::now() >= next_tick_)
        return false;
    try {
        member_->step(std::move(m));
    } catch (std::exception const& e) {
        fail(e);
    }
    return true;
}

void replica::state::stand_in() {
    std::unique_lock hold(mutex_);
    try {
        while (!stopping_ && failed_.empty()) {
            stand_in_wake_.wait_for(hold, 2 * options.tick);
            if (stopping_ || !failed_.empty() || !busy_until_) continue;
            go_on_with_hand_over();
            if (clock::now() >= next_tick_) turn(hold);
        }
    } catch (std::exception const& e) {
        if (!hold.owns_lock()) hold.lock();
        fail(e);
    }
}

void replica::state::turn(std::unique_lock<std::mutex>& hold) {
    catch_up_with_time();
    take_inbox();
    if (!member_->has_work()) return;
    raft::ready work = member_->take_work();
    auto const& core = member_->core();
    if (core.term() != term_ || core.leader() != followed_) {
        term_ = core.term(), followed_ = core.leader();
        machine_->follow(core.leader(), core.term());
    }
    if (work.changed_role) tell_role(*work.changed_role);
    std::vector<raft::message> messages = std::exchange(work.messages, {});
    if (work.persists() || work.to_persist || work.to_apply) jobs_.push_back(std::move(work));
    if (messages.empty()) return;
    if (member_->core().role() == raft::role::leader && busy_until_ && clock::now() > *busy_until_) return;
    hold.unlock();
    send(std::move(messages));
    hold.lock();
}

void replica::state::catch_up_with_time() {
    auto const now = clock::now();
    if (role_->is_waiting()) next_tick_ = now + options.tick;
    // Who was stopped for long has to notice before it answers anything; more than this says nothing new.
    unsigned most = 4 * options.election_ticks;
    for (; next_tick_ <= now && most > 0; --most) {
        member_->tick();
        next_tick_ += options.tick;
    }
    if (next_tick_ <= now) next_tick_ = now + options.tick;
}

/// A notice of its own wakes as many threads as the entry did, so it waits a moment for the next entry to take it along. Not where
/// a call needs it.
void replica::state::announce_commit_if_due() {
    auto& core = member_->core();
    if (is_notice_needed_.exchange(false)) core.hurry_commit_notices();
    if (notice_due_ && clock::now() >= *notice_due_) {
        core.announce_commit();
        notice_due_.reset();
    }
    if (!core.owes_commit_notice()) notice_due_.reset(), announced_ = core.log().committed();
    else if (!notice_due_) notice_due_ = clock::now() + notice_delay();
    owes_notice_ = notice_due_.has_value();
}

void replica::state::announce_commit(std::unique_lock<std::mutex>& hold) {
    if (!member_->core().owes_commit_notice()) return;
    member_->core().announce_commit();
    turn(hold);
}

/// From any thread, with or without the lock. So the loop may miss the signal; then the notice is late by its delay.
void replica::state::hurry_notice(raft::log_index needed) {
    if (needed > announced_) {
        is_notice_needed_ = true;
        if (owes_notice_) wake_.notify_all();
    }
}

void replica::state::take_inbox() {
    if (!inbox_.empty()) role_->note_message();
    while (!inbox_.empty()) {
        raft::message m = std::move(inbox_.front());
        inbox_.pop_front();
        auto const image = m.image;
        node_id const from = m.from;
        if (m.term >= member_->core().term()) require_no_conflict(member_->core().log(), m);
        member_->step(std::move(m));
        // Not every image that comes is still of use.
        if (image == nullptr) continue;
        if (member_->core().log().unstable().next_image() == image) image_from_ = from;
        else images_->settled(image->id, from, false);
    }
}

void replica::state::send(std::vector<raft::message> messages) {
    auto const is_image = [](raft::message const& m) { return m.kind == raft::message_kind::image; };
    for (raft::message const& m : messages) {
        if (is_image(m)) images_->send({m.to, m.term, m.image});
    }
    std::erase_if(messages, is_image);
    role_->send(std::move(messages));
}

// ---- jobs ----

/// It is stored.
void replica::state::finish_job(std::unique_lock<std::mutex>& hold, raft::ready& work) {
    std::vector<raft::message> messages = member_->stored(work);
    if (!messages.empty()) {
        hold.unlock();
        send(std::move(messages));
        hold.lock();
    }
    if (work.image != nullptr) install(hold, work);
    if (!work.committed.empty()) apply(hold, work);
    begin_epoch_if_due(hold);
}

void replica::state::store(std::unique_lock<std::mutex>& hold, raft::ready const& work) {
    for (bool told = false; auto const full = try_to_store(hold, work); wait_for_room(hold)) {
        if (stopping_) throw *full;
        // Without room this node stores nothing; the others go on without it, and so does its store, whose checkpoints make room.
        if (!std::exchange(told, true)) tell(replica_event::kind::trouble, options.cluster.node, full->message);
    }
}

/// Returns the error where the disk is full; nothing has changed then.
std::optional<error> replica::state::try_to_store(std::unique_lock<std::mutex>& hold, raft::ready const& work) {
    if (!work.state && work.image == nullptr && work.entries.empty()) return std::nullopt;
    auto change = log_->change_of(work.state, work.image, work.entries);
    hold.unlock();
    try {
        log_->put(change);
        if (work.must_sync || work.image != nullptr) log_->sync(change.at);
    } catch (error const& e) {
        hold.lock();
        if (e.code != errc::disk_full) throw;
        return e;
    }
    hold.lock();
    log_->take(std::move(change));
    return std::nullopt;
}

void replica::state::wait_for_room(std::unique_lock<std::mutex>& hold) {
    log_->give_up_spares();
    try {
        compact(hold);
    } catch (error const& e) {
        if (!hold.owns_lock()) hold.lock();
        if (e.code != errc::disk_full) throw;
    }
    wake_.wait_for(hold, std::chrono::milliseconds(200), [&] { return stopping_; });
    if (stopping_) throw error(errc::disk_full, "this node is stopping without disk space for its log");
}

void replica::state::install(std::unique_lock<std::mutex>& hold, raft::ready const& work) {
    raft::image const& image = *work.image;
    hold.unlock();
    place_.install([&](std::string const& file) { machine_->install(file, image.id.index); });
    tell(replica_event::kind::image_installed, options.cluster.node, "to " + std::to_string(image.id.index));
    hold.lock();
    member_->installed(work);
    machine_->advanced({}, image.id, true);
    stored_ = std::max(stored_, image.id.index);
    images_->settled(image.id, image_from_, true);
}

void replica::state::apply(std::unique_lock<std::mutex>& hold, raft::ready const& work) {
    auto const batches = member_->batches_of(work.committed);
    if (!batches.empty()) {
        hold.unlock();
        machine_->apply(batches);
        hold.lock();
    }
    raft::membership const before = member_->core().members();
    member_->applied(work);
    machine_->advanced(batches, {work.committed.back().term, work.committed.back().index}, false);
    if (member_->core().members() == before) return;
    tell(replica_event::kind::membership, options.cluster.node, raft::describe(member_->core().members()));
    role_->note_members(before.everyone());
}

void replica::state::begin_epoch_if_due(std::unique_lock<std::mutex>& hold) {
    // A node that has given up may still lead for a moment; nobody would see to the commits that it took.
    auto const takes_part = [&] { return !stopping_ && failed_.empty(); };
    auto const term = member_->epoch_to_begin();
    if (!term || !takes_part()) return;
    hold.unlock();
    machine_->begin_epoch();
    hold.lock();
    if (takes_part()) member_->epoch_begun(*term);
}

// ---- the server's log ----

void replica::state::tell_role(raft::soft_state now) {
    if (now.role == raft::role::leader) tell(replica_event::kind::leads, options.cluster.node, {});
    else if (now.leader != raft::nobody) tell(replica_event::kind::follows, now.leader, {});
    else if (now.role == raft::role::follower) tell(replica_event::kind::no_leader, raft::nobody, {});
}

void replica::state::fail(std::exception const& why) {
    failed_ = why.what();
    if (auto const* known = dynamic_cast<error const*>(&why)) failed_ = known->message;
    member_->give_up(commit_fate::unknown);
    wake_.notify_all();
    tell(replica_event::kind::failed, options.cluster.node, failed_);
}

}  // namespace phantomdb::cluster
