/// @file What roles may do and how clients get in, on a real server. What PostgreSQL answers to the same statements: tests/sql/roles.sql.
///
/// older_roles.image is a backup as it was written when being a superuser and being able to log in was all that was kept of a role:
///
///     create role boss login superuser;
///     create role clerk login password 'pencil' connection limit 0 valid until '2020-01-01';
///     create role hashed login;
///     create role staff nologin;
///     create database shop owner clerk;                       with a table of clerk's: goods (id int primary key, name text)

#include "support/catch.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"
#include "what_servers_say.hpp"
#include "wire_client.hpp"

using namespace phantomdb::test;

TEST_CASE("roles: an expired password opens nothing, and a limit of connections holds") {
    temporary_folder folder;
    phantomd_server server(folder / "data");
    sql_client root(server.connection());
    CHECK(state_of(root, "create role clerk login password 'pencil' connection limit 2") == "");
    CHECK(state_of(root, "create role closed login password 'pencil' connection limit 0") == "");
    CHECK(state_of(root, "create role chief superuser login password 'pencil' connection limit 0") == "");
    std::string const clerk = server.connection("dbname=postgres user=clerk password=pencil");
    {
        sql_client first(clerk), second(clerk);
        CHECK_THAT(failure_of(clerk), contains("too many connections for role \"clerk\""));
        CHECK_THAT(failure_of(server.connection("dbname=postgres user=closed password=pencil")),
                   contains("too many connections for role \"closed\""));
        CHECK(failure_of(server.connection("dbname=postgres user=chief password=pencil")) == "");
    }
    CHECK(state_of(root, "alter role clerk connection limit -1 valid until '2020-01-01'") == "");
    CHECK_THAT(failure_of(clerk), contains("password authentication failed for user \"clerk\""));
    CHECK(state_of(root, "alter role clerk valid until 'infinity'") == "");
    CHECK(failure_of(clerk) == "");
    CHECK(state_of(root, "alter role clerk nologin") == "");
    CHECK_THAT(failure_of(clerk), contains("role \"clerk\" is not permitted to log in"));

    // The limit has a state of its own, which libpq does not show before there is a connection.
    phantomd_server trusting(folder / "other", {"--max-connections", "4"});
    sql_client other(trusting.connection());
    CHECK(state_of(other, "create role clerk login connection limit 0") == "");
    wire_client refused(trusting.port());
    refused.send(startup({{"user", "clerk"}, {"database", "postgres"}}));
    for (auto told = refused.next(); told; told = refused.next()) {
        if (told->type == 'E') CHECK(told->field('C') == "53300");
    }
    // Of four connections three are kept for superusers, and one is taken.
    CHECK(state_of(other, "alter role clerk connection limit 5") == "");
    CHECK_THAT(failure_of(trusting.connection("dbname=postgres user=clerk")), contains("reserved for"));
    CHECK(failure_of(trusting.connection()) == "");
}

TEST_CASE("roles: what is said of them is there after a restart, and their passwords can be taken elsewhere") {
    temporary_folder folder;
    std::string const all =
                          "select string_agg(r::text, ' ' order by r) from (select concat_ws(',', rolname, rolsuper, "
                          "rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication, rolbypassrls, "
                          "rolconnlimit, rolvaliduntil) as r from pg_roles) as s",
                      members =
                          "select string_agg(roleid::regrole::text || '>' || member::regrole::text || "
                          "admin_option::text, ' ' order by 1) from pg_auth_members";
    std::string kept, verifier;
    {
        phantomd_server server(folder / "data");
        sql_client root(server.connection());
        CHECK(state_of(root, "create role staff nologin noinherit bypassrls") == "");
        CHECK(state_of(root,
                       "create role clerk login createdb connection limit 3 valid until '2031-02-03 04:05+00' "
                       "password 'pencil' in role staff") == "");
        CHECK(state_of(root, "comment on role clerk is 'sells pens'") == "");
        kept = root.query(all).value();
        CHECK_THAT(kept, contains("clerk,f,t,f,t,t,f,f,3,2031-02-03 04:05:00+00"));
        CHECK_THAT(kept, contains("staff,f,f,f,f,f,f,t,-1"));
        CHECK(root.query(members).value() == "staff>clerkfalse");
        verifier = root.query("select rolpassword from pg_authid where rolname = 'clerk'").value();
        CHECK_THAT(verifier, contains("SCRAM-SHA-256$4096:"));
        CHECK(server.stop() == 0);
    }
    phantomd_server server(folder / "data");
    sql_client clerk(server.connection("dbname=postgres user=clerk password=pencil"));
    CHECK(clerk.query(all).value() == kept);
    CHECK(clerk.query(members).value() == "staff>clerkfalse");
    CHECK(clerk.query("select shobj_description('clerk'::regrole, 'pg_authid')").value() == "sells pens");

    phantomd_server other(folder / "other");
    sql_client root(other.connection());
    CHECK(state_of(root, "create role clerk login password '" + verifier + "'") == "");
    CHECK(failure_of(other.connection("dbname=postgres user=clerk password=pencil")) == "");
    CHECK(failure_of(other.connection("dbname=postgres user=clerk password=pen")) != "");
    sql_result const old = root.query("create role older login password 'md5a6343a68d964ca596d9752250d54bb8a'");
    CHECK(old.sqlstate == "0A000");
    CHECK_THAT(old.hint, contains("ALTER ROLE name PASSWORD"));
    CHECK(root.query("select count(*) from pg_roles where rolname = 'older'").value() == "0");
}

