/// @file Implements the search for what uses a composite type or row type, and the changes that these uses forbid.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql::ddl {
namespace {

/// Whether values of the column are, or have at any depth, values of the type.
bool column_holds_type(schema::catalog const& catalog, schema::column_descriptor const& column,
                       schema::object_id wanted) {
    std::vector<schema::object_id> waiting;
    std::set<schema::object_id> seen;
    auto const add = [&](schema::object_id domain, sql_type type) {
        if (domain != 0) waiting.push_back(schema::element_domain(catalog, domain) ? domain - 1 : domain);
        else if (holds_records(type.id)) waiting.push_back(static_cast<schema::object_id>(type.modifier));
    };
    if (!column.dropped) add(column.domain, column.type);
    while (!waiting.empty()) {
        schema::object_id const id = waiting.back();
        waiting.pop_back();
        if (id == wanted) return true;
        auto const type = seen.insert(id).second ? schema::describe_type(catalog, id) : nullptr;
        if (type && type->domain) add(type->domain->over, type->domain->value.type);
        if (!type || !type->attributes) continue;
        for (auto const& attribute : *type->attributes) {
            if (!attribute.dropped) add(attribute.domain, attribute.type);
        }
    }
    return false;
}

/// The views and rules that may see fields of a type, each as a query.
class field_users {
public:
    struct user {
        std::string description, query;
        std::shared_ptr<schema::view_descriptor const> view;  ///< null for a rule
        schema::object_id table = 0;                          ///< whose rule it is
    };

    field_users(session_context& session, schema::object_id type)
        : names_(session.names()), catalog_(*names_.catalog), type_(type) {
        names_.role = 0;
        list_holders();
        add_rules_of_tables();
        add_rules_of_domains();
        for (auto const& [id, view] : catalog_.views()) {
            if (!is_here(view->schema)) continue;
            if (std::ranges::any_of(view->uses, [&](schema::object_id used) { return has_column_of_type(used); }) ||
                casts_to_type(view->query))
                users.push_back({"view " + view->name, view->query, view});
        }
    }

    std::vector<user> users;

private:
    void list_holders() {
        holders_.push_back(schema::describe_type(catalog_, type_)->labels.name);
        for (auto const& [id, type] : catalog_.types()) {
            if (holds_records(schema::value_type_of(*type).id)) holders_.push_back(type->labels.name);
        }
        for (auto const& [id, table] : catalog_.tables()) {
            if (is_here(table->schema) && has_column_of_type(id)) holders_.push_back(table->name);
        }
    }
    bool is_here(schema::object_id place) const {
        auto const home = catalog_.schema(place);
        return home && home->database == names_.database;
    }
    bool has_column_of_type(schema::object_id relation) const {
        auto const holds = [&](auto const& column) { return column_holds_type(catalog_, column, type_); };
        if (auto const table = catalog_.table(relation)) return std::ranges::any_of(table->columns, holds);
        auto const view = catalog_.view(relation);
        return view && std::ranges::any_of(view->columns, holds);
    }
    bool casts_to_type(std::string const& query) const {
        auto const is_mentioned = [&](std::string const& name) {
            return !std::ranges::search(query, name, [](char a, char b) { return (a | 0x20) == (b | 0x20); }).empty();
        };
        if (std::ranges::none_of(holders_, is_mentioned)) return false;
        bool casts = false;
        parsed_script const script = parse(query);
        walk(script.statements().front().node, [&](std::string_view kind, boost::json::value const& fields) {
            auto const parts = kind == "typeName" ? ast(&fields).names("names") : std::vector<std::string_view>();
            auto const named =
                parts.size() > 1 ? find_made_type(names_, parts[parts.size() - 2], parts.back()) : nullptr;
            if (!named) return;
            schema::column_descriptor column;
            column.type = schema::value_type_of(*named);
            casts = casts || column_holds_type(catalog_, column, type_);
        });
        return casts;
    }
    void add_rule(std::string description, std::string const& expression, std::string const& behind, bool sees_type) {
        std::string query = "SELECT " + expression + behind;
        if (sees_type || casts_to_type(query)) users.push_back({std::move(description), std::move(query), nullptr});
    }
    void add_default(std::string const& owner, schema::column_descriptor const& column, std::string const& from,
                     bool sees_type) {
        if (column.dropped || column.default_expression.empty() || column.sequence != 0) return;
        std::string expression = "(" + column.default_expression + ")";
        if (sees_type) expression += "::" + format_type(names_, column.type);
        add_rule("a default of " + owner, expression, from, sees_type);
    }
    void add_rules_of_tables() {
        for (auto const& [id, table] : catalog_.tables()) {
            if (!is_here(table->schema)) continue;
            bool const sees_type = has_column_of_type(id);
            std::string const from = " FROM ONLY " + quote_name(table->schema_name) + "." + quote_name(table->name);
            std::size_t const first = users.size();
            for (auto const& column : table->columns) add_default("table " + table->name, column, from, sees_type);
            for (auto const& check : table->checks)
                add_rule("a constraint of table " + table->name, check.expression, from, sees_type);
            for (user& rule : std::span(users).subspan(first)) rule.table = id;
        }
    }
    void add_rules_of_domains() {
        for (auto const& [id, type] : catalog_.types()) {
            if (!type->domain || !is_here(type->schema)) continue;
            schema::column_descriptor const& base = type->domain->value;
            bool const sees_type = column_holds_type(catalog_, base, type_);
            add_default("domain " + type->labels.name, base, {}, sees_type);
            for (auto const& check : type->domain->checks)
                add_rule("constraint " + check.name, "(" + check.expression, over_value(format_type(names_, base.type)),
                         sees_type);
        }
    }

