/// @file Tests that no retry loop repeats work which has already committed.
#include <string>

#include "program_nodes.hpp"

namespace pdb = phantomdb;
using namespace phantomdb::test;
using namespace phantomdb::test::program_nodes;

TEST_CASE("work that has committed is not run again") {
    auto db = pdb::in_memory<bank>();
    db.insert(account{1, 0});
    pdb::connection sql(db);
    std::string const deposit = "update accounts set balance = balance + 1; commit;";
    auto const conflict = [] { throw pdb::error(pdb::errc::serialization_failure, "a conflict"); };

    SECTION("a typed transaction") {
        auto const work = [&](bank_work& tx) {
            tx.update(account{1, tx.find<accounts>(1).value().balance + 1});
            tx.commit();
            conflict();
        };
        CHECK(state_of([&] { db.transact(work); }) == "2D000");
    }
    SECTION("a SQL transaction") {
        auto const work = [&] {
            sql.run(deposit + "begin");
            conflict();
        };
        CHECK(state_of([&] { sql.transact(work); }) == "2D000");
    }
    SECTION("a block that meets a stale plan") {
        sql.run("create table t (a int); prepare p as select * from t; alter table t add b int");
        CHECK(state_of([&] { sql.query("do $$ begin " + deposit + " execute 'execute p'; end $$"); }) == "0A000");
    }
    CHECK(db.find<accounts>(1).value().balance == 1);
}
