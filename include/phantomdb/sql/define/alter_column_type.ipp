/// @file Defines the parts of ALTER TABLE that change the types of columns.
#pragma once

#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/target_index.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partition_rules.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>
#include <phantomdb/value/castable.hpp>

#include <map>
#include <utility>

namespace phantomdb::sql::ddl {

std::optional<std::string> table_alteration::change_type(schema::table_descriptor const& before,
                                                         schema::table_descriptor& after, std::size_t ordinal,
                                                         ast definition) {
    std::string const& name = before.columns[ordinal].name;
    name_space const names = session_.names();
    sql_type from = before.columns[ordinal].type, to = type_of(definition["typeName"], text_, &names);
    refuse_partition_column(before, name, "alter");
    refuse_triggers_on_column(before, name);
    bool has_using = static_cast<bool>(definition["raw_default"]);
    if (auto const views = views_using(static_cast<std::int16_t>(ordinal), false); !views.empty()) {
        if (policy_of_view(session_.edit().now(), *session_.edit().now().view(views.front())) != nullptr) {
            throw error(errc::feature_not_supported, "cannot alter type of a column used in a policy definition")
                .with_detail(dropping(session_).description({object_kind::view, views.front(), {}}) +
                             " depends on column \"" + name + "\"");
        }
        throw error(errc::feature_not_supported, "cannot alter type of a column used by a view or rule")
            .with_detail("rule _RETURN on view " + session_.edit().now().view(views.front())->name +
                         " depends on column \"" + name + "\"");
    }
    auto converts = [&](type_id given) {
        if (is_catalog_type(to.id) && given == to.id) return has_using || from == to;
        return given == type_id::unknown || given == to.id || castable(given, to.id) >= cast_context::assignment;
    };
    schema::column_descriptor& column = after.columns[ordinal];
    bool const is_generated = column.generated == schema::generation::always_stored;
    if (has_using && is_generated) {
        throw error(errc::invalid_column_definition, "cannot specify USING when altering type of generated column")
            .with_detail("Column \"" + name + "\" is a generated column.");
    }
    if (!has_using && !converts(from.id)) {
        throw error(errc::datatype_mismatch,
                    "column \"" + name + "\" cannot be cast automatically to type " + format_type(names, to))
            .with_hint("You might need to specify \"USING " + quote_name(name) + "::" + format_type(names, to) + "\".");
    }
    std::string value = has_using ? expression_text("using", definition["raw_default"]) : quote_name(name);
    if (has_using) {
        refuse_subqueries(definition["raw_default"], text_, "transform expression");
        if (!converts(type_of_expression(value))) {
            throw error(errc::datatype_mismatch, "result of USING clause for column \"" + name +
                                                     "\" cannot be cast automatically to type " +
                                                     format_type(names, to))
                .with_hint("You might need to add an explicit cast.");
        }
    }
    for (auto const& other : before.columns) {
        if (other.dropped || other.generated != schema::generation::always_stored || other.name == name) continue;
        auto const used = referenced_columns(parse_expression(other.default_expression).root);
        if (std::find(used.begin(), used.end(), name) == used.end()) continue;
        throw error(errc::feature_not_supported, "cannot alter type of a column used by a generated column")
            .with_detail("Column \"" + name + "\" is used by generated column \"" + other.name + "\".");
    }
    bool const is_identity = column.generated != schema::generation::none && !is_generated;
    if (is_identity && from.id != to.id) {
        schema::sequence_descriptor sequence = *session_.edit().now().sequence(column.sequence);
        change_sequence_type(sequence, to.id, "identity column");
        session_.edit().put(std::move(sequence));
    }
    column.type = to;
    column.missing.reset();
    auto const domain = domain_of(definition["typeName"], names);
    bool const has_new_rules = domain && domain->id != column.domain;
    column.domain = domain ? domain->id : 0;
    column.collation = column_collation(session_, definition["collClause"], column.type.id, column.domain, text_);
    require_type_usage(session_, column.type, column.domain);
    require_storable(session_, column, schema::row_type_id(id_));
    require_movable_fields(session_, schema::row_type_id(id_));
    copy_domain(session_.edit().now(), after, ordinal);
    auto is_text = [](type_id id) { return id == type_id::text || id == type_id::varchar; };
    bool same_bytes = !has_using && !has_new_rules && is_text(from.id) && is_text(to.id) &&
                      (to.modifier < 0 || (from.modifier >= 0 && to.modifier >= from.modifier));
    if (same_bytes && column.collation.id == before.columns[ordinal].collation.id) {
        column.missing = before.columns[ordinal].missing;
        return std::nullopt;
    }
    if (!column.default_expression.empty() && column.sequence == 0) {
        std::string& expression = column.default_expression;
        type_id given = type_of_expression(expression, true);
        if (given == type_id::unknown) {  // a constant in quotes, which has meant a value of the old type
            given = from.id;
            // Only a name with its schema makes the default depend on the type.
            auto const old_type =
                is_catalog_type(from.id)
                    ? schema::describe_type(session_.edit().now(), static_cast<schema::object_id>(from.modifier))
                    : nullptr;
            std::string const type_name = old_type
                                              ? quote_name(old_type->schema_name) + "." +
                                                    quote_name(old_type->labels.name) + (is_array(from.id) ? "[]" : "")
                                              : format_type(names, {from.id, -1});
            if (from.id != to.id && !is_generated) expression += "::" + type_name;
        }
        if (!converts(given)) {
            throw error(errc::datatype_mismatch,
                        std::string(is_generated ? "generation expression" : "default") + " for column \"" + name +
                            "\" cannot be cast automatically to type " + format_type(names, to));
        }
    }
    return value;
}

void table_alteration::change_types(std::vector<ast> const& commands) {
    schema::table_descriptor const before = *now();
    schema::table_descriptor after = before;
    std::map<std::size_t, std::string> values;
    for (ast command : commands) {
        std::string const name(command.text("name"));
        auto const ordinal = static_cast<std::size_t>(column_named(before, name));
        if (!has_same_type(before.columns[ordinal], after.columns[ordinal]))
            throw error(errc::feature_not_supported, "cannot alter type of column \"" + name + "\" twice");
        if (auto value = change_type(before, after, ordinal, command["def"])) values[ordinal] = "(" + *value + ")";
        else values.erase(ordinal);
    }
    if (values.empty()) {
        session_.edit().put(std::move(after));
        return session_.finish_edit();
    }
    require_comparable_references(session_, after);
    rewrite(session_, before, after,
            reading(before, [&](std::size_t i) { return values.contains(i) ? values.at(i) : std::string(); }));
    auto const rewritten = session_.catalog().table(id_);
    require_referable(*rewritten);
    for (auto const& check : rewritten->checks) {
        if (check.validated) verify_check(session_, *rewritten, check);
    }
    if (rewritten->is_partitioned() || rewritten->is_partition()) return;
    for (auto const& entry : values) verify_keys_over(session_, *rewritten, entry.first);
}

void table_alteration::require_referable(schema::table_descriptor const& table) const {
    for (schema::object_id const id : table.referenced_by) {
        auto const child = session_.catalog().table(id);
        if (!child) continue;
        for (auto const& key : child->foreign_keys) {
            if (key.referenced_table != table.id || schema::target_index(table, key)) continue;
            throw error(
                errc::feature_not_supported,
                "foreign key \"" + key.name + "\" needs a unique index in the collation of its referenced columns");
        }
    }
}

type_id table_alteration::type_of_expression(std::string const& expression, bool is_definition) {
    bind_context context = session_.binding();
    context.is_definition = is_definition;
    context.keep_unknown = true;
    parsed_script script = parse("SELECT (" + expression + ") FROM ONLY " + written());
    return sql::bind(script.statements().front().node, {}, context).columns.front().type.id;
}

}  // namespace phantomdb::sql::ddl
