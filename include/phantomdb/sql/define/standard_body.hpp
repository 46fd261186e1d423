/// @file Defines how a routine's body with RETURN or BEGIN ATOMIC is shown to pg_dump. Private to the library.
///
/// The catalog keeps it as written, beside the search path of its creation. A dump is loaded with an empty search path, and such a body is
/// bound at once: it has to name schemas, and to come after what it uses.
#pragma once

#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/catalog/yielding_types.hpp>
#include <phantomdb/instance/settings.hpp>
#include <phantomdb/query/function_resolution.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/schema/object_head.hpp>
#include <phantomdb/sql/bind/settled_text.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/define/expression_uses.hpp>
#include <phantomdb/sql/parse/ast_walk.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

#include <algorithm>
#include <set>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// Goes by names, without binding: a call uses all older routines of its name, and a name that any WITH defines is no table's.
class standard_body {
public:
    /// `reader`: the names of who is shown the text. The routine must have a `body_path`.
    standard_body(name_space const& reader, schema::routine_descriptor const& entry)
        : reader_(reader), creator_(reader), id_(entry.id), script_(parse(std::string(head) + entry.body)) {
        creator_.role = 0;
        creator_.search_path.clear();
        for (std::string const& name : split_identifiers(entry.body_path)) {
            if (auto const* const home = creator_.find_schema(name)) creator_.search_path.push_back(home->id);
        }
        ast const root = script_.statements().front().node;
        walk(root, [&](std::string_view kind, boost::json::value const& fields) {
            if (kind == "CommonTableExpr") with_names_.emplace(ast(&fields).text("ctename"));
            if (kind != "LockingClause") return;
            for (ast alias : ast(&fields).list("lockedRels")) alias_places_.insert(alias.location());
        });
        walk(root, [&](std::string_view kind, boost::json::value const& fields) {
            if (kind == "RangeVar" || kind == "relation") note_relation(ast(&fields));
            if (kind == "typeName") note_type(ast(&fields));
            if (kind == "FuncCall") note_call(ast(&fields));
            if (kind == "A_Expr" || kind == "SubLink")
                note_operator(ast(&fields), kind == "A_Expr" ? "name" : "operName");
        });
    }

    std::string text() const { return edits_.apply(script_.text(), head.size(), script_.text().size()); }
    expression_uses const& uses() const { return uses_; }

private:
    static constexpr std::string_view head = "CREATE FUNCTION f() ";

    void qualify(ast named, ddl::written_name const& name, schema::object_id home) {
        if (name.schema.empty() && std::ranges::count(reader_.search_path, home) == 0)
            edits_.insert(ddl::place_of(named), quote_name(reader_.catalog->schema(home)->name) + ".");
    }
    void qualify_by_extension(ast named, ddl::written_name const& name) {
        if (name.schema.empty()) edits_.insert(ddl::place_of(named), extension_prefix(reader_, name.name));
    }

    void note_relation(ast named) {
        ddl::written_name const name = ddl::name_of(named);
        if (alias_places_.contains(named.location()) || (name.schema.empty() && with_names_.contains(name.name)))
            return;
        auto const found = creator_.find(name.schema, name.name);
        auto const object = found ? guarded_relation(*reader_.catalog, found->id) : std::nullopt;
        if (!object) return;
        qualify(named, name, object->schema);
        if (found->id >= schema::first_user_id) uses_.objects.emplace(schema::pg_class_id, found->id);
    }

    void note_type(ast named) {
        ddl::written_name const name = ddl::name_of(named.list("names"));
        if (find_built_in_type(creator_, name.schema, name.name)) return;
        auto const type = find_made_type(creator_, name.schema, name.name);
        if (!type) return qualify_by_extension(named, name);
        qualify(named, name, type->schema);
        uses_.objects.emplace(schema::pg_type_id, type->id);
    }

    void note_call(ast named) {
        ddl::written_name const name = ddl::name_of(named.list("funcname"));
        if (name.name == "nextval" || name.name == "currval" || name.name == "setval") note_sequence(named);
        auto const candidates = routines_named(creator_, name.schema, name.name);
        if (candidates.empty()) return qualify_by_extension(named, name);
        if (std::ranges::count(function_table, name.name, &function_signature::name) == 0)
            qualify(named, name, candidates.front()->schema);
        for (auto const& called : candidates) {
            if (called->id < id_ || (candidates.size() == 1 && called->id != id_))
                uses_.objects.emplace(schema::pg_proc_id, called->id);
        }
    }

    void note_operator(ast use, std::string_view field) {
        if (!use.has(field)) return;
        ddl::written_name const name = ddl::name_of(use.list(field));
        auto const candidates = operators_named(creator_, name.schema, name.name);
        for (auto const& entry : candidates) {
            // Older by its function: the copy of a database keeps the order of ids within each kind only.
            if (!entry->is_shell() && entry->function.id < id_)
                uses_.objects.emplace(schema::pg_operator_id, entry->id);
        }
        // Only the types tell whether the symbol of a built-in operator means that one.
        std::size_t const at = ddl::place_of(use);
        if (candidates.empty() || !name.schema.empty() || !script_.text().substr(at).starts_with(name.name) ||
            !query::detail::functions_named(name.name).empty() || !packed_functions_named(name.name).empty())
            return;
        auto const home = reader_.catalog->schema(candidates.front()->schema);
        if (std::ranges::count(reader_.search_path, home->id) == 0)
            edits_.replace(at, name.name.size(), " OPERATOR(" + quote_name(home->name) + "." + name.name + ") ");
    }

    void note_sequence(ast call) {
        if (call.list("args").empty()) return;
        ast constant = call.list("args").front();
        if (constant.is("TypeCast")) constant = constant["arg"];
        if (!constant.is("A_Const") || !constant.has("sval")) return;
        auto const parts = schema::split_name(constant["sval"].text("sval"));
        auto const found = creator_.find(parts.size() > 1 ? parts[parts.size() - 2] : "", parts.back());
        auto const sequence = found ? reader_.catalog->sequence(found->id) : nullptr;
        if (!sequence) return;
        std::size_t const at = ddl::place_of(constant);
        edits_.replace(at, constant_size(script_.text(), at),
                       quote_text(quote_name(sequence->schema_name) + "." + quote_name(sequence->name)));
        uses_.objects.emplace(schema::pg_class_id, sequence->id);
    }

    name_space reader_, creator_;
    schema::object_id id_;
    parsed_script script_;
    std::set<std::string> with_names_;
    std::set<std::int64_t> alias_places_;  ///< behind FOR UPDATE OF
    text_edits edits_;
    expression_uses uses_;
};

}  // namespace phantomdb::sql
