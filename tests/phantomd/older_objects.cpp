/// @file Objects from older versions keep their meaning after an upgrade.
///
/// older_tsvector.image is a backup from a version that concatenated a tsvector and an untyped constant as text:
///
///     create table notes (v tsvector, g text generated always as (v || 'x') stored);
///     insert into notes values ('a');
///     create view joined as select v || 'x' as t, length('x:' || v) as n from notes where v || 'x' like '%x';

#include "support/catch.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

using namespace phantomdb::test;

TEST_CASE("older objects concatenate a tsvector and an untyped constant as text") {
    temporary_folder folder;
    std::string const image = source_path("tests/phantomd/older_tsvector.image"), data = folder / "data";
    REQUIRE(run_program({tool("phantomd"), "--restore", image, "--data", data}).status == 0);
    phantomd_server server(data);
    sql_client client(server.connection());
    std::string const joined = "select concat_ws(' ', t, n, pg_typeof(t)) from joined";
    CHECK(client.query(joined).value() == "'a'x 5 text");
    CHECK(client.query("select v || 'x' from notes").value() == "'a' 'x'");
    CHECK(client.query("alter table notes rename column v to words").ok());
    CHECK(client.query(joined).value() == "'a'x 5 text");
    CHECK(client.query("insert into notes values ('b') returning g").value() == "'b'x");
}
