/// @file Defines what sql/define/expression_uses.hpp declares.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/expression_uses.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::sql {

namespace {

void add_used_name(expression_uses& uses, name_space const& names, std::vector<std::string_view> const& parts,
                   bool is_type) {
    if (parts.empty()) return;
    bool is_made = false;
    // Stored text has the schemas of what users made.
    auto const* const home =
        parts.size() > 1 ? names.catalog->find_schema(names.database, parts[parts.size() - 2]) : nullptr;
    if (home && home->id != schema::pg_catalog_id) {
        auto const add = [&](schema::object_id system_table, schema::object_id id) {
            uses.objects.emplace(system_table, id);
            is_made = true;
        };
        if (!is_type) {
            for (auto const& [id, entry] : names.catalog->all<schema::routine_descriptor>()) {
                if (entry->schema == home->id && entry->name == parts.back()) add(schema::pg_proc_id, id);
            }
        }
        if (auto const type = find_made_type(names, home->name, parts.back()); type && (is_type || type->range))
            add(schema::pg_type_id, type->id);
    }
    if (auto const extension = extension_with(parts.back()); !is_made && !extension.empty())
        uses.extensions.emplace(extension);
}

/// `'16385'::regclass`, as settled_text.hpp writes it.
void add_used_id(expression_uses& uses, schema::catalog const& catalog, ast cast) {
    std::string_view const type = cast["typeName"].names("names").back(), digits = cast["arg"]["sval"].text("sval");
    schema::object_id id = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), id);
    if (id < schema::first_user_id) return;
    if (type == "regclass" || (type == "oid" && catalog.sequence(id))) uses.objects.emplace(schema::pg_class_id, id);
    if (type == "regtype") uses.objects.emplace(schema::pg_type_id, id);
    if (type == "regconfig") uses.objects.emplace(schema::pg_ts_config_id, id);
    if (type == "regdictionary") uses.objects.emplace(schema::pg_ts_dict_id, id);
    if (type == "regnamespace") uses.objects.emplace(schema::pg_namespace_id, id);
}

}  // namespace

expression_uses uses_of_query(name_space const& names, std::string const& query) {
    expression_uses uses;
    parsed_script const script = parse(query);
    walk(script.statements().front().node, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind == "typeName") add_used_name(uses, names, ast(&fields).names("names"), true);
        if (kind == "FuncCall") add_used_name(uses, names, ast(&fields).names("funcname"), false);
        if (kind == "TypeCast") add_used_id(uses, *names.catalog, ast(&fields));
    });
    return uses;
}

expression_uses uses_of_expression(name_space const& names, std::string const& expression) {
    return expression.empty() ? expression_uses() : uses_of_query(names, "SELECT " + expression);
}

std::vector<std::int16_t> columns_read_by(schema::table_descriptor const& table, std::string const& expression) {
    std::vector<std::int16_t> ordinals;
    parsed_expression const parsed = parse_expression(expression);
    for (std::string const& name : referenced_columns(parsed.root)) {
        if (int const ordinal = table.find_column(name); ordinal >= 0)
            ordinals.push_back(static_cast<std::int16_t>(ordinal));
    }
    return ordinals;
}

view_reads reads_of_view(session_context const& session, schema::view_descriptor const& view) {
    parsed_script const script = parse(view.query);
    ast const query = script.statements().front().node;
    auto const bound_in = [&](schema::catalog const& catalog) -> std::optional<bound_statement> {
        bind_context context = session.binding();
        context.names.catalog = &catalog;
        context.names.role = 0;
        context.is_definition = true;
        context.names.warn = nullptr;
        try {
            return sql::bind(query, script.text(), context);
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled) throw;
            return std::nullopt;
        }
    };
    bool has_groups = false;
    walk(query, [&](std::string_view field, boost::json::value const&) { has_groups |= field == "groupClause"; });

    view_reads reads;
    auto const bound = bound_in(session.catalog());
    for (schema::object_id const id : view.uses) {
        if (id < schema::first_user_id || !guarded_relation(session.catalog(), id)) continue;
        std::size_t const before = reads.columns.size();
        for (std::size_t i = 0; bound && i < bound->uses.size(); ++i) {
            relation_use const& use = bound->uses[i];
            if (use.relation != id || use.role != 0) continue;  // views below it read as their owners
            for (int const ordinal : use.read) reads.columns.emplace(id, ordinal);
        }
        if (reads.columns.size() == before) reads.columns.emplace(id, -1);

        auto const table = session.catalog().table(id);
        if (!bound || !has_groups || !table || !table->primary_constraint()) continue;
        schema::table_descriptor keyless = *table;
        keyless.indexes.clear();
        schema::catalog_edit trial(session.catalog());
        trial.put(std::move(keyless));
        if (!bound_in(trial.now())) reads.keyed_tables.push_back(id);
    }
    return reads;
}

}  // namespace phantomdb::sql
