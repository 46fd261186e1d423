// Which steps `balance` takes in special cases.

#include <phantomdb/cluster/shards/balance.hpp>

#include "support/catch.hpp"

#include <string>
#include <vector>

using namespace phantomdb;
using namespace phantomdb::cluster;

namespace {

using step_kind = balance_step::kind;
using step_list = std::vector<balance_step>;
constexpr std::uint64_t megabyte = 1 << 20;

/// Nodes 1, 2, … at these places, and no shard yet.
balance_picture picture_at(std::uint32_t copies, std::vector<std::string> const& places) {
    balance_picture picture;
    picture.goals.copies = copies;
    picture.goals.shard_bytes = 100 * megabyte;
    for (std::string const& text : places) picture.nodes.push_back({picture.nodes.size() + 1, *parse_place(text)});
    return picture;
}

shard_picture& add_shard(balance_picture& picture, std::set<raft::node_id> holders,
                         std::uint64_t bytes = 60 * megabyte) {
    shard_picture& shard = picture.shards.emplace_back();
    shard.number = picture.shards.size();
    shard.holders = std::move(holders);
    shard.bytes = bytes;
    return shard;
}

}  // namespace

TEST_CASE("the last holder of a shard goes only when it is gone for good") {
    balance_picture picture = picture_at(2, {"", "", ""});
    add_shard(picture, {1, 2});
    picture.nodes[0].state = node_state::overdue;
    picture.nodes[1].state = node_state::silent;
    CHECK(balance(picture).empty());
    picture.nodes[1].state = node_state::overdue;
    CHECK(balance(picture).empty());
    picture.nodes[1].state = node_state::gone;
    CHECK(balance(picture) == step_list{{step_kind::remove_copy, 1, 2}});
    picture.nodes[1].state = node_state::ready;
    CHECK(balance(picture) == step_list{{step_kind::remove_copy, 1, 1}});
}

TEST_CASE("a fill whose source is lost counts if it is done, and is given up if not") {
    balance_picture picture = picture_at(1, {"", ""});
    add_shard(picture, {1}).fillers[2] = 7;
    picture.nodes[0].state = node_state::silent;
    CHECK(balance(picture) == step_list{{step_kind::remove_copy, 1, 2}});
    picture.nodes[0].state = node_state::gone;
    picture.nodes[1].fills_done = {7};
    CHECK(balance(picture) == step_list{{step_kind::promote, 1, 2}, {step_kind::remove_copy, 1, 1}});
}

TEST_CASE("a surplus copy stays while one of those to be kept is not ready") {
    balance_picture picture = picture_at(2, {"", "", ""});
    add_shard(picture, {1, 2, 3}).leaving = 1;
    picture.nodes[2].state = node_state::slow;
    CHECK(balance(picture).empty());
    picture.nodes[2].state = node_state::ready;
    CHECK(balance(picture) == step_list{{step_kind::remove_copy, 1, 1}});
}

TEST_CASE("a draining node keeps the copies that no other can take") {
    balance_picture picture = picture_at(2, {"", ""});
    add_shard(picture, {1, 2});
    picture.nodes[0].is_draining = true;
    CHECK(balance(picture).empty());
    picture.goals.copies = 0;
    CHECK(balance(picture) == step_list{{step_kind::remove_copy, 1, 1}});
}

TEST_CASE("copies go to the shard's region, but for one if its loss is to be survived") {
    balance_picture picture = picture_at(2, {"eu/a", "eu/b", "us/a"});
    add_shard(picture, {1, 3}).region = "eu";
    CHECK(balance(picture) == step_list{{step_kind::begin_move, 1, 2, 3}});
    picture.goals.survive = failure_domain::region;
    CHECK(balance(picture).empty());
}

TEST_CASE("what was done by hand is left alone") {
    balance_picture picture = picture_at(1, {"", ""});
    add_shard(picture, {1}, megabyte);
    add_shard(picture, {1}, megabyte);
    CHECK(balance(picture) == step_list{{step_kind::merge_with_next, 1}});
    picture.shards[1].is_cut_by_hand = true;
    CHECK(balance(picture) == step_list{{step_kind::begin_move, 1, 2, 1}});
    for (shard_picture& shard : picture.shards) shard.is_placed_by_hand = true;
    CHECK(balance(picture).empty());
}
