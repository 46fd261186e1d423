/// @file Defines `plan_of`, the plan the compiler made for a typed query, and what can be asserted about it.
///
///     static_assert(plan_of<find_user>.access == access::primary_equal);
///     static_assert(not scans<find_user>);
///     static_assert(must_use_index<users_of_age, "by_age">);
///
/// The planner is the one SQL has; database/typed_planner.hpp says how it is used at build time.
#pragma once

#include <phantomdb/database/column_scans.hpp>
#include <phantomdb/database/index_only_scans.hpp>
#include <phantomdb/database/table_walks.hpp>
#include <phantomdb/database/typed_planner.hpp>
#include <phantomdb/plan/narrowed_scans.hpp>
#include <phantomdb/query/given.hpp>
#include <phantomdb/query/typed_query.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb {

using plan::access;

namespace detail {

/// Plans a lowered query, which is a `lowered_value`. `HasKeys` is false for rows in memory.
template <bool HasKeys>
constexpr planned_query plan_query(auto const& lowered) {
    typed_facts facts(lowered.tables);
    if constexpr (!HasKeys) {
        for (plan::table_facts& table : facts.tables) table = {};
        facts.is_stated = true;
    }
    planned_query result = plan_complex_query(lowered.view(), facts, lowered.tables, HasKeys && lowered.is_basic,
                                              lowered.skipped_rewrites);
    result.plan = plan::narrow_full_scans(result.ir.view(), facts.tables, std::move(result.plan));
    result.plan = with_index_only_scans(result.ir.view(), lowered.tables, std::move(result.plan));
    if constexpr (HasKeys) result.plan = with_column_scans(result.ir.view(), lowered.tables, std::move(result.plan));
    return result;
}

template <auto const& Query, bool HasKeys>
struct simple_planning {
    constexpr plan::plan operator()() const {
        auto const& lowered = query::lowered<Query>;
        if (lowered.problem.size() != 0) return {};
        if constexpr (!HasKeys)
            return plan::make_plan(lowered.view(), growing_array<plan::table_facts>(lowered.tables.size()));
        typed_facts facts(lowered.tables);
        query::query_view const q = lowered.view();
        return with_index_only_scans(
            q, lowered.tables, plan::narrow_full_scans(q, facts.tables, plan_simple_query(q, facts, lowered.tables)));
    }
};

/// The result of planning once, in arrays with room to spare; see `lowered_draft`.
template <query::query_sizes Room>
struct planned_draft {
    static constexpr plan::plan_sizes plan_room{2 * Room.relations, 2 * Room.lists, Room.relations};

    query::query_sizes sizes;
    plan::plan_sizes plan_sizes;
    query::query_value<Room> ir;
    plan::plan_value<plan_room> plan;
    bool is_whole = fits(sizes, Room) && plan_sizes.nodes <= plan_room.nodes && plan_sizes.lists <= plan_room.lists;

    constexpr explicit planned_draft(planned_query const& planned)
        : sizes(sizes_of(planned.ir)),
          plan_sizes{planned.plan.nodes.size(), planned.plan.lists.size(), planned.plan.subplans.size()} {
        if (!is_whole) return;
        query::copy_query(planned.ir, sizes, ir);
        plan::detail::copy_plan(planned.plan, plan_sizes, plan);
    }
};

template <auto const& Query, bool HasKeys>
inline constexpr planned_draft<query::query_sizes{64, 512, 640, 32, 128, 48, 320, 32, 4096}> draft_of_plan(
    plan_query<HasKeys>(query::lowered<Query>));

template <auto const& Query, bool HasKeys>
inline constexpr auto rewritten_ir = [] {
    constexpr auto const& draft = draft_of_plan<Query, HasKeys>;
    query::query_value<draft.sizes> ir;
    if constexpr (draft.is_whole) query::copy_query(draft.ir, draft.sizes, ir);
    else query::copy_query(plan_query<HasKeys>(query::lowered<Query>).ir, draft.sizes, ir);
    return ir;
}();
template <auto const& Query, bool HasKeys>
inline constexpr auto rewritten_plan = [] {
    constexpr auto const& draft = draft_of_plan<Query, HasKeys>;
    plan::plan_value<draft.plan_sizes> operators;
    if constexpr (draft.is_whole) plan::detail::copy_plan(draft.plan, draft.plan_sizes, operators);
    else plan::detail::copy_plan(plan_query<HasKeys>(query::lowered<Query>).plan, draft.plan_sizes, operators);
    return operators;
}();
template <auto const& Query, bool HasKeys>
inline constexpr auto simple_plan = plan::freeze(simple_planning<Query, HasKeys>{});

/// A wrong query counts as simple, and has no operators.
template <auto const& Query>
inline constexpr bool is_simple_query =
    query::lowered<Query>.is_basic && plan::query_features(query::lowered<Query>.view()).is_simple();

/// The operators of a query, and the IR that they refer to. Its sources and parameters are those of `lowered<Query>`, and
/// the rewrites may add more.
template <auto const& Query, bool HasKeys = true, bool IsSimple = is_simple_query<Query>>
struct planned {
    static constexpr auto const& query = query::lowered_ir<Query>;
    static constexpr auto const& plan = simple_plan<Query, HasKeys>;
};
template <auto const& Query, bool HasKeys>
struct planned<Query, HasKeys, false> {
    static constexpr auto const& query = rewritten_ir<Query, HasKeys>;
    static constexpr auto const& plan = rewritten_plan<Query, HasKeys>;
};

}  // namespace detail

