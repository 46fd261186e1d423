/// @file Defines the options of a table that have a predicate: `check_constraint` and `partial`.
///
///     constexpr auto is_waiting = is_null(col<&job::worker>);
///     using jobs = table<"jobs", job, partial<index<"waiting", &job::id>, is_waiting>, check_constraint<"tries", few_tries>>;
#pragma once

#include <phantomdb/query/lower.hpp>
#include <phantomdb/query/predicate_type.hpp>

#include <string_view>

namespace phantomdb {

namespace query {

/// Returns the terms of `from<table> | where(predicate)`.
constexpr growing_array<term> rows_where(table_shape const& table, array_view<term> predicate) {
    growing_array<term> terms{detail::table_term(term_kind::from, table, {}, join_kind::inner)};
    terms.append(predicate);
    term filter = term_of(term_kind::where);
    filter.arity = 2;
    filter.size = static_cast<std::int32_t>(terms.size() + 1);
    terms.push_back(filter);
    return terms;
}

/// A predicate as IR. `conjuncts` are expressions over source 0.
struct lowered_predicate {
    lowered_query query;
    growing_array<node> conjuncts;

    constexpr lowered_predicate() = default;
    constexpr lowered_predicate(table_shape const& table, array_view<term> predicate) {
        growing_array<term> const terms = rows_where(table, predicate);
        query = lowering(terms).run();
        if (!query.problem.empty()) return;
        query_view const q = query.ir.view();
        for (relation const& r : q.relations) {
            if (r.kind == relation_kind::filter) conjuncts.append(q.list(r.expressions));
        }
    }
};

/// `name` is that of the constraint or the index.
constexpr wording problem_of_predicate(table_shape const& table, std::string_view name, array_view<term> predicate) {
    for (term const& part : predicate) {
        if (part.kind == term_kind::text_match)
            return wording("phantomdb: the condition of `", name, "` cannot call matches");
        if (part.kind == term_kind::parameter || part.kind == term_kind::from)
            return wording("phantomdb: the condition of `", name, "` cannot have arguments or subqueries");
    }
    lowered_predicate const lowered(table, predicate);
    if (!lowered.query.problem.empty()) return lowered.query.problem;
    for (expression const& e : lowered.query.ir.expressions) {
        if (e.kind != expression_kind::call || signature_of(e.function).changes() == volatility::immutable) continue;
        return wording("phantomdb: the condition of `", name, "` calls `", signature_of(e.function).name,
                       "`, which is not immutable");
    }
    return {};
}

}  // namespace query

namespace detail {

template <fixed_string Name, class Predicate>
struct check_constraint_option {
    static constexpr check_shape shape{Name.view(), Predicate::terms};
    static constexpr wording problem_in(table_shape const& table) {
        return query::problem_of_predicate(table, Name.view(), Predicate::terms);
    }
};

template <class Index, class Predicate>
struct partial_index_option {
    static_assert(!Index::shape.name.empty(), "phantomdb: partial takes an index or a unique_index");
    using owners = typename Index::owners;
    static constexpr key_shape restricted(key_shape key) { return key.predicate = Predicate::terms, key; }
    static constexpr key_shape shape = restricted(Index::shape);
    template <class Record>
    static constexpr key_shape shape_in = restricted(Index::template shape_in<Record>);
    static constexpr wording problem_in(table_shape const& table) {
        if (wording problem = detail::problem_of_option<Index>(table); !problem.empty()) return problem;
        return query::problem_of_predicate(table, shape.name, Predicate::terms);
    }
};

}  // namespace detail

/// Option of a table: a CHECK constraint. A row for which the constant `Condition` is false throws `check_violation`.
template <fixed_string Name, auto const& Condition>
using check_constraint = detail::check_constraint_option<Name, query::predicate_type<Condition>>;

/// Option of a table: an `index` or a `unique_index` of the rows for which the constant `Condition` holds. A query uses it
/// if its conditions include that one.
template <class Index, auto const& Condition>
using partial = detail::partial_index_option<Index, query::predicate_type<Condition>>;

}  // namespace phantomdb
