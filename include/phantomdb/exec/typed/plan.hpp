/// @file Defines `typed_plan`: turns a frozen plan into a tree of operator templates that the compiler fuses.
///
///     struct scope { static constexpr auto const& query = …; static constexpr auto const& plan = …; using tables = stored_tables; };
///     typed_plan<scope>::run(context, [](auto const& row) { use(row.template get<0>()); return flow_signal::more; });
///
/// The same operators run SQL (exec/vector/plan_compiler.hpp); here their parts are expressions the compiler can see through.
#pragma once

#include <phantomdb/exec/operators/aggregate.hpp>
#include <phantomdb/exec/operators/filter.hpp>
#include <phantomdb/exec/operators/hash_join.hpp>
#include <phantomdb/exec/operators/limit.hpp>
#include <phantomdb/exec/operators/lookup_join.hpp>
#include <phantomdb/exec/operators/loop_join.hpp>
#include <phantomdb/exec/operators/project.hpp>
#include <phantomdb/exec/operators/table_scan.hpp>
#include <phantomdb/exec/typed/aggregates.hpp>
#include <phantomdb/exec/typed/change.hpp>
#include <phantomdb/exec/typed/column_scan.hpp>
#include <phantomdb/exec/typed/derived_tables.hpp>
#include <phantomdb/exec/typed/distinct.hpp>
#include <phantomdb/exec/typed/expression.hpp>
#include <phantomdb/exec/typed/flagging_joiner.hpp>
#include <phantomdb/exec/typed/key_filters.hpp>
#include <phantomdb/exec/typed/key_reader.hpp>
#include <phantomdb/exec/typed/narrowing.hpp>
#include <phantomdb/exec/typed/rows.hpp>
#include <phantomdb/exec/typed/scan.hpp>
#include <phantomdb/exec/typed/sort.hpp>
#include <phantomdb/exec/typed/subquery.hpp>
#include <phantomdb/exec/typed/window.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/guided_scan.hpp>

#include <type_traits>
#include <utility>
#include <vector>

