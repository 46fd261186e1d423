/// @file Defines what sql/define/reservable.hpp declares.
#pragma once

#include <phantomdb/schema/reservable.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/reservable.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/table/row_program.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

/// Refuses what one reservable column cannot go with.
class reservable_column {
public:
    reservable_column(schema::table_descriptor const& table, std::int16_t ordinal)
        : table_(table), ordinal_(ordinal), column_(table.columns[static_cast<std::size_t>(ordinal)]) {}

    void check() const {
        if (!schema::is_exact_number(column_.type.id)) refuse("must be of type smallint, integer, bigint or numeric");
        if (!table_.is_never_null(static_cast<std::size_t>(ordinal_))) refuse("must be NOT NULL");
        if (column_.generated != schema::generation::none) refuse("cannot be a generated or identity column");
        if (table_.filled_by != 0) refuse("cannot be in a materialized view");
        for (auto const& index : table_.indexes) {
            if (is_among(columns_used(table_, index))) refuse("cannot be used by index \"" + index.name + "\"");
        }
        for (auto const& key : table_.foreign_keys) {
            if (is_among(key.columns)) refuse("cannot be part of foreign key \"" + key.name + "\"");
        }
        for (auto const& other : table_.columns) {
            if (other.generated == schema::generation::always_stored && is_read_by(other.default_expression))
                refuse("cannot be used by generated column \"" + other.name + "\"");
        }
        for (auto const& trigger : table_.triggers) {
            if (trigger.is_for(schema::trigger_event::update) && (trigger.columns.empty() || is_among(trigger.columns)))
                refuse("cannot fire trigger \"" + trigger.name + "\"", "Name other columns in its UPDATE OF. ");
        }
        for (auto const& condition : table_.checks) check(condition);
    }

private:
    void check(schema::check_descriptor const& condition) const {
        constexpr std::size_t most_columns = 8;  // each doubles the work of a reservation
        if (!is_read_by(condition.expression)) return;
        auto const program = exec::row_program::of(condition.code);
        if (program && program->is_settled() && schema::is_convex(table_, condition.code) &&
            schema::reservable_places(table_, condition.code).size() <= most_columns)
            return;
        refuse(condition.origin ? "cannot keep the rule of domain \"" + condition.origin.domain_name + "\""
                                : "cannot keep check constraint \"" + condition.name + "\"",
               "Bound sums of up to 8 reservable columns with <, <=, >= or >, and call built-in immutable functions "
               "only. ");
    }

    bool is_among(std::vector<std::int16_t> const& columns) const { return std::ranges::count(columns, ordinal_) > 0; }

    /// A name that is no column stands for the whole row.
    bool is_read_by(std::string const& expression) const {
        return std::ranges::any_of(referenced_columns(parse_expression(expression).root), [&](std::string const& name) {
            return name == column_.name || (name == table_.name && table_.find_column(name) < 0);
        });
    }

    [[noreturn]] void refuse(std::string const& what, std::string const& advice = {}) const {
        throw error(errc::feature_not_supported,
                    "reservable column \"" + column_.name + "\" of relation \"" + table_.name + "\" " + what)
            .with_hint(advice + "ALTER TABLE … ALTER COLUMN … RESET (reservable) makes a column an ordinary one.")
            .on_table(table_.schema_name, table_.name)
            .on_column(column_.name);
    }

    schema::table_descriptor const& table_;
    std::int16_t ordinal_;
    schema::column_descriptor const& column_;
};

}  // namespace

bool set_reservable(session_context& session, schema::object_id id, std::string const& column, ast_list options,
                    bool resets) {
    schema::table_descriptor table = *session.edit().now().table(id);
    std::int16_t const ordinal = column_named(table, column);
    std::vector<std::int16_t> const before = table.reservable;
    bool knows_all = true;
    for (ast option : options) {
        if (option.text("defname") != "reservable" || option.has("defnamespace")) {
            knows_all = false;
            continue;
        }
        std::erase(table.reservable, ordinal);
        if (!resets && option_flag(option))
            table.reservable.insert(std::ranges::lower_bound(table.reservable, ordinal), ordinal);
    }
    if (table.reservable != before) session.edit().put(std::move(table));
    return knows_all;
}

void check_reservable(schema::table_descriptor const& table) {
    for (std::int16_t const ordinal : table.reservable) reservable_column(table, ordinal).check();
}

}  // namespace phantomdb::sql::ddl
