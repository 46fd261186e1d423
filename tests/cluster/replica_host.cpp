/// @file Tests how nodes open, move, lose and delete the replicas of Raft groups as the map changes.
#include <phantomdb/cluster/groups/group_transport.hpp>
#include <phantomdb/cluster/groups/replica_host.hpp>

#include <filesystem>
#include <initializer_list>
#include <string>

#include "cluster/hosting_node.hpp"
#include "support/catch.hpp"
#include "support/process.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;

namespace {

using test::comes_true;
using test::hosting_cluster;

/// Returns the new Raft ID.
node_id add_hosted_voter(group_record& record, node_id node) {
    node_id const id = node_id{++record.last_replica} << 32 | node;
    record.replicas[id] = node;
    record.voters.insert(id);
    return id;
}
/// The first node is the preferred leader.
group_record record_of_founders(std::initializer_list<node_id> nodes) {
    group_record record;
    for (node_id const node : nodes) record.founders.insert(add_hosted_voter(record, node));
    record.leader = *record.founders.begin();
    return record;
}
node_id hosted_id(group_record const& record, node_id node) {
    return std::ranges::find_if(record.replicas, [&](auto const& entry) { return entry.second == node; })->first;
}

/// Replaces a replica in the two steps that the balancer takes.
void move_hosted_replica(hosting_cluster& nodes, group_id group, group_record& record, node_id from, node_id to) {
    node_id const leaving = hosted_id(record, from), coming = add_hosted_voter(record, to);
    record.voters.erase(leaving);
    if (record.leader == leaving) record.leader = coming;
    if (from == to) record.replicas.erase(leaving);
    nodes.set_record(group, record);
    REQUIRE(nodes.comes_to_meet(group, record));
    record.replicas.erase(leaving);
    nodes.set_record(group, record);
}

std::string hosted_key(std::string const& name) { return storage::object_prefix(schema::first_user_id) + name; }
void put_hosted_row(hosting_cluster& nodes, group_id group, std::string const& name, std::string const& value) {
    storage::write_batch batch;
    batch.put(hosted_key(name), value);
    nodes.commit(group, batch);
}
bool gets_hosted_row(test::hosting_node& node, group_id group, std::string const& name, std::string const& value) {
    return comes_true([&] {
        auto const local = node.calls->groups().replica(group);
        if (local == nullptr) return false;
        storage::database_snapshot const snapshot = local->shard().stored();
        auto const stored = snapshot.get(hosted_key(name));
        return stored && stored->value == value;
    });
}

}  // namespace

