/// @file Prepared transactions hold for typed programs, also where these open the directory without SQL.
#include <phantomdb/sql.hpp>

#include <chrono>
#include <string>

#include "support/catch.hpp"
#include "support/process.hpp"

namespace {

namespace pdb = phantomdb;

struct seat {
    int id;
    std::string guest;
};
using seats = pdb::table<"seats", seat, pdb::primary_key<&seat::id>>;
using theatre = pdb::schema_of<seats>;

std::string state_of_insert(std::string const& directory, int id) {
    pdb::open_options options;
    options.lock_timeout = std::chrono::milliseconds(20);
    auto db = pdb::open<theatre>(directory, options);
    try {
        db.insert(seat{id, "typed"});
    } catch (pdb::error const& e) {
        return std::string(e.code.view());
    }
    return "done";
}

void run_in_sql(std::string const& directory, std::initializer_list<char const*> statements) {
    pdb::sql::instance_options options;
    options.settings["max_prepared_transactions"] = "1";
    auto data = pdb::instance::open(directory, options);
    pdb::connection sql(data);
    for (char const* statement : statements) sql.query(statement);
}

}  // namespace

TEST_CASE("typed writes wait for the rows and the definitions of a prepared transaction") {
    phantomdb::test::temporary_folder const folder;
    std::string const directory = folder / "theatre";
    REQUIRE(state_of_insert(directory, 1) == "done");

    run_in_sql(directory, {"begin", "insert into seats values (2, 'Ada')", "prepare transaction 'row'"});
    CHECK(state_of_insert(directory, 2) == "55P03");
    CHECK(state_of_insert(directory, 3) == "done");
    run_in_sql(directory, {"commit prepared 'row'"});
    CHECK(state_of_insert(directory, 2) == "23505");

    run_in_sql(directory, {"begin", "create index on seats (guest)", "prepare transaction 'index'"});
    CHECK(state_of_insert(directory, 4) == "55P03");
    run_in_sql(directory, {"commit prepared 'index'"});
    CHECK(state_of_insert(directory, 4) == "done");
}
