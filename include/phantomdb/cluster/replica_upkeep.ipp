// What a replica does now and then: entries and images that are needed or not any more, and planned changes of leader.
// Part of replica.ipp.
#pragma once

#include <phantomdb/cluster/replica_state.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <thread>

namespace phantomdb::cluster {

/// What can wait for a tick.
void replica::state::look_after_things(std::unique_lock<std::mutex>& hold) {
    auto const now = clock::now();
    if (now < next_look_) return;
    next_look_ = now + options.tick;
    compact(hold);
    make_image_if_needed();
    role_->look_after_members(hold);
}

void replica::state::compact(std::unique_lock<std::mutex>& hold) {
    if (log_release_.valid()) {
        if (log_release_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
        log_release_.get();
    }
    raft::log_index end = std::min(stored_, member_->applied());
    if (end < log_->first_index() || end == compacted_for_) return;  // nothing new is in a checkpoint
    if (raft::log_index const floor = machine_->log_floor(); floor < end) {
        constexpr raft::log_index least_step = 50'000;  // each step reads the entries that are kept
        if (floor < std::max(compacted_for_, log_->first_index()) + least_step) return;
        end = floor;
    }
    compacted_for_ = end;
    std::uint64_t kept = 0;
    raft::log_index keep_from = end + 1;
    while (keep_from > log_->first_index() && kept < options.kept_log_bytes) {
        kept += log_->bytes_of(--keep_from);
    }
    if (keep_from <= log_->first_index()) return;
    auto const was_busy_until = std::exchange(busy_until_, busy_until_.value_or(clock::now() + patience(0)));
    auto change = log_->compaction(keep_from - 1);
    hold.unlock();
    log_->put(change);
    log_->sync(change.at);
    hold.lock();
    storage::lsn_type const needed = log_->take_compaction(std::move(change));
    // Removing many segments takes seconds. The loop would commit nothing meanwhile, and could lose the leadership.
    log_release_ = std::async(std::launch::async, [this, needed] {
        try {
            log_->release(needed);
        } catch (error const& failure) {
            if (failure.code != errc::disk_full) throw;  // The next compaction releases these segments too.
        }
    });
    busy_until_ = was_busy_until;
}

void replica::state::make_image_if_needed() {
    if (member_->core().role() != raft::role::leader || making_image_ || images_->is_sending()) return;
    bool needed = false;
    for (raft::peer const& p : member_->core().peers())
        needed =
            needed || (p.node != options.cluster.node && p.state.recently_active && p.state.next < log_->first_index());
    if (!needed) return;
    if (auto const ready = log_->image();
        ready != nullptr && ready->members.everyone() == member_->core().members().everyone())
        return;
    making_image_ = true;
    if (image_maker_.joinable()) image_maker_.join();
    image_maker_ = std::thread([this] {
        std::string const file = place_.path("outgoing");
        std::string why;
        // What is visible now has everything up to here; where it has no more, it also stands for what lies between and is no batch.
        raft::log_index lsn = applied();
        try {
            lsn = machine_->write_image(file, lsn);
        } catch (std::exception const& e) {
            why = e.what();
        }
        std::lock_guard const hold(mutex_);
        making_image_ = false;
        auto const term = log_->term(lsn);
        if (why.empty() && term && lsn + 1 >= log_->first_index()) {
            log_->keep_image(std::make_shared<raft::image const>(
                raft::image{{*term, lsn}, log_->members_at(lsn), raft::payload(file)}));
        } else if (!why.empty()) {
            tell(replica_event::kind::trouble, options.cluster.node, "a snapshot could not be written: " + why);
        }
        wake_.notify_all();
    });
}

/// Locks do not move with the leadership, so new writers are held back, and those at work get a moment to end.
void replica::state::begin_hand_over(node_id successor, bool yields) {
    constexpr std::chrono::seconds writers_grace{1};
    if (successor == member_->core().id()) return;
    // A repeated request must not extend the time for which open transactions hold up all new ones.
    if (hand_over_ && hand_over_->successor == successor && hand_over_->term == member_->core().term()) return;
    hand_over_ = {successor, member_->core().term(), clock::now() + writers_grace, yields};
    go_on_with_hand_over();
}

void replica::state::go_on_with_hand_over() {
    if (!hand_over_) return;
    auto& core = member_->core();
    bool const is_late = clock::now() >= hand_over_->latest;
    bool const is_given_up = hand_over_->has_begun ? core.transferee() == raft::nobody : is_late && hand_over_->yields;
    if (core.role() != raft::role::leader || core.term() != hand_over_->term || is_given_up) {
        machine_->hold_writers(false);
        hand_over_.reset();
        role_->note_end_of_hand_over();
    } else if (!hand_over_->has_begun && (machine_->hold_writers(true) || is_late)) {
        hand_over_->has_begun = true;
        core.transfer_leadership(hand_over_->successor);
        wake_.notify_all();
    }
}

/// On a leader: whether the core would drop a change of the membership, because an earlier one may not be applied yet.
bool replica::state::is_changing_members() const {
    auto const& core = member_->core();
    return epoch() == 0 || core.members().is_joint() ||
           (last_change_.term == core.term() && member_->applied() < last_change_.index);
}

}  // namespace phantomdb::cluster
