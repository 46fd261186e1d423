/// @file Defines `region_simulation`: seven replicated databases in three regions, each with a `steward`, under clients, from a seed.
///
/// A message between regions takes 50 or 100 ms. The story:
///
/// 1. survive = zone: the voters come home, commits take less than one way to another region, and far learners answer reads.
/// 2. survive = region: one region is cut off, commits go on, its votes move; it returns, and the leader is at home again.
/// 3. Nodes are killed, paused and drained, links break and goals change by chance. Then the group has to come to rest.
///
/// What clients were told is judged as in `database_simulation`. Goals and reports reach the stewards directly, without delay.
#pragma once

#include <phantomdb/cluster/goal_verdicts.hpp>
#include <phantomdb/cluster/steward.hpp>

#include "cluster/database_clients.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::test {

class region_simulation {
public:
    explicit region_simulation(std::uint64_t seed)
        : around_(seed, blunder::none, database_clients::accounts * database_clients::opening_balance) {
        around_.is_chaos = false;
        around_.merges_writes = true;
        around_.network.conditions = {1, 2, 0, 0, 0, 0};
        distance_ = around_.random.chance(1, 2) ? 50 : 100;
        raft::core_options options;  // about the time-outs of real nodes, in ticks of 10 ms
        options.forward_proposals = false;
        options.election_ticks = 50;
        options.heartbeat_ticks = 5;
        if (around_.random.chance(1, 3)) options.reads = raft::read_mode::lease;
        raft::membership first;
        raft::node_id const voters = 3 + around_.random.below(5);
        for (raft::node_id id = 1; id <= size; ++id)
            (id <= voters ? first.voters.incoming.voters : first.learners).insert(id);
        for (options.id = 1; options.id <= size; ++options.id) {
            nodes_.push_back(
                std::make_unique<database_node>(around_, options, first, sim::mix(seed, 100 + options.id)));
            for (raft::node_id to = 1; to <= size; ++to) {
                if (region_of(options.id) != region_of(to)) around_.network.distances[{options.id, to}] = distance_;
            }
        }
        clients_.emplace(around_, nodes_, 4);
    }
    region_simulation(region_simulation const&) = delete;
    region_simulation& operator=(region_simulation const&) = delete;
    ~region_simulation() {
        for (auto const& node : nodes_) node->go_down(database_node::ending::killed);
        clients_->end();
    }

    /// What was violated and when; nothing where all held. Once.
    std::optional<std::string> run() {
        try {
            come_home();
            lose_a_region();
            break_things();
            clients_->stop();
            await([&] { return clients_->have_stopped(); }, "clients wait for ever");
            for (auto const& node : nodes_) node->compare();
            clients_->judge();
        } catch (violation const& wrong) {
            database_node* const leads = leader();
            return "at " + std::to_string(around_.now) + ": " + wrong.what() +
                   (leads ? "; node " + std::to_string(leads->id()) + " leads " +
                                describe(leads->member().core().members())
                          : "; nobody leads");
        }
        return std::nullopt;
    }

private:
    static constexpr raft::node_id size = 7;
    static constexpr char const* places[size]{"us/a", "us/b", "ap/a", "ap/b", "eu/a", "eu/b", "eu/c"};
    static constexpr std::chrono::milliseconds election_timeout{500};

    /// What `cluster::replica` keeps beside its member; gone with the process, but for the places.
    struct host {
        std::weak_ptr<database_node::member_type> member;
        std::optional<cluster::steward> steward;
        raft::entry_id last_change;
    };

    static cluster::place place_of(raft::node_id node) { return *cluster::parse_place(places[node - 1]); }
    static std::string region_of(raft::node_id node) { return place_of(node).region; }
    cluster::steward::moment now() const { return cluster::steward::moment(static_cast<std::int64_t>(around_.now)); }

    // ---- time ----

    void step() {
        ++around_.now;
        while (auto arrived = around_.network.receive(around_.now))
            nodes_[arrived->to - 1]->receive(arrived->from, std::move(arrived->packet));
        for (auto const& node : nodes_) node->step();
        clients_->step();
        if (around_.now % 50 != 0) return;
        for (auto const& node : nodes_) {
            if (node->answers()) look_after_members(*node);
        }
    }

    cluster::steward& steward_of(database_node& node) {
        host& own = hosts_[node.id() - 1];
        if (own.member.lock() != node.shared_member()) {
            host fresh{node.shared_member(), cluster::steward(node.id(), place_of(node.id()), election_timeout), {}};
            if (own.steward) {
                for (auto const& [other, where] : own.steward->places()) fresh.steward->remember(other, where);
            }
            own = std::move(fresh);
        }
        own.steward->goals = goals_;
        return *own.steward;
    }

