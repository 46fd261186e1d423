/// @file Defines the part of `table_builder` that takes columns and checks from parents, and merges them with the table's own.
#pragma once

#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/inheritance.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

bool is_stored_column(schema::column_descriptor const& column) {
    return column.generated == schema::generation::always_stored;
}

bool says_own_default(schema::column_descriptor const& column) {
    return !column.default_expression.empty() && !column.default_of_domain;
}

/// A parent's column as a child gets it. An identity is not inherited; the default of a serial column is.
schema::column_descriptor inherited_column(schema::column_descriptor column) {
    if (column.generated != schema::generation::none && !is_stored_column(column)) {
        column.generated = schema::generation::none;
        column.default_expression.clear();
        column.sequence = 0;
    }
    column.is_local = false;
    column.missing.reset();
    column.comment.clear();
    column.grants.clear();
    return column;
}

void take_default_of(schema::column_descriptor& column, schema::column_descriptor const& from) {
    column.default_expression = from.default_expression;
    column.sequence = from.sequence;
    column.generated = from.generated;
    column.default_of_domain = false;
}

/// `what`: "column" or "inherited column".
void require_mergeable(name_space const& names, std::string const& what, schema::column_descriptor const& first,
                       schema::column_descriptor const& second) {
    std::string const conflict = what + " \"" + first.name + "\" has a ";
    if (!has_same_type(first, second)) {
        auto const shown = [&](schema::column_descriptor const& column) {
            auto const domain = schema::describe_type(*names.catalog, column.domain);
            return domain ? domain->labels.name : format_type(names, column.type);
        };
        throw error(errc::datatype_mismatch, conflict + "type conflict")
            .with_detail(shown(first) + " versus " + shown(second));
    }
    if (first.collation.id != second.collation.id) throw error(sqlstate{"42P21"}, conflict + "collation conflict");
}

}  // namespace

void table_builder::inherit(ast_list parents) {
    for (ast range : parents) {
        auto const parent = parent_named(session_, range, table);
        table.parents.push_back(parent->id);
        add_child(session_, parent->id, table.id);
        inherit_columns(*parent);
        inherit_checks(*parent);
    }
}

void table_builder::copy_definition(schema::table_descriptor const& parent) {
    inherit_columns(parent);
    inherit_checks(parent);
}

void table_builder::add_column_options(ast definition) {
    std::string const name(definition.text("colname"));
    if (table.find_column(name) < 0) throw error(errc::undefined_column, "column \"" + name + "\" does not exist");
    schema::column_descriptor& column = table.columns[place_of_column(name)];
    column.is_local = true;  // This detects a second mention, until the table is attached.
    for (ast constraint : definition.list("constraints")) {
        std::string_view const type = constraint.text("contype");
        if (type == "CONSTR_IDENTITY")
            throw error(errc::feature_not_supported, "identity columns are not supported on partitions");
        if (type == "CONSTR_GENERATED" || (type == "CONSTR_DEFAULT" && is_stored_column(column)))
            throw error(errc::feature_not_supported, "generated columns are not supported on partitions");
        if (type == "CONSTR_NOTNULL") {
            column.not_null = true;
        } else if (type == "CONSTR_DEFAULT") {
            take_default_of(column, {});
            set_default(column, constraint);
        } else if (type != "CONSTR_NULL" && !type.starts_with("CONSTR_ATTR")) {
            add_constraint(constraint, name);
        }
    }
    apply_attributes(definition.list("constraints"));
}

void table_builder::add_inherited_column(schema::column_descriptor const& of_parent) {
    if (table.columns.size() >= 1600) throw error(errc::too_many_columns, "tables can have at most 1600 columns");
    require_storable(session_, of_parent, schema::row_type_id(table.id));
    table.columns.push_back(inherited_column(of_parent));
    take_domain(table.columns.size() - 1);
}

