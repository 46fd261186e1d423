#include "administration.hpp"

#include "result_output.hpp"

#include <algorithm>
#include <stdexcept>

namespace phantomsql {
namespace {

struct answer_part {
    std::string_view command;
    std::string_view key;  ///< of its rows in JSON; empty for one row, whose columns are members themselves
    char const* title;
    char const* when_empty;
    std::string_view select;  ///< $1 is the command's argument
    bool are_findings = false;
    std::string_view json_columns = {};  ///< too wide for a screen; they stand in the place of $2
};

// clang-format off
constexpr answer_part answer_parts[] = {
    {"status", "", "", "", R"(
        SELECT version(), current_database() AS database,
               coalesce((SELECT role FROM phantom.cluster WHERE self), 'single') AS role,
               extract(epoch FROM now() - pg_postmaster_start_time())::int8 AS uptime_seconds,
               pg_database_size(current_database()) AS size_bytes,
               count(*) AS sessions, count(*) FILTER (WHERE state = 'active') AS active,
               count(*) FILTER (WHERE wait_event_type = 'Lock') AS blocked,
               (SELECT round(statements_per_second::numeric, 1) FROM phantom.history ORDER BY at DESC LIMIT 1) AS statements_per_second,
               (SELECT round(p99_ms::numeric, 2) FROM phantom.history ORDER BY at DESC LIMIT 1) AS p99_ms,
               (SELECT max(finished) FROM phantom.backups) AS last_backup
        FROM pg_stat_activity WHERE pid <> pg_backend_pid())"},
    {"status", "alerts", "Alerts", "No alerts.",
        "SELECT severity, name, since, summary, advice FROM phantom.alerts ORDER BY 1, 2", true},
    {"top", "sessions", "Active sessions", "No other session is active.", R"(
        SELECT pid, usename AS "user", state,
               round(extract(epoch FROM clock_timestamp() - coalesce(xact_start, query_start))::numeric, 1) AS seconds,
               to_jsonb(pg_blocking_pids(pid)) AS blocked_by, query $2
        FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND state <> 'idle' ORDER BY seconds DESC)",
        false, ", datname AS database, application_name, wait_event_type, wait_event"},
    {"top", "statements", "Statements by total time", "No statement has run yet.", R"(
        SELECT calls, round(total_ms::numeric, 1) AS total_ms, round(mean_ms::numeric, 2) AS mean_ms,
               round(p99_ms::numeric, 2) AS p99_ms, query $2
        FROM phantom.statements ORDER BY 2 DESC LIMIT $1)",
        false, ", rows, errors, datname AS database, usename AS \"user\", queryid::text"},
    {"slow", "statements", "Slow statements, the last first", "No statement was slow.", R"(
        SELECT at::timestamptz(0), round(duration_ms::numeric, 1) AS duration_ms, rows, query $2
        FROM phantom.slow_statements ORDER BY id DESC LIMIT $1)",
        false, ", id, lock_wait_ms, sqlstate, datname AS database, usename AS \"user\", plan"},
    {"advise", "advice", "Indexes to create or drop", "No advice.", R"(
        SELECT ddl, reason, statements, round(cost_before) AS cost_before, round(cost_after) AS cost_after $2
        FROM phantom.index_advice ORDER BY action, total_ms DESC)",
        true, ", action, schemaname AS schema, tablename AS \"table\", calls, total_ms"},
    {"backup", "", "", "", "SELECT $1::text AS file, phantomdb_backup($1) AS bytes"},
    {"check", "problems", "Problems", "No problems.", "SELECT object, problem FROM phantomdb_check()", true},
    {"cluster", "nodes", "Nodes", "This database is not replicated.", "SELECT * FROM phantom.cluster ORDER BY node"},
    {"cluster", "problems", "Problems", "No problems.", R"(
        SELECT 'node ' || node || ' cannot be reached' AS problem FROM phantom.cluster WHERE NOT reachable AND NOT self
        UNION ALL SELECT 'nobody leads' FROM phantom.cluster HAVING NOT bool_or(role = 'leader'))", true},
};
// clang-format on

