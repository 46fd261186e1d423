/// @file Defines where the rows of a typed plan come from: tables in a store or in memory, whole, by range or by key.
#pragma once

#include <phantomdb/exec/operators/aggregate.hpp>
#include <phantomdb/exec/typed/distance_reporter.hpp>
#include <phantomdb/exec/typed/rows.hpp>
#include <phantomdb/exec/typed/stored_reader.hpp>
#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/query/value_list.hpp>

#include <algorithm>
#include <array>

namespace phantomdb::exec {

/// The tables policy of a database: every table's rows are in the store. A policy may keep some tables elsewhere:
/// `in_memory<T>` true, `rows<T>(view)` a span, and `cells<Scope, T>{&row}` an object with `get<C>()`; see database/rows.hpp.
/// `reader` reads those that are stored.
struct stored_tables {
    using reader = stored_reader;
    template <node Table>
    static constexpr bool in_memory = false;
};

namespace detail {

/// The bounds of a scan, from parameters, literals or a row that drives it.
template <class Scope, node N>
struct typed_bounds {
    static constexpr auto const& p = plan_at<Scope, N>;
    /// With `any_of`, the caller puts the current value of the list into the last place.
    std::array<nullable_datum, static_cast<std::size_t>(p.fixed_keys()) + (p.any_of == none ? 0 : 1)> equal{};

    [[no_unique_address]] std::conditional_t<plan::is_search(p.access), search_request, empty_row> search{};
    static constexpr bool none_at_all =
        p.fixed_keys() == 0 && p.any_of == none && p.lower.expression == none && p.upper.expression == none;

    template <class Context, class Row>
    scan_bounds at(Context& context, Row const& row) {
        scan_bounds made;
        with_nodes<Scope::plan, p.equal>([&]<node... E>() {
            [[maybe_unused]] std::size_t i = 0;
            ((equal[i++] = to_nullable_datum(evaluate<Scope, E>(context, row))), ...);
        });
        made.equal = equal;
        if constexpr (p.null_keys != 0) {
            static_assert(p.equal.count == 0, "plan/narrowed_scans.hpp does not combine IS NULL with equalities");
            made.null_keys = p.null_keys;
        }
        if constexpr (plan::is_search(p.access)) {
            search = {Scope::plan.view().list(p.search), &context.call};
            if constexpr (p.access == plan::access::candidates) search.feedback = &feedback_of<N>(*context.subqueries);
            made.search = &search;
        }
        if constexpr (p.lower.expression != none) {
            made.lower = to_nullable_datum(evaluate<Scope, p.lower.expression>(context, row));
            made.lower_inclusive = p.lower.inclusive;
            made.pattern = p.pattern;
        }
        if constexpr (p.upper.expression != none) {
            made.upper = to_nullable_datum(evaluate<Scope, p.upper.expression>(context, row));
            made.upper_inclusive = p.upper.inclusive;
        }
        return made;
    }
    template <class Context>
    scan_bounds evaluate_alone(Context& context) {
        return at(context, empty_row{});
    }
};

template <class Scope, node N>
struct scan_start : typed_bounds<Scope, N> {
    template <class Context>
    scan_bounds evaluate(Context& context) {
        if constexpr (typed_bounds<Scope, N>::none_at_all) return {};
        else return this->evaluate_alone(context);
    }
};

/// Calls `use` with each distinct value that the `any_of` of a scan lists for a row, until it answers stop.
template <class Scope, node N, class Context, class Row, class Use>
flow_signal for_each_listed_key(Context& context, Row const& row, Use const& use) {
    static constexpr auto const& p = plan_at<Scope, N>;
    constexpr auto listed = [] {
        return plan::listed_values(Scope::query.view(), p.any_of, relation_at<Scope, p.relation>.source);
    };
    arena memory;
    std::vector<nullable_datum> values;
    auto const add = [&]<node E>(std::integral_constant<node, E>) {
        if constexpr (Scope::query.view().is_list(E)) {
            for (datum const& value : evaluate<Scope, E>(context, row)->values()) values.emplace_back(value);
        } else {
            values.push_back(to_nullable_datum(copied(memory, evaluate<Scope, E>(context, row))));
        }
    };
    constexpr std::size_t count = listed().first.values.size();
    constexpr std::array<node, count> expressions = [=] {
        std::array<node, count> copy{};
        copy_first(listed().first.values.data(), count, copy.data());
        return copy;
    }();
    constexpr type_id type = listed().second;
    [&]<std::size_t... I>(std::index_sequence<I...>) {
        (add(std::integral_constant<node, expressions[I]>{}), ...);
    }(std::make_index_sequence<count>{});
    query::value_list const keys(type, std::move(values));
    for (datum const& key : keys.values()) {
        if (use(key) == flow_signal::stop) return flow_signal::stop;
    }
    return flow_signal::more;
}

template <class Scope, node N, class Scan>
struct scan_for_each_key {
    using flow = typename Scan::flow;

