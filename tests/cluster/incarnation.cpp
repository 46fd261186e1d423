#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/env/posix.hpp>

#include <filesystem>
#include <string>

#include "support/catch.hpp"
#include "support/process.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;

TEST_CASE("an id says which node it is, and another one each time") {
    env::posix environment;
    CHECK(number_of(3) == 3);
    raft::node_id const one = next_incarnation(environment, 3), other = next_incarnation(environment, one);
    CHECK(number_of(one) == 3);
    CHECK(number_of(other) == 3);
    CHECK(one != 3);
    CHECK(one != other);
}

TEST_CASE("who begins anew has nothing left, keeps what it had aside, and is another member") {
    test::temporary_folder folder;
    env::posix environment;
    std::string const directory = folder.path().string();
    node_file before;
    before.cluster = "a shop";
    before.node = 3;
    before.data = 7;
    before.peers[1] = {77, "10.0.0.1:7000"};
    for (std::string const life : {"first", "second"}) {
        for (std::string const part : {"store", "raft", "groups"}) {
            std::filesystem::create_directory(folder / part);
            test::write_file(folder / (part + "/file"), life);
        }
        test::write_file(folder / "phantomdb.conf", "work_mem = 1MB\n");
        bool const keeps_groups = life == "first";
        before.replicas.clear();
        if (keeps_groups) before.replicas[1] = 0x1'0000'0003;
        store_node_file(environment, directory, before);

        node_file now = begin_anew(environment, directory, before);
        CHECK(number_of(now.node) == 3);
        CHECK(now.node != before.node);
        CHECK(now.joins);
        CHECK(now.replicas == before.replicas);
        CHECK(now.data == (keeps_groups ? before.data : 0));
        CHECK(now.peers == before.peers);
        // A crash here, or with one of the folders moved: what is in the file goes on with it.
        REQUIRE(load_node_file(environment, directory) == now);
        std::string const aside = now.aside;
        CHECK(aside == (life == "first" ? "damaged-1" : "damaged-2"));
        std::filesystem::create_directory(folder / aside);
        std::filesystem::rename(folder / "raft", folder / (aside + "/raft"));
        put_aside(environment, directory, now);
        CHECK(now.aside.empty());
        CHECK(load_node_file(environment, directory) == now);
        for (std::string const part : {"store", "raft", "groups"}) {
            bool const stays = keeps_groups && part == "groups";
            CHECK(std::filesystem::exists(folder / part) == stays);
            CHECK(test::read_file(folder / ((stays ? "" : aside + "/") + part + "/file")) == life);
        }
        CHECK(std::filesystem::exists(folder / "phantomdb.conf"));
        before = now;
    }
}
