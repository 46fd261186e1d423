/// @file Defines `plan`: the chosen operators as a value.
///
/// A plan is a tree in one array, over the expressions of the query it was made for. It names expressions by index and
/// adds none, so a plan frozen at build time and a plan made at run time look alike to whoever instantiates operators.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/pattern_kind.hpp>

#include <array>
#include <bit>
#include <cstdint>

namespace phantomdb::plan {

using query::node;
using query::none;
using query::slice;

enum class operator_kind : std::uint8_t {
    one_row,
    table_scan,  ///< `access`, `index`, `equal`, `lower`, `upper`; `filter` on what comes out
    values,
    function_scan,
    filter,  ///< `filter`
    project,
    hash_join,    ///< build on `right`: `left_keys` = `right_keys`; `filter`: the rest of the join condition
    loop_join,    ///< `right` is run once and kept; `filter`: the join condition
    lookup_join,  ///< `right` is a table_scan whose bounds refer to the left row; `filter`: the rest
    apply_join,  ///< `right`, the plan of `relation`, is run anew for each left row (lateral); `filter`: the join condition
    aggregate,
    window,
    sort,  ///< keeps only the first `bound` rows where given
    limit,
    distinct,  ///< by `left_keys` where there are any
    set_operation,
    common,
    recursive,
    working,
    lock_rows,
    insert,
    update,
    erase,
};

/// How a table_scan reaches its rows.
enum class access : std::uint8_t {
    absent,         ///< no table
    full,           ///< every row, in key order
    primary_equal,  ///< one row by its whole primary key
    primary_range,  ///< a run of the primary key: equal on a prefix, perhaps bounded on the next column
    index_equal,    ///< at most one row by the whole key of a unique index
    index_range,    ///< a run of an index
    // Through a path index, with bounds that any value or element at a path may meet.
    path_range,
    ordered_path_range,  ///< in the order of the index's columns behind the equal prefix
    path_list,           ///< the last of the equal prefix is a JSON array of alternatives
    // Through a GIN, GiST or BM25 index. `plan_node::search` has the predicates, and `equal` their operands.
    inverted,
    nearest,  ///< The rows come in ascending order of a distance, which is the first step.
    /// A vector index returns the rows that may be nearest, in no order. Its predicates remain filters: plan/guided_scan.hpp.
    candidates,
};

/// Whether an `exec::index_method` runs the scan.
constexpr bool uses_method(access kind) { return kind >= access::path_range; }
constexpr bool is_search(access kind) { return kind >= access::inverted; }
constexpr bool enters_arrays(access kind) { return uses_method(kind) && !is_search(kind); }

/// A bound on the key column after the equal prefix.
struct key_bound {
    node expression = none;
    bool inclusive = false;
    friend constexpr bool operator==(key_bound const&, key_bound const&) = default;
};

struct plan_node {
    operator_kind kind = operator_kind::one_row;
    plan::access access = plan::access::absent;
    bool reverse = false;      ///< table_scan: from the last key to the first
    bool skips_nulls = false;  ///< table_scan: leaves out keys that have null in the column after `equal`
    bool mirrored = false;     ///< hash_join: the outer, semi or anti join keeps rows of `right`, the hashed side
    query::join_kind join = query::join_kind::inner;
    bool is_index_only = false;                   ///< table_scan: It fetches no rows, and returns only `read_columns`.
    pattern_kind pattern = pattern_kind::absent;  ///< table_scan: `lower` is a pattern, whose prefix gives both bounds.
    node relation = none;                         ///< the relation of the query this node stands for
    node left = none, right = none;               ///< plan nodes
    node index = none;                            ///< table_scan: ordinal in `table_facts::indexes`
    slice filter{};                               ///< into `lists`: conjuncts
    slice equal{};                                ///< into `lists`: one expression per key column of the prefix
    slice search{};                               ///< into `lists`: plan/search_steps.hpp
    key_bound lower{}, upper{};
    /// table_scan: a conjunct that says which values the key column after the prefix may have (`as_alternatives`); the index is read for
    /// each of them. There are no other bounds then.
    node any_of = none;
    /// table_scan: A bit marks each key column of the prefix that IS NULL. `equal` has no expression for these.
    std::uint32_t null_keys = 0;
    slice read_columns{};  ///< into `lists`: rising ordinals
    /// Into `lists`. The input of a sort or an aggregate comes in the order of its `left_keys`.
    slice left_keys{}, right_keys{};
    node bound = none, bound_offset = none;  ///< sort: LIMIT and OFFSET expressions above it
    std::int64_t rows = 0;                   ///< estimate
    std::int64_t cost = 0;                   ///< estimate: nanoseconds; row visits in a plan made by rule
    std::int64_t startup = 0;                ///< the part of `cost` before the first row
    friend constexpr bool operator==(plan_node const&, plan_node const&) = default;

