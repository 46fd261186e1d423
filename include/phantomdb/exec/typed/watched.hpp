/// @file Defines `watched_scope`: a typed plan whose operators count, take their time, and show their rows.
///
/// exec/typed/plan.hpp knows nothing of this, so a program that watches no query compiles none of it. The overload of `make_operator` below is
/// found through the type of the context, wins for a `watched_scope`, and wraps what the plain one makes.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/operator_stopwatch.hpp>
#include <phantomdb/exec/typed/plan.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// What the operators of a watched plan report to: the innermost one that lives on their thread.
class typed_watch {
public:
    struct counts {
        std::uint64_t rows = 0, loops = 0;
        std::uint64_t unfiltered = 0;  ///< rows that a scan has read
    };
    using column_list = std::span<std::pair<node, node> const>;
    /// Gets a plan node, the (source, column) of each cell, and the cells. Returns false to end the query.
    using row_listener = function_ref<bool(node, column_list, std::span<nullable_datum const>)>;
    /// Unwinds the query when the listener wants no more.
    struct stopped {};

    /// `on_row` may be null.
    explicit typed_watch(row_listener const* on_row) : listener(on_row), outer_(std::exchange(innermost(), this)) {}
    typed_watch(typed_watch const&) = delete;
    typed_watch& operator=(typed_watch const&) = delete;
    ~typed_watch() { innermost() = outer_; }

    static typed_watch& current() { return *innermost(); }

    void begin_plan(std::size_t nodes) {
        by_node.assign(nodes, {});
        stopwatch.begin_plan(nodes);
    }

    row_listener const* listener;
    std::vector<counts> by_node;
    operator_stopwatch stopwatch;

private:
    static typed_watch*& innermost() {
        static thread_local constinit typed_watch* watch = nullptr;
        return watch;
    }

    typed_watch* outer_;
};

template <class Scope>
struct watched_scope : Scope {};

namespace detail {

template <class Scope>
inline constexpr bool is_watched = false;
template <class Scope>
inline constexpr bool is_watched<watched_scope<Scope>> = true;

/// The scan would pass on the rows that its condition drops.
template <class Scope, node N>
inline constexpr bool masks_its_scan<watched_scope<Scope>, N> = false;

template <class Scope, node N>
inline constexpr bool can_narrow<watched_scope<Scope>, N> = false;

/// The columns of a row: those of its sources, in their order. Of a row that was changed, only the new version.
template <class Scope, class Row>
struct columns_in {
    /// The relation that updates or erases; an empty one where the query only reads.
    static constexpr query::relation change = [] {
        for (query::relation const& r : Scope::query.relations) {
            if (r.kind == query::relation_kind::update || r.kind == query::relation_kind::erase) return r;
        }
        return query::relation();
    }();
    template <node S>
    static constexpr bool shows = Row::template has<S> && !(S == change.target && Row::template has<change.source>);

    static constexpr std::size_t sources = Scope::query.sources.size();
    static constexpr auto widths = []<std::size_t... S>(std::index_sequence<S...>) {
        return std::array<node, sources>{(shows<static_cast<node>(S)> ? Scope::query.sources[S].columns.count : 0)...};
    }(std::make_index_sequence<sources>{});
    static constexpr std::size_t count = [] {
        std::size_t sum = 0;
        for (node const width : widths) sum += static_cast<std::size_t>(width);
        return sum;
    }();
    static constexpr auto list = [] {
        std::array<std::pair<node, node>, count> columns{};
        std::size_t at = 0;
        for (std::size_t source = 0; source < sources; ++source) {
            for (node column = 0; column < widths[source]; ++column)
                columns[at++] = {static_cast<node>(source), column};
        }
        return columns;
    }();

    static std::array<nullable_datum, count> cells([[maybe_unused]] Row const& row) {
        return [&]<std::size_t... I>(std::index_sequence<I...>) {
            return std::array<nullable_datum, count>{shown(row.template get<list[I].first, list[I].second>())...};
        }(std::make_index_sequence<count>{});
    }
    template <class Cell>
    static nullable_datum shown([[maybe_unused]] Cell const& cell) {
        if constexpr (is_nested_cell<Cell>) return {};
        else return to_nullable_datum(cell);
    }
};

/// One run of the operator of plan node N.
template <class Scope, node N>
class watched_loop {
public:
    watched_loop() { ++counts().loops; }
    watched_loop(watched_loop const&) = delete;
    watched_loop& operator=(watched_loop const&) = delete;
    ~watched_loop() { watch_.stopwatch.switch_to(above_); }

    template <class Row, class Sink>
    flow_signal pass(Row& row, Sink& sink) {
        ++counts().rows;
        watch_.stopwatch.switch_to(above_);
        if (watch_.listener != nullptr) {
            using columns = columns_in<Scope, std::remove_const_t<Row>>;
            if (!(*watch_.listener)(N, columns::list, columns::cells(row))) throw typed_watch::stopped();
            watch_.stopwatch.skip();
        }
        flow_signal const signal = sink(row);
        watch_.stopwatch.switch_to(N);
        return signal;
    }

private:
    typed_watch::counts& counts() { return watch_.by_node[static_cast<std::size_t>(N)]; }

    typed_watch& watch_ = typed_watch::current();
    node above_ = watch_.stopwatch.switch_to(N);
};

template <class Scope, node N, class Operator>
struct watched {
    using flow = typename Operator::flow;

    Operator inner;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        watched_loop<Scope, N> loop;
        return inner.run(context, [&](auto& row) { return loop.pass(row, sink); });
    }
};

/// The condition of a scan, which counts the rows that it looks at.
template <class Scope, node N>
struct counting_condition {
    template <class Context, class Row>
    bool operator()(Context& context, Row const& row) const {
        ++typed_watch::current().by_node[static_cast<std::size_t>(N)].unfiltered;
        return typed_condition<Scope, plan_at<Scope, N>.filter>{}(context, row);
    }
};

/// The inner side of a lookup join is no operator, but is shown as one.
template <class Scope, node N>
struct typed_lookup<watched_scope<Scope>, N> {
    using row = typename typed_lookup<Scope, N>::row;

    typed_lookup<Scope, N> plain;

    /// Takes what the plain one is made of.
    typed_lookup(typename Scope::tables::reader reader, typed_bounds<Scope, N> bounds)
        : plain{std::move(reader), bounds} {}

    template <class Context, class Row>
    void prepare(Context&, Row const&) {}
    template <class Context, class Row, class F>
    void visit(Context& context, Row const& driving, F&& f) {
        watched_loop<Scope, N> loop;
        plain.visit(context, driving, [&](row const& partner) { return loop.pass(partner, f); });
    }
};

}  // namespace detail

template <class Scope, node N, bool IsBare = false, class Context>
    requires detail::is_watched<Scope>
auto make_operator(Context& context) {
    constexpr auto const& p = detail::plan_at<Scope, N>;
    if constexpr (p.kind == plan::operator_kind::table_scan && p.filter.count != 0) {
        using source = decltype(detail::make_source<Scope, N>(context));
        using scan = filter<source, detail::counting_condition<Scope, N>>;
        return detail::watched<Scope, N, scan>{scan{detail::make_source<Scope, N>(context), {}}};
    } else {
        using plain = decltype(detail::make_operator<Scope, N>(context));
        return detail::watched<Scope, N, plain>{detail::make_operator<Scope, N>(context)};
    }
}

}  // namespace phantomdb::exec
