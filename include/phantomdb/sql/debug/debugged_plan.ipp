/// @file Defines what sql/debug/debugged_plan.hpp declares.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/exec/vector/output_layout.hpp>
#include <phantomdb/sql/debug/debugged_plan.hpp>
#include <phantomdb/sql/session/explain.hpp>
#include <phantomdb/sql/session/nested_query.hpp>
#include <phantomdb/sql/statistics/table_statistics.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace phantomdb::sql::debug {

namespace {

/// The rights for a statement are not enough to see its inside: a view may hide rows, and UPDATE carries whole rows.
void require_sight(session_context const& session, compiled_query const& query) {
    if (session.is_superuser()) return;
    query::query_view const q = query.bound.query.view();
    std::set<query::node> targets;
    std::map<query::node, std::vector<std::int16_t>> read;
    for (query::relation const& r : q.relations) targets.insert(r.target);
    for (query::expression const& e : q.expressions) {
        if (e.kind == query::expression_kind::column && !q.is_row_key(e))
            read[e.source].push_back(static_cast<std::int16_t>(e.column));
    }
    for (query::relation const& r : q.relations) {
        using enum query::relation_kind;
        if (r.kind != table && r.kind != insert && r.kind != update && r.kind != erase) continue;
        schema::table_descriptor const& stored = *query.bound.tables[static_cast<std::size_t>(r.table)];
        if (stored.id < schema::first_user_id)
            throw error(errc::insufficient_privilege,
                        "must be superuser to debug a statement that reads system tables");
        std::vector<std::int16_t> columns = read[r.source];
        for (std::size_t c = 0; (r.kind != table || targets.contains(r.source)) && c < stored.columns.size(); ++c) {
            if (!stored.columns[c].dropped) columns.push_back(static_cast<std::int16_t>(c));
        }
        bool const is_reachable = session.may_use(session.catalog(), *session.catalog().schema(stored.schema));
        if (is_reachable && may_see_values(session, stored.id, std::move(columns))) continue;
        throw error(errc::insufficient_privilege, "permission denied to debug a statement on table " + stored.name)
            .with_detail("The debugger shows rows before views filter them, and all columns of rows that are changed.")
            .with_hint("It needs SELECT on the table itself, and USAGE on its schema. EXPLAIN (PROFILE) does not.");
    }
}

void require_fit_for_condition(session_core const& session, compiled_query const& query) {
    if (!query.bound.read_only) throw error(errc::feature_not_supported, "a condition cannot change or lock rows");
    require_rights(session, query);
}

/// Keys of rows mean nothing to a user, and dropped columns may still hold values.
bool is_shown_column(compiled_query const& query, query::node source, query::node column) {
    query::query_view const q = query.bound.query.view();
    if (column >= q.sources[source].columns.count) return false;
    for (query::relation const& r : q.relations) {
        using enum query::relation_kind;
        if (r.source != source || (r.kind != table && r.kind != insert && r.kind != update && r.kind != erase))
            continue;
        auto const& columns = query.bound.tables[static_cast<std::size_t>(r.table)]->columns;
        return static_cast<std::size_t>(column) < columns.size() && !columns[static_cast<std::size_t>(column)].dropped;
    }
    return true;
}

void add_table_names(plan::explained_node& line, compiled_query const& query) {
    query::node const relation = query.plan.view().nodes[line.plan_node].relation;
    query::node const table =
        relation == query::none ? query::none : query.bound.query.view().relations[relation].table;
    if (!line.on.empty() && table != query::none) {
        std::string const& name = query.bound.tables[static_cast<std::size_t>(table)]->name;
        if (name != line.on) line.on = name + " " + line.on;
    }
    for (plan::explained_node& child : line.children) add_table_names(child, query);
}

}  // namespace

std::vector<plan::listed_operator> operators_of(name_context const& session, compiled_query const& query) {
    plan::explained_node root = explained_plan(session, query);
    add_table_names(root, query);
    return plan::list_operators(root);
}

void debugged_operator::keep(exec::chunk const& rows, std::span<std::size_t const> places, std::uint64_t rows_before) {
    sample.clear();
    sample_numbers.clear();
    for (std::size_t const place : places) {
        sample.push_cells([&](std::size_t c) { return rows.at(positions[c], rows.row(place)); });
        sample_numbers.push_back(rows_before + place + 1);
    }
}

