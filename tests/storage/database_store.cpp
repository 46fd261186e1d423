/// @file Tests the classes that hide the engines. The engines themselves are tested through their templates.
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/write_tree.hpp>

#include "storage/ordered_store_laws.hpp"
#include "support/catch.hpp"
#include "support/folder.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

using namespace phantomdb;
using namespace phantomdb::storage;
using storage::engine;  // The typed API has this name too.

TEST_CASE("database_store agrees with a map") { laws::agrees_with_a_map<database_store>(1, 20'000); }

TEST_CASE("database_store shows whole batches to other threads") {
    laws::readers_see_whole_batches<database_store>(200);
}

TEST_CASE("copies of a database snapshot and of its cursor read all engines after the originals are gone") {
    test::temporary_folder const folder;
    env::native environment;
    database_store store(environment, folder / "store", {});
    write_batch rows;
    rows.put(codec::engine_record_key(1001), encode_route({1001, engine::lsm, engine::lsm}));
    rows.put(codec::engine_record_key(1002), encode_route({1002, engine::hash, engine::hash}));
    for (std::uint32_t object = 1000; object <= 1002; ++object) rows.put(object_prefix(object) + "key", "old");
    store.apply(rows, 1);

    std::optional<database_snapshot> original = store.snapshot();
    database_snapshot const snapshot = *original;
    original.reset();
    write_batch erasure;
    erasure.erase_span(object_prefix(1000), {});
    store.apply(erasure, 2);

    CHECK(snapshot.lsn() == 1);
    CHECK(snapshot.routed() == nullptr);
    CHECK(snapshot.buried(1001) == 0);
    CHECK_FALSE(snapshot.buried(1000));
    database_cursor cursor;
    cursor = snapshot.cursor();
    cursor.seek(object_prefix(1000));
    for (std::uint32_t object = 1000; object <= 1002; ++object) {
        std::string const key = object_prefix(object) + "key";
        CHECK(snapshot.get(key));
        CHECK_FALSE(store.snapshot().get(key));
        database_cursor copy = cursor;
        copy.next();
        REQUIRE(cursor.valid());
        CHECK(cursor.key() == key);
        CHECK(cursor.value() == "old");
        cursor = std::move(copy);
    }
    CHECK_FALSE(cursor.valid());
}

TEST_CASE("the caches of a store follow its share, and lose no changes") {
    test::temporary_folder const folder;
    env::native environment;
    store_options options{.cache_bytes = 32 << 20, .sync = false};
    database_store store(environment, folder / "store", options);
    constexpr int rows = 20'000;
    auto const key_of = [](int row) { return object_prefix(1000) + std::to_string(row); };
    auto const value_of = [](int row) { return std::string(row % 100 == 0 ? 20'000 : 600, 'v') + std::to_string(row); };
    write_batch batch;
    for (int row = 0; row < rows; ++row) batch.put(key_of(row), value_of(row));
    store.apply(batch, 1);
    auto const memory_after_reading = [&] {
        database_snapshot const snapshot = store.snapshot();
        int correct = 0;
        for (int row = 0; row < rows; ++row) correct += snapshot.get(key_of(row))->value == value_of(row) ? 1 : 0;
        CHECK(correct == rows);
        return store.statistics().memory_bytes;
    };
    CHECK(memory_after_reading() > 12 << 20);

    options.cache_share = 0.125;
    store.tune(options);  // The pages are not in the file yet.
    store.checkpoint();
    CHECK(store.statistics().memory_bytes < 6 << 20);
    CHECK(memory_after_reading() < 6 << 20);

    options.cache_share = 1;
    store.tune(options);
    CHECK(memory_after_reading() > 12 << 20);
}

TEST_CASE("a write_tree goes back to a snapshot, and copies of its cursors are independent") {
    write_tree tree;
    tree.put("a", "1", 1);
    tree.put("b", "2", 0);
    write_snapshot const earlier = tree.snapshot();
    tree.erase_span("a", "b");
    CHECK_FALSE(tree.get("a"));
    CHECK(earlier.get("a"));
    tree.restore(earlier);
    CHECK(tree.get("a"));
    CHECK(tree.get("b"));

    write_cursor cursor;
    CHECK_FALSE(cursor.valid());
    cursor = earlier.cursor();
    cursor.seek({});
    write_cursor copy = cursor;
    copy.next();
    CHECK(cursor.key() == "a");
    CHECK(copy.key() == "b");
    CHECK(copy.lsn() == 0);
    copy.next();
    CHECK_FALSE(copy.valid());
}