TEST_CASE("groups are founded, moved with their rows, and deleted") {
    hosting_cluster nodes;
    std::string const long_value(700'000, 'v'), groups_of_1 = nodes.directory(1) + "/groups";
    CHECK(test::read_file(nodes.directory(4) + "/phantomdb.node").starts_with("phantomdb node 1\n"));
    group_record first = record_of_founders({1, 2, 3});
    group_record const second = record_of_founders({2, 3});
    nodes.set_record(1, first);
    nodes.set_record(2, second);
    REQUIRE(nodes.comes_to_meet(1, first));
    REQUIRE(nodes.comes_to_meet(2, second));
    put_hosted_row(nodes, 1, "row", long_value);
    put_hosted_row(nodes, 2, "row", "second");
    CHECK(gets_hosted_row(nodes[3], 1, "row", long_value));
    CHECK(gets_hosted_row(nodes[3], 2, "row", "second"));
    CHECK(nodes[4].host->statuses().empty());
    CHECK(comes_true(
        [&] { return test::read_file(nodes.directory(4) + "/phantomdb.node").starts_with("phantomdb node 2\n"); }));

    // A reader keeps the files of the replica that leaves, and the node gets the group again meanwhile.
    auto reader = nodes[1].calls->groups().replica(1);
    move_hosted_replica(nodes, 1, first, 1, 4);
    CHECK(gets_hosted_row(nodes[4], 1, "row", long_value));
    REQUIRE(comes_true([&] { return !nodes[1].report(1); }));
    put_hosted_row(nodes, 1, "later", "yes");
    move_hosted_replica(nodes, 1, first, 2, 1);
    CHECK(gets_hosted_row(nodes[1], 1, "later", "yes"));
    CHECK(std::filesystem::exists(groups_of_1 + "/1/1"));
    CHECK(reader->shard().stored().get(hosted_key("row")));
    reader.reset();
    CHECK(comes_true([&] { return !std::filesystem::exists(groups_of_1 + "/1/1"); }));

    nodes.stop(1);
    nodes.set_record(1, std::nullopt);
    nodes.start(1);
    for (node_id node = 1; node <= hosting_cluster::node_count; ++node)
        CHECK(comes_true([&] { return !std::filesystem::exists(nodes.directory(node) + "/groups/1"); }));
    CHECK(gets_hosted_row(nodes[3], 2, "row", "second"));
}

TEST_CASE("an old map neither deletes a replica nor founds one again") {
    hosting_cluster nodes;
    group_record record = record_of_founders({1, 2, 3});
    nodes.set_record(1, record);
    REQUIRE(nodes.comes_to_meet(1, record));
    put_hosted_row(nodes, 1, "row", "kept");
    for (node_id const node : {3U, 4U}) {
        REQUIRE(comes_true([&] { return !nodes[node].calls->groups().map()->groups().empty(); }));
        nodes[node].store->checkpoint();
    }
    move_hosted_replica(nodes, 1, record, 3, 4);
    REQUIRE(comes_true([&] { return !std::filesystem::exists(nodes.directory(3) + "/groups/1"); }));
    for (node_id node = 1; node <= hosting_cluster::node_count; ++node) nodes.stop(node);

    // Each of the two starts alone, with the map of its checkpoint.
    for (node_id const node : {3U, 4U}) {
        nodes.start(node, false);
        REQUIRE(nodes[node].calls->groups().map()->groups().at(1).last_replica == 3);
        CHECK_FALSE(comes_true(
            [&] {
                return std::filesystem::exists(nodes.directory(3) + "/groups/1") ||
                       !std::filesystem::exists(nodes.directory(4) + "/groups/1/4/raft");
            },
            std::chrono::milliseconds(500)));
        nodes.stop(node);
    }
    for (node_id node = 1; node <= hosting_cluster::node_count; ++node) nodes.start(node);
    REQUIRE(nodes.comes_to_meet(1, record));
    CHECK(gets_hosted_row(nodes[4], 1, "row", "kept"));
    CHECK_FALSE(nodes[3].report(1));
}

TEST_CASE("a founder that has lost files never runs again, and is replaced") {
    hosting_cluster nodes;
    std::map<group_id, group_record> records;
    for (group_id group = 1; group <= 4; ++group)
        nodes.set_record(group, records[group] = record_of_founders({1, 2, 3}));
    for (group_id group = 1; group <= 4; ++group) {
        put_hosted_row(nodes, group, "row", "kept");
        REQUIRE(gets_hosted_row(nodes[3], group, "row", "kept"));
    }
    nodes.stop(3);
    std::string const groups = nodes.directory(3) + "/groups/";
    std::filesystem::remove_all(groups + "1");
    for (auto const& file : std::filesystem::directory_iterator(groups + "2/3/raft")) std::filesystem::remove(file);
    for (auto const& file : std::filesystem::recursive_directory_iterator(groups + "3/3/store")) {
        if (file.is_regular_file()) test::write_file(file.path(), std::string(file.file_size(), 'x'));
    }
    for (int restarts = 0; restarts < 2; ++restarts) {
        nodes.stop(3);
        nodes.start(3);
        // A replica is reported without a term until the host has tried to open it.
        auto const was_tried = [](replica_report const& local) { return local.is_lost || local.term != 0; };
        REQUIRE(comes_true([&] { return std::ranges::count_if(nodes[3].host->statuses(), was_tried) == 4; }));
        for (replica_report const& local : nodes[3].host->statuses()) CHECK(local.is_lost == (local.group != 4));
    }
    for (group_id group = 1; group <= 3; ++group) {
        move_hosted_replica(nodes, group, records[group], 3, 3);
        CHECK(gets_hosted_row(nodes[3], group, "row", "kept"));
        CHECK_FALSE(nodes[3].report(group)->is_lost);
    }

    nodes.stop(3);
    try {
        mvcc::local_shard::open(groups + "4/3");
        FAIL("a group's directory was opened without its node");
    } catch (error const& refused) {
        CHECK(refused.code == errc::object_not_in_prerequisite_state);
    }
}

TEST_CASE("a stopping node hands over its groups, and gets them back after its restart") {
    hosting_cluster nodes;
    group_record const record = record_of_founders({4, 2, 3});
    for (group_id group = 1; group <= 3; ++group) nodes.set_record(group, record);
    for (group_id group = 1; group <= 3; ++group) REQUIRE(nodes.comes_to_meet(group, record));
    nodes[4].root.announce_stop();
    auto const leads_none = [&] {
        return std::ranges::none_of(nodes[4].host->statuses(),
                                    [](replica_report const& local) { return local.leader == local.id; });
    };
    REQUIRE(comes_true([&] { return nodes[4].root.groups().pending_hand_overs() == 0 && leads_none(); }));
    nodes.stop(4);
    put_hosted_row(nodes, 2, "row", "meanwhile");
    nodes.start(4);
    for (group_id group = 1; group <= 3; ++group) REQUIRE(nodes.comes_to_meet(group, record));
    CHECK(gets_hosted_row(nodes[4], 2, "row", "meanwhile"));
}
