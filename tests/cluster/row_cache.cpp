#include <phantomdb/cluster/shards/legacy/row_cache.hpp>

#include <optional>
#include <string>
#include <string_view>

#include "support/catch.hpp"

using namespace phantomdb;

namespace {

struct small_cache : cluster::row_cache {
    small_cache() : row_cache(limits()) {}

    static cluster::shard_limits limits() {
        cluster::shard_limits made;
        made.cache_bytes = 8000;
        return made;
    }
    void fetch(std::string const& key, std::string value, storage::lsn_type lsn) {
        keep(key, {true, std::move(value), lsn, {}, {}}, lsn);
    }
    void write(std::string_view key, std::optional<std::string_view> value, storage::lsn_type lsn) {
        note_write(key, lsn);
        follow_write(key, value, lsn);
    }
    std::string at(std::string_view key, storage::lsn_type lsn) {
        std::optional<storage::stored_value> found;
        if (!find(key, lsn, found)) return "unknown";
        return found ? std::string(found->value) + " since " + std::to_string(found->lsn) : "absent";
    }
};

}  // namespace

TEST_CASE("a row that was fetched follows the commits that write it") {
    small_cache cache;
    cache.fetch("a", "one", 5);
    std::optional<storage::stored_value> lent;
    REQUIRE(cache.find("a", 5, lent));
    cache.write("a", "two", 6);
    cache.write("a", "three", 6);
    CHECK(cache.at("a", 9) == "three since 6");
    CHECK(cache.at("a", 5) == "unknown");
    CHECK(lent->value == "one");

    cache.fetch("a", "one", 5);  // a late answer
    CHECK(cache.at("a", 9) == "unknown");
    cache.write("a", "four", 10);
    CHECK(cache.at("a", 10) == "four since 10");
    cache.write("a", "five", 11);
    cache.write("a", std::nullopt, 11);
    CHECK(cache.at("a", 11) == "unknown");
}

TEST_CASE("commits bring no other rows into the cache, and leave its gaps whole") {
    small_cache cache;
    cache.keep("c", {false, {}, 0, "b", "e"}, 5);
    cache.write("b", "new", 6);
    cache.write("x", "new", 6);
    CHECK(cache.at("b", 6) == "unknown");
    CHECK(cache.at("x", 6) == "unknown");
    CHECK(cache.at("d", 6) == "absent");
}

TEST_CASE("rows that grow stay within the cache's bytes") {
    small_cache cache;
    for (char key = 'a'; key <= 'z'; ++key) cache.fetch({key}, "", 5);
    cache.write("a", "short", 6);
    cache.write("a", std::string(1001, 'x'), 6);
    CHECK(cache.at("a", 6) == "unknown");
    int kept = 0;
    for (char key = 'b'; key <= 'z'; ++key) {
        cache.write({&key, 1}, std::string(1000, 'x'), 7);
        kept += cache.at({&key, 1}, 7) != "unknown";
    }
    CHECK(kept == 2);
}
