/// @file Defines `shown_definition` of sql/define/definition_text.hpp.
#pragma once

#include <phantomdb/catalog/catalog_text.hpp>
#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/index_text.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/define/extension_operators.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// The text of a statement from `begin` to its last token, with the schemas that PostgreSQL needs to find what extensions have.
std::string with_extension_schemas(name_space const& names, parsed_script const& script, std::size_t begin) {
    text_edits edits;
    walk(script.statements().front().node, [&](std::string_view kind, boost::json::value const& fields) {
        if (kind != "FuncCall" && kind != "typeName") return;
        ast const named(&fields);
        auto const parts = named.names(kind == "FuncCall" ? "funcname" : "names");
        if (parts.size() == 1 && named.location() >= 0)
            edits.insert(static_cast<std::size_t>(named.location()), extension_prefix(names, parts[0]));
    });
    std::size_t end = begin;
    token_reader reader(script.text(), begin);
    for (token t = reader.next(); !t.text.empty() && !t.is(';'); t = reader.next()) end = t.end();
    return edits.apply(script.text(), begin, end);
}

std::string expression_as_written(session_context const& session, std::string const& text) {
    std::string const select = "SELECT ";
    return with_extension_schemas(session.names(), parse(select + text), select.size());
}

expression_row row_of_check(schema::catalog const& catalog, schema::object_id constraint) {
    auto const has_it = [&](schema::object_id owner, std::vector<schema::check_descriptor> const& checks) {
        return std::ranges::any_of(checks, [&](auto const& one) { return derived_id(owner, one.name) == constraint; });
    };
    for (auto const& [id, table] : catalog.tables_with_part(constraint)) {
        if (has_it(id, table->checks)) return {table.get(), nullptr};
    }
    for (auto const& [id, type] : catalog.types()) {
        if (type->domain && has_it(id, type->domain->checks)) return {nullptr, type.get()};
    }
    return {};
}

expression_row row_of_index(schema::catalog const& catalog, schema::object_id index) {
    for (auto const& [id, table] : catalog.tables_with_part(index)) {
        if (std::ranges::count(table->indexes, index, &schema::index_descriptor::id) > 0) return {table.get(), nullptr};
    }
    return {};
}

/// Spells the expressions in a CREATE INDEX statement, an EXCLUDE clause or one key.
std::string spelled_index(session_context const& session, expression_row row, std::string const& stored, bool pretty) {
    text_edits edits;
    auto const spell = [&](std::size_t begin, std::size_t end, bool is_key) {
        auto const spelled = spelled_expressions(session, stored.substr(begin, end - begin), row, pretty);
        if (!spelled) return;
        parsed_expression const parsed = parse_expression(*spelled);
        bool const is_call = parsed.root.is("FuncCall") || parsed.root.is("CoalesceExpr") ||
                             parsed.root.is("MinMaxExpr") || parsed.root.text("kind") == "AEXPR_NULLIF";
        edits.replace(begin, end - begin, is_key && !is_call ? "(" + *spelled + ")" : *spelled);
    };
    bool const is_exclusion = stored.starts_with("EXCLUDE ");
    int depth = is_exclusion || stored.starts_with("CREATE ") ? 0 : 1;  // 1: in the list of keys
    std::size_t key = 0;
    bool key_follows = true;
    token previous;
    token_reader reader(stored);
    for (token t = reader.next(); !t.text.empty(); previous = std::exchange(t, reader.next())) {
        if (depth == 0 && t.is_word("where")) {
            if (is_exclusion) spell(reader.next().end(), stored.rfind(')'), false);
            else spell(reader.next().begin, stored.size(), false);
            break;
        }
        if (pretty && depth == 0 && (previous.is_word("on") || previous.is_word("only")) && !t.is_word("only") &&
            row.table) {
            reader.next();  // the dot behind the schema
            std::string const name =
                to_text({type_id::regclass}, std::int64_t{row.table->id}, *session.binding().formats);
            edits.replace(t.begin, reader.next().end() - t.begin, name);
        }
        if (key_follows) key = t.begin;
        else if (depth == 1 && t.text.ends_with("_ops") && !previous.is('.') && !previous.is_word("collate"))
            edits.insert(t.begin, extension_prefix(session.names(), t.text));
        depth += t.is('(') - t.is(')');
        key_follows = depth == 1 && (t.is('(') || t.is(','));
        // After the options of a class or an OPERATOR, the text is no expression and stays as it is.
        if (depth == 1 && t.is(')')) spell(key, t.end(), true);
    }
    return edits.apply(stored, 0, stored.size());
}

/// Names the operators of extensions with their schemas, where the search path does not find them.
std::string shown_exclusion(session_context const& session, schema::object_id constraint, std::string const& stored,
                            bool pretty) {
    name_space const names = session.names();
    auto const is_visible = [&](schema::object_id home) { return std::ranges::count(names.search_path, home) > 0; };
    for (auto const& [id, table] : session.catalog().tables_with_part(constraint)) {
        for (schema::index_descriptor const& index : table->indexes) {
            if (!index.is_exclusion() || derived_id(id, index.name) != constraint) continue;
            schema::index_descriptor shown = index;
            for (std::size_t k = 0; k < shown.keys.size(); ++k) {
                type_id const type = schema::type_of_key(*table, shown.keys[k]).id;
                std::string const prefix = extension_prefix(names, facts(type).pg_name);
                if (!prefix.empty()) shown.exclusion_operators[k].insert(0, "OPERATOR(" + prefix).append(")");
            }
            return spelled_index(session, {table.get(), nullptr},
                                 index_writer(session.catalog(), *table, shown, is_visible).constraint(), pretty);
        }
    }
    return stored;
}

