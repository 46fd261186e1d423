/// @file Defines the check that keeps `assign` and `erase` from changing a whole table because their conditions were left out.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/query/term.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::query {

/// Whether a query changes rows, was written with conditions, has none left and does not say `allow_all_rows`.
/// `is_given(name)` returns whether an argument has a value. Only the conditions of the outermost query count.
template <class IsGiven>
constexpr bool lost_all_conditions(array_view<term> terms, IsGiven const& is_given) {
    bool changes = false, lost_one = false;
    std::size_t at = terms.size() - 1;
    while (!starts_query(terms[at].kind)) {
        term const& verb = terms[at];
        std::size_t operands = at;  // They lie between the query so far and the verb.
        for (int i = 1; i < verb.arity; ++i) operands -= static_cast<std::size_t>(terms[operands - 1].size);
        if (verb.kind == term_kind::where && operands < at) {
            bool applies = !verb.absent;
            for (std::size_t i = operands; verb.flag && i < at; ++i)
                applies = applies && (terms[i].kind != term_kind::parameter || is_given(terms[i].text));
            if (applies) return false;
            lost_one = true;
        } else if (!verb.absent) {
            if (verb.kind == term_kind::allow_all_rows) return false;
            changes = changes || verb.kind == term_kind::assign || verb.kind == term_kind::erase;
        }
        at = operands - 1;
    }
    return changes && lost_one && terms[at].kind != term_kind::insert_into;
}

/// Throws `cardinality_violation` if the query has `lost_all_conditions`.
template <class IsGiven>
void require_some_condition(array_view<term> terms, IsGiven const& is_given) {
    if (!lost_all_conditions(terms, is_given)) return;
    throw error(errc::cardinality_violation, "the query would change all rows, because none of its conditions is given")
        .with_hint("Give an argument, or add allow_all_rows() to the query.");
}

}  // namespace phantomdb::query
