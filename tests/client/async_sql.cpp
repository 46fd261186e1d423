// Cancellation of asynchronous transactions that run SQL.
#include <phantomdb/sql.hpp>

#include "database/async_scenarios.hpp"
#include "database/empty_database.hpp"

namespace async_scenarios {

TEST_CASE("cancellation stops SQL within an asynchronous transaction") {
    auto db = pdb::test::empty_database<schema>();
    cancels_sql<pdb::connection>(db);
}

TEST_CASE("a commit that has begun is not cancelled") {
    auto db = pdb::test::empty_database<schema>();
    fill(db);
    pdb::connection sql(db);
    sql.run(R"(
        create sequence commits;
        create function pause() returns trigger language plpgsql as $$
            begin perform nextval('commits'); perform pg_advisory_xact_lock(1); perform pg_sleep(0.01); return null; end $$;
        create constraint trigger pause after update on async_accounts initially deferred
            for each row execute function pause();
        select pg_advisory_lock(1))");
    observed_call call;
    db.async_run<deposit>("id"_arg = 1, call.token());
    while (sql.query("select 1 from commits where is_called").empty()) std::this_thread::yield();
    call.cancel();
    sql.run("select pg_advisory_unlock(1)");
    CHECK(call.wait() == "ok");
    CHECK(balance_of(db, 1) == 101);
}

}  // namespace async_scenarios
