/// @file Defines the rows of pg_stat_statements, phantom.statements, phantom.slow_statements and phantom.index_advice.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/view_rows.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/value/array.hpp>

#include <cmath>

namespace phantomdb::sql::monitor {

namespace {

statement_statistics const& current_statistics(system_rows& rows) {
    collect_runs(rows.session.shared);
    return rows.session.shared.monitored->statements;
}

double mean_ms_of(duration_histogram const& durations) {
    return durations.count == 0 ? 0 : as_ms(durations.sum_ns) / static_cast<double>(durations.count);
}

std::string advised_statement(index_advice const& advice) {
    std::string const home = quote_name(advice.table->schema_name) + ".";
    schema::index_descriptor const& index = advice.index;
    if (!advice.creates()) return "DROP INDEX " + home + quote_name(index.name);
    std::string keys;
    for (schema::index_key const& key : index.keys) {
        if (!keys.empty()) keys += ", ";
        if (key.column >= 0) keys += quote_name(schema::name_of_key(*advice.table, key));
        else if (key.code.parts.back().what == schema::expression_code::step::cast) keys += "(" + key.expression + ")";
        else keys += key.expression;
        if (!key.operator_class.empty()) keys += " " + key.operator_class;
    }
    return "CREATE INDEX ON " + home + quote_name(advice.table->name) +
           (index.is_search() || index.is_columnar() ? " USING " + std::string(index.method_name()) : "") + " (" +
           keys + ")";
}

}  // namespace

void fill_stat_statements(system_rows& rows) {
    parsed_cells parsed(rows);
    nullable_datum const no_bytes = parsed(type_id::numeric, "0");
    for (auto const& [key, figures] : current_statistics(rows).all()) {
        duration_histogram const& runs = figures.durations;
        if (runs.count == 0) continue;
        bool const is_seen = sees_role(rows.session, key.role);
        double const mean = mean_ms_of(runs),
                     variance = figures.squares_ms / static_cast<double>(runs.count) - mean * mean;
        rows.add(key.role, key.database, true, or_null(is_seen ? key.id : 0),
                 is_seen ? figures.identity->text : hidden_text, 0, 0.0, 0.0, 0.0, 0.0,
                 0.0,  // planning counts as execution
                 runs.count, as_ms(runs.sum_ns), as_ms(figures.min_ns), as_ms(figures.max_ns), mean,
                 std::sqrt(std::max(variance, 0.0)), figures.rows, figures.hits, figures.reads, 0, 0, 0, 0, 0, 0, 0, 0,
                 0.0, 0.0, 0.0, 0.0,                               // other blocks, and their times
                 0, 0, no_bytes, 0, 0.0, 0, 0.0, 0, 0.0, 0, 0.0);  // log and JIT
    }
}

void fill_stat_statements_info(system_rows& rows) {
    auto const totals = current_statistics(rows).totals();
    rows.add(totals.evictions, totals.reset_at);
}

void fill_statements(system_rows& rows) {
    parsed_cells parsed(rows);
    std::map<statement_key, std::string> plans;
    for (reported_run& slow : rows.session.shared.monitored->slow_runs.copy()) plans[slow.key()] = std::move(slow.plan);
    for (auto const& entry : current_statistics(rows).all()) {
        statement_key const& key = entry.first;
        statement_figures const& figures = entry.second;
        double const least = as_ms(figures.min_ns), most = as_ms(figures.max_ns);
        auto const percentile = [&](double share) {
            return std::clamp(figures.durations.percentile_ms(share).value_or(0), least, most);
        };
        bool const is_seen = sees_role(rows.session, key.role);
        auto const database = rows.catalog.database(key.database);
        rows.add(or_null(is_seen ? key.id : 0), database ? or_null(database->name) : nullable_datum{},
                 rows.role_name(key.role), kind_name(figures.identity->kind),
                 is_seen ? figures.identity->text : hidden_text, figures.durations.count, figures.errors, figures.rows,
                 as_ms(figures.durations.sum_ns), mean_ms_of(figures.durations), least, most, percentile(0.5),
                 percentile(0.95), percentile(0.99), figures.first_call, figures.last_call,
                 is_seen ? parsed(type_id::jsonb, plans[key]) : nullable_datum{});
    }
}

void fill_slow_statements(system_rows& rows) {
    parsed_cells parsed(rows);
    for (reported_run const& slow : rows.session.shared.monitored->slow_runs.copy()) {
        if (!sees_role(rows.session, slow.run.role)) continue;
        rows.add(slow.id, slow.run.at, slow.run.identity->id, slow.who.pid, slow.who.database, slow.who.user,
                 valid_text(slow.who.application), slow.text, as_ms(slow.run.duration_ns), as_ms(slow.lock_wait_ns),
                 slow.run.rows, or_null(slow.failure), or_null(slow.trace.trace_id()),
                 parsed(type_id::jsonb, slow.plan));
    }
}

void fill_index_advice(system_rows& rows) {
    statement_statistics const& statistics = current_statistics(rows);
    for (index_advice const& advice : advise(rows.session.core())) {
        if (!sees_everything(rows.session) && !rows.concerns_session(*advice.table)) continue;
        array_builder columns(type_id::text), ids(type_id::int8);
        for (schema::index_key const& key : advice.index.keys)
            columns.add(datum{std::string_view(
                key.column < 0 ? key.expression : advice.table->columns[static_cast<std::size_t>(key.column)].name)});
        std::set<std::int64_t> statements;
        duration_histogram runs;
        for (statement_key const& key : advice.statements) {
            if (statements.insert(key.id).second) ids.add(datum{key.id});
            runs.add_growth({}, statistics.of(key).durations);
        }
        bool const creates = advice.creates();
        auto const cost = [&](double units) { return creates ? datum{units} : nullable_datum{}; };
        rows.add(creates ? "create" : "drop", advice.table->schema_name, advice.table->name, columns.take(),
                 advised_statement(advice), advice.reason, statements.size(), ids.take(), runs.count,
                 as_ms(runs.sum_ns), cost(advice.cost_before), cost(advice.cost_after));
    }
}

}  // namespace phantomdb::sql::monitor
