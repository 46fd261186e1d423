/// @file Defines how a typed hash join gives its keys to the column scan that feeds it.
///
/// The scan then drops rows without a partner in a loop without branches, before it decodes their other members.
#pragma once

#include <phantomdb/exec/typed/column_scan.hpp>
#include <phantomdb/exec/typed/key_reader.hpp>

#include <cstddef>
#include <type_traits>

namespace phantomdb::exec::detail {

/// It says which member of the scan below a join is the join's first key.
struct key_filter_place {
    vector_member member;
    std::size_t slot = most_key_filters;  ///< It is the number of hash joins in between.

    constexpr bool exists() const { return slot < most_key_filters; }
};

template <class Scope, node N>
constexpr key_filter_place place_of_key_filter() {
    using query::join_kind;
    constexpr auto const& join = plan_at<Scope, N>;
    bool const drops_left_rows = join.join != join_kind::full_outer &&
                                 (join.mirrored || join.join == join_kind::inner || join.join == join_kind::semi);
    if (!drops_left_rows || !has_vector_rows<Scope, join.left>()) return {};
    plan::plan_view const operators = Scope::plan.view();
    std::size_t slot = 0;
    node scan = join.left;
    for (; operators.nodes[scan].kind != plan::operator_kind::table_scan; scan = operators.nodes[scan].left)
        slot += operators.nodes[scan].kind == plan::operator_kind::hash_join ? 1 : 0;
    query::query_view const q = Scope::query.view();
    query::expression const& key = q.expressions[operators.list(join.left_keys)[0]];
    if (key.kind != query::expression_kind::column ||
        key.source != q.relations[operators.nodes[scan].relation].source ||
        physical_of(key.type.id) != physical::integer)
        return {};
    return {{static_cast<std::size_t>(key.column), key.type}, slot};
}

template <class Operator>
auto& key_filters_below(Operator& input) {
    if constexpr (requires { input.key_filters; }) return input.key_filters;
    else if constexpr (requires { input.left; }) return key_filters_below(input.left);
    else return key_filters_below(input.child);
}

/// Reads the keys of the probing side of the hash join N, which has a key filter.
template <class Scope, node N, class Reader>
struct filtering_key_reader : Reader {
    /// The join calls it before each run of `left`. Without `is_complete`, further keys have spilled.
    template <class Left, class Table>
    static void filter(Left& left, Table const& groups, bool is_complete) {
        constexpr key_filter_place place = place_of_key_filter<Scope, N>();
        integer_groups const* keys = nullptr;
        if constexpr (std::is_same_v<Table, integer_groups>) keys = &groups;
        else if constexpr (requires { groups.first; }) keys = &groups.first;
        key_filters_below(left)[place.slot] = {place.member, is_complete ? keys : nullptr};
    }
};

}  // namespace phantomdb::exec::detail