std::string select_of(answer_part const& part, std::string const& argument, bool as_json) {
    std::string select;
    for (std::size_t at = 0; at < part.select.size(); ++at) {
        if (part.select[at] != '$') select += part.select[at];
        else if (part.select[++at] == '1') select += sql_string(argument);
        else if (as_json) select += part.json_columns;
    }
    return select;
}

std::string part_as_json(answer_part const& part, whole_result const& result) {
    if (part.key.empty()) return json_members(result.columns, result.rows.at(0));
    std::string rows;
    for (auto const& row : result.rows) rows += (rows.empty() ? "{" : ", {") + json_members(result.columns, row) + "}";
    return "\"" + std::string(part.key) + "\": [" + rows + "]";
}

std::string without_layout(std::string text) {
    text = on_one_line(trimmed(text));
    text.erase(std::unique(text.begin(), text.end(), [](char a, char b) { return a == ' ' && b == ' '; }), text.end());
    return text;
}

void print_part(shell& sh, answer_part const& part, whole_result result) {
    bool const is_table = sh.options.format == output_format::table;
    if (is_table && result.rows.empty()) return sh.results.write(std::string(part.when_empty) + "\n");
    if (is_table && part.key.empty()) {
        for (std::size_t c = 0; c < result.columns.size(); ++c)
            sh.results.write(padded(result.columns[c].name, 23, false) + on_one_line(result.rows[0][c].value_or("-")) +
                             "\n");
        return;
    }
    result_output to(sh);
    to.options.title = part.title;
    to.options.expands_wide = part.are_findings;  // these have to be read whole
    to.options.width = to.options.screen_width;
    to.begin(result.columns);
    for (auto& row : result.rows) {
        if (is_table && result.columns.back().name == "query" && row.back())
            row.back() = cut_to(without_layout(*row.back()), sh.options.expanded ? std::string::npos : 200);
        to.row(row);
    }
    to.complete({});
}

outcome answer(shell& sh, std::vector<std::string> const& words) {
    bool const as_json = sh.options.format == output_format::json;
    // Monitoring has to work while nobody leads.
    if (words[0] != "backup" && words[0] != "check")
        query(sh.connection(), "SET phantomdb.read_consistency = 'local'", {});
    bool is_ok = true;
    std::string members;
    for (answer_part const& part : answer_parts) {
        if (part.command != words[0]) continue;
        kept_rows result(sh);
        sh.connection().run(select_of(part, words.size() > 1 ? words[1] : "10", as_json), result);
        is_ok = is_ok && (!part.are_findings || result.rows.empty());
        if (as_json) members += ", " + part_as_json(part, result);
        else print_part(sh, part, result);
    }
    if (as_json) sh.results.write((is_ok ? "{\"ok\": true" : "{\"ok\": false") + members + "}\n");
    return is_ok ? outcome::fine : outcome::findings;
}

}  // namespace

bool is_administration(std::string const& word) {
    return std::any_of(std::begin(answer_parts), std::end(answer_parts),
                       [&](answer_part const& part) { return part.command == word; });
}

void check_administration(std::vector<std::string> const& words) {
    std::string const& name = words[0];
    if (name == "backup") {
        if (words.size() != 2 || words[1].empty()) throw std::invalid_argument("backup takes the name of a new file");
    } else if (name == "top" || name == "slow") {
        if (words.size() > 2 || (words.size() == 2 && words[1].find_first_not_of("0123456789") != name.npos))
            throw std::invalid_argument(name + " takes a number of statements");
    } else if (words.size() > 1) {
        throw std::invalid_argument(name + " takes no arguments");
    }
}

std::string failure_as_json(report const& failure) {
    return "{\"ok\": false, " + json_members({{"sqlstate"}, {"error"}}, {failure.code, failure.message}) + "}\n";
}

outcome administer(shell& sh, std::vector<std::string> const& words) {
    outcome result = outcome::fine;
    bool const has_answer = sh.attempt(words[0], [&] {
        try {
            result = answer(sh, words);
        } catch (report const& failure) {
            if (sh.options.format == output_format::json) sh.results.write(failure_as_json(failure));
            sh.results.flush();  // Otherwise a file would drop this as a part of a result.
            throw;
        }
    });
    return has_answer ? result : sh.result();
}

}  // namespace phantomsql
