/// @file The engines of a `hybrid_store` in files: what one of them has lost of a move is noticed, even where its log position does
/// not tell.
#include <phantomdb/sim/environment.hpp>
#include <phantomdb/storage/columnar/row_assembly.hpp>
#include <phantomdb/storage/engines.hpp>

#include "support/catch.hpp"

#include <algorithm>
#include <optional>
#include <string>

using namespace phantomdb;
using namespace phantomdb::storage;

namespace {

using store_type = engines_of<sim::environment>;

store_options small() {
    store_options options;
    options.write_buffer_bytes = 8192;
    return options;
}

std::string newest_manifest(sim::environment const& world) {
    std::string newest;
    for (std::string const& path : world.machine().files()) {
        if (path.starts_with("db/lsm/manifest-")) newest = std::max(newest, path);
    }
    return newest;
}

void record(store_type& store, route const& r, lsn_type lsn) {
    write_batch batch;
    batch.put(codec::engine_record_key(r.object), encode_route(r));
    store.apply(batch, lsn);
}

/// Object 5 with 500 rows has just moved; its last record, which only a log would keep, is not there.
sim::environment moved_to(engine target) {
    sim::environment world;
    store_type store(world, "db", small());
    write_batch rows;
    for (int i = 0; i < 500; ++i) rows.put(object_prefix(5) + std::to_string(i), std::string(100, 'v'));
    store.apply(rows, 1);
    record(store, {5, engine::btree, engine::btree, target, nullptr}, 2);
    store.checkpoint();
    // All at one LSN, and with states of the engine in between.
    for (std::optional<std::string> next = object_prefix(5); next;) {
        next = store.copy_piece(5, *next, 64);
        while (store.maintain()) {
        }
    }
    store.make_durable(target);
    return world;
}

void damage_newest_manifest(sim::environment const& world) {
    std::string const manifest = newest_manifest(world);
    world.machine().flip_bit(manifest, 8 * (world.machine().contents(manifest).size() / 2));
}

void check_damage_is_harmless(sim::environment world) {
    damage_log const log("db");
    store_type store(world, "db", small());
    CHECK(log.findings().size() == 1);
    record(store, {5, engine::btree, engine::lsm, std::nullopt, nullptr}, 3);
    CHECK(store.snapshot().count(object_prefix(5), object_prefix(6)) == 500);
}

bool is_refused(sim::environment world) {
    try {
        store_type const store(world, "db", small());
        return false;
    } catch (error const& e) {
        CHECK(e.code == errc::data_corrupted);
        return true;
    }
}

}  // namespace

TEST_CASE("what was moved is there after a restart and after a loss of power") {
    for (engine const target : {engine::lsm, engine::hash}) {
        sim::environment const world = moved_to(target);
        for (sim::environment again : {world.restarted(), world.power_cut(0)}) {
            store_type store(again, "db", small());
            record(store, {5, engine::btree, target, std::nullopt, nullptr}, 3);
            CHECK(store.snapshot().count(object_prefix(5), object_prefix(6)) == 500);
        }
    }
}

TEST_CASE("an object whose engine the store may choose is found after a restart where it was before") {
    for (engine const first : {engine::lsm, engine::hash}) {
        sim::environment const world;
        std::string const row = object_prefix(5) + "row";
        {
            sim::environment here = world;
            store_type store(here, "db", small());
            write_batch made;
            made.put(codec::engine_record_key(5), codec::engine_record_value(first));
            made.put(row, "value");
            store.apply(made, 1);
            write_batch altered;  // as DDL writes it: it does not know where the object is
            altered.put(codec::engine_record_key(5), codec::engine_record_value(engine::hybrid));
            store.apply(altered, 2);
            CHECK(store.snapshot().get(row));
            store.checkpoint();
        }
        sim::environment again = world.restarted();
        store_type const store(again, "db", small());
        CHECK(store.snapshot().get(row));
    }
}

TEST_CASE("engines that have more than the main one say up to where the log is to be applied again") {
    sim::environment const world;
    sim::environment here = world;
    store_type store(here, "db", small());
    auto const write = [&](lsn_type lsn) {
        write_batch batch;
        if (lsn == 1) batch.put(codec::engine_record_key(5), codec::engine_record_value(engine::lsm));
        batch.put(object_prefix(5) + "row", std::to_string(lsn));
        batch.put(object_prefix(6) + "row", std::to_string(lsn));
        store.apply(batch, lsn);
    };
    write(1);
    store.checkpoint();
    write(2);
    store.make_durable(engine::lsm);  // as the first half of a checkpoint does
    sim::environment after = world.power_cut(0);
    store_type again(after, "db", small());
    CHECK(again.applied() == 1);
    CHECK(again.whole_from() == 2);
}

TEST_CASE("readers get the column groups of a checkpoint without waiting for another batch") {
    sim::environment world;
    store_type store(world, "db", {});
    record(store, {5, engine::lsm, engine::lsm, std::nullopt, nullptr}, 1);
    write_batch rows;
    rows.put(codec::shape_record_key(5), "l");
    for (std::int64_t i = 0; i < 500; ++i) {
        datum const value{i};
        std::uint8_t const is_null = 0;
        std::string row;
        columnar::layout_of_shape("l").encode(row, &value, &is_null);
        rows.put(object_prefix(5) + std::to_string(i), row);
    }
    store.apply(rows, 2);
    column_request const request{object_prefix(5), object_end(5), "l"};
    CHECK(store.snapshot().columns(request) == nullptr);
    store.checkpoint();
    auto const cursor = store.snapshot().columns(request);
    column_batch batch;
    REQUIRE((cursor != nullptr && cursor->next(batch)));
    CHECK(batch.count == 500);
}

TEST_CASE("a move does not go on while an engine has a batch that was not published") {
    sim::environment world;
    store_type store(world, "db", small());
    record(store, {5, engine::btree, engine::btree, engine::lsm, nullptr}, 1);
    write_batch rows;
    rows.put(object_prefix(5) + "row", "unpublished");
    store.add(rows, 2);
    CHECK_THROWS_AS(store.copy_piece(5, object_prefix(5), 64), error);
}

TEST_CASE("an engine that has lost the last of a move is refused") {
    sim::environment damaged = moved_to(engine::lsm).restarted();
    std::string note(24, '\0');
    damaged.open("db/engines", env::open_mode::read).read_at(0, note);
    codec::store_fixed(note.data() + 8, codec::load_fixed<std::uint64_t>(note.data() + 8) + 1);
    codec::append_fixed(note, codec::crc32c(note));  // Earlier releases noted the newest manifest, which had no copy.
    damaged.open("db/engines", env::open_mode::write).write_at(0, note);
    CHECK_FALSE(is_refused(damaged.restarted()));
    damage_newest_manifest(damaged);
    CHECK(is_refused(damaged));
}

TEST_CASE("a damaged manifest loses nothing of a move") {
    sim::environment const damaged = moved_to(engine::lsm).restarted();
    damage_newest_manifest(damaged);
    check_damage_is_harmless(damaged);
}

TEST_CASE("a damaged note of what engines have had is refused only together with a damaged manifest") {
    sim::environment const world = moved_to(engine::lsm);
    std::uint64_t const bits = 8 * world.machine().contents("db/engines").size();
    REQUIRE(bits == 8 * 28);
    for (std::uint64_t bit = 0; bit < bits; bit += 5) {
        sim::environment const damaged = world.restarted();
        damaged.machine().flip_bit("db/engines", bit);
        check_damage_is_harmless(damaged.restarted());
        damage_newest_manifest(damaged);
        CHECK(is_refused(damaged));
    }
}
