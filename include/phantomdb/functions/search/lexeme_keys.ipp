/// @file Translates a tsquery into a query over keys. De Morgan's laws move negations up until an AND can subtract them.
#pragma once

#include <phantomdb/functions/search/lexeme_keys.hpp>
#include <phantomdb/functions/search/query_parts.hpp>
#include <phantomdb/value/packed/tsquery.hpp>

namespace phantomdb::search {

namespace {

/// The rows that `keys` selects, or all other rows. A complement is always exact.
struct lexeme_rows {
    key_query keys = key_query::everything();
    bool is_complement = false;

    bool is_unknown() const { return keys.what == key_query::kind::everything; }
};

/// The result is marked inexact if any part is.
key_query joined_lexeme_keys(key_query::kind how, std::vector<key_query> parts) {
    if (parts.size() == 1) return std::move(parts[0]);
    key_query result = key_query::of(how, std::move(parts));
    result.is_exact = std::ranges::all_of(result.children, &key_query::is_exact);
    return result;
}

key_query lexeme_difference(std::vector<key_query> required, std::vector<key_query> excluded) {
    std::vector<key_query> sides;
    sides.push_back(joined_lexeme_keys(key_query::kind::all_of, std::move(required)));
    if (!excluded.empty()) sides.push_back(joined_lexeme_keys(key_query::kind::any_of, std::move(excluded)));
    return joined_lexeme_keys(key_query::kind::except, std::move(sides));
}

lexeme_rows complement_of_lexeme_rows(lexeme_rows rows) {
    return rows.keys.is_exact ? lexeme_rows{std::move(rows.keys), !rows.is_complement} : lexeme_rows{};
}

lexeme_rows rows_of_subquery(std::span<packed::tsquery_node const> nodes, std::size_t index, bool is_in_phrase,
                             int depth) {
    using packed::tsquery_kind;
    constexpr int depth_max = 64;
    packed::tsquery_node const& node = nodes[index];
    if (node.is_lexeme()) {
        std::string const word(node.word);
        key_query keys = node.is_prefix ? key_query::range(word, word + '\xff') : key_query::key(word);
        keys.payload_mask = node.weights;
        return {std::move(keys)};
    }
    // Within a phrase, a negated word may still occur elsewhere in the document.
    if (depth == depth_max || (is_in_phrase && node.kind == tsquery_kind::negation)) return {};
    if (node.kind == tsquery_kind::negation)
        return complement_of_lexeme_rows(rows_of_subquery(nodes, index + 1, false, depth + 1));

    is_in_phrase |= node.kind == tsquery_kind::phrase;
    std::vector<key_query> plain, negated;
    bool has_unknown = false;
    for (std::vector<std::size_t> waiting{index}; !waiting.empty();) {
        std::size_t const next = waiting.back();
        waiting.pop_back();
        if (nodes[next].kind == node.kind) {
            waiting.insert(waiting.end(), {next + 1, nodes[next].left});
            continue;
        }
        lexeme_rows operand = rows_of_subquery(nodes, next, is_in_phrase, depth + 1);
        if (operand.is_unknown()) has_unknown = true;
        else (operand.is_complement ? negated : plain).push_back(std::move(operand.keys));
    }
    if (has_unknown && (node.kind == tsquery_kind::disjunction || plain.empty())) return {};
    if (node.kind == tsquery_kind::disjunction) {
        if (negated.empty()) return {joined_lexeme_keys(key_query::kind::any_of, std::move(plain))};
        return complement_of_lexeme_rows({lexeme_difference(std::move(negated), std::move(plain))});
    }
    if (plain.empty()) return {joined_lexeme_keys(key_query::kind::any_of, std::move(negated)), true};
    key_query keys = lexeme_difference(std::move(plain), std::move(negated));
    keys.is_exact &= !has_unknown && !is_in_phrase;
    return {std::move(keys)};
}

}  // namespace

void lexeme_keys(type_id, datum vector, key_sink sink) {
    for (packed::lexeme_entry const& entry : packed::lexeme_range(vector.t)) {
        std::uint64_t weights = entry.size() == 0 ? 15 : 0;  // A word without positions matches every weight.
        for (std::size_t i = 0; i < entry.size(); ++i) weights |= 1u << entry.weight(i);
        sink(entry.word, weights);
    }
}

key_query lexeme_query(key_predicate const& predicate) {
    if (predicate.operand_type != type_id::tsquery) return key_query::everything();
    auto const nodes = packed::tsquery_nodes(predicate.operand.t);
    if (nodes.empty()) return key_query::nothing();
    lexeme_rows rows = rows_of_subquery(nodes, 0, false, 0);
    return rows.is_complement ? key_query::everything() : std::move(rows.keys);
}

void tsquery_keys(type_id, datum query, key_sink sink) {
    auto const nodes = packed::tsquery_nodes(query.t);
    if (nodes.empty()) sink("", 0);  // Every query contains the empty one.
    for (packed::tsquery_node const& node : nodes) {
        if (node.is_lexeme()) sink(node.word, 0);
    }
}

key_query tsquery_containment(key_predicate const& predicate) {
    if (predicate.operand_type != type_id::tsquery) return key_query::everything();
    std::vector<key_query> words;
    for (packed::tsquery_node const& node : packed::tsquery_nodes(predicate.operand.t)) {
        if (node.is_lexeme()) words.push_back(key_query::key(std::string(node.word)));
    }
    if (predicate.name == "@>") return words.empty() ? key_query::everything() : conjunction(std::move(words));
    words.push_back(key_query::key(""));
    return disjunction(std::move(words)).inexact();
}

}  // namespace phantomdb::search
