/// @file What dumps and clients of PostgreSQL 16 and 17 send. Version 15 rejects it, so it cannot be in a script.
#include <string>

#include "sql_session/stage.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using test::stage;

namespace {

std::string warnings_of(stage& on, std::string const& statement) {
    test::collecting_sink sink(on.session);
    on.session.run(statement, sink);
    std::string all;
    for (std::string const& notice : sink.notices) all += notice;
    return all;
}

}  // namespace

TEST_CASE("the options of a membership are accepted where they ask for what happens anyway") {
    stage on;
    std::string const members =
        "select roleid::regrole, member::regrole, grantor::regrole, admin_option from pg_auth_members order by "
        "member::regrole::text";
    REQUIRE(
        on.run("create role staff; create role ann; create role bob noinherit; create role cy; create role di").ok());
    CHECK(on.rows("grant staff to ann with inherit true granted by cy; select 'with inherit false;'; grant staff to cy;"
                  "GRANT staff TO bob WITH ADMIN OPTION, INHERIT FALSE, SET TRUE GRANTED BY postgres;" +
                  members) == "staff,ann,cy,f|staff,bob,postgres,t|staff,cy,postgres,f");
    CHECK(on.run("grant staff to di with inherit false").sqlstate == "0A000");
    CHECK(on.run("grant di to bob with inherit true").sqlstate == "0A000");
    CHECK(on.run("grant staff to di with inherit true, set false").sqlstate == "0A000");
    for (std::string const wrong :
         {"with inherit", "with inherit true,", "with inherit true, inherit true", "with inherit true 1"})
        CHECK(on.run("grant staff to di " + wrong).sqlstate == "42601");
    CHECK(on.run("grant usage on schema public to di with inherit true").sqlstate == "42601");
    CHECK(on.run("grant staff to di with inherit true; selec").position == 38);
    CHECK(on.rows("select pg_has_role('di', 'staff', 'member')") == "f");
}

TEST_CASE("MAINTAIN has no effect, and the privileges beside it do") {
    stage on;
    REQUIRE(on.run("create role ann; create table t (a int)").ok());
    CHECK(warnings_of(on, "grant select, maintain, update on table t to ann") == "privilege MAINTAIN has no effect");
    CHECK(warnings_of(on, "revoke maintain, update on t from ann") == "");
    CHECK(on.rows("select relacl from pg_class where relname = 't'") == "{postgres=arwdDxt/postgres,ann=r/postgres}");
    CHECK(on.rows("alter default privileges grant maintain on tables to ann; select count(*) from pg_default_acl") ==
          "0");
    CHECK(on.run("grant maintain on schema public to ann").sqlstate == "0LP01");
    CHECK(on.run("grant maintain (a) on t to ann").sqlstate == "0LP01");
}

TEST_CASE("transaction_timeout is no mode of the transaction, and warns that it has no effect") {
    stage on;
    CHECK(warnings_of(on, "set transaction_timeout = 0") == "");
    REQUIRE(on.run("begin deferrable; select 1").ok());
    CHECK(warnings_of(on, "set transaction_timeout = '100ms'") == "parameter \"transaction_timeout\" has no effect");
    CHECK(on.rows("select current_setting('transaction_timeout'), current_setting('transaction_deferrable')") ==
          "100ms,on");
    CHECK(on.rows("select setting from pg_settings where name = 'transaction_timeout'") == "100");
    CHECK(on.rows("reset all; show transaction_timeout") == "0");
}
