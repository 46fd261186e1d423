/// @file Defines how `lowering` gives both sides of a set operation the same column types, by PostgreSQL's rules.
///
/// Only SQL text asks for this, with `low` 1 in the operation's term. The verbs require equal types.
#pragma once

#include <phantomdb/query/lowering.hpp>

namespace phantomdb::query {

/// Returns the term of a column of one side if it is a NULL, a string or an argument without a type; else none.
constexpr node lowering::untyped_value(node query_term, rows side, node ordinal) const {
    for (; terms_[query_term].kind != term_kind::select; query_term = children(query_term)[0]) {
        if (starts_query(terms_[query_term].kind)) return none;
    }
    node value = children(query_term)[ordinal + 1];
    if (terms_[value].kind == term_kind::named) --value;
    term const& said = terms_[value];
    if (said.kind == term_kind::parameter)
        return out_.ir.view().columns_of(side.source)[ordinal].type.id == type_id::unknown ? value : none;
    bool const is_constant = said.kind == term_kind::literal || said.kind == term_kind::null;
    return is_constant && said.type.id == type_id::unknown ? value : none;
}

/// Puts a project with casts above each side that needs one.
constexpr void lowering::unify_sides(node root, rows& left, rows& right) {
    node const width = out_.ir.sources[left.source].columns.count;
    if (width != out_.ir.sources[right.source].columns.count) return;
    growing_array<node> const queries = children(root);
    growing_array<std::string_view> const names = column_names(root);
    rows* const sides[] = {&left, &right};
    growing_array<selected_value> left_values, right_values;
    bool has_casts[2]{};
    for (node i = 0; i < width; ++i) {
        node values[2]{}, untyped[2]{};
        for (int side = 0; side < 2; ++side) {
            column const input = out_.ir.view().columns_of(sides[side]->source)[i];
            untyped[side] = trace_ == nullptr ? none : untyped_value(queries[side], *sides[side], i);
            values[side] =
                add_column(sides[side]->source, i, untyped[side] == none ? input.type : sql_type{}, input.nullable);
        }
        sql_type const common{common_type(values, "a set operation"), -1};
        for (int side = 0; side < 2; ++side) {
            if (!casts_implicitly(type_at(values[side]), common.id))
                fail("a set operation mixes ", describe(values[0]), " and ", describe(values[1]));
            if (untyped[side] != none) {
                trace_->set_types[untyped[side]] = common.id;
                if (terms_[untyped[side]].kind == term_kind::parameter)
                    coerce(lower_parameter(terms_[untyped[side]]), common);
            }
            has_casts[side] = has_casts[side] || type_at(values[side]) != common.id;
            (side == 0 ? left_values : right_values).push_back({coerce(values[side], common), none, names[i]});
        }
    }
    if (has_casts[0]) left = lower_select(left.relation, left_values);
    if (has_casts[1]) right = lower_select(right.relation, right_values);
}

}  // namespace phantomdb::query

// The members of `lowering` that this header uses are defined there.
#include <phantomdb/query/lower.hpp>
