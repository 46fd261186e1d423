/// @file Implements `phantom.find` and its kin in FROM: the SQL of their request is bound in their place, as a view's is.
#pragma once

#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/document_request.hpp>
#include <phantomdb/sql/documents/selection.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

struct collection_function {
    std::string_view name;
    document_request::verb what;
    std::size_t least, most;  ///< arguments
    std::string_view usage;
};

collection_function const* find_collection_function(ast call) {
    using verb = document_request::verb;
    static constexpr collection_function all[] = {
        {"find", verb::find, 1, 3, "(collection [, filter [, options]])"},
        {"aggregate", verb::aggregate, 2, 2, "(collection, steps)"},
        {"insert", verb::insert, 2, 2, "(collection, documents)"},
        {"update", verb::update, 3, 4, "(collection, filter, change [, options])"},
        {"delete", verb::erase, 2, 3, "(collection, filter [, options])"},
    };
    if (!call.is("FuncCall")) return nullptr;
    auto const names = call.names("funcname");
    if (names.size() != 2 || names[0] != "phantom") return nullptr;
    auto const function = std::ranges::find(all, names[1], &collection_function::name);
    return function == std::end(all) ? nullptr : function;
}

bool is_plain_collection_call(ast item, ast call, collection_function const& function) {
    ast_list const given = call.list("args");
    for (char const* field : {"over", "agg_filter", "agg_order", "agg_distinct", "func_variadic"}) {
        if (call.has(field)) return false;
    }
    return given.size() >= function.least && given.size() <= function.most && item.list("functions").size() == 1 &&
           !item.has("coldeflist") && std::ranges::none_of(given, [](ast one) { return one.is("NamedArgExpr"); });
}

/// Throws 42P01 and 42809.
document_request request_for_collection(name_space const& names, std::string const& written) {
    std::string const example =
        "CREATE TABLE " + written +
        " (_id text PRIMARY KEY DEFAULT uuidv7()::text, doc jsonb NOT NULL) makes a collection. In an SDK, call the "
        "collection's create method.";
    auto const parts = schema::split_name(written);
    if (parts.size() > 2) throw error(errc::invalid_name, "invalid name syntax");
    auto const relation = names.find(parts.size() > 1 ? parts[0] : "", parts.back());
    if (!relation)
        throw error(errc::undefined_table, "collection \"" + written + "\" does not exist").with_hint(example);
    auto const table = names.catalog->table(relation->id);
    auto const type_of_column = [&](std::string_view name) {
        int const ordinal = table ? table->find_column(name) : -1;
        return ordinal < 0 ? type_id::unknown : table->columns[static_cast<std::size_t>(ordinal)].type.id;
    };
    auto const is_by_id = [&](schema::index_descriptor const& index) {
        return index.primary && index.keys.size() == 1 && index.keys[0].column == table->find_column("_id");
    };
    type_id const id = type_of_column("_id");
    document_request request;
    request.id_type = is_integer(id) ? type_id::int8 : id == type_id::varchar ? type_id::text : id;
    bool const has_id = request.id_type == type_id::int8 || request.id_type == type_id::text || id == type_id::uuid;
    if (!has_id || type_of_column("doc") != type_id::jsonb || std::ranges::none_of(table->indexes, is_by_id)) {
        throw error(errc::wrong_object_type, "\"" + written + "\" is not a collection")
            .with_detail(
                "A collection is a table with the primary key _id (text, bigint or uuid) and a column doc of type "
                "jsonb.");
    }
    if (!table->children.empty() || table->is_partitioned()) {
        throw error(errc::feature_not_supported, "a table with children cannot be used as a collection")
            .with_detail("A child of \"" + written + "\" may repeat its _id.")
            .with_hint("Detach the children with ALTER TABLE ... NO INHERIT, or use SELECT, UPDATE and DELETE.");
    }
    request.table = table;
    request.table_name = quote_name(table->schema_name) + "." + quote_name(table->name);
    return request;
}

/// As in MongoDB, `from` names a collection beside `local`, in its exact spelling. Failing that, it is read as a SQL name.
document_request request_for_lookup(name_space const& names, document_request const& local, std::string_view from) {
    std::string const& schema_name = local.table->schema_name;
    if (!names.find(schema_name, from)) return request_for_collection(names, std::string(from));
    return request_for_collection(names, quote_name(schema_name) + "." + quote_name(from));
}

bool carries_json(sql_type type) {
    return type.modifier < 0 && (type.id == type_id::jsonb || type.id == type_id::json || type.id == type_id::text ||
                                 type.id == type_id::varchar || type.id == type_id::unknown);
}

/// Whether the statement is sure to read the rows of this call once, to their end.
bool reads_whole_call(ast statement, ast call) {
    if (!statement.is("SelectStmt") || statement.list("fromClause").size() != 1) return false;
    for (char const* field : {"whereClause", "havingClause", "limitCount", "withClause", "lockingClause"}) {
        if (statement.has(field)) return false;
    }
    ast const only = statement.list("fromClause").front();
    return only.is("RangeFunction") &&
           only.list("functions").front().list("items").front().location() == call.location();
}

}  // namespace