std::string shown_constraint(session_context const& session, schema::object_id id, std::string const& stored,
                             bool pretty) {
    if (stored.starts_with("EXCLUDE ")) return shown_exclusion(session, id, stored, pretty);
    std::string const head = "CHECK (";
    if (!stored.starts_with(head)) return stored;
    std::size_t const end = stored.rfind(')');
    std::string const condition = stored.substr(head.size(), end - head.size());
    auto const spelled = spelled_expressions(session, condition, row_of_check(session.catalog(), id), pretty);
    return head + (spelled ? *spelled : expression_as_written(session, condition)) + stored.substr(end);
}

/// pg_dump writes no list of columns, so the query has to give them their names.
std::string shown_view_query(session_context const& session, schema::view_descriptor const& view,
                             std::string const& stored) {
    parsed_script const script = parse(stored);
    bind_context context = session.binding();
    context.names.role = 0;
    context.is_definition = true;
    context.names.warn = nullptr;
    std::string const query =
        with_operator_schemas(context, "", with_extension_schemas(session.names(), script, 0), "");
    auto const columns = sql::bind(script.statements().front().node, script.text(), context).columns;
    if (std::ranges::equal(columns, view.columns, {}, &result_column::name, &schema::column_descriptor::name))
        return query + ";";
    std::string outputs, aliases;
    for (auto const& column : view.columns) {
        outputs += (outputs.empty() ? "v." : ", v.") + quote_name(column.name);
        aliases += (aliases.empty() ? "" : ", ") + quote_name(column.name);
    }
    return " SELECT " + outputs + " FROM (" + query + ") v (" + aliases + ");";
}

}  // namespace

std::string extension_prefix(name_space const& names, std::string_view member) {
    std::string_view const name = extension_with(member);
    if (name.empty()) return {};
    for (auto const& extension : extensions_of(*names.catalog, names.database)) {
        auto const home = names.catalog->schema(extension.schema);
        if (extension.name == name && home && std::ranges::count(names.search_path, home->id) == 0)
            return quote_name(home->name) + ".";
    }
    return {};
}

std::string shown_index(session_context const& session, schema::table_descriptor const& table,
                        schema::index_descriptor const& index) {
    auto const is_visible = [&](schema::object_id home) {
        return std::ranges::count(session.names().search_path, home) > 0;
    };
    return spelled_index(session, {&table, nullptr},
                         index_writer(session.catalog(), table, index, is_visible).definition(), false);
}

std::string shown_definition(session_context const& session, function_id which,
                             std::span<nullable_datum const> arguments, std::string const& stored) {
    function_signature const& called = signature_of(which);
    auto const id_at = [&](std::size_t i) { return static_cast<schema::object_id>(arguments[i].value.i); };
    if (which == function_id::format_type) {
        std::string const element = stored.substr(0, stored.find_first_of("(["));
        bool const is_of_one = id_at(0) < schema::first_user_id && find_extension_type(element);
        return is_of_one ? extension_prefix(session.names(), element) + stored : stored;
    }
    std::size_t const last = called.argument_count - 1u;
    bool const pretty = called.arguments[last] == type_id::boolean && arguments[last].value.i != 0;
    try {
        if (called.name == "pg_get_constraintdef") return shown_constraint(session, id_at(0), stored, pretty);
        if (called.name == "pg_get_indexdef")
            return spelled_index(session, row_of_index(session.catalog(), id_at(0)), stored, pretty);
        if (which == function_id::pg_get_partkeydef) {
            std::string const head = "CREATE ";  // The rest has the syntax of an index.
            return spelled_index(session, {session.catalog().table(id_at(0)).get(), nullptr}, head + stored, false)
                .substr(head.size());
        }
        if (which == function_id::pg_get_partition_constraintdef)
            return spelled_expressions(session, stored, {session.catalog().table(id_at(0)).get(), nullptr}, false)
                .value_or(stored);
        if (stored == "DEFAULT" || stored.starts_with("FOR VALUES ")) return stored;
        if (called.name == "pg_get_expr") {
            auto const table = session.catalog().table(id_at(1));
            auto const spelled = spelled_expressions(session, stored, {table.get(), nullptr}, pretty);
            return spelled ? *spelled : expression_as_written(session, stored);
        }
        auto const view = session.catalog().view(called.arguments[0] == type_id::text
                                                     ? session.objects.find(type_id::regclass, arguments[0].value.t)
                                                     : id_at(0));
        return view ? shown_view_query(session, *view, stored) : stored;
    } catch (error const& wrong) {  // pg_get_expr takes any text, and a view may be of another database
        if (wrong.code == errc::query_canceled) throw;
        return stored;
    }
}

}  // namespace phantomdb::sql
