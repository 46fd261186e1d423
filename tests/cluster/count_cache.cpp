#include <phantomdb/cluster/shards/legacy/count_cache.hpp>

#include "support/catch.hpp"

using namespace phantomdb;

TEST_CASE("a count is used until its object has changed by a 64th") {
    cluster::count_cache counts;
    std::string const table = storage::object_prefix(20'000), other = storage::object_prefix(20'001);
    counts.keep(table, 128, 5);
    counts.note_write(other + "a", 6);
    counts.note_write(table + "a", 7);
    counts.note_write(table + "b", 7);
    CHECK(counts.find(table, 7) == 128u);
    counts.note_write(table + "c", 8);
    CHECK_FALSE(counts.find(table, 8));

    counts.keep(table, 130, 7);  // lacks the last write
    CHECK_FALSE(counts.find(table, 8));
    counts.keep(table, 131, 8);
    CHECK(counts.find(table, 8) == 131u);

    counts.note_write_of_all(9);
    counts.keep(table, 131, 8);
    CHECK_FALSE(counts.find(table, 9));
    counts.keep(table, 0, 9);
    CHECK(counts.find(table, 9) == 0u);
    CHECK_FALSE(counts.find(table, 8));  // by another map
}
