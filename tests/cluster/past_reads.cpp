#include <phantomdb/cluster/shards/legacy/past_reads.hpp>

#include <phantomdb/sim/environment.hpp>
#include <phantomdb/storage/engines.hpp>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "support/catch.hpp"

using namespace phantomdb;

namespace {

using store_type = storage::engines_of<sim::environment>;
using moment_type = cluster::past_moment<store_type::snapshot_type>;

std::string key_of(int row) { return storage::object_prefix(20'000) + std::to_string(row); }

/// Rows 1000 to 2999 have a short value, and row 3000 one of 20,000 bytes. All is in files.
sim::environment filled(codec::engine engine) {
    sim::environment world;
    store_type store(world, "db", {});
    storage::write_batch route, rows;
    route.put(codec::engine_record_key(20'000), storage::encode_route({20'000, engine, engine}));
    store.apply(route, 1);
    for (int row = 1000; row < 3000; ++row) rows.put(key_of(row), "row " + std::to_string(row));
    rows.put(key_of(3000), std::string(20'000, 'x'));
    store.apply(rows, 2);
    store.checkpoint();
    if (engine != codec::engine::btree) store.make_durable(engine);
    return world;
}

std::string at_once(moment_type const& moment, std::vector<int> const& rows, std::size_t most_bytes = 100'000) {
    std::vector<std::string> keys;
    for (int const row : rows) keys.push_back(key_of(row));
    auto const found = cluster::read_keys_at_once(moment, keys, most_bytes);
    if (!found) return "later";
    std::string values;
    for (cluster::found_key const& one : *found) values += one.value.substr(0, 8) + ';';
    return values;
}

}  // namespace

TEST_CASE("keys are read at once only where no file is read for them") {
    for (codec::engine const engine : {codec::engine::btree, codec::engine::lsm, codec::engine::hash}) {
        CAPTURE(static_cast<int>(engine));
        sim::environment world = filled(engine);
        store_type const store(world, "db", {});
        moment_type const moment{store.snapshot(), nullptr};
        std::uint64_t reads = storage::file_reads();
        CHECK(at_once(moment, {2000}) == "later");
        CHECK(storage::file_reads() == reads);

        CHECK(moment.base.get(key_of(2000)));
        CHECK(storage::file_reads() > reads);
        reads = storage::file_reads();
        CHECK(at_once(moment, {2000}) == "row 2000;");
        at_once(moment, {3000});  // whether its value came with a neighbour is up to the engine
        CHECK(storage::file_reads() == reads);
        CHECK(moment.base.get(key_of(3000)));
        CHECK(at_once(moment, {2000, 3000}) == "row 2000;xxxxxxxx;");
    }
}

TEST_CASE("keys that are read at once show later commits, and are neither absent nor large") {
    sim::environment world = filled(codec::engine::btree);
    store_type const store(world, "db", {});
    auto const batch = std::make_shared<storage::write_batch>();
    batch->put(key_of(1001), "changed");
    batch->erase(key_of(1002));
    moment_type const moment{store.snapshot(), nullptr, {{3, batch}}};
    REQUIRE(moment.base.get(key_of(1000)));
    CHECK(at_once(moment, {1000, 1001}, 15) == "row 1000;changed;");
    CHECK(at_once(moment, {1000, 1001}, 14) == "later");
    CHECK(at_once(moment, {1002}) == "later");
    CHECK(at_once(moment, {10'000}) == "later");
}
