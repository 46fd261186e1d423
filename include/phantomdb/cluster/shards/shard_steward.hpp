/// @file Defines `shard_steward`: what the leader does for shards in one round. It has no thread and no clock, and waits for no lock.
///
///     auto plan = steward.plan(shard.view(), *map, nodes, goals, wishes, now);    // reads, maybe from other nodes
///     if (plan && carry_out(transaction, *map, *plan)) transaction.commit();
///
/// 1. What the catalog asks for comes first, in a round of its own: children go beside their parents, regions get their shards.
/// 2. Shards are measured: new ones at once, the others in turn and only after commits.
/// 3. `balance` decides. A round in which nothing has changed since the last one ends before that.
#pragma once

#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/shards/balance.hpp>
#include <phantomdb/cluster/shards/map_editor.hpp>
#include <phantomdb/cluster/shards/shard_sizes.hpp>
#include <phantomdb/cluster/shards/table_wishes.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// The nodes as `balance` wants them. `group` is the leader's, and was taken after `map`: a node that it lacks counts as gone for good.
/// `reports` and `laggards` are those of `shard_node`.
template <class Reports>
std::vector<node_picture> picture_nodes(shard_map const& map, group_picture const& group, Reports const& reports,
                                        std::set<raft::node_id> const& laggards) {
    constexpr std::chrono::seconds short_silence{2}, least_stall{30};
    std::vector<node_picture> nodes;
    for (member_picture const& member : group.members) {
        node_picture& node = nodes.emplace_back(node_picture{member.node, member.where.value_or(place{})});
        auto const report = reports.find(member.node);
        if (report != reports.end()) node.fills_done = report->second.said.fills_done;
        bool const is_about = member.is_heard || (report != reports.end() && report->second.age < short_silence);
        bool const is_superseded = !is_about && std::ranges::any_of(group.members, [&](member_picture const& other) {
            return other.is_heard && number_of(other.node) == number_of(member.node);
        });
        bool const is_stuck =
            report != reports.end() && group.goals.replace_after().count() != 0 &&
            report->second.stuck_for > std::max<std::chrono::milliseconds>(group.goals.replace_after(), least_stall);
        bool const is_overdue = member.is_overdue || is_stuck || laggards.contains(member.node);
        node.is_draining = group.drains(member);
        node.state = is_superseded         ? node_state::gone
                     : is_overdue          ? node_state::overdue
                     : member.is_caught_up ? node_state::ready
                     : is_about            ? node_state::slow
                                           : node_state::silent;
    }
    for (raft::node_id const node : map.listed_nodes()) {
        if (group.find(node) == nullptr) nodes.push_back({node, {}, node_state::gone});
    }
    return nodes;
}

struct shard_plan {
    wish_steps wishes;
    std::vector<balance_step> steps;
    std::map<std::uint64_t, std::string> cuts;  ///< where shards are split
    std::set<raft::node_id> gone;
};

/// Writes a plan that was made for `map`. Returns false, and writes nothing, if the map has changed since. Throws 55P03 while another
/// transaction edits it.
template <class Transaction>
bool carry_out(Transaction& transaction, shard_map const& map, shard_plan const& plan) {
    map_editor editor(transaction, mvcc::lock_wait::nowait);
    if (editor.map().records() != map.records()) return false;
    grant_wishes(editor, plan.wishes);
    for (balance_step const& step : plan.steps) {
        using enum balance_step::kind;
        switch (step.what) {
            case found: editor.found({}); break;
            case confine: editor.confine(step.shard); break;
            case add_filler: editor.add_filler(step.shard, step.node); break;
            case begin_move: editor.begin_move(step.shard, step.from, step.node); break;
            case promote: editor.promote(step.shard, step.node, editor.known(step.shard).fillers.at(step.node)); break;
            case remove_copy: editor.remove_copy(step.shard, step.node, plan.gone.contains(step.node)); break;
            case split: editor.split(plan.cuts.at(step.shard)); break;
            case merge_with_next: editor.merge_with_next(step.shard); break;
        }
    }
    return true;
}

/// One for each term of a leader. Calls must not overlap.
class shard_steward {
public:
    using moment = std::chrono::milliseconds;  ///< since any fixed time

    /// A new leader has heard of nobody yet: it listens so long before its first plan.
    explicit shard_steward(std::chrono::milliseconds listening) : listening_(listening) {}

