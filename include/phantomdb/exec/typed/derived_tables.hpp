/// @file Defines the typed operators that combine or keep whole queries: set operations, recursion, and CTEs with several readers.
#pragma once

#include <phantomdb/exec/typed/key_reader.hpp>
#include <phantomdb/exec/typed/subquery.hpp>

#include <cstddef>
#include <cstdint>
#include <tuple>
#include <type_traits>
#include <utility>

namespace phantomdb::exec::detail {

/// The columns of a source as one tuple, whatever operator has computed them.
template <class Scope, node Source>
struct derived_columns {
    static constexpr array_view<query::column> columns = Scope::query.view().columns_of(Source);
    using ordinals = std::make_index_sequence<columns.size()>;
    template <std::size_t I>
    using cell = std::conditional_t<columns[I].nullable, nullable<physical_type<columns[I].type.id>>,
                                    physical_type<columns[I].type.id>>;
    template <std::size_t... I>
    static auto cells_of(std::index_sequence<I...>) -> tuple_cells<cell<I>...>;

    using cells = decltype(cells_of(ordinals{}));
    using values = decltype(cells::values);
    using row = source_row<Source, cells>;
    template <std::size_t... I>
    static auto keys_of(std::index_sequence<I...>) -> typed_keys<values, columns[I].type.id...>;
    using set = spilling_set<group_table<decltype(keys_of(ordinals{}))>>;

    /// Reads the result of the relation `Input`.
    template <node Input, class Row>
    static values read(Row const& input) {
        constexpr node from = query::result_source(Scope::query.view(), Input);
        return [&]<std::size_t... I>(std::index_sequence<I...>) {
            return values(convert<cell<I>>(input.template get<from, static_cast<node>(I)>())...);
        }(ordinals{});
    }

    /// Sources with the same column types have the same type of store.
    using store = typename row_flow<source_row<0, cells>>::row_store;

    template <class Sink>
    static flow_signal pass(values const& one, Sink& sink) {
        row unit{{one}};
        return sink(unit);
    }
    template <class Sink>
    static flow_signal pass_all(store& rows, Sink& sink) {
        arena own_copy;  // Another reader may run inside of the sink, and replace the pages that the store has read.
        for (std::size_t number = 0; number < rows.size(); ++number) {
            auto stored = rows[number];
            if (!rows.is_resident(number)) [[unlikely]] {
                own_copy.reset();
                stored = kept(own_copy, stored);
            }
            if (pass(stored.cells.values, sink) == flow_signal::stop) return flow_signal::stop;
        }
        return flow_signal::more;
    }

private:
    template <class To, class From>
    static To convert(From const& value) {
        if constexpr (is_nullable<To>) return value;
        else return plain(value);
    }
};

template <class Scope, node R, class Left, class Right>
struct typed_set_operation {
    static constexpr auto const& r = relation_at<Scope, R>;
    using columns = derived_columns<Scope, r.source>;
    using flow = row_flow<typename columns::row>;
    static_assert(r.set == query::set_kind::union_ || !r.all, "the DSL has no INTERSECT ALL or EXCEPT ALL");

    Left left;
    Right right;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        auto const run_left = [&](auto const& use) {
            return left.run(context, [&](auto& row) { return use(columns::template read<r.left>(row)); });
        };
        auto const run_right = [&](auto const& use) {
            return right.run(context, [&](auto& row) { return use(columns::template read<r.right>(row)); });
        };
        auto const pass = [&](auto const& values) { return columns::pass(values, sink); };
        if constexpr (r.all) {
            return run_left(pass) == flow_signal::stop ? flow_signal::stop : run_right(pass);
        } else {
            typename columns::set seen;
            auto const pass_new = [&](auto const& values) {
                return seen.insert(context.call, values) ? pass(values) : flow_signal::more;
            };
            if constexpr (r.set == query::set_kind::union_) {
                return run_left(pass_new) == flow_signal::stop ? flow_signal::stop : run_right(pass_new);
            } else if constexpr (r.set == query::set_kind::except) {
                run_right([&](auto const& values) { return seen.insert(context.call, values), flow_signal::more; });
                return run_left(pass_new);
            } else {
                typename columns::set wanted;
                run_right([&](auto const& values) { return wanted.insert(context.call, values), flow_signal::more; });
                return run_left(
                    [&](auto const& values) { return wanted.contains(values) ? pass_new(values) : flow_signal::more; });
            }
        }
    }
};

/// The cache has the rows of the previous round under this key, as a pointer to their store.
constexpr node working_key(query::relation const& r) { return -2 - r.detail; }

/// Passes each row on as soon as it is found, so that a limit ends a recursion that would not end by itself.
template <class Scope, node R, class Start, class Step>
struct typed_recursion {
    static constexpr auto const& r = relation_at<Scope, R>;
    using columns = derived_columns<Scope, r.source>;
    using flow = row_flow<typename columns::row>;

    Start start;
    Step step;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        typename columns::store previous, next;
        std::conditional_t<r.all, no_key, typename columns::set> seen;
        auto const add = [&](typename columns::values const& values) {
            if constexpr (!r.all) {
                if (!seen.insert(context.call, values)) return flow_signal::more;
            }
            next.push(context, {{values}});
            return columns::pass(values, sink);
        };
        context.subqueries->template state_of<void*>(working_key(r), [](void*&) {}) = &previous;
        flow_signal signal = start.run(context, [&](auto& row) { return add(columns::template read<r.left>(row)); });
        while (signal == flow_signal::more && next.size() != 0) {
            context.call.check_cancelled();
            std::swap(previous, next);
            next.clear();
            signal = step.run(context, [&](auto& row) { return add(columns::template read<r.right>(row)); });
        }
        return signal;
    }
};

template <class Scope, node R>
struct typed_working_rows {
    using columns = derived_columns<Scope, relation_at<Scope, R>.source>;
    using flow = row_flow<typename columns::row>;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        void* const rows =
            context.subqueries->template state_of<void*>(working_key(relation_at<Scope, R>), [](void*&) {});
        return columns::pass_all(*static_cast<typename columns::store*>(rows), sink);
    }
};

/// One reader of a CTE. The first reader computes all its rows.
template <class Scope, node R>
struct typed_common_rows {
    static constexpr auto const& r = relation_at<Scope, R>;
    using columns = derived_columns<Scope, r.source>;
    using flow = row_flow<typename columns::row>;

    template <class Context, class Sink>
    flow_signal run(Context& context, Sink&& sink) {
        context.call.check_cancelled();
        return columns::pass_all(rows_of<first_reader>(context), sink);
    }

private:
    /// All readers have the same column types, and share the store of the one with this source.
    static constexpr node first_reader = [] {
        node number = 0;
        while (Scope::query.relations[number].kind != query::relation_kind::common ||
               Scope::query.relations[number].left != r.left)
            ++number;
        return Scope::query.relations[number].source;
    }();

    template <node Source, class Context>
    static auto& rows_of(Context& context) {
        using first = derived_columns<Scope, Source>;
        auto const fill = [&](typename first::store& kept_rows) {
            run_subplan<Scope, r.left>(context, no_outer{}, [&](auto& row) {
                return kept_rows.push(context, {{first::template read<r.left>(row)}}), flow_signal::more;
            });
        };
        return context.subqueries->outermost().template state_of<typename first::store>(r.left, fill);
    }
};

}  // namespace phantomdb::exec::detail