    name_space names_;
    schema::catalog const& catalog_;
    schema::object_id type_;
    std::vector<std::string> holders_;  ///< names of types that may hold it: text without them need not be parsed
};

error type_in_use(session_context& session, schema::object_id type, std::string const& user) {
    std::string const name = schema::describe_type(session.edit().now(), type)->labels.name;
    return {errc::feature_not_supported,
            schema::is_row_type(type) ? "cannot alter table \"" + name + "\" because " + user + " uses its row type"
                                      : "cannot alter type \"" + name + "\" because " + user + " uses it"};
}

}  // namespace

void require_storable(session_context& session, schema::column_descriptor const& column, schema::object_id owner) {
    if (!holds_records(column.type.id) && column.type.id != type_id::void_) return;
    if (column.type.modifier < 0) {
        throw error(errc::invalid_table_definition,
                    "column \"" + column.name + "\" has pseudo-type " + std::string(facts(column.type.id).name));
    }
    if (!column_holds_type(session.edit().now(), column, owner)) return;
    throw error(errc::invalid_table_definition,
                "composite type " + format_type(session.names(), {type_id::record, static_cast<std::int32_t>(owner)}) +
                    " cannot be made a member of itself");
}

void require_not_nested(session_context& session, schema::object_id type) {
    schema::catalog const& now = session.edit().now();
    for (auto const& [id, table] : now.tables()) {
        for (auto const& column : table->columns) {
            if (column_holds_type(now, column, type) && !is_made_over(now, column.domain, type))
                throw type_in_use(session, type, "column \"" + table->name + "." + column.name + "\"");
        }
    }
}

void require_movable_fields(session_context& session, schema::object_id type) {
    require_not_nested(session, type);
    field_users const search(session, type);
    for (auto const& user : search.users) {
        // Views are bound again after a change of a composite type, but not after that of a table.
        if (!user.view || schema::is_row_type(type)) throw type_in_use(session, type, user.description);
    }
}

std::vector<schema::object_id> lock_tables_with_fields(session_context& session, schema::object_id type) {
    schema::catalog const& now = session.edit().now();
    std::set<schema::object_id> tables;
    field_users const search(session, type);
    for (auto const& user : search.users) {
        if (user.table != 0) tables.insert(user.table);
        else if (!user.view) throw type_in_use(session, type, user.description);
    }
    auto const holds = [&](auto const& column) { return column_holds_type(now, column, type); };
    for (auto const& [id, table] : now.tables()) {
        if (table->populated && std::ranges::any_of(table->columns, holds)) tables.insert(id);
    }
    for (schema::object_id const id : tables) session.lock_for_definition(id);
    return {tables.begin(), tables.end()};
}

void check_uses_of_fields(session_context& session, schema::object_id type) {
    schema::catalog const& now = session.edit().now();
    field_users const search(session, type);
    for (auto const& user : search.users) {
        parsed_script const script = parse(user.query);
        bind_context context = session.binding();
        context.names.catalog = &now;
        context.names.role = 0;
        context.is_definition = true;
        bound_statement bound;
        try {
            bound = sql::bind(script.statements().front().node, user.query, context);
        } catch (error const& failure) {
            if (failure.code == errc::query_canceled) throw;
            throw type_in_use(session, type, user.description).with_detail(failure.message);
        }
        auto const type_of_column = [](auto const& column) { return oid_of(column.type); };
        if (user.view && !std::ranges::equal(bound.columns, user.view->columns, {}, type_of_column, type_of_column))
            throw type_in_use(session, type, user.description);
    }
}

void rename_row_type(session_context& session, schema::object_id relation, std::string const& qualified_name) {
    auto const before = schema::describe_type(session.edit().now(), schema::row_type_id(relation));
    if (!before) return;
    schema::type_descriptor after = *before;
    parsed_expression const name = parse_expression(qualified_name);
    after.schema_name = name.root.names("fields").front();
    after.labels.name = name.root.names("fields").back();
    rename_type_in_texts(session, *before, after);
}

}  // namespace phantomdb::sql::ddl