namespace phantomdb::exec {

namespace detail {

/// SELECT without FROM.
struct typed_one_row {
    using flow = row_flow<empty_row>;
    template <class Context, class Sink>
    flow_signal run(Context&, Sink&& sink) {
        empty_row unit;
        return sink(unit);
    }
};

/// The values of a list, as rows of one column.
template <class Scope, node R>
struct typed_list_rows {
    static constexpr auto const& r = relation_at<Scope, R>;
    static constexpr node list = Scope::query.lists[static_cast<std::size_t>(r.expressions.first)];
    using value = physical_type<expression_at<Scope, list>.type.id>;
    using flow = row_flow<source_row<r.source, tuple_cells<value>>>;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        for (datum const& one : evaluate<Scope, list>(context, empty_row{})->values()) {
            typename flow::row unit{{{detail::unpack<value>(one)}}};
            if (sink(unit) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }
};

/// A row count: LIMIT, OFFSET. Negative: none.
template <class Scope, node E, bool Offset>
struct typed_count {
    template <class Context>
    std::int64_t count(Context& context) const {
        if constexpr (E == none) {
            return -1;
        } else {
            auto v = evaluate<Scope, E>(context, empty_row{});
            if (missing(v)) return -1;
            if (plain(v) < 0) {
                if constexpr (Offset) raise(errc::invalid_offset, "OFFSET must not be negative");
                else raise(errc::invalid_limit, "LIMIT must not be negative");
            }
            return static_cast<std::int64_t>(plain(v));
        }
    }
};
template <class Scope, node Limit, node Offset>
struct typed_bound {
    template <class Context>
    std::int64_t count(Context& context) const {
        std::int64_t most = typed_count<Scope, Limit, false>{}.count(context);
        std::int64_t skipped = typed_count<Scope, Offset, true>{}.count(context);
        std::int64_t sum;
        if (most < 0 || skipped < 0) return most;
        return __builtin_add_overflow(most, skipped, &sum) ? -1 : sum;
    }
};

template <class Scope, node N>
[[gnu::always_inline]] inline typename Scope::tables::reader make_reader(schema::table_layout const& layout) {
    constexpr auto const& p = plan_at<Scope, N>;
    if constexpr (p.is_index_only && !p.reads_columns() && can_narrow<Scope, N>)
        return {layout, p.access, p.index, p.reverse, Scope::plan.view().list(p.read_columns)};
    else return {layout, p.access, p.index, p.reverse, wanted_by<Scope, N>};
}

/// A table scan without its filter.
template <class Scope, node N, class Context>
auto make_source(Context& context) {
    constexpr auto const& p = plan_at<Scope, N>;
    constexpr auto const& r = relation_at<Scope, p.relation>;
    if constexpr (Scope::tables::template in_memory<r.table>) {
        static_cast<void>(context);
        return memory_scan<Scope, r.source, r.table, Context>{};
    } else {
        using reader = typename Scope::tables::reader;
        using scan = table_scan<reader, scan_start<Scope, N>, stored_rows<Scope, r.source>>;
        schema::table_layout const& layout = *context.layouts[static_cast<std::size_t>(r.table)];
        if constexpr (p.any_of == none) return scan{make_reader<Scope, N>(layout), {}, {}};
        else return scan_for_each_key<Scope, N, scan>{{make_reader<Scope, N>(layout), {}, {}}};
    }
}

/// Whether an aggregate without keys takes over the condition of the scan below it: then a row costs the same whether it is
/// kept or not, where a branch that goes either way costs as much as ten rows.
template <class Scope, node N>
inline constexpr bool masks_its_scan = [] {
    constexpr auto const& p = plan_at<Scope, N>;
    constexpr auto const& child = plan_at<Scope, p.left>;
    if constexpr (child.kind != plan::operator_kind::table_scan || (child.filter.count == 0 && !child.reads_columns()))
        return false;
    else if constexpr (relation_at<Scope, p.relation>.expressions.count != 0) return false;
    else return masks_all<Scope, p.relation>;
}();

template <class Scope, node N, class Context>
auto make_join(Context& context) {
    static constexpr auto const& p = plan_at<Scope, N>;
    constexpr bool narrows = can_narrow<Scope, p.right>;
    auto const build_side = [&] {
        if constexpr (narrows)
            return narrowing<Scope, operator_of<Scope, p.right, Context>>{make_operator<Scope, p.right>(context)};
        else return make_operator<Scope, p.right>(context);
    };
    using left = operator_of<Scope, p.left, Context>;
    using right = decltype(build_side());
    using left_row = typename left::flow::row;
    using right_row = typename right::flow::row;
    using condition = typed_condition<Scope, p.filter>;
    constexpr bool keeps_right = p.mirrored || p.join == query::join_kind::full_outer;
    using pairs = std::conditional_t<keeps_right, flagging_joiners<p.join, left_row, right_row, condition>,
                                     row_joiners<p.join, left_row, right_row, condition>>;
    using rows = typename row_flow<right_row>::row_stores;
    if constexpr (p.kind == plan::operator_kind::loop_join) {
        return loop_join<left, right, rows, pairs>{
            make_operator<Scope, p.left>(context), build_side(), {}, {}, keeps_right};
    } else {
        auto left_keys = with_nodes<Scope::plan, p.left_keys>(
            []<node... E>() { return typed_key_reader<Scope, Context, left_row, E...>{}; });
        auto right_keys = with_nodes<Scope::plan, p.right_keys>(
            []<node... E>() { return typed_key_reader<Scope, Context, right_row, E...>{}; });
        using probe_reader = join_key_reader<decltype(left_keys), decltype(right_keys)>;
        // A scan tests for cancellation once per batch. Other inputs can produce any number of rows without a test.
        using checked_reader = std::conditional_t<plan_at<Scope, p.left>.kind == plan::operator_kind::table_scan,
                                                  probe_reader, cancellable_key_reader<probe_reader>>;
        using left_reader = std::conditional_t<place_of_key_filter<Scope, N>().exists(),
                                               filtering_key_reader<Scope, N, checked_reader>, checked_reader>;
        using right_reader = build_key_reader<join_key_reader<decltype(right_keys), decltype(left_keys)>>;
        return hash_join<left, right, left_reader, right_reader, rows, pairs,
                         typename indexed_partners<right_row>::recipe>{
            make_operator<Scope, p.left>(context), build_side(), {}, {}, {}, {}, keeps_right};
    }
}

/// Builds the operator of plan node N, each below in its place: nothing is moved, so the compiler makes no constructors for that.
/// With `IsBare`, rows that refer to vectors are passed on as they are.
template <class Scope, node N, bool IsBare, class Context>
auto make_operator(Context& context) {
    using plan::operator_kind;
    static constexpr auto const& p = plan_at<Scope, N>;
    if constexpr (!IsBare && must_copy_vector_rows<Scope, N>()) {
        using bare = decltype(make_operator<Scope, N, true>(context));
        return narrowing<Scope, bare>{make_operator<Scope, N, true>(context)};
    } else if constexpr (p.kind == operator_kind::table_scan) {
        if constexpr (is_column_scan<Scope, N>()) {
            return column_scan<Scope, N>{
                context.layouts[static_cast<std::size_t>(relation_at<Scope, p.relation>.table)]};
        } else if constexpr (p.filter.count == 0) {
            return make_source<Scope, N>(context);
        } else {
            using source = decltype(make_source<Scope, N>(context));
            return filter<source, typed_condition<Scope, p.filter>>{make_source<Scope, N>(context), {}};
        }
    } else if constexpr (p.kind == operator_kind::filter) {
        using child = operator_of<Scope, p.left, Context>;
        return filter<child, typed_condition<Scope, p.filter>>{make_operator<Scope, p.left>(context), {}};
    } else if constexpr (p.kind == operator_kind::project) {
        constexpr auto const& r = relation_at<Scope, p.relation>;
        using child = operator_of<Scope, p.left, Context>;
        using columns = typed_projection<Scope, r.source, r.expressions, Context>;
        return project<child, columns>{make_operator<Scope, p.left>(context), {}};
    } else if constexpr (p.kind == operator_kind::lookup_join) {
        using left = operator_of<Scope, p.left, Context>;
        constexpr auto const& inner = plan_at<Scope, p.right>;
        constexpr auto const& r = relation_at<Scope, inner.relation>;
        using lookup = typed_lookup<Scope, p.right>;
        using pairs = row_joiners<p.join, typename left::flow::row, typename lookup::row,
                                  typed_conditions<Scope, inner.filter, p.filter>>;
        return lookup_join<left, lookup, pairs>{
            make_operator<Scope, p.left>(context),
            lookup{make_reader<Scope, p.right>(*context.layouts[static_cast<std::size_t>(r.table)]), {}},
            {}};
    } else if constexpr (p.kind == operator_kind::hash_join || p.kind == operator_kind::loop_join) {
        return make_join<Scope, N>(context);
    } else if constexpr (p.kind == operator_kind::aggregate) {
        constexpr auto const& r = relation_at<Scope, p.relation>;
        constexpr bool masks = masks_its_scan<Scope, N>;
        // A scan of columns keeps its filter. The aggregate then has an empty mask, and still keeps its sums in registers.
        constexpr bool takes_filter = masks && !is_column_scan<Scope, p.left>();
        auto const below = [&] {
            if constexpr (takes_filter) return make_source<Scope, p.left>(context);
            else return make_operator<Scope, p.left>(context);
        };
        using child = decltype(below());
        using row = typename child::flow::row;
        using mask =
            std::conditional_t<masks, typed_condition<Scope, takes_filter ? plan_at<Scope, p.left>.filter : slice{}>,
                               void>;
        auto keys = with_nodes<Scope::query, r.expressions>([]<node... E>() {
            if constexpr (sizeof...(E) == 0) return no_keys<Context, row>{};
            else return typed_key_reader<Scope, Context, row, E...>{};
        });
        using states = typed_aggregates<Scope, p.relation, Context, row, decltype(keys), mask>;
        using emitters = typename row_flow<typename states::row>::emitters;
        // The key of a deferred row is evaluated twice.
        constexpr bool defers = with_nodes<Scope::query, r.expressions>(
            []<node... E>() { return sizeof...(E) != 0 && !(plan::is_volatile(Scope::query.view(), E) || ...); });
        using deferred = std::conditional_t<defers, deferred_groups<row>, no_overflow>;
        return hash_aggregate<child, decltype(keys), states, emitters, deferred>{below(), {}, {}, {}};
    } else if constexpr (p.kind == operator_kind::sort) {
        constexpr auto const& r = relation_at<Scope, p.relation>;
        using child = operator_of<Scope, p.left, Context>;
        using bound = typed_bound<Scope, p.bound, p.bound_offset>;
        constexpr node scan = plan::guided_scan(Scope::query.view(), Scope::plan.view(), p);
        if constexpr (scan == none) {
            return sort<child, typed_order<Scope, r.sort>, bound>{make_operator<Scope, p.left>(context), {}, {}};
        } else {
            using reporter =
                typed_distance_reporter<Scope, scan, Scope::query.view().keys(r.sort)[0].expression, child, bound>;
            return sort<reporter, typed_order<Scope, r.sort>, bound>{{make_operator<Scope, p.left>(context)}, {}, {}};
        }
    } else if constexpr (p.kind == operator_kind::limit) {
        constexpr auto const& r = relation_at<Scope, p.relation>;
        using child = operator_of<Scope, p.left, Context>;
        return limit<child, typed_count<Scope, r.offset, true>, typed_count<Scope, r.limit, false>>{
            make_operator<Scope, p.left>(context), {}, {}};
    } else if constexpr (p.kind == operator_kind::distinct && p.left_keys.count != 0) {
        using child = operator_of<Scope, p.left, Context>;
        auto keys = with_nodes<Scope::plan, p.left_keys>(
            []<node... E>() { return typed_key_reader<Scope, Context, typename child::flow::row, E...>{}; });
        return distinct<child, decltype(keys)>{make_operator<Scope, p.left>(context), {}};
    } else if constexpr (p.kind == operator_kind::distinct) {
        constexpr auto const& r = relation_at<Scope, p.relation>;
        using child = operator_of<Scope, p.left, Context>;
        using row = typename child::flow::row;
        if constexpr (r.expressions.count != 0) {
            auto keys = with_nodes<Scope::query, r.expressions>(
                []<node... E>() { return typed_key_reader<Scope, Context, row, E...>{}; });
            return distinct<child, decltype(keys)>{make_operator<Scope, p.left>(context), {}};
        } else {
            constexpr node source = relation_at<Scope, r.left>.source;
            constexpr auto width =
                static_cast<std::size_t>(Scope::query.sources[static_cast<std::size_t>(source)].columns.count);
            using keys = whole_row_key<Scope, source, width, Context, row>;
            return distinct<child, keys>{make_operator<Scope, p.left>(context), {}};
        }
    } else if constexpr (p.kind == operator_kind::values) {
        if constexpr (relation_at<Scope, p.relation>.width == 0) return typed_objects<Scope, p.relation>{};
        else return typed_list_rows<Scope, p.relation>{};
    } else if constexpr (p.kind == operator_kind::window) {
        return typed_window<Scope, p.relation, Context, operator_of<Scope, p.left, Context>>{
            make_operator<Scope, p.left>(context)};
    } else if constexpr (p.kind == operator_kind::set_operation || p.kind == operator_kind::recursive) {
        using left = operator_of<Scope, p.left, Context>;
        using right = operator_of<Scope, p.right, Context>;
        using both =
            std::conditional_t<p.kind == operator_kind::recursive, typed_recursion<Scope, p.relation, left, right>,
                               typed_set_operation<Scope, p.relation, left, right>>;
        return both{make_operator<Scope, p.left>(context), make_operator<Scope, p.right>(context)};
    } else if constexpr (p.kind == operator_kind::working) {
        return typed_working_rows<Scope, p.relation>{};
    } else if constexpr (p.kind == operator_kind::common) {
        return typed_common_rows<Scope, p.relation>{};
    } else if constexpr (p.kind == operator_kind::lock_rows) {
        return typed_lock<Scope, p.relation, operator_of<Scope, p.left, Context>>{
            make_operator<Scope, p.left>(context)};
    } else if constexpr (p.kind == operator_kind::insert) {
        return typed_insert<Scope, p.relation, operator_of<Scope, p.left, Context>>{
            make_operator<Scope, p.left>(context)};
    } else if constexpr (p.kind == operator_kind::update || p.kind == operator_kind::erase) {
        using child = operator_of<Scope, p.left, Context>;
        return typed_change<Scope, p.relation, child>{make_operator<Scope, p.left>(context)};
    } else {
        static_assert(p.kind == operator_kind::one_row, "phantomdb: this operator is not typed");
        return typed_one_row{};
    }
}

}  // namespace detail

/// Runs a scope's plan. `sink(row)` gets rows with `row.template get<source, column>()`.
template <class Scope>
struct typed_plan {
    template <class Context, class Sink>
    static flow_signal run(Context& context, Sink&& sink) {
        using detail::make_operator;
        auto root = make_operator<Scope, Scope::plan.root>(context);
        return root.run(context, sink);
    }
};

}  // namespace phantomdb::exec
