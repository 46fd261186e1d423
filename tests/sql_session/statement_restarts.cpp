// The statements that cannot recheck a changed row run again as a whole, on one later snapshot: docs/guides/transactions.md.
#include "sql_session/stage.hpp"
#include "support/catch.hpp"

#include <chrono>
#include <future>
#include <string>

using namespace phantomdb;

namespace {

constexpr char const* restart_tables = R"(
    create table acc (id int primary key, bal int); insert into acc values (1, 0), (2, 0), (3, 0);
    create table job (id int primary key, acc int, amt int); insert into job values (5, 1, 10), (7, 3, 1);
    create table paid (id int, amt int); create table wide (k text primary key))";

std::string restart_state(test::stage& s) {
    return s.rows("table acc order by id") + " / " + s.rows("table job order by id") + " / " +
           s.rows("table paid order by id");
}

/// Returns the tag of `statement` and the tables, after it has waited for a transaction that ran `change`.
std::string after_waiting_for(std::string const& change, std::string const& statement) {
    test::stage s;
    REQUIRE(s.run(restart_tables).ok());
    auto const waiter = s.another(), observer = s.another();
    REQUIRE(s.run("begin; " + change).ok());
    auto running = std::async(std::launch::async, [&] { return test::stage::run(*waiter, statement); });
    bool has_waited = false;
    while (!has_waited && running.wait_for(std::chrono::milliseconds(2)) != std::future_status::ready)
        has_waited = !test::stage::run(*observer, "select from pg_locks where not granted").rows.empty();
    CHECK(s.run("commit").ok());
    CHECK(has_waited);
    test::sql_result const result = running.get();
    return result.sqlstate + result.tag + ": " + restart_state(s);
}

/// Returns the same for a statement that starts after the commit.
std::string after_commit_of(std::string const& change, std::string const& statement) {
    test::stage s;
    REQUIRE(s.run(restart_tables).ok());
    REQUIRE(s.run(change).ok());
    test::sql_result const result = s.run(statement);
    REQUIRE(result.ok());
    return result.tag + ": " + restart_state(s);
}

}  // namespace

TEST_CASE("a statement that restarts gives the result of one run on a later snapshot") {
    std::string const change = "update job set acc = 2, amt = 11 where id = 5; insert into job values (2, 2, 500)";
    for (std::string const statement : {
             "merge into job using acc on acc.id = job.acc when matched then update set amt = amt + acc.id",
             "with d as (delete from job where acc in (select id from acc) returning id, amt) insert into paid table d",
             "with d as (delete from job where exists (select from acc where acc.id = job.acc) returning *) "
             "update acc set bal = bal + s from (select acc, sum(amt) s from d group by acc) t where t.acc = acc.id",
             "update job set amt = 0 where not exists (select from acc where acc.id = job.acc and bal > 0)",
             "insert into paid select job.id, acc.id from job left join acc on acc.id = job.acc for update of job",
             "insert into paid select job.id, l.id from job, lateral (select id from acc where id = job.acc limit 1) l "
             "for update of job",
         }) {
        INFO(statement);
        CHECK(after_waiting_for(change, statement) == after_commit_of(change, statement));
    }
}

TEST_CASE("a statement restarts if the row history has lost the commits that it waited for") {
    std::string const change =
        "update job set amt = 11 where id = 5; insert into job values (2, 2, 500);"
        "insert into wide select repeat('k', 500) || i from generate_series(1, 1500) i; update wide set k = k || 'x'";
    std::string const statement = "with d as (delete from job returning id, amt) insert into paid table d";
    CHECK(after_waiting_for(change, statement) == after_commit_of(change, statement));
}
