/// @file Defines `database_simulation`: a group of replicated databases and their clients under every fault at once, from a seed.
///
/// One thread runs all of it, so the same seed gives the same run, file call for file call. First everything happens at once; then the
/// faults end, and the group has to go on: commits succeed, and all members come to hold the same. Held against it:
/// - no two leaders in a term, and nobody applies another entry at an index than anyone else ever has;
/// - any snapshot of any node holds what the batches up to it make (cluster/agreed_content.hpp), after restarts and images, too;
/// - what clients were told of their commits and have read (cluster/database_clients.hpp).
///
/// Pieces: `surroundings` (time, network, what was seen), `database_node` (the real parts), `database_clients`.
#pragma once

#include "cluster/database_clients.hpp"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::test {

class database_simulation {
public:
    explicit database_simulation(std::uint64_t seed, blunder made = blunder::none, bool spills = false)
        : around_(seed, made, database_clients::accounts * database_clients::opening_balance) {
        sim::random_source& random = around_.random;
        around_.spills = spills;
        around_.writes_anywhere = seed % 2 == 0;
        only_hands_over_ = seed % 32 == 31;
        around_.only_moves_shards = seed % 24 == 18;
        around_.has_shards = around_.shuffles_shards = seed % 3 == 0 && !only_hands_over_;
        size_ = random.chance(1, 2) ? 3 : 5;
        faults_ = static_cast<unsigned>(random.below(1u << kinds) | random.below(1u << kinds));
        if (around_.only_moves_shards) faults_ = 0;
        pause_between_ = 1 + random.below(5);
        if (seed % 12 == 9) {  // shards, and nodes that need images while another is cut off for long
            size_ = 5;
            faults_ = 1u << members;
            pause_between_ = 1;
            isolates_a_node_ = true;
        }
        bool const changes_members = (faults_ >> members & 1) != 0;
        raft::core_options options;  // as `cluster::replica` sets them, with smaller limits
        options.forward_proposals = false;
        options.max_message_bytes = random.chance(1, 2) ? 2000 : 1 << 20;
        options.max_inflight_messages = 1 + random.below(16);
        options.max_applying_bytes = random.chance(1, 2) ? 3000 : 1 << 20;
        if (random.chance(1, 3)) options.reads = raft::read_mode::lease;
        raft::membership first;
        for (raft::node_id id = 1; id <= (changes_members && size_ == 5 ? 3 : size_); ++id)
            first.voters.incoming.voters.insert(id);
        for (raft::node_id id = 1; id <= size_; ++id) {
            options.id = id;
            nodes_.push_back(std::make_unique<database_node>(around_, options, first, sim::mix(seed, 100 + id)));
        }
        clients_.emplace(around_, nodes_, 5 + random.below(8));
    }
    database_simulation(database_simulation const&) = delete;
    database_simulation& operator=(database_simulation const&) = delete;
    ~database_simulation() { end(); }

    /// What was violated and when; nothing where all held. Once.
    std::optional<std::string> run() {
        std::optional<std::string> wrong;
        try {
            only_hands_over_ ? hand_to_and_fro() : around_.only_moves_shards ? move_shards() : break_things();
            recover();
            restart_all();
            clients_->judge();
        } catch (violation const& v) {
            wrong = "at " + std::to_string(around_.now) + ": " + v.what();
        }
        end();
        return wrong;
    }

    /// Tells on stdout what happens.
    void tell() { around_.is_told = true; }

    sight_counts const& seen() const { return around_.seen; }
    std::uint64_t commits() const { return clients_->commits(); }
    std::uint64_t staged_commits() const { return around_.agreed.staged_commits(); }
    std::uint64_t reads() const { return clients_->reads(); }
    /// A number out of all that has happened: equal for equal runs, and hardly for others.
    std::uint64_t trace() const { return around_.trace; }

private:
    void end() {
        for (auto const& n : nodes_) n->go_down(database_node::ending::killed);
        clients_->end();
    }

    void step() {
        ++around_.now;
        while (auto arrived = around_.network.receive(around_.now))
            nodes_[arrived->to - 1]->receive(arrived->from, std::move(arrived->packet));
        // Who was stopped and goes on may serve its clients before it hears how late it is.
        for (auto const& n : nodes_) {
            if (n->goes_on_now()) around_.goes_on = n->id();
        }
        bool const clients_first = around_.goes_on != raft::nobody || (around_.is_chaos && around_.random.chance(1, 2));
        if (clients_first) clients_->step();
        around_.goes_on = raft::nobody;
        for (auto const& n : nodes_) n->step();
        if (!clients_first) clients_->step();
    }

