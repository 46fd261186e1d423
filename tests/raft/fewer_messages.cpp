// `batch_appends` and `defer_commit_notices`: which messages are saved, and which must not be.

#include <phantomdb/raft/raft.hpp>

#include <algorithm>
#include <string>
#include <vector>

#include "raft/group.hpp"
#include "support/catch.hpp"

using namespace phantomdb::raft;
using phantomdb::test::group;

namespace {

/// Node 1 leads, and all know all.
group led_group(std::size_t nodes, core_options options = {}) {
    options.batch_appends = options.defer_commit_notices = true;
    group made(nodes, options);
    made.campaign(1);
    made.tick(1);
    made.sent.clear();
    return made;
}

using commands = std::vector<std::string>;

}  // namespace

TEST_CASE("fewer messages: commands that are proposed together take one message to each peer, and one back") {
    group three = led_group(3);
    for (char const* command : {"a", "b", "c"}) three.core(1).propose(payload(command));
    three.settle();
    CHECK(three[1].applied == commands{"a", "b", "c"});
    CHECK(three.sent.size() == 4);
}

TEST_CASE("fewer messages: a batch beyond the size of a message goes out whole, without waiting for answers") {
    group three = led_group(3);
    for (int i = 0; i < 3; ++i) three.core(1).propose(payload(std::string(core_options{}.max_message_bytes, 'x')));
    three.work();
    CHECK(three.sent.size() == 6);
}

TEST_CASE(
    "fewer messages: followers hear of a commit with the next entry, the next heartbeat, or when it is announced") {
    group three = led_group(3);
    three.propose(1, "a");
    CHECK(three[2].applied.empty());
    three.propose(1, "b");
    CHECK(three[2].applied == commands{"a"});
    three.tick(1);
    CHECK(three[2].applied == commands{"a", "b"});
    CHECK_FALSE(three.core(1).owes_commit_notice());

    three.propose(1, "c");
    CHECK(three.core(1).owes_commit_notice());
    CHECK_FALSE(three.core(2).owes_commit_notice());
    three.core(1).announce_commit();
    CHECK_FALSE(three.core(1).owes_commit_notice());
    three.settle();
    CHECK(three[2].applied == commands{"a", "b", "c"});
    CHECK(three[3].applied == commands{"a", "b", "c"});
}

TEST_CASE("fewer messages: no notice is owed to a peer whose window is full") {
    core_options options;
    options.max_inflight_messages = 1;
    group three = led_group(3, options);
    three.isolate(3);
    three.propose(1, "a");
    three.propose(1, "b");
    three.core(1).announce_commit();
    CHECK_FALSE(three.core(1).owes_commit_notice());
    three.heal();
    three.tick(1);
    CHECK(three[3].applied == commands{"a", "b"});
}

TEST_CASE("fewer messages: a follower that reads hears of that commit and of the next few at once") {
    core_options options;
    options.reads = read_mode::lease;  // else a heartbeat confirms the read, and tells the commit on its way
    group three = led_group(3, options);
    three.propose(1, "a");
    three.core(2).read_index(payload("read"));
    three.settle();
    REQUIRE(three[2].reads.size() == 1);
    CHECK(three[2].applied_index == three[2].reads[0].index);
    three.propose(1, "b");
    CHECK(three[2].applied == commands{"a", "b"});

    for (int i = 0; i < 20; ++i) three.propose(1, "c");
    CHECK(three[2].applied_index + 1 == three[1].applied_index);
}

TEST_CASE("fewer messages: a read is confirmed without the learners") {
    group five(5, core_options{}, {4, 5});
    five.campaign(1);
    five.tick(1);
    five.sent.clear();
    five.core(1).read_index(payload("of the leader"));
    five.settle();
    CHECK(five[1].reads.size() == 1);
    CHECK(five.sent.size() == 4);
    five.core(5).read_index(payload("of a learner"));
    five.settle();
    CHECK(five[5].reads.size() == 1);
    CHECK(five.sent.size() == 10);
}

TEST_CASE("fewer messages: many learners take turns at heartbeats, and are always heard") {
    constexpr node_id nodes = 69;
    node_set learners;
    for (node_id id = 4; id <= nodes; ++id) learners.insert(id);
    group many(nodes, core_options{}, learners);
    many.campaign(1);
    many.tick(1, 3);
    for (int tick = 0; tick < 12; ++tick) {
        many.sent.clear();
        many.tick(1);
        CHECK(many.sent.size() == 2 * (2 + learners.size() / 3));
        for (node_id id = 2; id <= nodes; ++id) REQUIRE(many.core(1).hears(id));
    }
}

TEST_CASE("fewer messages: a leader that removes itself says so before it goes") {
    group two = led_group(2);
    two.change(1, {transition::automatic, {{change_kind::remove, 1}}, {}});
    CHECK(two.core(1).role() == role::follower);
    CHECK(two.core(2).members().everyone() == node_set{2});
}
