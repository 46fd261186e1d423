/// @file Values that a setting would change in PostgreSQL, and does not change here, are refused. All others are computed.
#include <string>

#include "sql_session/stage.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using test::stage;

TEST_CASE("formats that depend on a locale are refused where it would change them") {
    struct {
        std::string setting, query, in_c, in_american;
    } const cases[] = {
        {"lc_monetary", "select '1,234.5'::money", "$1,234.50", "$1,234.50"},
        {"lc_monetary", "select 5::money::numeric", "5.00", "5.00"},
        {"lc_monetary", "select to_char(5, 'L9')", "  5", "0A000"},
        {"lc_numeric", "select to_char(1234.5, '9G999.9')", " 1,234.5", " 1,234.5"},
        {"lc_numeric", "select to_char(1.5::float8, '9D9')", " 1.5", " 1.5"},
        {"lc_numeric", "select to_number('1.5', '9D9')", "1.5", "1.5"},
        {"lc_time", "select to_char(timestamp '2024-05-06', 'TMMonth')", "May", "May"},
        {"lc_time", "select to_date('May 2024', 'TMMon YYYY')", "2024-05-01", "2024-05-01"},
    };
    stage on;
    for (auto const& one : cases) {
        auto const answer_in = [&](std::string const& locale) {
            REQUIRE(on.run("set " + one.setting + " = '" + locale + "'").ok());
            auto const answer = on.run(one.query);
            return answer.ok() ? answer.value() : answer.sqlstate;
        };
        INFO(one.query);
        CHECK(answer_in("en_US.UTF-8") == one.in_american);
        CHECK(answer_in("de_DE.UTF-8") == "0A000");
        CHECK(answer_in("C.UTF-8") == one.in_c);
    }
    REQUIRE(on.run("set lc_monetary = 'de_DE'; set lc_numeric = 'de_DE'; set lc_time = 'de_DE'").ok());
    CHECK(on.rows(R"(select to_char(1234.5, 'FM9,999.9"DGL"'), to_char(timestamp '2024-05-06', 'FMMonth'))") ==
          "1,234.5DGL,May");
}

TEST_CASE("with array_nulls off, NULL without quotes is not taken for a null") {
    stage on;
    CHECK(on.rows("select ('{a,NULL}'::text[])[2] is null") == "t");
    REQUIRE(on.run("set array_nulls = off").ok());
    CHECK(on.run("select ('{a,NULL}'::text[])[2] is null").sqlstate == "0A000");
    CHECK(on.rows(R"(select ('{a,"NULL"}'::text[])[2], (array['a', null])[2] is null)") == "NULL,t");
}
