// The patterns of JSON Schema are those of ECMA-262.
#include <phantomdb/sql/session.hpp>

#include "sql_session/stage.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::test;

namespace {

/// Returns "t", "f", or the SQLSTATE.
std::string pattern_matches(stage& s, std::string const& pattern, std::string const& text) {
    sql_result const result = s.run("select phantom.valid(jsonb_build_object('pattern', $q$" + pattern +
                                    "$q$), to_jsonb($q$" + text + "$q$::text))");
    return result.ok() ? result.value() : result.sqlstate;
}

}  // namespace

TEST_CASE("a pattern of JSON Schema matches as in JavaScript") {
    stage s;
    struct example {
        std::string pattern, text, answer;
    };
    for (auto const& [pattern, text, answer] :
         std::vector<example>{{R"(\bfoo\b)", "a foo b", "t"},
                              {R"(\bfoo\b)", "afoo", "f"},
                              {R"(\Bfoo)", "éfoo", "f"},
                              {R"(^\w+$)", "é", "f"},
                              {R"(^[\W\d]+$)", "é1", "t"},
                              {R"(^\s$)", "\u00a0", "t"},
                              {"^.$", "\r", "f"},
                              {"^[^a]$", "\n", "t"},
                              {"^[^]$", "\n", "t"},
                              {"[]", "a", "f"},
                              {R"(^\p{L}\P{Lu}\p{Script=Greek}$)", "Ééλ", "t"},
                              {R"(^\p{L}$)", "1", "f"},
                              {R"(^(?<year>\d{4})-\k<year>$)", "2024-2024", "t"},
                              {R"(^(?=(.))(a)(b)+\2$)", "abba", "t"},
                              {R"(^\x41B\u0043\u{44}\ud83d\ude00\cJ$)", "ABCD😀\n", "t"},
                              {"^a{300,600}?$", std::string(300, 'a'), "t"},
                              {"^a{300,600}$", std::string(299, 'a'), "f"},
                              {"^a{300,600}$", std::string(601, 'a'), "f"},
                              // These are not valid in ECMA-262, and keep their meaning in SQL.
                              {"^[[:alpha:]]+$", "ab", "t"},
                              {R"((?i)\yFOO)", "a foo", "t"},
                              {"(", "", "2201B"},
                              // SQL fails a reference to a group that was skipped, and ECMA-262 does not.
                              {R"((a)?b\1)", "b", "0A000"},
                              {R"((a)|b\1)", "b", "0A000"}}) {
        INFO(pattern << " on " << text);
        CHECK(pattern_matches(s, pattern, text) == answer);
    }
    CHECK(s.rows(R"(select phantom.valid('{"patternProperties": {"\\bid\\b": false}}', '{"my id": 1}'))") == "f");
}
