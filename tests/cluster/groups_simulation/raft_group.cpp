// Commits the entries of a `raft_group`, and elects its leaders.
#include "cluster/groups_simulation/raft_model.hpp"

#include <algorithm>

namespace phantomdb::test::groups {

raft_group::raft_group(world& context, group_id id, std::string first_batch) : world_(context), id_(id) {
    entries_.push_back({term_, std::move(first_batch), 0});
}

bool raft_group::is_settled() const {
    return leader_ != nullptr && leader_->epoch_ == term_ && std::ranges::all_of(members_, [&](auto const& member) {
               return member.second != nullptr && member.second->applied_ == entries_.size();
           });
}

void raft_group::set_member(node_id node, raft_replica* replica) {
    if (std::exchange(members_[node], replica) == leader_) leader_ = nullptr;
}

void raft_group::lose_all_but(node_id survivor, raft::log_index last) {
    world_.trace("group ", id_, ": only node ", survivor, " survives, with ", last, " of ", entries_.size(),
                 " entries");
    survivor_ = survivor;
    entries_.resize(last);
    committed_ = std::min(committed_, last);
}

void raft_group::force(raft_replica& survivor, raft::term_number term) {
    world_.trace("group ", id_, ": node ", survivor.node(), " becomes the only voter");
    members_ = {{survivor.node(), &survivor}};
    leader_ = nullptr;
    term_ = term;
    commit_up_to(entries_.size());
    survivor.hear(raft::nobody, term, committed_);
}

bool raft_group::has_quorum(raft_replica const& replica) const {
    auto const is_reached = [&](auto const& member) {
        return member.second != nullptr && replica.reaches(*member.second);
    };
    return 2 * static_cast<std::size_t>(std::ranges::count_if(members_, is_reached)) > members_.size();
}

bool raft_group::confirms_reads_of(raft_replica const& replica) const {
    return leader_ != nullptr && replica.term_ == term_ && entries_[committed_ - 1].term == term_ &&
           replica.reaches(*leader_) && has_quorum(*leader_);
}

void raft_group::elect(std::uint64_t unnoticed_ms) {
    std::vector<raft_replica*> candidates;
    for (auto const& [node, replica] : members_) {
        if (replica != nullptr && has_quorum(*replica)) candidates.push_back(replica);
    }
    if (candidates.empty()) return;
    raft_replica& winner = *candidates[world_.random.below(candidates.size())];
    if (leader_ != nullptr && leader_ != &winner) leader_->deaf_until_ = world_.clock.now() + unnoticed_ms;
    std::size_t const lost = world_.random.below(entries_.size() - committed_ + 1);
    entries_.resize(entries_.size() - lost);
    if (term_ > 1) world_.count(event::election);
    if (term_ > 1 && id_ == cluster::root_group) world_.count(event::oracle_change);
    world_.count(event::lost_entry, lost);
    leader_ = &winner;
    ++term_;
    world_.trace("group ", id_, ": node ", winner.node(), " leads in term ", term_, ", ", lost, " entries are lost");
    append({});
    winner.deaf_until_ = 0;
    winner.heard_at_ = world_.clock.now();
    winner.proposed_ = entries_.size();
    winner.follow(winner.node(), term_);
    world_.clock.wake(winner.host_.domain);
    inform_members();
}

void raft_group::tick() {
    if (leader_ != nullptr && has_quorum(*leader_)) {
        leader_->heard_at_ = world_.clock.now();
        if (agreed_at_ <= world_.clock.now()) commit_up_to(entries_.size());
        inform_members();
    } else if (world_.random.chance(1, 4)) {
        elect(0);
    }
    for (auto const& [node, replica] : members_) {
        if (replica != nullptr) replica->tick();
    }
}

void raft_group::append(std::string batch) {
    entries_.push_back({term_, std::move(batch), 0});
    std::uint64_t const now = world_.clock.now();
    std::uint64_t const stall_ms = world_.is_faulty && world_.random.chance(1, 30) ? world_.random.below(100) : 0;
    agreed_at_ = std::max(agreed_at_, now + 1 + world_.hop_ms() + stall_ms);
    world_.clock.after(nullptr, agreed_at_ - now, [this, term = term_, index = entries_.size()] {
        if (term != term_ || leader_ == nullptr || index <= committed_ || !has_quorum(*leader_)) return;
        commit_up_to(index);
        inform_members();
    });
}

void raft_group::commit_up_to(raft::log_index index) {
    for (; committed_ < index; ++committed_) entries_[committed_].committed_at = world_.next_moment();
}

void raft_group::inform_members() {
    for (auto const& [node, member] : members_) {
        raft_replica* const replica = member;
        if (replica == nullptr || !replica->reaches(*leader_) || replica->deaf_until_ > world_.clock.now()) continue;
        replica->heard_at_ = world_.clock.now();
        if (replica->term_ == term_ && replica->leader_ == leader_->node() && replica->applied_ == committed_) continue;
        std::uint64_t const delay_ms = replica == leader_ ? 0 : world_.hop_ms();
        world_.clock.after(&replica->host_.domain, delay_ms,
                           [replica, leader = leader_->node(), term = term_, committed = committed_] {
                               replica->hear(leader, term, committed);
                           });
    }
}

}  // namespace phantomdb::test::groups
