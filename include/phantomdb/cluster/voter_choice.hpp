/// @file Defines `best_voters`: which members of a group should vote. A pure function; cluster/placement.hpp leads there.
///
/// 1. A group survives the loss of a zone if no zone has more than (n - 1) / 2 of its n voters; a region likewise.
/// 2. Under that cap, members are taken in order of preference: those that are staying, those at home, those that vote already. Caps
///    on disjoint sets form a matroid, so the greedy choice is the best one. It is also stable: once the chosen members vote, they are
///    chosen again.
/// 3. That is done for five voters and for three, and the better result wins. Where the cap cannot be kept, it is raised.
/// 4. Without goals, up to five members vote, wherever they are.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/raft/node_set.hpp>

#include <algorithm>
#include <cstddef>
#include <tuple>
#include <vector>

namespace phantomdb::cluster {

inline constexpr std::size_t most_voters = 5, fewest_safe_voters = 3;

/// Members without a place count as one zone and one region.
inline bool share_domain(member_picture const& a, member_picture const& b, failure_domain domain) {
    if (domain == failure_domain::node) return a.node == b.node;
    if (!a.has_place() || !b.has_place()) return a.has_place() == b.has_place();
    return domain == failure_domain::zone ? a.where == b.where : a.where->region == b.where->region;
}

namespace detail {

class voter_choice {
public:
    voter_choice(group_picture const& picture, raft::node_id favourite) : picture_(picture), favourite_(favourite) {}

    raft::node_set best() const {
        std::size_t const candidates = count([&](auto const& m) { return fitness_of(m) != fitness::unfit; });
        selection chosen;
        if (candidates < fewest_safe_voters) {
            // Two voters need both to commit, so they fail twice as often as one.
            bool const stays_alone =
                picture_.goals.avoids_two_voters && count([](auto const& m) { return m.is_voter; }) == 1;
            chosen = pick(stays_alone ? 1 : candidates, candidates, fitness::fit);
        } else if (!picture_.goals.is_stated()) {
            chosen = pick(size_without_goals(), candidates, fitness::overdue);
        } else {
            chosen = spread(fewest_safe_voters);
            if (candidates >= most_voters) {
                if (selection five = spread(most_voters); merit_of(five) >= merit_of(chosen)) chosen = std::move(five);
            }
        }
        raft::node_set voters;
        for (member_picture const* member : chosen) voters.insert(member->node);
        return voters;
    }

private:
    using selection = std::vector<member_picture const*>;

    /// Best first. A voter that has been silent for a short while is still fit: restarts must not move votes.
    enum class fitness { fit, draining, overdue, unfit };

    fitness fitness_of(member_picture const& member) const {
        if (member.is_voter) {
            if (member.is_overdue) return fitness::overdue;
            return picture_.drains(member) ? fitness::draining : fitness::fit;
        }
        bool const awaits_report = picture_.goals.is_stated() && !member.where;
        return member.is_caught_up && !picture_.drains(member) && !awaits_report ? fitness::fit : fitness::unfit;
    }

    template <class Predicate>
    std::size_t count(Predicate const& holds) const {
        return static_cast<std::size_t>(std::ranges::count_if(picture_.members, holds));
    }
    static std::size_t neighbours(selection const& chosen, member_picture const& member, failure_domain domain) {
        return static_cast<std::size_t>(
            std::ranges::count_if(chosen, [&](auto const* other) { return share_domain(member, *other, domain); }));
    }

    std::size_t size_without_goals() const {
        std::size_t const staying =
            count([&](auto const& m) { return fitness_of(m) != fitness::unfit && !picture_.drains(m); });
        // A leader of protocol 2 lets every learner vote, so votes that are taken during an upgrade would come back.
        bool const is_upgrading = count([](auto const& m) { return m.is_voter && !m.where; }) > 0;
        std::size_t const voters = count([](auto const& m) { return m.is_voter; });
        return std::clamp(staying, fewest_safe_voters, is_upgrading ? std::max(voters, most_voters) : most_voters);
    }

    /// Lower is better.
    auto rank_of(member_picture const& member, selection const& chosen) const {
        // Without goals an overdue voter keeps its vote rather than one that is about to be stopped.
        fitness const state = fitness_of(member);
        return std::tuple(state != fitness::fit, picture_.drains(member) && !picture_.goals.is_stated(), state,
                          !picture_.is_at_home(member), !member.is_voter, !member.is_heard, member.node != favourite_,
                          neighbours(chosen, member, failure_domain::region),
                          neighbours(chosen, member, failure_domain::zone), member.node);
    }

    /// Up to `size` members, at most `cap` in a domain, none less fit than `worst`.
    selection pick(std::size_t size, std::size_t cap, fitness worst, bool needs_place = false) const {
        selection chosen;
        while (chosen.size() < size) {
            member_picture const* next = nullptr;
            for (member_picture const& member : picture_.members) {
                if (fitness_of(member) > worst || (needs_place && !member.has_place())) continue;
                if (std::ranges::count(chosen, &member) > 0) continue;
                if (neighbours(chosen, member, picture_.goals.domain()) >= cap) continue;
                if (next == nullptr || rank_of(member, chosen) < rank_of(*next, chosen)) next = &member;
            }
            if (next == nullptr) break;
            chosen.push_back(next);
        }
        return chosen;
    }

    bool needs_places() const { return picture_.goals.domain() != failure_domain::node; }

    /// `size` members, of which there are enough, in as many domains as the goal asks for or as there are.
    selection spread(std::size_t size) const {
        selection chosen = pick(size, size / 2, fitness::draining, needs_places());
        for (std::size_t cap = size / 2; chosen.size() < size && cap <= size; ++cap)
            chosen = pick(size, cap, fitness::fit);
        return chosen.size() == size ? chosen : pick(size, size, fitness::overdue);
    }

    /// Higher is better: meets the goal, has few voters that are leaving, all voters at home, a majority at home.
    std::tuple<bool, int, bool, bool> merit_of(selection const& chosen) const {
        bool meets_goal = true;
        int leaving = 0;
        std::size_t at_home = 0;
        for (member_picture const* member : chosen) {
            meets_goal = meets_goal && !member->is_overdue && (member->has_place() || !needs_places()) &&
                         neighbours(chosen, *member, picture_.goals.domain()) <= chosen.size() / 2;
            leaving += fitness_of(*member) != fitness::fit ? 1 : 0;
            at_home += picture_.is_at_home(*member) ? 1u : 0u;
        }
        return {meets_goal, -leaving, at_home == chosen.size(), 2 * at_home > chosen.size()};
    }

    group_picture const& picture_;
    raft::node_id favourite_;
};

}  // namespace detail

/// `favourite` wins ties. Empty where no member is fit to vote. Linear in the number of members.
inline raft::node_set best_voters(group_picture const& picture, raft::node_id favourite = raft::nobody) {
    return detail::voter_choice(picture, favourite).best();
}

}  // namespace phantomdb::cluster
