/// @file Every function of the list against PostgreSQL: all combinations of a pool of values a type, or a sample of them.
#include "calls.hpp"
#include "extensions.hpp"
#include "support/catch.hpp"
#include "support/postgres.hpp"

#include <phantomdb/value/named_time_zone.hpp>

#include <map>
#include <random>
#include <set>

using namespace phantomdb;
using namespace phantomdb::test;

namespace {

using pool = std::vector<std::string>;

/// Values of a type that are likely to find mistakes: limits, zeros, signs, empty, beyond ASCII.
pool const& values_of(type_id type) {
    static std::map<type_id, pool> const pools{
        {type_id::boolean, {"t", "f"}},
        {type_id::int2, {"0", "1", "-1", "7", "-32768", "32767", "181", "-5"}},
        {type_id::int4, {"0", "1", "-1", "2", "3", "5", "7", "-12", "100", "2147483647", "-2147483648", "46341"}},
        {type_id::int8,
         {"0", "1", "-1", "6", "-15", "4611686018427387904", "9223372036854775807", "-9223372036854775808"}},
        {type_id::numeric,
         {"0", "1", "-1", "0.5", "-2.5", "1.50", "3.14159", "100", "99999.99999", "-0.001", "12345678901234.5678",
          "NaN", "Infinity", "-Infinity"}},
        {type_id::float4, {"0", "1", "-1.5", "3.14", "1e38", "-1e-40", "NaN", "Infinity", "-Infinity", "16777217"}},
        {type_id::float8,
         {"0", "-0", "1", "-1", "0.5", "2.5", "-3.7", "30", "45", "1e308", "1e-308", "NaN", "Infinity", "-Infinity",
          "0.1", "90", "-180", "1234567.891"}},
        {type_id::text,
         {"", "a", "abc", "  padded  ", "Hello World", "ÆØÅ æøå", "日本語テキスト", "a%b_c", "abcabcabc", "{a,1}",
          "x\\y", "naïve Ünï-cödé words", "123", "-45.6"}},
        {type_id::bpchar, {"a", "abc  ", "ÆØ  ", ""}},
        {type_id::name, {"a", "pg_class", "Zed"}},
        {type_id::bytea, {"", "\\x00", "\\xdeadbeef", "\\x616263", "\\x2061622020"}},
        {type_id::date,
         {"2024-02-29", "2000-01-01", "1999-12-31", "1969-07-20", "0044-03-15 BC", "infinity", "-infinity",
          "5874897-12-31", "2023-01-01", "0001-01-01"}},
        {type_id::time, {"00:00", "12:34:56.789", "23:59:59.999999", "24:00", "01:02:03"}},
        {type_id::timestamp,
         {"2024-02-29 12:34:56.789", "2000-01-01", "1999-12-31 23:59:59.999999", "0044-03-15 08:00 BC", "infinity",
          "-infinity", "2024-03-10 02:30", "294276-12-31", "1970-01-01 00:00:00.5", "2021-10-31 02:30:00",
          "0001-01-01"}},
        {type_id::timestamptz,
         {"2024-02-29 12:34:56.789+00", "2000-01-01 00:00+00", "1999-12-31 23:59:59.999999+05:30", "infinity",
          "-infinity", "2024-03-10 07:30+00", "2024-11-03 05:30+00", "1970-01-01 00:00+00", "2024-01-31 23:00-05"}},
        {type_id::interval,
         {"0", "1 day", "1 mon", "-1 year -2 mons", "1 year 2 mons 3 days 04:05:06.789", "-00:00:01.5", "40 days 30:00",
          "100 years", "35 days -25:00", "1 mon -1 day"}},
        {type_id::uuid, {"00000000-0000-0000-0000-000000000000", "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"}},
        {type_id::json,
         {"{\"a\": 1, \"b\": [1, 2,  {\"c\": null}], \"é\": \"\\u00e9\\n\"}", "[1, \"x\", null, [2]]", "null",
          "\"text\"", "12.50", "{}", "[]", "{\"a\": 1, \"a\":  {\"x\": 2, \"y\": null}}", "true"}},
        {type_id::jsonb,
         {"{\"a\": 1, \"b\": [1, 2, {\"c\": null}], \"é\": \"\\u00e9\\n\"}", "[1, \"x\", null, [2]]", "null",
          "\"text\"", "12.50", "{}", "[]", "{\"a\": {\"x\": 2, \"y\": null}}", "true", "[\"a\", \"b\"]", "1", "[[]]",
          "\"a\"", "{\"a\": 1}", "12.5"}},
        {type_id::oid, {"0", "1", "4294967295", "2200"}},
    };
    return pools.at(type);
}

pool const fields{"microseconds",    "ms",      "second",  "minute", "hour",    "day",        "week",
                  "month",           "quarter", "year",    "decade", "century", "millennium", "dow",
                  "isodow",          "doy",     "isoyear", "julian", "epoch",   "timezone",   "timezone_hour",
                  "Timezone_Minute", "nonsense"};
pool const zones{"UTC", "Europe/Oslo", "America/New_York", "+03", "EST", "Nowhere/Land", "asia/kolkata"};
pool const patterns{"",    "%",    "_",   "a%", "%b%",  "%c",    "a\\%b\\_c", "___",
                    "A_C", "%日%", "abc", "\\", "%ÆØ%", "a%c%c", "x\\\\y"};
pool const paths{"{}", "{a}", "{b,2,c}", "{b,-1}", "{1}", "{a,x}", "{zz}", "{b,9}", "{é}", "{-9}", "{a,b,c}"};

/// The pool for one parameter.
pool const& values_for(function_signature const& row, std::size_t index) {
    type_id type = is_polymorphic(row.argument(index)) ? type_id::int4 : row.argument(index);
    static pool const small_counts{"0", "1", "2", "3", "-1", "-2", "5", "1000"};
    static pool const two_digits{"1", "2", "12", "29", "0", "-1", "59", "2024", "13"};
    static pool const scales{"0", "1", "2", "-1", "5", "-3", "20"};
    std::string name(row.name);
    std::size_t count = row.argument_count;
    if (type == array_of(type_id::text)) return paths;
    if (type == type_id::text) {
        if ((name == "extract" || name == "date_part" || name == "date_trunc") && index == 0) return fields;
        static pool const expressions{"",
                                      "a",
                                      "^a",
                                      "b*",
                                      "(b)(c)",
                                      "[a-c]+",
                                      "\\d+",
                                      "\\w+",
                                      "\\mw",
                                      "\\s",
                                      "a|abc",
                                      "(a",
                                      "[z",
                                      "x{2",
                                      "(?i)HELLO",
                                      "日.",
                                      "\\yWorld\\y",
                                      ".*?b",
                                      "[[:alpha:]]+$",
                                      "æ",
                                      "*a",
                                      "(?:abc){2}",
                                      "l+|o",
                                      "[^[:space:]]+",
                                      "[]a]",
                                      "\\u00e6",
                                      "ï.",
                                      "(l*?)(\\w+)",
                                      "(.)\\1",
                                      "(\\w)?(\\s)|(\\w+$)",
                                      "a(?=b)|(?<=o) W",
                                      "(?n)^."};
        static pool const letters{"", "g", "i", "gi", "n", "q", "z", "1"};
        static pool const substitutes{"", "X", "[\\1]", "\\&\\&", "\\\\", "\\z"};
        static pool const similars{"",           "%",       "a%",     "%(b|c)%",         "_bc",
                                   "%#\"b#\"%",  "a#%b#_c", "[a-c]+", "Hello (W|w)orld", "%#\"_b#\"%#\"%#\"",
                                   "%l#\"o_#\"%"};
        static pool const escapes{"#", "\\", "", "ab"};
        bool regex = name.find('~') != name.npos && name.find("~~") == name.npos;
        if (regex && index == 1) return expressions;
        if (name == "similar_to_escape") return index == 0 ? similars : escapes;
        if (name == "substring" && count == 3) return index == 1 ? similars : index == 2 ? escapes : values_of(type);
        if (name == "substring" && index == 1) return expressions;
        if (name.starts_with("regexp_")) {
            if (index == 1) return expressions;
            if (index == 2 && name == "regexp_replace") return substitutes;
            if (index > 1) return letters;
        }
        static pool const number_forms{
            "9",    "999",          "9999.99", "0000",     "099.90",    "FM999.99",  "FM0.99",    "S999",
            "999S", "9G999G999D99", "MI999",   "999MI",    "FM9,999PR", "999.9PR",   "SG999",     "PL99",
            "RN",   "FMrn",         "999th",   "9.99EEEE", "99V9",      "\"val\" 9", "L9,999.99", "FM9999990.0099",
            ".99",  "99.99S",       ""};
        static pool const numbers{"485", " -12.5", "1,234.56", "12-", "<45>", "$7.25", "0005", "12th"};
        static pool const number_reading{"999", "S99.9", "9,999.99", "99S", "99PR", "L9.99", "9999", "99th"};
        static pool const date_forms{"YYYY-MM-DD HH24:MI:SS.US",
                                     "Day, DD Month YYYY",
                                     "FMDay, FMDD FMMonth",
                                     "DY MON dy mon",
                                     "HH12:MI AM",
                                     "hh:mi p.m.",
                                     "Y,YYY YYY YY Y",
                                     "IYYY-IW-ID IDDD",
                                     "DDD DDth FMDDth",
                                     "CC BC a.d.",
                                     "Q WW W J",
                                     "MS FF1 FF3 FF6 SSSSS",
                                     "TZ tz TZH:TZM OF",
                                     "RM rm FMRM",
                                     "\"Year:\" YYYY\\\"",
                                     "TMMonth",
                                     "D d",
                                     "HH24h",
                                     ""};
        static pool const interval_forms{"YYYY-MM-DD HH24:MI:SS.US",
                                         "HH12:MI AM",
                                         "DD \"days\"",
                                         "FMMM/FMDD",
                                         "SSSS",
                                         "MS",
                                         "Month",
                                         "Y,YYY",
                                         "DDD",
                                         "CC",
                                         "RM",
                                         "TZ",
                                         ""};
        static pool const dates{"2024-02-29",   "20240131",
                                "31 Jan 2024",  "March 5, 99",
                                "2024-13-01",   "2023-02-29",
                                "  2024/1/5  ", "24-1-1",
                                "2024-060",     "100 BC",
                                "abc",          "12:30 pm",
                                "2024-W05-3",   "2024-06-15 14:30:45.5 -03"};
        static pool const date_reading{"YYYY-MM-DD",
                                       "YYYYMMDD",
                                       "DD Mon YYYY",
                                       "Month DD, YY",
                                       "YY-MM-DD",
                                       "YYYY-DDD",
                                       "YYYY BC",
                                       "HH12:MI AM",
                                       "IYYY-\"W\"IW-ID",
                                       "YYYY-MM-DD HH24:MI:SS.MS TZH",
                                       "FMYYYY/FMMM/FMDD",
                                       "YYYY MM DD",
                                       "J",
                                       "CC",
                                       "FXYYYY-MM-DD"};
        static pool const formats{"%s", "Hello %s", "%I",  "%L",       "%1$s %1$L", "%5s|%-5s|", "%%",   "%",
                                  "%z", "%2$s",     "%*s", "%s %s %s", "no",        "%0$s",      "%-3$s"};
        if (name == "to_char" && index == 1) {
            switch (row.arguments[0]) {
                case type_id::interval: return interval_forms;
                case type_id::timestamp:
                case type_id::timestamptz: return date_forms;
                default: return number_forms;
            }
        }
        if (name == "to_number") return index == 0 ? numbers : number_reading;
        if (name == "to_date" || name == "to_timestamp") return index == 0 ? dates : date_reading;
        if (name == "format" && index == 0) return formats;
        static pool const encodings{"hex", "base64", "escape", "rot13"};
        static pool const encoded{"deadBEEF", "de ad", "abc", "zz",         "3q2+7w==", "YWJj", "YWI=",
                                  "YQ==",     "Y===",  "a",   "\\000x\\\\", "\\9",      "é"};
        if (name == "encode" || name == "decode") return index == 1 ? encodings : encoded;
        if (name == "timezone" || name == "make_timestamptz" || (name == "date_trunc" && index == 2)) return zones;
        if (name.find("~~") != name.npos && index == 1) return patterns;
        static pool const keys{"a", "b", "é", "x", "0", "zz", "", "1", "-1"};
        if (name.find("->") != name.npos || name == "?" || name == "-" || name.ends_with("extract_path") ||
            name.ends_with("extract_path_text")) {
            return keys;
        }
    }
    if (type == type_id::int4 &&
        (row.arguments[0] == type_id::text || row.arguments[0] == type_id::bytea || name == "chr")) {
        static pool const codes{"0", "1", "65", "230", "26085", "128512", "55296", "1114112", "-1"};
        return name == "chr" ? codes : small_counts;
    }
    if (name.starts_with("make_") && type == type_id::int4) return two_digits;
    if (row.arguments[0] == type_id::numeric && type == type_id::int4) return scales;
    return values_of(type);
}

std::string quoted(std::string const& text) {
    std::string out = "E'";
    for (char c : text) out += c == '\'' ? "''" : c == '\\' ? "\\\\" : std::string(1, c);
    return out + "'";
}

/// The call as PostgreSQL reads it.
std::string written(function_signature const& row, std::vector<argument> const& arguments) {
    auto one = [&](std::size_t i) {
        std::string type(facts(arguments[i].type).pg_name);
        if (!arguments[i].text) return "null::" + type;
        return "(" + quoted(*arguments[i].text) + "::" + type + ")";
    };
    std::string name(row.name);
    if (row.is_operator()) {
        return arguments.size() == 1 ? name + " " + one(0) : one(0) + " OPERATOR(pg_catalog." + name + ") " + one(1);
    }
    std::string list;
    for (std::size_t i = 0; i < arguments.size(); ++i) list += (i ? ", " : "") + one(i);
    return "pg_catalog.\"" + name + "\"(" + list + ")";
}

/// What the design leaves out, and nothing else.
bool is_known_difference(function_signature const& row, outcome const& theirs, outcome const& ours) {
    // Corners of templates: PostgreSQL pads NaN by chance.
    if (row.name == "to_char" && theirs.text && theirs.text->find("NaN") != std::string::npos) return true;
    // Some releases of PostgreSQL 15 let a template with V wrap around; others refuse it, as we do.
    if (row.name == "to_char" && ours.sqlstate == "22003" && ours.message.ends_with("out of range")) return true;
    // PostgreSQL 15 answers garbage where 64 bits overflow here.
    if (row.name == "width_bucket" && theirs.text == "-2147483648") return true;
    bool overflows = ours.message == "interval out of range" || ours.message == "timestamp out of range";
    if (overflows && (row.name == "-" || row.name == "age" || row.name == "make_interval")) return true;
    return false;
}

std::size_t compare_function(function_id id, caller& session, sql_client& postgres,
                             std::vector<std::string>& problems) {
    auto const& row = signature_of(id);
    std::size_t count = row.argument_count;
    std::size_t combinations = 1;
    for (std::size_t i = 0; i < count; ++i) combinations *= values_for(row, i).size() + 1;
    std::size_t const most = 250;
    std::mt19937 numbers(7);
    std::size_t wrong = 0, tried = std::min(combinations, most);
    for (std::size_t n = 0; n < tried; ++n) {
        std::size_t which = combinations <= most ? n : numbers() % combinations;
        std::vector<argument> arguments;
        for (std::size_t i = 0; i < count; ++i) {
            auto const& values = values_for(row, i);
            std::size_t index = which % (values.size() + 1);
            which /= values.size() + 1;
            type_id type = is_polymorphic(row.argument(i)) ? type_id::int4 : row.argument(i);
            arguments.push_back({type, index < values.size() ? std::optional(values[index]) : std::nullopt});
        }
        std::string call = written(row, arguments);
        auto answer = postgres.query("select " + call);
        outcome theirs{answer.ok() ? answer.rows.at(0).at(0) : std::nullopt, answer.sqlstate, answer.message,
                       answer.detail};
        outcome ours = session.call(id, arguments, row.result);
        if (ours == theirs &&
            (ours.sqlstate.empty() || (ours.message == theirs.message && ours.detail == theirs.detail)))
            continue;
        if (is_known_difference(row, theirs, ours)) continue;
        if (++wrong <= 4) {
            problems.push_back(call + "\n      PostgreSQL " + shown(theirs) + "\n      here       " + shown(ours));
        }
    }
    return tried;
}

bool is_comparable(function_id id) {
    auto const& row = signature_of(id);
    if (id == function_id::phantomdb_check || calls_routine(id)) return false;  // PostgreSQL has none
    if (id == function_id::pg_listening_channels) return false;                 // of a session
    for (std::size_t i = 0; i < row.argument_count; ++i) {  // tests/sql/arrays_functions.sql and enums.sql have these
        type_id const type = row.arguments[i];
        if ((is_polymorphic(type) && type != any_type && type != any_non_array) || is_catalog_type(type)) return false;
    }
    if (row.name.starts_with("phantom.")) return false;
    if (row.name == "array[]" || row.name == "[row]") return false;
    static std::set<std::string_view> const of_the_session{
#define X(enumerator, name, ...) name,
        PHANTOMDB_SYSTEM_FUNCTIONS(X)
#undef X
    };
    static std::set<std::string_view> const clocks{"now",
                                                   "transaction_timestamp",
                                                   "statement_timestamp",
                                                   "clock_timestamp",
                                                   "current_timestamp",
                                                   "localtimestamp",
                                                   "current_date",
                                                   "current_time",
                                                   "localtime",
                                                   "random",
                                                   "setseed",
                                                   "current_user",
                                                   "session_user",
                                                   "current_database",
                                                   "current_schema",
                                                   "version",
                                                   "gen_random_uuid",
                                                   "gen_random_bytes",
                                                   "uuid_generate_v1",
                                                   "uuid_generate_v1mc",
                                                   "uuid_generate_v4",
                                                   "pg_typeof"};
    if (row.name == "age" && row.argument_count == 1) return false;
    return !of_the_session.contains(row.name) && !clocks.contains(row.name) && !row.is_set_returning();
}

}  // namespace

TEST_CASE("every function answers as PostgreSQL does") {
    auto* server = private_postgres::shared();
    if (!server) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    sql_client postgres(server->connection());
    postgres.query("set timezone = 'America/New_York'");
    build_in_extensions(postgres);
    caller session;
    session.settings.find_zone = &find_named_time_zone;
    session.settings.zone = find_named_time_zone("America/New_York");
    REQUIRE(session.settings.zone);
    std::size_t calls = 0, functions = 0;
    for (std::size_t i = 0; i < function_table.size(); ++i) {
        auto id = static_cast<function_id>(i);
        if (!is_comparable(id)) continue;
        std::vector<std::string> problems;
        calls += compare_function(id, session, postgres, problems);
        ++functions;
        for (auto const& problem : problems) {
            std::puts(problem.c_str());
            CHECK(problem.empty());
        }
    }
    WARN(functions << " functions, " << calls << " calls compared");
    CHECK(calls > 20000);
}
