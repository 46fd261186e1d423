/// @file Defines the part of `plan_compiler` that avoids computing a value twice: for a repeated expression, or for a
/// repeated entry of a dictionary.
#pragma once

#include <phantomdb/exec/vector/narrow/per_entry_expression.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/exec/vector/shared_expression.hpp>
#include <phantomdb/plan/expression_facts.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec {

namespace {

/// Returns whether an expression computes all of its arguments for all of its rows.
bool is_unconditional(query::expression const& e) {
    return e.kind == query::expression_kind::call || e.kind == query::expression_kind::cast;
}

/// Returns whether two expressions are the same, except perhaps for the values of their parameters.
bool has_same_form(query::query_view const& q, node a, node b) {
    query::expression const &x = q.expressions[a], &y = q.expressions[b];
    if (x.kind != y.kind || x.type != y.type || x.flag != y.flag || x.function != y.function || x.source != y.source ||
        x.column != y.column || x.relation != none || y.relation != none)
        return false;
    if (x.kind == query::expression_kind::parameter) return true;
    if (x.kind == query::expression_kind::literal && x.detail != y.detail) {
        query::literal const &first = q.literals[x.detail], &second = q.literals[y.detail];
        if (first.null || second.null) return first.null == second.null;
        return shared_expression::is_identical(x.type.id, query::datum_of(q, first), query::datum_of(q, second));
    }
    return x.detail == y.detail && std::ranges::equal(q.list(x.arguments), q.list(y.arguments),
                                                      [&](node i, node k) { return has_same_form(q, i, k); });
}

void add_parameters_of(query::query_view const& q, node number, std::vector<shared_expression::parameter>& into) {
    query::expression const& e = q.expressions[number];
    if (e.kind == query::expression_kind::parameter) into.push_back({static_cast<std::size_t>(e.detail), e.type.id});
    for (node const argument : q.list(e.arguments)) add_parameters_of(q, argument, into);
}

/// Returns whether an expression depends on nothing but constants and one text column, whose position it sets.
bool reads_one_text_column(query::query_view const& q, node number, output_layout const& in, int& position, int depth) {
    constexpr int most_levels = 8;  // Each level of a deep expression is tried, so this keeps the time linear.
    query::expression const& e = q.expressions[number];
    if (e.kind == query::expression_kind::column) {
        int const own = in.position(e.source, e.column);
        if (own < 0 || physical_of(e.type.id) != physical::text || (position >= 0 && position != own)) return false;
        position = own;
        return true;
    }
    if (depth == most_levels || e.relation != none) return false;
    if (e.kind == query::expression_kind::call &&
        (e.function == function_id::bm25_score || signature_of(e.function).changes() != volatility::immutable))
        return false;
    return std::ranges::all_of(q.list(e.arguments), [&](node argument) {
        return reads_one_text_column(q, argument, in, position, depth + 1);
    });
}

}  // namespace

struct plan_compiler::repeated_expressions {
    std::map<node, std::shared_ptr<shared_expression::result>> results;
};

std::shared_ptr<evaluation_round> plan_compiler::with_sharing(std::span<node const> roots,
                                                              function_ref<void()> compile_roots) {
    constexpr std::size_t most_candidates = 256;
    std::vector<node> candidates;
    auto const collect = [&](auto const& self, node number) -> void {
        if (candidates.size() == most_candidates || !is_unconditional(q_.expressions[number])) return;
        candidates.push_back(number);
        for (node const argument : q_.list(q_.expressions[number].arguments)) self(self, argument);
    };
    // A side effect could change what even a stable function returns.
    for (std::size_t i = 0; i < roots.size() && !pacing_.has_side_effects(); ++i) collect(collect, roots[i]);

    std::shared_ptr<evaluation_round> round;
    repeated_expressions repeated;
    for (auto later = candidates.begin(); later != candidates.end(); ++later) {
        auto const earlier =
            std::find_if(candidates.begin(), later, [&](node other) { return has_same_form(q_, other, *later); });
        if (earlier == later || plan::uses(q_, *later).empty() || plan::calls_volatile_function(q_, *later)) continue;
        if (round == nullptr) round = std::make_shared<evaluation_round>(0);
        auto& shared = repeated.results[*earlier];
        if (shared == nullptr) shared = std::make_shared<shared_expression::result>(shared_expression::result{round});
        repeated.results[*later] = shared;
    }
    repeated_expressions* const outer = std::exchange(repeated_, round != nullptr ? &repeated : nullptr);
    compile_roots();
    repeated_ = outer;
    return round;
}

any_expression plan_compiler::expression(node number, output_layout const& in) {
    query::expression const& e = q_.expressions[number];
    if (e.arguments.count == 0 && e.relation == none) return expression_of_its_kind(number, in);

    int position = -1;
    bool const is_per_entry = expects_dictionaries_ && !pacing_.has_side_effects() &&
                              reads_one_text_column(q_, number, in, position, 0) && position >= 0;
    // The operands of both kinds are computed for other rows than the operator's, so they cannot be shared.
    repeated_expressions* const repeated = repeated_;
    if (is_per_entry || !is_unconditional(e)) repeated_ = nullptr;
    if (is_per_entry) expects_dictionaries_ = false;
    any_expression compiled_expression = expression_of_its_kind(number, in);
    repeated_ = repeated;
    if (is_per_entry) {
        expects_dictionaries_ = true;
        compiled_expression = std::make_unique<per_entry_expression>(std::move(compiled_expression),
                                                                     static_cast<std::size_t>(position), e.type);
    }
    if (repeated == nullptr || !repeated->results.contains(number)) return compiled_expression;
    std::vector<shared_expression::parameter> parameters;
    add_parameters_of(q_, number, parameters);
    return std::make_unique<shared_expression>(std::move(compiled_expression), std::move(parameters),
                                               repeated->results.at(number));
}

}  // namespace phantomdb::exec
