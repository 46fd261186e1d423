/// @file Tests how a group's leader moves the members toward the group's record, and how stores divide memory.
#include <phantomdb/cluster/groups/membership_steps.hpp>
#include <phantomdb/cluster/groups/store_shares.hpp>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;

namespace {

/// Members 1 to 3 vote, and member 1 is the leader.
struct stepped_group {
    raft::node_id leader = 1;
    std::set<raft::node_id> down{}, behind{}, stopping{};
    std::set<raft::node_id> voters{1, 2, 3}, learners{};

    std::vector<member_progress> progress() const {
        std::vector<member_progress> members;
        for (raft::node_id id = 1; id < 10; ++id) {
            if (!voters.contains(id) && !learners.contains(id)) continue;
            bool const is_up = !down.contains(id);
            members.push_back({id, voters.contains(id), is_up, is_up && !behind.contains(id), !stopping.contains(id)});
        }
        return members;
    }
    /// Takes all steps that are due, and returns them as text.
    std::string move_to(std::set<raft::node_id> wanted, raft::node_id preferred) {
        group_record record;
        record.voters = std::move(wanted);
        record.leader = preferred;
        std::string steps;
        while (membership_step const step = next_membership_step(record, leader, progress())) {
            REQUIRE(steps.size() < 200);
            if (!step.change) {
                leader = step.successor;
                steps += " lead" + std::to_string(leader);
                continue;
            }
            auto const [kind, id] = *step.change;
            voters.erase(id);
            learners.erase(id);
            if (kind == raft::change_kind::add_learner) learners.insert(id);
            if (kind == raft::change_kind::add_voter) voters.insert(id);
            steps += (learners.contains(id) ? " learn"
                      : voters.contains(id) ? " vote"
                                            : " remove") +
                     std::to_string(id);
        }
        return steps;
    }
};

}  // namespace

TEST_CASE("a new voter learns and votes before an old one leaves") {
    CHECK(stepped_group{}.move_to({1, 2, 3}, 1).empty());
    CHECK(stepped_group{}.move_to({1, 2, 4}, 1) == " learn4 vote4 remove3");
    CHECK(stepped_group{}.move_to({}, 2).empty());

    stepped_group slow{.behind = {4}};
    CHECK(slow.move_to({1, 2, 4}, 4) == " learn4");
    CHECK(slow.move_to({1, 2, 3}, 1) == " remove4");
}

TEST_CASE("a group's leader hands over before it loses its vote") {
    CHECK(stepped_group{}.move_to({2, 3, 4}, 3) == " learn4 vote4 lead3 remove1");
    CHECK(stepped_group{}.move_to({2, 3}, raft::nobody) == " lead2 remove1");
    CHECK(stepped_group{}.move_to({4}, 4) == " learn4 vote4 remove2 remove3 lead4 remove1");
    CHECK(stepped_group{.stopping = {2, 3}}.move_to({2, 3}, 2).empty());
}

TEST_CASE("the preferred leader takes over only if it is fit") {
    CHECK(stepped_group{}.move_to({1, 2, 3}, 3) == " lead3");
    CHECK(stepped_group{.down = {3}}.move_to({1, 2, 3}, 3).empty());
    CHECK(stepped_group{.behind = {3}}.move_to({1, 2, 3}, 3).empty());
    CHECK(stepped_group{.stopping = {3}}.move_to({1, 2, 3}, 3).empty());
}

TEST_CASE("no step costs a group its majority") {
    CHECK(stepped_group{.down = {3}}.move_to({1, 2, 4}, 1) == " learn4 vote4 remove3");
    CHECK(stepped_group{.down = {2}}.move_to({1, 2}, 1).empty());
    CHECK(stepped_group{.down = {3}}.move_to({1}, 1) == " remove3 remove2");
}

TEST_CASE("stores divide the node's memory mostly by size") {
    CHECK(store_shares(std::vector<std::uint64_t>{0}) == std::vector{1.0});
    CHECK(store_shares(std::vector<std::uint64_t>{0, 1000}) == std::vector{0.5, 0.5});
    CHECK(store_shares(std::vector<std::uint64_t>{1 << 28, 3 << 28}) == std::vector{0.3125, 0.6875});

    mvcc::store_tuning const whole;
    mvcc::store_tuning const quarter = share_of(whole, 0.25);
    CHECK(quarter.store.write_buffer_bytes == whole.store.write_buffer_bytes / 4);
    CHECK(quarter.store.background_bytes_per_second == 0);
    CHECK(share_of(whole, 1e-6).store.write_buffer_bytes == 1 << 20);
    CHECK(share_of(whole, 1).checkpoint_log_bytes == whole.checkpoint_log_bytes);
}
