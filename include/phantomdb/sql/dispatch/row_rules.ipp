/// @file Evaluates defaults, generated columns and CHECK constraints for rows that are written outside a query.
#pragma once

#include <phantomdb/catalog/index_text.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>

namespace phantomdb::sql {

/// The prepared queries that compute defaults and generated columns, and check CHECK constraints.
struct session_core::rule_queries {
    /// Queries over the columns of one row ($1, $2, …).
    struct row_rules {
        std::shared_ptr<schema::table_descriptor const> table;  ///< as it was when these were made
        prepared_statement generated, checks;
    };

    std::map<schema::object_id, row_rules> by_table;
    std::map<std::string, prepared_statement> defaults;  ///< by expression and type
};

session_core::rule_queries& session_core::cached_rules() {
    if (!rules_) rules_ = std::make_shared<rule_queries>();
    return *rules_;
}

void session_core::apply_rules(schema::table_layout const& layout, std::vector<datum>& values,
                               std::vector<std::uint8_t>& nulls, arena& memory) {
    schema::table_descriptor const& table = *layout.table;
    std::vector<std::size_t> generated;
    for (std::size_t i = 0; i < table.columns.size(); ++i) {
        if (!table.columns[i].dropped && table.columns[i].generated == schema::generation::always_stored)
            generated.push_back(i);
    }
    if (generated.empty() && table.checks.empty()) return;
    rule_queries::row_rules& rules = cached_rules().by_table[table.id];
    if (rules.table != layout.table) {
        std::vector<sql_type> types;
        std::string names, parameters;
        for (auto const& column : table.columns) {
            if (column.dropped) continue;
            types.push_back(column.type);
            names += (names.empty() ? "" : ", ") + quote_name(column.name);
            parameters += (parameters.empty() ? "$" : ", $") + std::to_string(types.size());
            if (!column.collation.is_default())
                parameters +=
                    " COLLATE " + collation_text(catalog(), column.collation, [](schema::object_id) { return false; });
        }
        std::string const from = " FROM (VALUES (" + parameters + ")) AS " + quote_name(table.name) + "(" + names + ")";
        auto over_row = [&](std::string const& expressions, std::vector<sql_type> assigned_to) {
            prepared_statement made;
            made.script = parse("SELECT " + expressions + from);
            made.parsed = made.script.statements().front();
            made.given_types = types;
            made.is_definition = true;
            made.assigned_to = std::move(assigned_to);
            return made;
        };
        std::string expressions;
        std::vector<sql_type> generated_types, truths(table.checks.size(), sql_type{type_id::boolean});
        for (std::size_t i : generated) {
            expressions += (expressions.empty() ? "(" : ", (") + table.columns[i].default_expression + ")";
            generated_types.push_back(table.columns[i].type);
        }
        rules.generated = over_row(expressions, std::move(generated_types));
        expressions.clear();
        for (auto const& check : table.checks)
            expressions += (expressions.empty() ? "(" : ", (") + check.expression + ")";
        rules.checks = over_row(expressions, std::move(truths));
        rules.table = layout.table;
    }
    std::vector<nullable_datum> cells;
    auto ask = [&](prepared_statement const& query_of_row, row_visitor const& visit) {
        cells.clear();
        for (std::size_t i = 0; i < values.size(); ++i) {
            if (table.columns[i].dropped) continue;
            cells.push_back(nulls[i] != 0 ? nullable_datum{} : nullable_datum{values[i]});
        }
        query(query_of_row, cells, visit);
    };
    if (!generated.empty()) {
        ask(rules.generated, [&](std::span<nullable_datum const> made) {
            for (std::size_t k = 0; k < generated.size(); ++k) {
                std::size_t const i = generated[k];
                nulls[i] = made[k].null;
                values[i] = made[k].value;
                if (!made[k].null) values[i] = kept_in(memory, table.columns[i].type.id, made[k].value);
            }
        });
    }
    if (table.checks.empty()) return;
    ask(rules.checks, [&](std::span<nullable_datum const> held) {
        for (std::size_t i = 0; i < held.size(); ++i) {
            if (held[i].null || held[i].value.i != 0) continue;
            exec::throw_check_violation(table, i, {values.data(), nulls.data()}, settings.active().formats);
        }
    });
}

value session_core::default_of(schema::table_descriptor const& table, std::size_t column) {
    schema::column_descriptor const& described = table.columns[column];
    value made(described.type);
    if (described.default_expression.empty()) return made;
    prepared_statement& own =
        cached_rules()
            .defaults[described.default_expression + ' ' + std::to_string(static_cast<int>(described.type.id)) + ' ' +
                      std::to_string(described.type.modifier)];
    if (!own.parsed) {
        own.script = parse("SELECT (" + described.default_expression + ")");
        own.parsed = own.script.statements().front();
        own.assigned_to = {described.type};
        own.is_definition = true;
    }
    query(own, {}, [&](std::span<nullable_datum const> row) {
        if (!row[0].null) made = value(described.type, row[0].value);
    });
    return made;
}

}  // namespace phantomdb::sql