    // ---- the first phase ----

    void break_things() {
        sim::random_source& random = around_.random;
        around_.network.conditions = {1,
                                      2 + random.below(random.chance(1, 2) ? 5 : 30),
                                      static_cast<unsigned>(random.below(100)),
                                      static_cast<unsigned>(random.below(100)),
                                      static_cast<unsigned>(random.below(50)),
                                      400};
        std::uint64_t const end = 3000 + random.below(3000);
        while (around_.now < end) {
            step();
            misbehave();
        }
    }

    /// Transactions outlive their epoch on a node that leads again. Amid other faults, too little is committed in between for that to
    /// do harm.
    void hand_to_and_fro() {
        around_.is_chaos = false;
        around_.network.conditions = {1, 2, 0, 0, 0, 0};
        while (around_.now < 4000) {
            step();
            if (around_.now % 60 != 0) continue;
            for (auto const& n : nodes_) n->transfer_leadership(1 + around_.now / 60 % 2);
        }
    }

    void move_shards() {
        around_.is_chaos = false;
        around_.network.conditions = {1, 3, 0, 0, 0, 0};
        while (around_.now < 4000) step();
    }

    database_node& any_node() { return *nodes_[around_.random.below(size_)]; }
    /// Who leads, half of the time: that is where faults hurt.
    database_node& victim() {
        if (around_.random.chance(1, 2)) {
            for (auto const& n : nodes_) {
                if (n->answers() && n->member().core().role() == raft::role::leader) return *n;
            }
        }
        return any_node();
    }

    /// Some kinds of faults in each run, so that they also meet a group that is well otherwise.
    enum fault : unsigned { ends, power, calls, room, stalls, pauses, links, transfers, members, kinds };

