/// @file Defines `placement_model`: a made-up cluster that grows, loses nodes and changes its goals, and judges a planner's steps.
///
/// The judging shares no code with the planner: what a set of voters survives is found by taking each domain away, and what could be
/// had by trying every set of three and five.
#pragma once

#include <phantomdb/cluster/goal_verdicts.hpp>
#include <phantomdb/sim/random.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::test {

class placement_model {
public:
    using planner = std::function<cluster::placement_step(cluster::group_picture const&)>;

    placement_model(std::uint64_t seed, planner plan) : random_(seed), plan_(std::move(plan)) {
        regions_ = 1 + random_.below(4);
        zones_ = 1 + random_.below(4);
        for (std::uint64_t founders = 1 + random_.below(7); founders > 0; --founders) join().is_voter = true;
        now_.leader = 1;
    }

    /// What was violated, and where; nothing where all held.
    std::optional<std::string> run() {
        try {
            settle();
            for (int round = 0; round < 25; ++round) {
                for (std::uint64_t events = 1 + random_.below(2); events > 0; --events) befall();
                if (!elect()) revive_all();
                if (!random_.chance(1, 4)) settle();
                else step();  // the next event interrupts the moves
            }
        } catch (std::logic_error const& wrong) {
            return wrong.what() + describe();
        }
        return std::nullopt;
    }

    std::uint64_t steps = 0;

private:
    using member = cluster::member_picture;
    using domain = cluster::failure_domain;
    using members = std::uint32_t;  // a bit for each index of `now_.members`

    static void require(bool holds, char const* otherwise) {
        if (!holds) throw std::logic_error(otherwise);
    }

    // ---- what happens ----

    std::string some_region() { return std::string(1, static_cast<char>('p' + random_.below(regions_))); }
    member& anybody() { return now_.members[random_.below(now_.members.size())]; }
    static void hear(member& one, bool is_heard) {
        one.is_heard = one.is_caught_up = one.can_lead = is_heard;
        if (is_heard) one.is_overdue = false;
    }
    member& join() {
        member one{++last_node_, cluster::place{}};
        if (!random_.chance(1, 20))
            one.where = {some_region(), std::string(1, static_cast<char>('a' + random_.below(zones_)))};
        hear(one, true);
        return now_.members.emplace_back(std::move(one));
    }
    void revive_all() {
        for (member& one : now_.members) hear(one, true);
        elect();
    }

    void befall() {
        switch (random_.below(11)) {
            case 0:
            case 1:
                if (now_.members.size() < 10) join();
                return;
            case 2: {
                std::string const lost = domain_of(anybody(), static_cast<domain>(random_.below(3)));
                for (member& one : now_.members) {
                    for (domain const kind : {domain::node, domain::zone, domain::region}) {
                        if (domain_of(one, kind) == lost) hear(one, false);
                    }
                }
                return;
            }
            case 3:
                for (member& one : now_.members) one.is_overdue = !one.is_heard;
                return;
            case 4: return hear(anybody(), true);
            case 5: return revive_all();
            case 6: now_.goals.home_region = random_.chance(1, 4) ? "" : some_region(); return;
            case 7:
                now_.goals.survive = static_cast<domain>(random_.below(3));
                if (random_.chance(1, 5)) now_.goals.survive.reset();
                return;
            case 8: {
                raft::node_id const node = anybody().node;
                now_.goals.draining.insert(node);
                if (!elect() || !cluster::can_spare_draining(now_)) now_.goals.draining.erase(node);
                return;
            }
            case 9: now_.goals.draining.clear(); return;
            default: {
                member& lagging = anybody();
                if (lagging.node != now_.leader) lagging.is_caught_up = lagging.can_lead = false;
            }
        }
    }

    /// False where most voters are silent.
    bool elect() {
        members const voting = voters(), alive = voting & heard();
        if (2 * std::popcount(alive) <= std::popcount(voting)) return false;
        while (!now_.find(now_.leader)->is_heard || !now_.find(now_.leader)->is_voter) now_.leader = anybody().node;
        hear(*std::ranges::find(now_.members, now_.leader, &member::node), true);
        return true;
    }

    // ---- what is judged ----

    template <class Predicate>
    members those(Predicate const& holds) const {
        members found = 0;
        for (std::size_t i = 0; i < now_.members.size(); ++i) found |= holds(now_.members[i]) ? 1u << i : 0u;
        return found;
    }
    members voters() const {
        return those([](member const& m) { return m.is_voter; });
    }
    members heard() const {
        return those([](member const& m) { return m.is_heard; });
    }
    static std::string domain_of(member const& one, domain kind) {
        return kind == domain::node   ? std::to_string(one.node)
               : kind == domain::zone ? one.where->text()
                                      : one.where->region;
    }
    /// For each domain, the members that are still heard for sure once it is lost.
    std::vector<members> remainders(domain kind) const {
        std::vector<members> all;
        for (member const& lost : now_.members) {
            all.push_back(heard() & those([&](member const& m) {
                              return !domain_of(m, kind).empty() && domain_of(m, kind) != domain_of(lost, kind);
                          }));
        }
        return all;
    }
    static bool survives(members voting, std::vector<members> const& remainders) {
        return std::ranges::all_of(
            remainders, [&](members left) { return 2 * std::popcount(voting & left) > std::popcount(voting); });
    }
    bool survives(domain kind) const { return survives(voters(), remainders(kind)); }