    void look_after_members(database_node& node) {
        auto const& core = node.member().core();
        cluster::steward& steward = steward_of(node);
        raft::node_set reached;
        for (auto const& other : nodes_) {
            auto const& network = around_.network;
            if (!other->answers() || network.is_cut(node.id(), other->id()) || network.is_cut(other->id(), node.id()))
                continue;
            reached.insert(other->id());
            if (around_.now % 150 == 0) steward_of(*other).hear(node.id(), steward.report(core), now());
        }
        steward.observe(core, reached, now());
        raft::entry_id& last_change = hosts_[node.id() - 1].last_change;
        if (node.member().epoch() == 0) return;
        if (last_change.term == core.term() && node.member().applied() < last_change.index) return;
        cluster::placement_step const next = steward.decide(core, now());
        if (!next) return;
        last_step_at_ = around_.now;
        if (next.successor != raft::nobody) return node.transfer_leadership(next.successor);
        last_change = {core.term(), core.log().last_index() + 1};
        node.change_members(next.change);
    }

    template <class Done>
    void await(Done const& done, char const* otherwise, std::uint64_t limit = 60'000) {
        for (std::uint64_t const deadline = around_.now + limit; !done(); step()) {
            if (around_.now > deadline) throw violation(otherwise);
        }
    }

    /// Of the newest term.
    database_node* leader() const {
        database_node* found = nullptr;
        for (auto const& node : nodes_) {
            if (node->answers() && node->member().epoch() > (found ? found->member().epoch() : 0)) found = node.get();
        }
        return found;
    }
    bool meets_goals() {
        database_node* const leads = leader();
        if (leads == nullptr || leads->member().core().members().is_joint()) return false;
        auto const verdicts = cluster::judge_goals(steward_of(*leads).picture(leads->member().core(), now()));
        return std::ranges::all_of(verdicts, &cluster::goal_verdict::is_met);
    }
    void await_rest() {
        last_step_at_ = around_.now;
        await([&] { return around_.now % 100 == 0 && around_.now > last_step_at_ + 2000 && meets_goals(); },
              "the group does not come to rest at its goals", 200'000);
    }
    void await_commits() {
        std::uint64_t const before = clients_->commits();
        await([&] { return clients_->commits() >= before + 5; }, "no commits succeed");
    }

    // ---- the story ----

    void come_home() {
        goals_ = {"eu", cluster::failure_domain::zone, 3000, {}};
        await_rest();
        auto const& core = leader()->member().core();
        if (core.members().voters.incoming.voters != raft::node_set{5, 6, 7})
            throw violation("the voters are not at home");
        for (int commits = 0; commits < 5; ++commits) {
            raft::log_index const next = core.log().last_index() + 1;
            await([&] { return core.log().last_index() >= next; }, "nothing is proposed");
            await([&] { return core.log().committed() >= next; }, "a commit waits for another region", distance_ - 1);
        }
        database_node::member_type::read read;
        auto const far_learner = nodes_[0]->shared_member();
        far_learner->ask(read);
        for (std::uint64_t left = 6 * distance_; left > 0 && !read.done; --left) step();
        far_learner->forget(read);
        if (!read.done) throw violation("a far learner does not answer a read");
    }

    void lose_a_region() {
        goals_.survive = cluster::failure_domain::region;
        await_rest();
        std::string const lost = region_of(1 + around_.random.below(size));
        for (raft::node_id a = 1; a <= size; ++a) {
            for (raft::node_id b = 1; b <= size; ++b) {
                if ((region_of(a) == lost) != (region_of(b) == lost)) around_.network.cut(a, b);
            }
        }
        await_commits();
        await(
            [&] {
                auto const is_lost = [&](raft::node_id voter) { return region_of(voter) == lost; };
                return around_.now % 100 == 0 && leader() != nullptr &&
                       std::ranges::none_of(leader()->member().core().members().voters.voters(), is_lost);
            },
            "the lost region keeps its votes");
        await_commits();
        around_.network.heal();
        await_rest();
    }

    void break_things() {
        sim::random_source& random = around_.random;
        for (std::uint64_t const end = around_.now + 10'000; around_.now < end; step()) {
            if (!random.chance(1, 400)) continue;
            raft::node_id const victim = random.chance(1, 3) && leader() ? leader()->id() : 1 + random.below(size);
            switch (random.below(7)) {
                case 0: nodes_[victim - 1]->go_down(static_cast<database_node::ending>(random.below(3))); break;
                case 1: nodes_[victim - 1]->pause(random.below(4000)); break;
                case 2: around_.network.cut(victim, 1 + random.below(size)); break;
                case 3: around_.network.heal(); break;
                case 4: goals_.draining = {victim}; break;
                case 5: goals_.home_region = region_of(victim); break;
                default: goals_.survive = static_cast<cluster::failure_domain>(random.below(3));
            }
        }
        around_.network.heal();
        for (auto const& node : nodes_) node->calm_down();
        goals_.draining.clear();
        await_rest();
        await_commits();
    }

    surroundings around_;
    std::uint64_t distance_ = 0, last_step_at_ = 0;
    cluster::placement_goals goals_;
    std::vector<std::unique_ptr<database_node>> nodes_;
    host hosts_[size];
    std::optional<database_clients> clients_;
};

}  // namespace phantomdb::test
