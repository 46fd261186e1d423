// A copy of a database has new object ids, and warns of the oid columns that still hold the template's.
#include <phantomdb/sql/session.hpp>

#include "sql_session/stage.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::test;

TEST_CASE("copying a template warns of oid columns that refer to its objects") {
    stage s;
    REQUIRE(s.run("create table audit (one oid, many oid[], other oid, named regclass)").ok());
    REQUIRE(s.run("insert into audit select id, array[null, id], 'pg_class'::regclass, id "
                  "from (values ('audit'::regclass::oid), ('audit'::regclass::oid)) v (id)")
                .ok());
    collecting_sink sink(s.session);
    s.session.run("create database twin template postgres", sink);
    REQUIRE(sink.notices.size() == 2);
    CHECK(sink.notices[0].starts_with("column \"one\" of table \"audit\" holds OIDs"));
    CHECK(sink.notices[1].starts_with("column \"many\" of table \"audit\" holds OIDs"));
}
