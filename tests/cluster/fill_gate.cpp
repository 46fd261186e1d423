#include <phantomdb/cluster/shards/fill_gate.hpp>

#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;

namespace {

/// One shard that node 1 holds, and that node 2 fills with this number.
shard_map map_with_fill(std::uint64_t fill) {
    shard_record shard;
    shard.number = 1;
    shard.holders = {1};
    shard.fillers = {{2, fill}};
    return shard_map({{map_key(map_record::shard, first_home()), codec::pack(shard)}});
}

}  // namespace

TEST_CASE("fill gate: an image passes a filler that has deferred its fill, and never a holder") {
    fill_gate gate(2, shard_map());
    shard_map const map = map_with_fill(5);
    CHECK_FALSE(gate.promise().admits_image(2, map, 20));
    gate.defer_until(20);
    gate.defer_until(0);
    CHECK(gate.promise().admits_image(2, map, 20));
    CHECK_FALSE(gate.promise().admits_image(2, map, 21));
    CHECK_FALSE(gate.promise().admits_image(1, map, 20));
    CHECK_FALSE(gate.pass(5, 19));
    CHECK(gate.pass(5, 20));
}

TEST_CASE("fill gate: a fill that has begun, or that an earlier process may have done, holds images up") {
    fill_gate running(2, shard_map()), restarted(2, map_with_fill(5));
    REQUIRE(running.pass(5, 10));
    for (fill_gate* const gate : {&running, &restarted}) {
        gate->defer_until(20);
        CHECK_FALSE(gate->promise().admits_image(2, map_with_fill(5), 20));
        CHECK(gate->promise().admits_image(2, map_with_fill(6), 20));
    }
}