    void misbehave() {
        sim::random_source& random = around_.random;
        auto const happens = [&](fault what, std::uint64_t once_in) {
            return random.chance(1, once_in * pause_between_) && (faults_ >> what & 1) != 0;
        };
        if (happens(ends, 700)) {
            auto const how = static_cast<database_node::ending>(random.below(3));
            around_.reach(how == database_node::ending::stopped ? sight::process_stopped : sight::process_killed);
            victim().go_down(how);
        }
        if (happens(power, 600)) victim().lose_power_after(1 + random.below(random.chance(1, 2) ? 10 : 100));
        if (happens(calls, 1500)) {
            static constexpr sim::call_kind some[]{sim::call_kind::write, sim::call_kind::sync, sim::call_kind::read,
                                                   sim::call_kind::rename, sim::call_kind::sync_directory};
            victim().fail_calls(some[random.below(5)], random.below(30));
        }
        if (happens(room, 1200)) any_node().fill_disk(random.below(30'000), random.below(1500));
        if (happens(stalls, 800)) victim().stall(random.below(1000));
        if (happens(pauses, 700)) victim().pause(random.below(1000));
        if (happens(links, 400)) cut_links();
        if (isolates_a_node_ && around_.now % 2000 == 1000) isolate(1 + random.below(3));
        if (isolates_a_node_ ? around_.now % 2000 == 500 : random.chance(1, 400)) around_.network.heal();
        if (happens(transfers, 600)) victim().transfer_leadership(1 + random.below(size_));
        if (happens(members, 150) && (!isolates_a_node_ || around_.now > 1000)) change_members();
    }
    void isolate(raft::node_id alone) {
        for (raft::node_id id = 1; id <= size_; ++id) around_.network.cut(alone, id), around_.network.cut(id, alone);
    }
    void cut_links() {
        sim::random_source& random = around_.random;
        auto& network = around_.network;
        switch (random.below(3)) {
            case 0: return network.cut(victim().id(), 1 + random.below(size_));
            case 1: return isolate(victim().id());
            default: {  // in two, with a bridge or without
                std::uint64_t const side = random.below(1u << size_);
                raft::node_id const bridge = random.chance(1, 3) ? 1 + random.below(size_) : 0;
                for (raft::node_id a = 1; a <= size_; ++a) {
                    for (raft::node_id b = 1; b <= size_; ++b) {
                        if (a != bridge && b != bridge && (side >> (a - 1) & 1) != (side >> (b - 1) & 1))
                            network.cut(a, b);
                    }
                }
            }
        }
    }
    void change_members() {
        sim::random_source& random = around_.random;
        raft::membership_change change;
        if (isolates_a_node_ && around_.now < 2500) {  // a voter without a log would cost the quorum now
            change.steps.push_back({raft::change_kind::add_learner, 4 + random.below(2)});
            for (auto const& n : nodes_) n->change_members(change);
            return;
        }
        if (random.chance(1, 3)) change.how = static_cast<raft::transition>(random.below(3));
        for (std::uint64_t steps = random.chance(1, 4) ? 0 : 1 + random.below(2); steps > 0; --steps) {
            static constexpr raft::change_kind steps_of[]{raft::change_kind::add_voter, raft::change_kind::add_voter,
                                                          raft::change_kind::remove, raft::change_kind::add_learner};
            change.steps.push_back({steps_of[random.below(4)], 1 + random.below(size_)});
            // It may have the only copy of a shard.
            if (around_.has_shards && change.steps.back().kind == raft::change_kind::remove) return;
        }
        for (auto const& n : nodes_) n->change_members(change);
    }

    // ---- the second phase ----

    void recover() {
        around_.is_chaos = around_.shuffles_shards = false;
        around_.network.heal();
        around_.network.conditions = {1, 4, 0, 0, 0, 0};
        for (auto const& n : nodes_) n->calm_down();
        std::uint64_t const before = clients_->commits();
        go_on_until([&] { return clients_->commits() >= before + 10; },
                    "no commits succeed after the faults have ended");
        clients_->stop();
        go_on_until([&] { return clients_->have_stopped(); }, "clients wait for ever");
        go_on_until([&] { return std::ranges::none_of(nodes_, [](auto const& n) { return n->has_transactions(); }); },
                    "locks outlive their transactions");
        go_on_until([&] { return std::ranges::all_of(nodes_, [](auto const& n) { return n->has_settled_shards(); }); },
                    "shards don't come to rest");
        go_on_until([&] { return agree(); }, "members don't come to hold the same after the faults have ended");
        for (auto const& n : nodes_) n->compare();
    }
    template <class Done>
    void go_on_until(Done&& done, char const* else_say) {
        std::uint64_t const deadline = around_.now + 20'000;
        while (!done()) {
            step();
            if (around_.now > deadline) throw violation(else_say + picture());
            if (around_.now % 200 == 0) leave_joint_membership();
        }
    }
    void leave_joint_membership() {
        for (auto const& n : nodes_) {
            if (n->answers() && n->member().core().members().is_joint()) n->change_members({});
        }
    }
    bool agree() const {
        for (auto const& leader : nodes_) {
            if (!leader->answers() || leader->member().epoch() == 0) continue;
            auto const& core = leader->member().core();
            if (core.members().is_joint() || core.log().last_index() != around_.agreed.last()) return false;
            for (raft::node_id const id : core.members().everyone()) {
                if (!nodes_[id - 1]->is_up() || nodes_[id - 1]->member().applied() != around_.agreed.last())
                    return false;
            }
            return true;
        }
        return false;
    }
    void restart_all() {
        for (auto const& n : nodes_) n->go_down(static_cast<database_node::ending>(around_.random.below(3)));
        for (auto const& n : nodes_) n->calm_down();
        go_on_until([&] { return agree(); }, "members don't come to hold the same after a restart");
        for (auto const& n : nodes_) n->compare();
    }

    std::string picture() const {
        std::string text;
        for (auto const& n : nodes_) {
            text += " [" + std::to_string(n->id()) + (n->is_up() ? "" : " down");
            if (n->is_up()) {
                auto const& core = n->member().core();
                text += " role " + std::to_string(static_cast<int>(core.role())) + " term " +
                        std::to_string(core.term()) + " leader " + std::to_string(core.leader()) + " last " +
                        std::to_string(core.log().last_index()) + " commit " + std::to_string(core.log().committed()) +
                        " applied " + std::to_string(n->member().applied()) + " epoch " +
                        std::to_string(n->member().epoch()) + ' ' + raft::describe(core.members());
            }
            text += ']';
        }
        return text;
    }

    surroundings around_;
    std::size_t size_ = 3;
    unsigned faults_ = 0;
    std::uint64_t pause_between_ = 1;
    bool only_hands_over_ = false, isolates_a_node_ = false;
    std::vector<std::unique_ptr<database_node>> nodes_;
    std::optional<database_clients> clients_;
};

}  // namespace phantomdb::test