void table_builder::inherit_columns(schema::table_descriptor const& parent) {
    for (schema::column_descriptor const& of_parent : parent.columns) {
        if (of_parent.dropped) continue;
        int const ordinal = table.find_column(of_parent.name);
        if (ordinal < 0) {
            add_inherited_column(of_parent);
            continue;
        }
        schema::column_descriptor& column = table.columns[static_cast<std::size_t>(ordinal)];
        schema::column_descriptor const other = inherited_column(of_parent);
        session_.note(severity::notice, sqlstate{"00000"},
                      "merging multiple inherited definitions of column \"" + column.name + "\"");
        require_mergeable(session_.names(), "inherited column", column, other);
        if (column.generated != other.generated)
            throw error(errc::datatype_mismatch, "inherited column \"" + column.name + "\" has a generation conflict");
        column.not_null |= other.not_null;
        if (!says_own_default(other)) continue;
        if (!says_own_default(column)) take_default_of(column, other);
        else if (!is_same_stored_text(session_, &parent, column.default_expression, other.default_expression))
            disputed_defaults_.push_back(column.name);
    }
}

void table_builder::inherit_checks(schema::table_descriptor const& parent) {
    for (schema::check_descriptor const& check : parent.checks) {
        if (!schema::is_inheritable(check)) continue;
        if (auto const* const earlier = schema::find_check(table, check.name)) {
            if (is_same_stored_text(session_, &parent, earlier->expression, check.expression)) continue;
            throw error(errc::duplicate_object, "check constraint name \"" + check.name +
                                                    "\" appears multiple times but with different expressions");
        }
        table.checks.push_back(inherited_check(check));
        table.checks.back().validated = true;  // there are no rows
    }
}

std::size_t table_builder::place_of_column(std::string const& name) const {
    int const found = table.find_column(name);
    if (found < 0) return table.columns.size();
    if (!is_new_)
        throw error(errc::duplicate_column,
                    "column \"" + name + "\" of relation \"" + table.name + "\" already exists");
    if (table.columns[static_cast<std::size_t>(found)].is_local)
        throw error(errc::duplicate_column, "column \"" + name + "\" specified more than once");
    return static_cast<std::size_t>(found);
}

void table_builder::merge_column(std::size_t ordinal, schema::column_descriptor const& inherited, bool says_default) {
    schema::column_descriptor& column = table.columns[ordinal];
    session_.note(severity::notice, sqlstate{"00000"},
                  "merging column \"" + column.name + "\" with inherited definition");
    require_mergeable(session_.names(), "column", inherited, column);
    column.not_null |= inherited.not_null;
    if (is_stored_column(inherited) && says_default) {
        std::string const what = "column \"" + column.name + "\" ";
        throw error(errc::invalid_column_definition,
                    is_stored_column(column)
                        ? "child " + what + "specifies generation expression"
                        : what + "inherits from generated column but specifies " +
                              (column.generated == schema::generation::none ? "default" : "identity"));
    }
    if (says_default) std::erase(disputed_defaults_, column.name);
    else if (says_own_default(inherited)) take_default_of(column, inherited);
}

/// Needs the table in the catalog, with its expressions settled.
void table_builder::require_agreeing_definitions() const {
    for (std::string const& name : disputed_defaults_) {
        bool const is_generated = is_stored_column(table.columns[static_cast<std::size_t>(table.find_column(name))]);
        throw error(errc::invalid_column_definition, "column \"" + name + "\" inherits conflicting " +
                                                         (is_generated ? "generation expressions" : "default values"))
            .with_hint(is_generated ? "" : "To resolve the conflict, specify a default explicitly.");
    }
    for (schema::check_descriptor const& inherited : merged_checks_) {
        schema::check_descriptor const& own = *schema::find_check(table, inherited.name);
        std::string const constraint = "constraint \"" + own.name + "\" ", relation = "relation \"" + table.name + "\"";
        if (!is_same_stored_text(session_, &table, own.expression, inherited.expression))
            throw error(errc::duplicate_object, constraint + "for " + relation + " already exists");
        if (own.no_inherit)
            throw error(errc::invalid_object_definition,
                        constraint + "conflicts with inherited constraint on " + relation);
        if (own.validated && !inherited.validated)
            throw error(errc::invalid_object_definition,
                        constraint + "conflicts with NOT VALID constraint on " + relation);
        session_.note(severity::notice, sqlstate{"00000"}, "merging " + constraint + "with inherited definition");
    }
}

}  // namespace phantomdb::sql::ddl
