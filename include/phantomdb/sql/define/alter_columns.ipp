/// @file Defines the parts of ALTER TABLE that add columns and change their defaults, NOT NULL and identities.
#pragma once

#include <phantomdb/query/function.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/value/castable.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace phantomdb::sql::ddl {

bool table_alteration::has_rows() {
    bool any = false;
    session_.query_all_rows("SELECT 1 FROM ONLY " + written() + " LIMIT 1",
                            [&](std::span<nullable_datum const>) { any = true; });
    return any;
}

bool table_alteration::is_volatile(std::string const& expression) {
    bind_context context = session_.binding();
    context.is_definition = true;
    parsed_script script = parse("SELECT " + expression);
    bound_statement bound = sql::bind(script.statements().front().node, {}, context);
    return std::any_of(bound.query.expressions.begin(), bound.query.expressions.end(), [](query::expression const& e) {
        return e.kind == query::expression_kind::call && signature_of(e.function).changes() == volatility::volatile_;
    });
}

void table_alteration::add_column(ast definition, bool missing_ok) {
    std::string name(definition.text("colname"));
    schema::table_descriptor before = *now();
    if (missing_ok && before.find_column(name) >= 0) {
        session_.note(severity::notice, errc::duplicate_column,
                      "column \"" + name + "\" of relation \"" + before.name + "\" already exists, skipping");
        return;
    }
    auto const is_generated = [](ast constraint) { return constraint.text("contype") == "CONSTR_GENERATED"; };
    if (std::ranges::any_of(definition.list("constraints"), is_generated)) {
        fill_new_columns();  // The expression may read them.
        before = *now();
    }
    table_builder builder(session_, text_, before, false);
    builder.add_column(definition);
    finish_new_column(builder, before);
    if (!before.children.empty()) fill_new_columns();  // The rows of a parent get their values first.
    std::vector<schema::object_id> givers{id_};
    for (std::size_t i = 0; i < givers.size(); ++i) {
        for (schema::object_id const child : lock_children(session_, givers[i])) {
            if (table_alteration(session_, text_, child).inherit_column(column(name))) givers.push_back(child);
        }
    }
    pass_constraints_down(builder);
}

bool table_alteration::inherit_column(schema::column_descriptor const& of_parent) {
    schema::table_descriptor const before = *now();
    if (before.find_column(of_parent.name) >= 0) {
        require_matching_column(before, column(of_parent.name), of_parent);
        session_.note(severity::notice, sqlstate{"00000"},
                      "merging definition of column \"" + of_parent.name + "\" for child \"" + before.name + "\"");
        return false;
    }
    table_builder builder(session_, text_, before, false);
    builder.add_inherited_column(of_parent);
    finish_new_column(builder, before);
    fill_new_columns();
    return true;
}

void table_alteration::finish_new_column(table_builder& builder, schema::table_descriptor const& before) {
    std::string const name = builder.table.columns.back().name;
    fill_new_column(builder, before);
    check_uses_of_fields(session_, schema::row_type_id(id_));
    // Views of older versions name columns without their table.
    check_views_over(session_, id_, "add column \"" + name + "\"");
}

void table_alteration::fill_new_column(table_builder& builder, schema::table_descriptor const& before) {
    bool const filled = has_rows();
    std::string const name = builder.table.columns.back().name;
    schema::column_descriptor& column = builder.table.columns.back();
    bool computed = column.generated != schema::generation::none || column.sequence != 0;
    std::string expression = column.default_expression;
    bool needs_rewrite = false;
    if (filled && !expression.empty()) {
        needs_rewrite = computed || is_volatile(expression);
        if (!needs_rewrite)
            column.missing = session_.core().default_of(builder.table, builder.table.columns.size() - 1);
    }
    bool is_null = !needs_rewrite && (!column.missing || column.missing->is_null());
    if (filled && column.not_null && is_null) {
        throw error(errc::not_null_violation,
                    "column \"" + name + "\" of relation \"" + before.name + "\" contains null values")
            .on_table(before.schema_name, before.name)
            .on_column(name);
    }
    if (!needs_rewrite && !unfilled_) return finish(builder, filled);
    if (!unfilled_) unfilled_ = unfilled_columns{before, {}, {}, {}};
    if (needs_rewrite) unfilled_->computed.insert(builder.table.columns.size() - 1);
    builder.finish();
    session_.finish_edit();
    std::ranges::copy(builder.new_checks, std::back_inserter(unfilled_->checks));
    std::ranges::copy(builder.new_foreign_keys, std::back_inserter(unfilled_->foreign_keys));
}

void table_alteration::fill_new_columns() {
    if (!unfilled_) return;
    unfilled_columns const added = *std::exchange(unfilled_, std::nullopt);
    schema::table_descriptor const after = *now();
    auto const value_of = [&](std::size_t i) {
        return added.computed.contains(i) ? "(" + after.columns[i].default_expression + ")" : std::string();
    };
    rewrite(session_, added.before, after, reading(after, value_of), {}, true);
    for (auto const& check : added.checks) verify_check(session_, after, check);
    for (auto const& key : added.foreign_keys) verify_foreign_key(session_, after, key);
}

