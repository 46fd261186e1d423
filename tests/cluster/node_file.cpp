#include <phantomdb/cluster/node_file.hpp>
#include <phantomdb/env/posix.hpp>

#include <string>

#include "support/catch.hpp"
#include "support/process.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;

namespace {

node_file some() {
    node_file made;
    made.cluster = "a shop";
    made.node = 2;
    made.data = 0xfedcba9876543210;
    made.peers[1] = {77, "10.0.0.1:7000"};
    made.peers[3] = {0, ""};
    made.places = {{1, ""}, {3, "eu/a"}};
    return made;
}

}  // namespace

TEST_CASE("what a node knows of itself and of others comes back from its file") {
    test::temporary_folder folder;
    env::posix environment;
    CHECK_FALSE(load_node_file(environment, folder.path().string()));
    store_node_file(environment, folder.path().string(), some());
    CHECK(load_node_file(environment, folder.path().string()) == some());
    auto changed = some();
    changed.peers[3] = {5, "[::1]:7002"};
    store_node_file(environment, folder.path().string(), changed);
    CHECK(load_node_file(environment, folder.path().string()) == changed);
}

TEST_CASE("a node that has seen a second Raft group has a file of another format") {
    CHECK(text_of(some()).starts_with("phantomdb node 1\n"));
    node_file grouped = some();
    grouped.has_groups = true;
    grouped.replicas = {{1, 0x1'0000'0002}, {7, 0x5'0000'0002}};
    CHECK(text_of(grouped).starts_with("phantomdb node 2\n"));
    CHECK(read_node_file(text_of(grouped), "f") == grouped);
}

TEST_CASE("a damaged node file is refused, whatever bit is wrong and wherever it ends") {
    std::string const text = text_of(some());
    REQUIRE(read_node_file(text, "f") == some());
    auto const code_of = [](std::string const& bytes) {
        try {
            read_node_file(bytes, "f");
        } catch (error const& refused) {
            return std::string(refused.code.view());
        }
        return std::string();
    };
    for (std::size_t i = 0; i < text.size(); ++i) {
        std::string wrong = text;
        wrong[i] = static_cast<char>(wrong[i] ^ 1);
        INFO(wrong);
        CHECK(code_of(wrong) == "XX001");
        CHECK(code_of(text.substr(0, i)) == "XX001");
    }
    std::string const newer = "phantomdb node 3\nwho knows\n";
    CHECK(code_of(newer + "crc32c " + std::to_string(codec::crc32c(newer)) + "\n") == "0A000");
}