    /// Nothing: there is nothing to do now. `view` is at least as new as `map`. Shards that cannot be read stay unmeasured.
    template <class View>
    std::optional<shard_plan> plan(View const& view, shard_map const& map, std::vector<node_picture> nodes,
                                   placement_goals const& goals, table_wishes const& wishes, moment now) {
        if (!first_round_) first_round_ = now;
        if (!goals.copies || now < *first_round_ + listening_) return std::nullopt;
        if (rests_at_ == view.lsn() && nodes == picture_.nodes && goals == picture_.goals) return std::nullopt;
        rests_at_.reset();

        shard_plan plan;
        plan.wishes = unmet_wishes(map, wishes);
        if (!plan.wishes.empty()) return plan;

        picture_ = {std::move(nodes), {}, goals};
        bool const is_all_measured = measure(view, map, wishes.cut, now);
        if (std::exchange(has_failed_, false))
            return std::nullopt;  // that may have taken seconds: the picture is outdated
        for (placed_shard const& shard : map.shards()) {
            shard_picture& seen = picture_.shards.emplace_back(shard_picture{shard});
            auto const known = measures_.find(shard.number);
            if (known != measures_.end())
                seen.bytes = known->second.bytes, seen.can_split = known->second.middle.has_value();
        }
        plan.steps = balance(picture_);
        for (balance_step const& step : plan.steps) {
            if (step.what == balance_step::kind::split) plan.cuts[step.shard] = *measures_.at(step.shard).middle;
        }
        for (node_picture const& node : picture_.nodes) {
            if (node.state == node_state::gone) plan.gone.insert(node.node);
        }
        if (!plan.steps.empty()) return plan;
        if (is_all_measured) rests_at_ = view.lsn();
        return std::nullopt;
    }

private:
    /// Measuring again goes at this pace, however many tables and shards there are.
    static constexpr std::chrono::milliseconds pause_per_piece{5}, shortest_pause{500};
    static constexpr std::size_t pieces_per_turn = 100;

    struct measurement {
        std::string to;  // of the shard then: a split or a merge changes it
        std::uint64_t lsn = 0;
        std::optional<std::uint64_t> bytes{};  // nothing: it could not be read
        std::optional<std::string> middle{};   // of a shard that is too large
    };

    /// Returns true if all shards that can be read are measured as of `view`.
    template <class View>
    bool measure(View const& view, shard_map const& map, cut_rule const& cut, moment now) {
        std::set<raft::node_id> ready;
        for (node_picture const& node : picture_.nodes) {
            if (node.state == node_state::ready) ready.insert(node.node);
        }
        std::map<std::uint64_t, measurement> kept;
        std::multimap<std::uint64_t, placed_shard const*> outdated;  // the oldest first; 0: never measured
        for (placed_shard const& shard : map.shards()) {
            auto const known = measures_.find(shard.number);
            bool const is_known = known != measures_.end() && known->second.to == shard.to;
            std::uint64_t const lsn = is_known ? known->second.lsn : 0;
            if (is_known) kept.insert(measures_.extract(known));
            bool const is_readable =
                std::ranges::any_of(shard.holders, [&](auto node) { return ready.contains(node); });
            if (lsn != view.lsn() && is_readable) outdated.emplace(lsn, &shard);
        }
        measures_ = std::move(kept);
        // Only shards above `shard_size` have a middle, so a new value of it has all measured again at once.
        bool const has_new_goal =
            std::exchange(measured_for_, picture_.goals.shard_size()) != picture_.goals.shard_size();
        if (outdated.empty()) return true;
        if (outdated.begin()->first != 0 && now < next_turn_ && !has_new_goal) return false;

        auto const spans = spans_by_shard(map);
        std::size_t pieces = 0, done = 0;
        for (auto const& [lsn, shard] : outdated) {
            if (lsn != 0 && !has_new_goal && (now < next_turn_ || pieces >= pieces_per_turn)) break;
            try {
                auto const own = spans.find(shard->number);
                shard_size const size = own != spans.end() ? measure_shard(view, own->second) : shard_size{};
                measurement next{shard->to, view.lsn(), size.bytes};
                if (size.bytes > measured_for_) next.middle = middle_home(view, map, size, cut);
                if (next.middle <= shard->from) next.middle.reset();
                measures_[shard->number] = std::move(next);
                pieces += size.pieces.size() + 1;
                ++done;
            } catch (error const&) {
                measures_[shard->number] = {shard->to, view.lsn()};  // so that the others come first next time
                has_failed_ = true;
                break;
            }
        }
        if (now >= next_turn_) next_turn_ = now + std::max(shortest_pause, static_cast<int>(pieces) * pause_per_piece);
        return done == outdated.size();
    }

    std::chrono::milliseconds listening_;
    std::optional<moment> first_round_;
    moment next_turn_{};
    balance_picture picture_;                // of the last round
    std::optional<std::uint64_t> rests_at_;  // the position at which that round found nothing to do
    std::map<std::uint64_t, measurement> measures_;
    bool has_failed_ = false;         // in this round, to measure a shard
    std::uint64_t measured_for_ = 0;  // the goal `shard_size`
};

}  // namespace phantomdb::cluster
