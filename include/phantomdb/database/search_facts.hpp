/// @file Defines what the compile-time planner knows about the search indexes of a typed table.
#pragma once

#include <phantomdb/plan/search_access.hpp>
#include <phantomdb/query/lower.hpp>

namespace phantomdb::detail {

/// Returns those operators of the index's class (functions/search/key_classes.ipp) that typed queries can call.
constexpr std::string_view operators_of(table_shape const& table, key_shape const& key) {
    switch (key.search) {
        case search_kind::inverted:
            return is_array(table.record->members[key.columns.back()].type.id) ? "@> <@ && =" : "@> ? ?| ?&";
        case search_kind::trigram: return "~~ ~~* ~ ~* ^@";
        case search_kind::text: return "@@";
        case search_kind::bm25: return "<@>";
        case search_kind::range:
        case search_kind::no_overlap: return "&& @> <@ = -|- << >>";
        case search_kind::point: return "<-> ~=";
        case search_kind::vector: return vector_operators[key.metric];
        case search_kind::none: break;
    }
    return {};
}

/// The key of a text index counts as a column after those of path indexes. Returns none if no index has this key.
constexpr std::int16_t text_key_column(table_shape const& table, int member, std::string_view configuration) {
    for (std::size_t i = 0; i < table.keys.size(); ++i) {
        key_shape const& key = table.keys[i];
        if (key.search == search_kind::text && key.columns.back() == member && key.configuration == configuration)
            return static_cast<std::int16_t>(table.record->members.size() + 1 + table.keys.size() + i);
    }
    return query::none;
}

/// Returns the same for an expression over `source`.
constexpr query::node text_key_column(table_shape const& table, query::query_view const& q, query::node source,
                                      query::node expression) {
    query::expression const& e = q.expressions[expression];
    if (e.kind != query::expression_kind::call || signature_of(e.function).name != query::typed_to_tsvector)
        return query::none;
    return text_key_column(table, plan::key_column(q, q.lists[e.arguments.first + 1], source, nullptr),
                           plan::text_argument(q, e, 0));
}

constexpr std::int16_t searched_column(table_shape const& table, key_shape const& key) {
    return key.search == search_kind::text ? text_key_column(table, key.columns.back(), key.configuration)
                                           : key.columns.back();
}

constexpr plan::index_facts search_facts_of(table_shape const& table, key_shape const& key) {
    plan::index_facts known;
    known.partial = true;
    known.is_vector = key.search == search_kind::vector;
    bool const has_postings = key.search_method() != "gist" && !known.is_vector;
    for (std::int16_t const column : key.columns.first(key.columns.size() - 1))
        known.search_keys.push_back({column, "=", true, has_postings});
    known.search_keys.push_back({searched_column(table, key), operators_of(table, key), false, has_postings});
    return known;
}

/// Whether a search index of the table serves this call, if its other operand is known.
constexpr bool is_searchable(table_shape const& table, query::query_view const& q, query::node source,
                             query::expression const& call) {
    for (key_shape const& key : table.keys) {
        for (query::node side = 0; key.is_search() && call.arguments.count == 2 && side < 2; ++side) {
            query::node const operand = q.lists[call.arguments.first + side];
            query::node const column = key.search == search_kind::text ? text_key_column(table, q, source, operand)
                                                                       : plan::key_column(q, operand, source, nullptr);
            if (column == searched_column(table, key) &&
                plan::is_listed_operator(plan::search_operator(call.function, side == 1), operators_of(table, key)))
                return true;
        }
    }
    return false;
}

}  // namespace phantomdb::detail
