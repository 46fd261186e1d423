/// @file Defines `empty_database`, by which the tests of the typed API also run against servers.
#pragma once

#include <phantomdb/phantomdb.hpp>
#ifdef PHANTOMDB_HAS_CLIENT
#include <phantomdb/client.hpp>
#endif

#include <cstdlib>
#include <random>
#include <string>

namespace phantomdb::test {

/// Opens a database in memory, or a new schema on the server that PHANTOMDB_TEST_URL names. tests/client/run.py sets
/// that variable, and leaves out the cases that are tagged [embedded].
template <class Schema>
database<Schema> empty_database(open_options options = {}) {
#ifdef PHANTOMDB_HAS_CLIENT
    if (char const* const url = std::getenv("PHANTOMDB_TEST_URL")) {
        options.schema = "test_" + std::to_string(std::random_device()());
        options.migrate = true;
        client::pool(url).transact([&](client::transaction& tx) { tx.query("create schema " + options.schema); });
        return open<Schema>(url, options);
    }
#endif
    return in_memory<Schema>(options);
}

/// Opens the tables of `db` with another schema.
template <class Schema, class Other>
database<Schema> reopened(database<Other> const& db, bool migrate = true) {
    open_options const options{.schema = db.place().schema, .migrate = migrate};
    if (db.untyped().remote() != nullptr) return open<Schema>(std::getenv("PHANTOMDB_TEST_URL"), options);
    return database<Schema>(db, options);
}

}  // namespace phantomdb::test
