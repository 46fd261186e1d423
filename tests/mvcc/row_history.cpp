#include <phantomdb/mvcc/row_history.hpp>

#include "support/catch.hpp"

#include <initializer_list>
#include <string>

using namespace phantomdb;
using mvcc::row_history;

namespace {

void record_erasures(row_history& history, storage::lsn_type lsn, std::initializer_list<std::string> keys) {
    storage::write_batch batch;
    for (std::string const& key : keys) batch.erase(key);
    history.record(batch, lsn);
}

/// Returns the key at `to` of the row that had `key` at `from`, or "deleted" or "unknown".
std::string followed_key(row_history& history, std::string key, storage::lsn_type from, storage::lsn_type to) {
    row_history::outcome const found = history.follow(key, from, to);
    if (found == row_history::outcome::exists) return key;
    return found == row_history::outcome::deleted ? "deleted" : "unknown";
}

}  // namespace

TEST_CASE("the row history follows a row through commits that move and delete it") {
    row_history history;
    record_erasures(history, 2, {"a", row_history::move_notice(1, "a", "b")});
    record_erasures(history, 3, {"other"});
    record_erasures(history, 5, {"b", row_history::move_notice(1, "b", "c")});
    record_erasures(history, 6, {"c"});
    CHECK(followed_key(history, "a", 1, 1) == "a");
    CHECK(followed_key(history, "a", 1, 4) == "b");
    CHECK(followed_key(history, "a", 1, 5) == "c");
    CHECK(followed_key(history, "a", 1, 6) == "deleted");
    CHECK(followed_key(history, "a", 2, 6) == "a");
    CHECK(followed_key(history, "untouched", 1, 6) == "untouched");
}

TEST_CASE("the row history tells a new row from the old row under the same key") {
    row_history history;
    record_erasures(history, 2, {row_history::move_notice(1, "", "a")});
    CHECK(followed_key(history, "a", 1, 2) == "deleted");

    // Two rows swap their keys by way of a third key.
    record_erasures(history, 3,
                    {"spare", row_history::move_notice(1, "x", "spare"), row_history::move_notice(2, "y", "x"),
                     row_history::move_notice(300, "spare", "y")});
    CHECK(followed_key(history, "x", 2, 3) == "y");
    CHECK(followed_key(history, "y", 2, 3) == "x");
}

TEST_CASE("the row history does not guess about commits that it has forgotten") {
    row_history history;
    record_erasures(history, 1, {"a"});
    storage::lsn_type const last = 2 + row_history::most_bytes / 1000;
    for (storage::lsn_type lsn = 2; lsn <= last; ++lsn) record_erasures(history, lsn, {std::string(1000, 'k')});
    CHECK(followed_key(history, "a", 0, last) == "unknown");
    CHECK(followed_key(history, "a", last - 10, last) == "a");

    std::string const long_key(storage::max_key_bytes, 'k');
    record_erasures(history, last + 1, {long_key, row_history::move_notice(1, long_key, "b")});
    CHECK(followed_key(history, long_key, last, last + 1) == "unknown");
}