    bool step() {
        cluster::placement_step const next = plan_(now_);
        if (!next) return false;
        ++steps;
        if (next.successor != raft::nobody) {
            member const* const successor = now_.find(next.successor);
            require(successor->is_voter && successor->can_lead, "hands over to a node that cannot lead");
        }
        for (raft::member_change const& change : next.change.steps) {
            member const& one = *now_.find(change.node);
            require(one.is_voter || (one.is_caught_up && !now_.drains(one)), "gives a vote to an unfit node");
            require(one.node != now_.leader, "takes the leader's vote");
        }
        bool const met_goal = survives(now_.goals.domain()), spared_a_node = survives(domain::node);
        now_ = cluster::after_step(now_, next);
        require(2 * std::popcount(voters() & heard()) > std::popcount(voters()), "a step costs the quorum");
        members const storing = voters() & those([](member const& m) { return m.is_caught_up; });
        require(next.change.steps.empty() || 2 * std::popcount(storing) > std::popcount(voters()),
                "after a step commits wait for nodes that lag");
        require(!met_goal || survives(now_.goals.domain()), "a step breaks the goal");
        require(!spared_a_node || survives(domain::node), "after a step no node can be lost");
        return true;
    }

    void settle() {
        for (int count = 0; step(); ++count) require(count < 4, "the steps do not end");
        require_steadiness();
        if (those([](member const& m) { return !m.can_lead && !m.is_overdue; }) == 0) require_best_placement();
        require(cluster::judge_goals(now_)[1].is_met() == survives(now_.goals.domain()), "the verdict is wrong");
    }

    /// Where all are well, the restart of one that does not lead moves nothing.
    void require_steadiness() const {
        if (those([](member const& m) { return !m.can_lead; }) != 0) return;
        for (std::size_t i = 0; i < now_.members.size(); ++i) {
            if (now_.members[i].node == now_.leader) continue;
            cluster::group_picture restarting = now_;
            hear(restarting.members[i], false);
            require(!plan_(restarting), "a short silence moves votes");
        }
    }

    /// Where every member is either well or overdue.
    void require_best_placement() const {
        members const fit = heard() & those([&](member const& m) { return !now_.drains(m); });
        members const home = those([&](member const& m) { return now_.is_at_home(m); });
        members const leader = those([&](member const& m) { return m.node == now_.leader; });
        int const count = std::popcount(voters());
        if (!now_.goals.is_stated()) {
            if (std::popcount(fit) >= 5) require(count == 5 && (voters() & ~fit) == 0, "five fit members do not vote");
            else require((fit & ~voters()) == 0, "a member of a small cluster has no vote");
        } else if (std::popcount(fit) >= 3) {
            require(count == 3 || count == 5, "there are neither three voters nor five");
        }
        if ((voters() & fit) != 0) require((leader & fit) != 0, "a node leads that drains");

        auto const left = remainders(now_.goals.domain());
        for (members set = fit; set != 0 && now_.goals.is_stated(); set = (set - 1) & fit) {
            if ((std::popcount(set) != 3 && std::popcount(set) != 5) || !survives(set, left)) continue;
            require(survives(voters(), left), "the goal could be met, and is not");
            require((voters() & ~fit) == 0, "a node that drains or is overdue could give up its vote, and has not");
            if ((set & home) != 0) require((leader & home) != 0, "the leader could be at home, and is not");
            if ((set & ~home) == 0) require((voters() & ~home) == 0, "all voters could be at home, and are not");
            if (2 * std::popcount(set & home) > std::popcount(set))
                require(2 * std::popcount(voters() & home) > count, "most voters could be at home, and are not");
        }
    }

    std::string describe() const {
        std::string text = ": home '" + now_.goals.home_region + "', survive " +
                           (now_.goals.survive ? name_of(*now_.goals.survive) : "-");
        for (member const& m : now_.members) {
            text += " [" + std::to_string(m.node) + ' ' + m.where->text() + (m.node == now_.leader ? " leads" : "") +
                    (m.is_voter ? " votes" : "") + (now_.drains(m) ? " drains" : "") +
                    (m.is_overdue     ? " overdue]"
                     : !m.is_heard    ? " silent]"
                     : m.is_caught_up ? "]"
                                      : " lags]");
        }
        return text;
    }

    sim::random_source random_;
    planner plan_;
    cluster::group_picture now_;
    std::uint64_t regions_ = 1, zones_ = 1;
    raft::node_id last_node_ = 0;
};

}  // namespace phantomdb::test