void table_alteration::set_default(std::string const& name, ast expression) {
    schema::table_descriptor table = *now();
    auto const ordinal = static_cast<std::size_t>(column_named(table, name));
    auto& column = table.columns[ordinal];
    if (column.generated == schema::generation::always_stored) {
        throw error(errc::syntax_error,
                    "column \"" + name + "\" of relation \"" + table.name + "\" is a generated column");
    }
    if (column.generated != schema::generation::none) {
        throw error(errc::syntax_error,
                    "column \"" + name + "\" of relation \"" + table.name + "\" is an identity column");
    }
    if (expression) refuse_subqueries(expression, text_, "DEFAULT expression", false);
    column.default_of_domain = false;
    if (expression) {
        set_default_expression(session_, column, expression, expression_text("default", expression));
    } else {
        column.sequence = 0;
        column.default_expression.clear();
        copy_domain(session_.edit().now(), table, ordinal);
    }
    table_builder(session_, text_, std::move(table), false).finish();
}

void table_alteration::set_not_null(std::string const& name, bool wanted) {
    schema::table_descriptor table = *now();
    auto ordinal = static_cast<std::size_t>(column_named(table, name));
    auto& column = table.columns[ordinal];
    if (!wanted) {
        if (column.generated == schema::generation::always_as_identity ||
            column.generated == schema::generation::by_default_as_identity) {
            throw error(errc::syntax_error,
                        "column \"" + name + "\" of relation \"" + table.name + "\" is an identity column");
        }
        if (auto const* primary = table.primary_constraint()) {
            for (auto const& key : primary->keys) {
                if (static_cast<std::size_t>(key.column) == ordinal) {
                    throw error(errc::invalid_table_definition, "column \"" + name + "\" is in a primary key");
                }
            }
        }
    } else if (!column.not_null) {
        verify_not_null(session_, table, ordinal);
    }
    column.not_null = wanted;
    session_.edit().put(std::move(table));
}

void table_alteration::add_identity(std::string const& name, ast constraint) {
    schema::table_descriptor table = *now();
    auto ordinal = column_named(table, name);
    auto const& column = table.columns[static_cast<std::size_t>(ordinal)];
    if (!column.not_null) {
        throw error(errc::object_not_in_prerequisite_state,
                    "column \"" + name + "\" of relation \"" + table.name +
                        "\" must be declared NOT NULL before identity can be added");
    }
    if (column.generated != schema::generation::none || !column.default_expression.empty()) {
        throw error(errc::object_not_in_prerequisite_state,
                    "column \"" + name + "\" of relation \"" + table.name + "\" already has a default value");
    }
    table_builder builder(session_, text_, std::move(table), false);
    builder.make_identity(ordinal, constraint);
    builder.finish();
}

void table_alteration::set_identity(std::string const& name, ast_list options) {
    schema::table_descriptor table = *now();
    auto& column = table.columns[static_cast<std::size_t>(column_named(table, name))];
    if (column.sequence == 0 || column.generated == schema::generation::none) throw_not_identity(table, name);
    schema::sequence_descriptor sequence = *session_.edit().now().sequence(column.sequence);
    change_sequence(session_, sequence, options, text_);
    for (ast option : options) {
        if (option.text("defname") != "generated") continue;
        constexpr std::int64_t by_default = 'd';
        column.generated = option["arg"].number("ival") == by_default ? schema::generation::by_default_as_identity
                                                                      : schema::generation::always_as_identity;
    }
    session_.edit().put(std::move(sequence));
    session_.edit().put(std::move(table));
}

void table_alteration::drop_identity(std::string const& name, bool missing_ok) {
    schema::table_descriptor table = *now();
    auto& column = table.columns[static_cast<std::size_t>(column_named(table, name))];
    bool is_identity = column.generated == schema::generation::always_as_identity ||
                       column.generated == schema::generation::by_default_as_identity;
    if (!is_identity) {
        if (!missing_ok) throw_not_identity(table, name);
        session_.note(severity::notice, sqlstate{"00000"},
                      "column \"" + name + "\" of relation \"" + table.name + "\" is not an identity column, skipping");
        return;
    }
    schema::object_id const sequence = std::exchange(column.sequence, 0);
    column.generated = schema::generation::none;
    column.default_expression.clear();
    session_.edit().put(std::move(table));
    drop_sequences({sequence}, false);
}

void table_alteration::drop_expression(std::string const& name, bool missing_ok) {
    schema::table_descriptor table = *now();
    auto& column = table.columns[static_cast<std::size_t>(column_named(table, name))];
    if (column.generated != schema::generation::always_stored) {
        if (missing_ok) return;
        throw error(errc::object_not_in_prerequisite_state,
                    "column \"" + name + "\" of relation \"" + table.name + "\" is not a stored generated column");
    }
    column.generated = schema::generation::none;
    column.default_expression.clear();
    copy_domain(session_.edit().now(), table, static_cast<std::size_t>(table.find_column(name)));
    session_.edit().put(std::move(table));
}

}  // namespace phantomdb::sql::ddl