    /// Returns whether a scan reads vectors instead of rows: those of a columnar index, or in a typed plan also those of a
    /// columnar table.
    constexpr bool reads_columns() const {
        return is_index_only && (access == plan::access::full || access == plan::access::primary_range);
    }
    constexpr node fixed_keys() const { return equal.count + std::popcount(null_keys); }
    constexpr bool is_null_key(std::size_t position) const { return position < 32 && (null_keys >> position & 1) != 0; }
};

/// The plan of a subquery expression or of a shared `common` relation.
struct subplan {
    node relation = none;
    node root = none;
    friend constexpr bool operator==(subplan const&, subplan const&) = default;
};

/// A plan wherever its arrays live.
struct plan_view {
    array_view<plan_node> nodes;
    array_view<node> lists;
    array_view<subplan> subplans;
    node root = none;

    constexpr array_view<node> list(slice s) const { return lists.subspan(s.first, s.count); }
    /// The plan of relation `wanted`, or none.
    constexpr node subplan_of(node wanted) const {
        for (subplan const& s : subplans) {
            if (s.relation == wanted) return s.root;
        }
        return none;
    }
    /// The leftmost table scan below `from`, or none: what "the access path of a query" means for a query of one table.
    constexpr node first_scan(node from) const {
        while (from != none && nodes[from].kind != operator_kind::table_scan) from = nodes[from].left;
        return from;
    }
};

/// A plan under construction, and the form of run-time plans. Usable in constant expressions.
struct plan {
    growing_array<plan_node> nodes;
    growing_array<node> lists;
    growing_array<subplan> subplans;
    node root = none;

    constexpr plan_view view() const { return {nodes, lists, subplans, root}; }
    constexpr slice add_list(growing_array<node> const& items) {
        slice made{static_cast<node>(lists.size()), static_cast<node>(items.size())};
        lists.append(items);
        return made;
    }
    constexpr node add(plan_node const& made) { return nodes.push_back(made), static_cast<node>(nodes.size() - 1); }
};

struct plan_sizes {
    std::size_t nodes = 0, lists = 0, subplans = 0;
};

/// A finished plan as a structural value.
template <plan_sizes Sizes>
struct plan_value {
    std::array<plan_node, Sizes.nodes> nodes{};
    std::array<node, Sizes.lists> lists{};
    std::array<subplan, Sizes.subplans> subplans{};
    node root = none;

    constexpr plan_view view() const { return {nodes, lists, subplans, root}; }
};

namespace detail {

template <class From, class To>
constexpr void copy_plan(From const& from, plan_sizes sizes, To& to) {
    copy_first(from.nodes.data(), sizes.nodes, to.nodes.data());
    copy_first(from.lists.data(), sizes.lists, to.lists.data());
    copy_first(from.subplans.data(), sizes.subplans, to.subplans.data());
    to.root = from.root;
}

/// The sizes of a plan, and the plan itself where it fits: most queries are planned once only.
struct plan_draft {
    static constexpr plan_sizes room{16, 48, 4};

    plan_sizes sizes;
    bool is_whole = sizes.nodes <= room.nodes && sizes.lists <= room.lists && sizes.subplans <= room.subplans;
    plan_value<room> value;

    constexpr explicit plan_draft(plan const& made)
        : sizes{made.nodes.size(), made.lists.size(), made.subplans.size()} {
        if (is_whole) copy_plan(made, sizes, value);
    }
};

template <class Build>
inline constexpr plan_draft draft_of(Build{}());

}  // namespace detail

/// Turns what `Build{}()` returns (a `plan`) into a `plan_value` inside the compiler.
template <class Build>
consteval auto freeze(Build) {
    constexpr plan_sizes sizes = detail::draft_of<Build>.sizes;
    plan_value<sizes> frozen;
    if constexpr (detail::draft_of<Build>.is_whole) detail::copy_plan(detail::draft_of<Build>.value, sizes, frozen);
    else detail::copy_plan(Build{}(), sizes, frozen);
    return frozen;
}

}  // namespace phantomdb::plan
