/// @file Defines how `lowering` treats the terms of query/search_functions.hpp that are not plain calls.
#pragma once

#include <phantomdb/query/lowering.hpp>

namespace phantomdb::query {

/// Typed plans have no catalog, so they call the functions that take a configuration by its name.
inline constexpr std::string_view typed_to_tsvector = "portable_to_tsvector",
                                  typed_to_tsquery = "portable_websearch_to_tsquery";

constexpr node lowering::add_call(function_id function, array_view<node> arguments) {
    node const result =
        add(expression_kind::call, {signature_of(function).result, -1}, arguments, any_nullable(arguments));
    out_.ir.expressions[result].function = function;
    return result;
}

constexpr node lowering::lower_array(node root, query_scope& scope) {
    std::array<node, 1> const element{lower(root - 1, scope)};
    if (failed()) return 0;
    node const result = add(expression_kind::call, {array_of(type_at(element[0])), -1}, element, false);
    out_.ir.expressions[result].function = function_id::array_of_elements;
    return result;
}

constexpr node lowering::lower_text(node root, query_scope& scope, std::string_view function) {
    node const operand = lower(root, scope);
    if (failed()) return 0;
    if (type_at(operand) != type_id::unknown && !is_string(type_at(operand)))
        return fail(function, " needs text, not ", describe(operand));
    return coerce(operand, {type_id::text, -1});
}

/// Returns the ordinal of the table if the term, which was lowered to `value`, is a column of a stored row.
constexpr node lowering::stored_table_of(node root, node value) const {
    if (terms_[root].kind != term_kind::column || at(value).kind != expression_kind::column) return none;
    node const origin = out_.ir.sources[at(value).source].relation;
    if (origin == none || origin >= static_cast<node>(out_.ir.relations.size())) return none;
    return out_.ir.relations[origin].kind == relation_kind::table ? out_.ir.relations[origin].table : none;
}

constexpr node lowering::lower_text_match(node root, query_scope& scope) {
    node const column = children(root)[0];
    node const text = lower_text(column, scope, "matches"), words = lower_text(root - 1, scope, "matches");
    if (failed()) return 0;
    term configuration = term_of(term_kind::literal, terms_[root].text);
    configuration.type = {type_id::text, -1};
    if (configuration.text.empty()) {
        node const table = stored_table_of(column, text);
        int const key = table == none ? -1 : out_.tables[table]->only_index(search_kind::text, at(text).column);
        if (key < 0)
            return fail("matches needs exactly one text_index of ", describe(text),
                        ", or a configuration as in matches<\"english\">");
        configuration.text = out_.tables[table]->keys[key].configuration;
    }
    node const lexemes =
        add_call(typed_packed_functions_named(typed_to_tsvector)[0], std::array{lower_literal(configuration), text});
    node const wanted =
        add_call(typed_packed_functions_named(typed_to_tsquery)[0], std::array{lower_literal(configuration), words});
    return call("@@", true, {lexemes, wanted});
}

/// The third argument names the index: its `high` is the ordinal of the table, and its `low` that of the key.
constexpr node lowering::lower_bm25(node root, query_scope& scope) {
    node const column = children(root)[0];
    node const text = lower_text(column, scope, "bm25"), words = lower_text(root - 1, scope, "bm25");
    if (failed()) return 0;
    node const table = stored_table_of(column, text);
    if (table == none)
        return fail("bm25 needs a column of a table, not an expression or a column of a view or a group");
    int const key = out_.tables[table]->only_index(search_kind::bm25, at(text).column);
    if (key < 0) return fail("bm25 needs exactly one bm25_index of ", describe(text));
    term position;
    position.type = {type_id::oid, -1};
    position.high = static_cast<std::uint64_t>(table);
    position.low = static_cast<std::uint64_t>(key);
    return add_call(function_id::bm25_score, std::array{text, words, lower_literal(position)});
}

constexpr node lowering::lower_indexed_distance(node root, query_scope& scope) {
    node const column = children(root)[0], stored = lower(column, scope), target = lower(root - 1, scope);
    if (failed()) return 0;
    node const table = stored_table_of(column, stored);
    int const key = table == none ? -1 : out_.tables[table]->only_index(search_kind::vector, at(stored).column);
    if (key < 0) return fail("nearest needs exactly one vector_index of ", describe(stored), ", or a metric");
    return call(vector_operators[out_.tables[table]->keys[key].metric], true, {stored, target});
}

/// A parameter without a type or dimensions takes them.
constexpr void lowering::require_dimensions(node value, std::int32_t dimensions) {
    expression& e = out_.ir.expressions[value];
    if (e.kind == expression_kind::parameter) {
        sql_type& declared = out_.ir.parameters[e.detail].type;
        if (declared.id == type_id::unknown || declared == sql_type{type_id::vector})
            declared = {type_id::vector, dimensions};
        e.type = declared;
    }
    if (e.type.id == type_id::vector && e.type.modifier > 0 && e.type.modifier != dimensions)
        fail(describe(value), " has another number of dimensions than the vector that it is used with");
}

constexpr void lowering::refuse_point_keys() {
    query_view const q = out_.ir.view();
    auto const check = [&](node key) {
        if (type_at(key) == type_id::point || type_at(key) == array_of(type_id::point))
            fail("rows cannot be sorted or grouped by ", describe(key), "; use its distance");
    };
    for (sort_key const& key : q.sort_keys) check(key.expression);
    for (relation const& r : q.relations) {
        for (node const key : q.list(r.partition)) check(key);
        if (r.kind != relation_kind::aggregate && r.kind != relation_kind::distinct) continue;
        for (node const key : q.list((r.kind == relation_kind::distinct ? q.relations[r.left] : r).expressions))
            check(key);
    }
}

}  // namespace phantomdb::query

// The members that this header calls are defined there.
#include <phantomdb/query/lower.hpp>