    Scan scan;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        return for_each_listed_key<Scope, N>(context, empty_row{}, [&](datum key) {
            scan.bounds.equal.back() = key;
            return scan.run(context, sink);
        });
    }
};

/// A loop over at most 2^31 rows: `loop(sink)`, on a copy of the aggregate's states where the sink lends one.
template <class Context, class Sink, class Loop>
[[gnu::always_inline]] inline flow_signal with_copied_states([[maybe_unused]] Context& context, Sink& sink,
                                                             Loop&& loop) {
    if constexpr (requires { sink.copied_states(); }) {
        auto states = sink.copied_states();
        lone_group_sink<Context, decltype(states)> into{context, states};
        flow_signal const answer = loop(into);
        states.settle();
        sink.state = states;
        return answer;
    } else {
        return loop(sink);
    }
}

/// Stored rows one by one.
template <class Scope, node Source>
struct stored_rows {
    using row_cells = stored_cells<Scope, Source>;
    using row = source_row<Source, row_cells>;
    using flow = row_flow<row>;

    template <class Context>
    static auto const& view(Context& context) {
        return context.view;
    }
    template <class Context, class Sink>
    [[gnu::always_inline]] flow_signal pass(Context& context, schema::table_layout const& layout,
                                            storage::entry_run const& rows, Sink& sink) {
        return with_copied_states(context, sink, [&](auto& into) { return each(layout, rows, into); });
    }

private:
    template <class Sink>
    [[gnu::always_inline]] static flow_signal each(schema::table_layout const& layout, storage::entry_run const& rows,
                                                   Sink& sink) {
        auto const end = rows.end();
        for (auto at = rows.begin(); at != end; ++at) {
            row unit{row_cells::of(*at, &layout)};
            if (sink(unit) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }
};

/// A scan of a table that the policy keeps in memory.
template <class Scope, node Source, node Table, class Context>
struct memory_scan {
    using cells = typename Scope::tables::template cells<Scope, Table>;
    using flow = row_flow<source_row<Source, cells>>;
    static constexpr std::size_t rows_at_once = std::size_t{1} << 20;

    template <class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        auto const rows = Scope::tables::template rows<Table>(context.view);
        for (std::size_t at = 0; at < rows.size(); at += rows_at_once) {
            auto const some = rows.subspan(at, std::min(rows_at_once, rows.size() - at));
            auto const answer = with_copied_states(context, sink, [&](auto& into) {
#pragma GCC unroll 4  // what a row costs is about what the loop does
                for (auto const& row : some) {
                    source_row<Source, cells> unit{cells{&row}};
                    if (into(unit) == flow_signal::stop) return flow_signal::stop;
                }
                return flow_signal::more;
            });
            if (answer == flow_signal::stop) return answer;
        }
        return flow_signal::more;
    }
};

/// The partner rows of an index lookup.
template <class Scope, node N>
struct typed_lookup {
    static constexpr node source = relation_at<Scope, plan_at<Scope, N>.relation>.source;
    using row = source_row<source, stored_cells<Scope, source>>;

    typename Scope::tables::reader reader;
    typed_bounds<Scope, N> bounds{};

    template <class Context, class Row>
    void prepare(Context&, Row const&) {}
    template <class Context, class Row, class F>
    void visit(Context& context, Row const& driving, F&& f) {
        if constexpr (plan_at<Scope, N>.any_of == none) {
            read(context, driving, f);
        } else {
            for_each_listed_key<Scope, N>(context, driving, [&](datum key) {
                bounds.equal.back() = key;
                return read(context, driving, f);
            });
        }
    }
    template <class Context, class Row, class F>
    flow_signal read(Context& context, Row const& driving, F& f) {
        return reader.read(context.view, bounds.at(context, driving), [&](storage::entry_run const& found) {
            context.call.check_cancelled();
            for (auto const stored : found) {
                row const partner{stored_cells<Scope, source>::of(stored, &reader.layout())};
                if (f(partner) == flow_signal::stop) return flow_signal::stop;
            }
            return flow_signal::more;
        });
    }
};

}  // namespace detail

}  // namespace phantomdb::exec
