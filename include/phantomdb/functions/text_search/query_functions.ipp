/// @file Registers the operators and functions of tsquery, including matching and ranking.
#pragma once

#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/functions/text_search/calls.hpp>
#include <phantomdb/functions/text_search/ranking.hpp>
#include <phantomdb/functions/text_search/rewriting.hpp>

#include <set>

namespace phantomdb::packed {

namespace {

/// An empty operand drops out, and the operator with it.
std::string combined_tsquery(call in, tsquery_kind kind) {
    std::vector<tsquery_node> nodes{{.kind = kind, .distance = phrase_distance(in.size() > 2 ? in.integer(2) : 1)}};
    std::size_t const last = kind == tsquery_kind::negation ? 0 : 1;
    for (std::size_t i = last + 1; i-- > 0;) {
        auto const operand = tsquery_nodes(in.bytes(i));
        if (operand.empty()) return std::string(in.bytes(last - i));
        nodes.insert(nodes.end(), operand.begin(), operand.end());
    }
    return tsquery_of(nodes);
}

std::set<std::string_view> words_of_tsquery(std::string_view query) {
    std::set<std::string_view> words;
    for (tsquery_node const& node : tsquery_nodes(query)) {
        if (node.is_lexeme()) words.insert(node.word);
    }
    return words;
}

/// Returns the query without its negations and what they make useless to an index, or "T" if nothing remains.
std::string indexable_tsquery_text(std::string_view query) {
    auto const nodes = tsquery_nodes(query);
    if (nodes.empty()) return {};
    std::vector<bool> narrows(nodes.size());
    for (std::size_t i = nodes.size(); i-- > 0;) {
        if (!nodes[i].is_binary()) narrows[i] = nodes[i].is_lexeme();
        else if (nodes[i].kind == tsquery_kind::disjunction) narrows[i] = narrows[i + 1] && narrows[nodes[i].left];
        else narrows[i] = narrows[i + 1] || narrows[nodes[i].left];
    }
    std::vector<tsquery_node> rest;
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        tsquery_node const& node = nodes[i];
        if (!narrows[i] && !node.is_lexeme()) narrows[i + 1] = false;
        if (!narrows[i] && node.is_binary()) narrows[node.left] = false;
        if (narrows[i] && (node.is_lexeme() || (narrows[i + 1] && narrows[node.left]))) rest.push_back(node);
    }
    return rest.empty() ? "T" : to_text({type_id::tsquery}, datum{std::string_view(tsquery_of(rest))});
}

std::string rewritten_by_rule(call in) {
    if (leading_count(in.bytes(1)) == 0) return std::string(in.bytes(0));
    text_search::query_rewriter query(in.bytes(0));
    query.apply(in.bytes(1), in.bytes(2));
    return query.finish();
}

std::string rewritten_by_table(call in) {
    if (leading_count(in.bytes(0)) == 0) return std::string(in.bytes(0));
    text_search::query_rewriter query(in.bytes(0));
    auto const apply = [&](std::span<nullable_datum const> rule) {
        if (rule[0].null || rule[1].null) return;
        query.apply(rule[0].value.t, rule[1].value.t);
        query.normalize();
    };
    if (!text_search::session_of(in).query_rows(in.bytes(1), std::array{type_id::tsquery, type_id::tsquery}, apply))
        throw error(errc::invalid_parameter_value, "ts_rewrite query must return two tsquery columns");
    return query.finish();
}

void read_rank_weights(array_value const& array, std::array<float, 4>& weights) {
    if (array.dimensions() != 1) throw error(errc::array_subscript_error, "array of weight must be one-dimensional");
    if (array.size() < weights.size()) throw error(errc::array_subscript_error, "array of weight is too short");
    if (array.has_nulls()) throw error(errc::null_value_not_allowed, "array of weight must not contain nulls");
    for (std::size_t i = 0; i < weights.size(); ++i) {
        double const weight = array[i].value.d;
        if (weight > 1) throw error(errc::invalid_parameter_value, "weight out of range");
        if (weight >= 0) weights[i] = static_cast<float>(weight);
    }
}

/// `First` is the index of the vector, which follows the weights if there are any.
template <auto Rank, std::size_t First>
struct rank_call {
    double operator()(call in) const {
        text_search::rank_options options;
        if (First > 0) read_rank_weights(array_value(in.bytes(0)), options.weights);
        if (in.size() > First + 2) options.normalization = in.integer(First + 2);
        return Rank(in.bytes(First), in.bytes(First + 1), options);
    }
};

template <auto Rank>
void add_rank_function(registry& all, std::string_view name) {
    constexpr type_id vector = type_id::tsvector, query = type_id::tsquery, real = type_id::float4;
    all.add(name, {vector, query}, real, rank_call<Rank, 0>());
    all.add(name, {vector, query, type_id::int4}, real, rank_call<Rank, 0>());
    all.add(name, {array_of(real), vector, query}, real, rank_call<Rank, 1>());
    all.add(name, {array_of(real), vector, query, type_id::int4}, real, rank_call<Rank, 1>());
}

}  // namespace

void add_tsquery(registry& all) {
    constexpr type_id query = type_id::tsquery, boolean = type_id::boolean;
    text_search::add_named_comparisons<query>(all, {"= tsquery_eq", "<> tsquery_ne", "< tsquery_lt", "> tsquery_gt",
                                                    "<= tsquery_le", ">= tsquery_ge", "tsquery_cmp"});
    all.add("&& tsquery_and", {query, query}, query,
            [](call in) { return combined_tsquery(in, tsquery_kind::conjunction); });
    all.add("|| tsquery_or", {query, query}, query,
            [](call in) { return combined_tsquery(in, tsquery_kind::disjunction); });
    all.add("!! tsquery_not", {query}, query, [](call in) { return combined_tsquery(in, tsquery_kind::negation); });
    auto const phrase = [](call in) { return combined_tsquery(in, tsquery_kind::phrase); };
    all.add("<-> tsquery_phrase", {query, query}, query, phrase);
    all.add("tsquery_phrase", {query, query, type_id::int4}, query, phrase);
    all.add_pair("@> tsq_mcontains", "<@ tsq_mcontained", query, query, boolean, [](call in) {
        return std::ranges::includes(words_of_tsquery(in.bytes(0)), words_of_tsquery(in.bytes(1)));
    });
    all.add("numnode", {query}, type_id::int4, [](call in) { return std::int64_t{leading_count(in.bytes(0))}; });
    all.add("querytree", {query}, type_id::text, [](call in) { return indexable_tsquery_text(in.bytes(0)); });
    all.add("ts_rewrite", {query, query, query}, query, [](call in) { return rewritten_by_rule(in); });
    all.add<function_signature::volatile_>("ts_rewrite", {query, type_id::text}, query,
                                           [](call in) { return rewritten_by_table(in); });
    all.add_pair("@@ @@@ ts_match_vq", "@@ @@@ ts_match_qv", type_id::tsvector, query, boolean,
                 [](call in) { return text_search::matches(in.bytes(0), in.bytes(1)); });
    add_rank_function<text_search::frequency_rank>(all, "ts_rank");
    add_rank_function<text_search::cover_density_rank>(all, "ts_rank_cd");
}

}  // namespace phantomdb::packed