/// Nothing where the item is of another function.
std::optional<binding::from_item> binding::from_collection(ast item) {
    ast const e = item.list("functions").front().list("items").front();
    auto const* const function = find_collection_function(e);
    if (!function) return std::nullopt;
    std::string const name = "phantom." + std::string(function->name);
    if (!is_plain_collection_call(item, e, *function))
        throw at(error(errc::undefined_function, name + " is called as " + name + std::string(function->usage)), e);
    auto const refuse_if = [&](bool is_wrong, char const* words, char const* hint) {
        if (is_wrong) throw at(error(errc::feature_not_supported, name + words).with_hint(hint), e);
    };
    refuse_if(context_.notes_names || !positions_, " is not supported in views",
              "Select from the table WHERE phantom.matches(doc, filter).");
    refuse_if(item.flag("ordinality"), " is not supported WITH ORDINALITY", "Use row_number() OVER ().");
    bool const changes = function->what >= document_request::verb::insert;
    for (scope const* level = scope_->outer; changes && level; level = level->outer)
        refuse_if(level->where != clause::other, " cannot stand in an expression", "Put it into FROM or WITH.");

    bool const was_lateral = std::exchange(scope_->lateral_active, true);
    std::size_t const set_calls = set_call_count();
    std::vector<node> operands;
    for (ast operand : e.list("args")) operands.push_back(expression(operand, clause::from_function));
    refuse_set_calls(set_calls, "set-returning functions must appear at top level of FROM");
    scope_->lateral_active = was_lateral;
    auto const is_outer_column = [&](node part) {
        if (expr(part).kind != query::expression_kind::column) return false;
        int const reader = source_scopes_[static_cast<std::size_t>(expr(part).source)];
        return reader >= 0 && reader <= scope_->number;
    };
    for (node operand : operands) {
        if (!carries_json({type(operand)})) no_such_function(name, operands, e.location(), false);
        refuse_if(changes && contains(operand, is_outer_column), " runs once, and cannot read columns of other tables",
                  "Use INSERT, DELETE, or UPDATE with phantom.changed(doc, change).");
    }
    refuse_if(expr(operands[0]).kind != query::expression_kind::literal || type(operands[0]) == type_id::jsonb,
              " needs the name of its collection as a constant", "The types of its columns depend on the table.");
    source_of(operands[0]).decides = true;
    document_request request = request_for_collection(
        context_.names, std::string(q_.view().name(q_.literals[expr(operands[0]).detail].characters)));
    request.what = function->what;
    if (!changes) locks_below_ = locks_on(item["alias"] ? item["alias"].text("aliasname") : function->name);
    bound_rows const rows = collection_rows(std::move(request), operands, changes && !reads_whole_call(statement_, e));
    from_item result = from_rows(rows, std::string(function->name));
    result.lateral = uses_scope(rows.relation, scope_->number);
    apply_alias(result.items[0], item["alias"], "table");
    return result;
}

/// `runs_apart`: a change becomes a WITH item, which runs to its end whatever is read of it.
bound_rows binding::collection_rows(document_request request, std::vector<node> const& operands, bool runs_apart) {
    static constexpr char const* names[] = {"filter", "change", "options"};
    scope_item given;
    given.name = "given";
    given.shown = false;
    for (std::size_t i = 1; i < operands.size(); ++i) {
        std::size_t const place = i == 1 || request.what == document_request::verb::update ? i - 1 : i;
        node json = must_coerce(operands[i], {type_id::jsonb}, coercion::explicit_);
        // An argument is computed once, not for each document.
        bool const is_volatile = plan::is_volatile(q_.view(), json);
        if (is_volatile) json = inline_expression("(SELECT arg1)", {json});
        given.columns.push_back({names[place], {}, json});
        // The step `$` of a change reads the filter a second time.
        if (place == document_request::filter && request.what == document_request::verb::update) {
            given.columns.push_back(
                {"repeatable_filter", {}, is_volatile ? inline_expression("'null'::pg_catalog.jsonb", {}) : json});
        }
        while (expr(json).kind == query::expression_kind::cast && carries_json(expr(argument(json, 0)).type))
            json = argument(json, 0);
        request.arguments[place].expression = json;
    }
    request.inlines_constants = !context_.takes_literals;
    request.read_arguments(q_.view());
    request.text = request.translate(context_.parameter_values);
    std::string const text = translate_for_binding(request, context_.parameter_values, [&](std::string_view from) {
        return request_for_lookup(context_.names, request, from);
    });

    bool const wraps = runs_apart && !text.starts_with("WITH");
    parsed_script const script =
        stored_scripts_.emplace_back(parse(wraps ? "WITH changed AS (" + text + ") SELECT; TABLE changed" : text));
    std::size_t const first_use = made_.uses.size();
    stored_text const entered(*this, script.text());
    scope_entry frame(*this);
    frame.inner.items.push_back(std::move(given));
    with(script.statements().front().node["withClause"], frame.inner);
    bound_rows rows = query_of(script.statements().back().node);
    if (request.what == document_request::verb::erase) {  // locking the rows to delete needs no right to update
        for (relation_use& use : std::span(made_.uses).subspan(first_use))
            use.rights &= static_cast<schema::right_set>(~schema::rights::update);
    }
    made_.document_requests.push_back(std::move(request));
    return rows;
}

}  // namespace phantomdb::sql