TEST_CASE("roles: those of an older version stay what they were") {
    temporary_folder folder;
    std::string const image = source_path("tests/phantomd/older_roles.image"), data = folder / "data";
    REQUIRE(run_program({tool("phantomd"), "--restore", image, "--data", data}).status == 0);
    phantomd_server server(data);
    sql_client clerk(server.connection("user=clerk password=pencil dbname=shop"));
    auto const answer = clerk.query(
        "select concat_ws(' ', rolname, rolsuper, rolinherit, rolcreaterole, rolcreatedb, "
        "rolcanlogin, rolconnlimit, rolvaliduntil) from pg_roles where rolname !~ '^pg_' order by rolname");
    std::string roles;
    for (auto const& row : answer.rows) roles += *row[0] + "\n";
    CHECK(roles ==
          "boss t t t t t -1\nclerk f t f f t -1\nhashed f t f f t -1\npostgres t t t t t -1\nstaff f t f f f -1\n");
    CHECK(clerk.query("select name from goods").value() == "pen");
    CHECK(state_of(clerk, "insert into goods values (2, 'ink')") == "");
    CHECK(state_of(clerk, "create role other") == "42501");
    sql_client root(server.connection("user=clerk password=pencil dbname=postgres"));
    CHECK(state_of(root, "drop database shop") == "55006");  // its owner may, once nobody is in it
    CHECK(state_of(root, "drop database template1") == "42501");
}

TEST_CASE("roles: who may end and cancel the sessions of others") {
    temporary_folder folder;
    phantomd_server server(folder / "data");
    sql_client root(server.connection());
    for (std::string const role : {"clerk", "chief", "guest"})
        CHECK(state_of(root, "create role " + role + " login") == "");
    CHECK(state_of(root, "grant clerk to chief") == "");
    auto const as = [&](std::string const& role) { return server.connection("dbname=postgres user=" + role); };
    sql_client clerk(as("clerk")), chief(as("chief")), guest(as("guest"));
    auto const ask = [](sql_client& who, std::string const& what, sql_client& whom) {
        return who.query("select " + what + "(" + std::to_string(PQbackendPID(whom.handle())) + ")");
    };
    CHECK(ask(clerk, "pg_terminate_backend", root).message == "must be a superuser to terminate superuser process");
    CHECK(ask(clerk, "pg_cancel_backend", root).message == "must be a superuser to cancel superuser query");
    CHECK(ask(guest, "pg_cancel_backend", clerk).message ==
          "must be a member of the role whose query is being canceled or member of pg_signal_backend");
    CHECK(ask(guest, "pg_terminate_backend", clerk).sqlstate == "42501");
    CHECK(clerk.query("select 1").ok());

    // Who may not end a session does not see what it runs either.
    std::string const query_of_clerk = "select query from pg_stat_activity where usename = 'clerk'";
    CHECK(guest.query(query_of_clerk).value() == "<insufficient privilege>");
    CHECK(chief.query(query_of_clerk).value() == "select 1");
    CHECK(root.query(query_of_clerk).value() == "select 1");

    CHECK(ask(chief, "pg_terminate_backend", clerk).value() == "t");
    CHECK_THAT(last_words(clerk), contains("57P01"));
    CHECK(ask(root, "pg_terminate_backend", guest).value() == "t");
    CHECK_THAT(last_words(guest), contains("57P01"));
}

TEST_CASE("roles: what a version without privileges made is open until somebody says GRANT or REVOKE") {
    temporary_folder folder;
    std::string const image = source_path("tests/phantomd/older_roles.image"), data = folder / "data";
    REQUIRE(run_program({tool("phantomd"), "--restore", image, "--data", data}).status == 0);
    auto const say = [&](std::string const& role, std::string const& statement) {
        auto const said = run_program(
            {tool("phantomsql"), data, "-d", "shop", "-t", "--csv", "-c", "set role " + role + "; " + statement});
        INFO(said.output);
        return said.output + said.errors;
    };
    CHECK_THAT(say("hashed", "insert into goods values (2, 'ink') returning name"), contains("ink"));
    CHECK_THAT(say("hashed", "create table own (a int); drop table own; select count(*) from goods"), contains("2"));
    CHECK_THAT(say("hashed", "drop table goods"), contains("must be owner of table goods"));
    CHECK_THAT(say("clerk", "select relowner::regrole, relacl from pg_class where relname = 'goods'"),
               contains("clerk,\"{clerk=arwdDxt/clerk,=arwdDxt/clerk}\""));
    // A change of the table is no word about its privileges.
    CHECK_THAT(say("clerk", "alter table goods add price int"), !contains("ERROR"));
    CHECK_THAT(say("hashed", "update goods set price = 3 returning price"), contains("3"));

    CHECK_THAT(say("clerk", "grant select on goods to staff"),
               contains("every role had all privileges on table \"goods\", which is from an older version"));
    CHECK_THAT(say("hashed", "select * from goods"), contains("permission denied for table goods"));
    CHECK_THAT(say("staff", "select price from goods where id = 2"), contains("3"));
    CHECK_THAT(say("staff", "delete from goods"), contains("permission denied for table goods"));
}
