// \summarize: one query computes the statistics of all columns in one pass over the rows.

#include "commands.hpp"
#include "result_output.hpp"
#include "source_text.hpp"

#include <phantomdb/catalog/token_reader.hpp>

#include <string_view>

namespace phantomsql {
namespace {

/// The aggregates for some types, which are named as in `pg_type`. `$` stands for the column.
struct summary_rule {
    std::string_view types;
    std::string_view distinct, least = "NULL", greatest = "NULL", mean = "NULL";
};

constexpr summary_rule summary_rules[] = {
    {" int2 int4 int8 ", "$", "min($)", "max($)", "trim_scale(round(avg($), 4))"},
    {" numeric ", "$", "min($)", "max($)", "trim_scale(round(avg($), coalesce(max(scale($)), 0) + 4))"},
    // The mean of large floats would overflow. Fifteen digits also hide the rounding errors of a sum.
    {" float4 float8 ", "$", "min($)", "max($)", "avg($::numeric)::float8"},
    {" interval ", "$", "min($)", "max($)", "avg($)"},
    {" text varchar bpchar citext date time timetz timestamp timestamptz oid money pg_lsn enum"
     " _int2 _int4 _int8 _numeric _float4 _float8 _text _varchar _date _timestamp _timestamptz ",
     "$", "min($)", "max($)"},
    {" inet cidr ", "$", "abbrev(min($)::inet)", "abbrev(max($)::inet)"},
    {" name ", "$", "min($::text)", "max($::text)"},
    {" bool ", "$", "bool_and($)", "bool_or($)"},
    {" uuid macaddr macaddr8 ", "$", "min($::text COLLATE \"C\")", "max($::text COLLATE \"C\")"},
    {" bytea ", "$", "decode(min(encode($, 'hex') COLLATE \"C\"), 'hex')",
     "decode(max(encode($, 'hex') COLLATE \"C\"), 'hex')"},
    // Equal values of these types can differ in their text, as 1.0 and 1.00 do.
    {" jsonb numrange nummultirange _jsonb _interval _bpchar _citext ", "$"}};

/// Not all types have an equality operator, but all have a text form.
constexpr summary_rule summary_of_other_types{{}, "$::text COLLATE \"C\""};

summary_rule const& rule_for_type(std::string const& type) {
    for (summary_rule const& rule : summary_rules) {
        if (rule.types.find(" " + type + " ") != std::string_view::npos) return rule;
    }
    return summary_of_other_types;
}

std::string with_column(std::string_view expression, std::string const& column) {
    std::string text;
    for (char const c : expression) text += c == '$' ? column : std::string(1, c);
    return text;
}

std::string sql_array(std::vector<std::string> const& elements) { return "ARRAY[" + join_with(", ", elements) + "]"; }

/// Returns the query that a table, a function or a query stands for, without a semicolon.
std::string query_to_summarize(std::string const& argument) {
    phantomdb::sql::token_reader reader(argument);
    phantomdb::sql::token const first = reader.next();
    std::size_t end = 0;
    bool has_ended = false;
    for (auto token = first; !token.text.empty(); token = reader.next()) {
        if (token.is(';')) has_ended = true;
        else if (has_ended) throw command_error("takes one table or query");
        else end = token.end();
    }
    return (starts_query(first) ? "" : "SELECT * FROM ") + argument.substr(0, end);
}

/// Returns a row for each column, with its type as it is shown and as `summary_rules` names it.
std::vector<std::vector<cell>> types_of_columns(target& database, std::vector<result_column> const& columns) {
    std::vector<std::string> rows;
    rows.reserve(columns.size());
    for (result_column const& column : columns) {
        rows.push_back("(" + std::to_string(rows.size()) + ", " + std::to_string(column.type_oid) + "::oid, " +
                       std::to_string(column.type_modifier) + ")");
    }
    return fetch(database,
                 "SELECT pg_catalog.format_type(c.type, NULLIF(c.modifier, -1)), "
                 "CASE WHEN t.typtype = 'e' THEN 'enum' ELSE t.typname::text END FROM (VALUES " +
                     join_with(", ", rows) +
                     ") c (place, type, modifier) LEFT JOIN pg_catalog.pg_type t ON t.oid = c.type ORDER BY c.place");
}

/// The aggregates are collected in arrays, because a select list has fewer entries than a wide table needs.
std::string summary_query(target& database, std::string const& source, bool shortens_values) {
    std::vector<result_column> const columns = columns_of_query(database, source);
    if (columns.empty()) throw command_error("there are no columns to summarize");
    auto const column_types = types_of_columns(database, columns);
    std::vector<std::string> aliases, names, types, counts, distinct, least, greatest, means;
    for (std::size_t c = 0; c < columns.size(); ++c) {
        std::string const alias = aliases.emplace_back("c" + std::to_string(c));
        summary_rule const& rule = rule_for_type(column_types.at(c)[1].value_or(""));
        auto const as_text = [&](std::string_view expression) {
            return "(" + with_column(expression, alias) + ")::text COLLATE \"C\"";
        };
        names.push_back(sql_string(columns[c].name));
        types.push_back(sql_string(column_types[c][0].value_or("")));
        counts.push_back("count(" + alias + ")");
        distinct.push_back("count(DISTINCT " + with_column(rule.distinct, alias) + ")");
        least.push_back(as_text(rule.least));
        greatest.push_back(as_text(rule.greatest));
        means.push_back(as_text(rule.mean));
    }
    auto const shown = [&](std::string const& value) {
        return shortens_values ? with_column("CASE WHEN length($) > 36 THEN left($, 35) || '…' ELSE $ END", value)
                               : value;
    };
    return "SELECT u.name AS \"column\", u.type, u.count, s.total - u.count AS nulls, u.different AS \"distinct\", " +
           shown("u.low") + " AS min, " + shown("u.high") + " AS max, u.mean FROM (SELECT count(*), " +
           join_with(", ", {sql_array(counts), sql_array(distinct), sql_array(least), sql_array(greatest),
                            sql_array(means)}) +
           " FROM (" + source + ") t (" + join_with(", ", aliases) +
           ")) s (total, counts, different, lows, highs, means), unnest(" + sql_array(names) + ", " + sql_array(types) +
           ", s.counts, s.different, s.lows, s.highs, s.means) WITH ORDINALITY "
           "u (name, type, count, different, low, high, mean, place) ORDER BY u.place";
}

}  // namespace

void commands::summarize(command_call const& call) {
    shell& sh = call.sh;
    std::string const source = query_to_summarize(call.rest.empty() ? call.statement() : call.text());
    result_output to(sh);
    to.options.count = false;
    bool const is_drawn = to.options.format == output_format::table && !to.options.expanded && !sh.results.file;
    try {
        all_or_nothing(sh.connection(),
                       [&] { sh.connection().run(summary_query(sh.connection(), source, is_drawn), to); });
    } catch (report& failure) {
        failure.position = 0;
        throw;
    }
}

}  // namespace phantomsql