/// What is worth knowing of a plan at build time.
struct plan_summary {
    phantomdb::access access = phantomdb::access::absent;  ///< of the first table
    std::string_view index;                                ///< its key's name, where that was given one
    std::size_t full_scans = 0;                            ///< of stored tables, subqueries included
    std::size_t sorts = 0;
    std::size_t operators = 0;
};

namespace detail {

template <auto const& Query>
constexpr plan_summary summarize() {
    plan_summary made;
    auto const& plan = planned<Query>::plan;
    auto const& lowered = query::lowered<Query>;
    for (auto const& node : plan.nodes) {
        ++made.operators;
        if (node.kind == plan::operator_kind::sort) ++made.sorts;
        if (node.kind == plan::operator_kind::table_scan && node.access == plan::access::full) ++made.full_scans;
    }
    if (plan::node const at = plan.view().first_scan(plan.root); at != plan::none) {
        plan::plan_node const& first = plan.nodes[at];
        made.access = first.access;
        made.index = index_name(planned<Query>::query.view(), lowered.tables, first);
    }
    return made;
}

}  // namespace detail

/// The plan of a query as the compiler chose it.
template <auto const& Query>
    requires(query::compiled<Query>::width > 0 || query::compiled<Query>::changes)
inline constexpr plan_summary plan_of = detail::summarize<Query>();

namespace detail {

constexpr std::string_view uses_of_index(search_kind kind) {
    switch (kind) {
        case search_kind::inverted: return "containment, overlap and keys";
        case search_kind::trigram: return "like and ilike";
        case search_kind::text: return "matches in its own configuration";
        case search_kind::bm25: return "order_by(bm25(...)) with take and no other sort key";
        case search_kind::point: return "order_by(distance(...)) with take and no other sort key";
        case search_kind::vector: return "nearest in its own metric, with == on each member of per";
        default: return "containment and overlap";
    }
}

/// Why the plan of a query does not use an index; empty where it does.
template <auto const& Query, fixed_string Index>
constexpr wording why_not_index() {
    auto const& lowered = query::lowered<Query>;
    for (auto const& node : planned<Query>::plan.nodes) {
        if (node.index != plan::none && index_name(planned<Query>::query.view(), lowered.tables, node) == Index.view())
            return {};
    }
    for (table_shape const* table : lowered.tables) {
        for (auto const& key : table->keys) {
            if (key.name != Index.view()) continue;
            if (key.is_search()) {
                return wording("phantomdb: the plan does not use index `", Index.view(), "`, which serves ",
                               uses_of_index(key.search));
            }
            if (key.is_hashed()) {
                return wording("phantomdb: the plan does not use hash index `", Index.view(),
                               "`, which finds rows by `=` alone, not by range or order");
            }
            return wording("phantomdb: the plan does not use index `", Index.view(), "`");
        }
    }
    return wording("phantomdb: no table of the query has an index called `", Index.view(), "`");
}

}  // namespace detail

/// To be asserted: the plan of a query reads through the index of that name. A sentence says why where it does not.
template <auto const& Query, fixed_string Index>
    requires(query::compiled<Query>::width > 0 || query::compiled<Query>::changes)
inline constexpr bool must_use_index = say<make_sentence([] { return detail::why_not_index<Query, Index>(); })>::done;

/// Whether a query reads a whole table.
template <auto const& Query>
inline constexpr bool scans = plan_of<Query>.full_scans > 0;

namespace detail {

template <auto const& Query>
constexpr bool walks_table() {
    static_assert(say<query::compiled<Query>::problem>::done);
    return table_walks(planned<Query>::query.view(), planned<Query>::plan.view(), query::lowered<Query>.tables)
        .has_any();
}

/// Returns the name of a table that a subquery reads whole for each outer row, or nothing.
template <auto const& Query>
constexpr std::string_view rescanned_table() {
    if constexpr (planned<Query>::plan.subplans.size() == 0) return {};
    else
        return table_walks(planned<Query>::query.view(), planned<Query>::plan.view(), query::lowered<Query>.tables)
            .repeated();
}

}  // namespace detail

/// Whether some run of a query can read a whole table or a whole index: with all optional arguments, or with none. A walk
/// that `take` ends after its first rows does not count, nor does one of a partial index.
template <auto const& Query>
inline constexpr bool may_scan = [] {
    if constexpr (!query::detail::has_optional_parts<Query>) return detail::walks_table<Query>();
    else
        return detail::walks_table<Query>() ||
               detail::walks_table<query::detail::chosen_parts<Query, query::detail::choose_parts<Query>()>>();
}();

/// Whether a subquery reads a whole table for each row of the query around it. `run` warns of that.
template <auto const& Query>
inline constexpr bool rescans = !detail::rescanned_table<Query>().empty();

}  // namespace phantomdb