debugged_plan::debugged_plan(session_core const& session, compiled_query const& query)
    : numbers_(query.plan.nodes.size()) {
    require_sight(session, query);
    query::query_view const q = query.bound.query.view();
    exec::operator_layouts const layouts = exec::layouts_of_operators(q, query.plan.view(), query.tables);
    for (plan::listed_operator& listed : operators_of(session, query)) {
        auto const place = static_cast<std::size_t>(listed.plan_node);
        debugged_operator& entry = operators_.emplace_back();
        static_cast<plan::listed_operator&>(entry) = std::move(listed);
        if (numbers_[place] == 0) numbers_[place] = static_cast<int>(operators_.size());
        if (!layouts[place]) continue;
        entry.passes_chunks = true;
        std::vector<std::pair<query::node, query::node>> shown;
        for (std::size_t i = 0; i < layouts[place]->columns.size(); ++i) {
            auto const [source, column] = layouts[place]->columns[i];
            if (!is_shown_column(query, source, column)) continue;
            shown.emplace_back(source, column);
            entry.positions.push_back(i);
            entry.types.push_back(layouts[place]->types[i]);
        }
        entry.names = plan::name_columns(q, shown);
        entry.sample = exec::tuple_store(entry.types);
    }
}

debugged_operator& debugged_plan::stop_at(int number) {
    if (number < 1 || static_cast<std::size_t>(number) > operators_.size()) {
        throw error(errc::invalid_parameter_value, "there is no operator " + std::to_string(number))
            .with_hint("The operators of this statement have the numbers 1 to " + std::to_string(operators_.size()) +
                       ".");
    }
    debugged_operator const& entry = operators_[static_cast<std::size_t>(number - 1)];
    if (!entry.passes_chunks) {
        throw error(errc::invalid_parameter_value, "the statement cannot stop at " + title(number))
            .with_hint("Its rows go straight into " + title(entry.parent) + ". Stop there.");
    }
    return operators_[static_cast<std::size_t>(number_of(entry.plan_node) - 1)];  // EXPLAIN may show a subplan twice
}

int debugged_plan::number_of(query::node plan_node) const {
    auto const place = static_cast<std::size_t>(plan_node);
    return place < numbers_.size() ? numbers_[place] : 0;
}

std::string debugged_plan::title(int number) const {
    return "operator " + std::to_string(number) + " (" + operators_[static_cast<std::size_t>(number - 1)].name + ")";
}

/// SELECT FROM (VALUES ($1, $2)) AS a(id, name), (VALUES ($3)) AS b(id) WHERE condition: so names mean what they do in the statement.
row_condition::row_condition(session_core& session, debugged_operator const& source, std::string const& condition)
    : session_(session) {
    std::map<std::string, std::pair<std::string, std::string>> tables;  // parameters and names, by alias
    for (std::size_t c = 0; c < source.names.size(); ++c) {
        auto& [parameters, names] = tables[source.names[c].table.empty() ? "(computed)" : source.names[c].table];
        parameters += (parameters.empty() ? "$" : ", $") + std::to_string(c + 1);
        names += (names.empty() ? "" : ", ") + quote_name(source.names[c].name);
    }
    std::string from;
    for (auto const& [alias, lists] : tables) {
        from += (from.empty() ? " FROM (VALUES (" : ", (VALUES (") + lists.first + ")) AS " + quote_name(alias) + "(" +
                lists.second + ")";
    }
    cells_.resize(source.types.size());
    test_.given_types = source.types;
    try {
        test_.script = parse("SELECT 1" + from + " WHERE " + condition);
        if (test_.script.statements().size() != 1 || !is_query(test_.script.statements().front().node))
            throw error(errc::syntax_error, "a condition is one expression, as after WHERE");
        test_.parsed = test_.script.statements().front();
        require_fit_for_condition(session, *compile(session, test_));
    } catch (error& wrong) {
        wrong.position = {};  // in a text that the user has not seen
        if (wrong.code == errc::undefined_column || wrong.code == errc::undefined_table) {
            std::string names;
            for (plan::column_name const& column : source.names) names += (names.empty() ? "" : ", ") + column.whole();
            wrong.hint = names.empty() ? "This operator passes no columns on." : "This operator has " + names + ".";
        }
        throw;
    }
}

bool row_condition::holds(exec::tuple_store const& rows, std::size_t row) {
    for (std::size_t c = 0; c < cells_.size(); ++c) cells_[c] = rows.at(row, c);
    // For each row, as the condition itself may have changed the role, or the search path and so what its names mean.
    auto query = compile(session_, test_);
    if (!query->bound.document_requests.empty()) query = fit_plan(session_, test_, query, cells_);
    require_fit_for_condition(session_, *query);
    return gives_rows(session_, *query, cells_);
}

}  // namespace phantomdb::sql::debug
