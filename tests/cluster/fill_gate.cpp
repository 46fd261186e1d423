#include <phantomdb/cluster/shards/fill_gate.hpp>
#include <phantomdb/sim/environment.hpp>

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
    return shard_map(shard_map::records_type{{map_key(map_record::shard, first_home()), codec::pack(shard)}});
}

}  // namespace

TEST_CASE("fill gate: an image passes a filler that has deferred its fill, and never a holder") {
    fill_gate gate(0);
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

TEST_CASE("fill gate: a fill that has begun, also in an earlier process, holds images up") {
    fill_gate running(0), restarted(5);
    REQUIRE(running.pass(5, 10));
    for (fill_gate* const gate : {&running, &restarted}) {
        gate->defer_until(20);
        CHECK_FALSE(gate->promise().admits_image(2, map_with_fill(5), 20));
        CHECK(gate->promise().admits_image(2, map_with_fill(6), 20));
    }
}

TEST_CASE("fill gate: a restart knows which fills have begun, or assumes the worst") {
    sim::environment world(sim::machine_options{.seed = 1});
    env::create_own_directory(world, "db");
    env::create_own_directory(world, "db/image");
    shard_map const map = map_with_fill(9);
    CHECK(begun_fills_file(world, "db").load(2, map) == 0);
    begun_fills_file(world, "db").store(5);
    sim::environment later = world.power_cut(1);
    CHECK(begun_fills_file(later, "db").load(2, map) == 5);
    later.open("db/image/fills", env::open_mode::create).write_at(0, "1x");
    CHECK(begun_fills_file(later, "db").load(2, map) == 9);
}
