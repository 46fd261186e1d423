/// @file Defines the remote form of a constant query: its arguments go to the client as cells, and cells come back.
///
/// Including this header registers the client, so the program must link phantomdb::client.
#pragma once

#include <phantomdb/database/query_calls.hpp>
#include <phantomdb/database/remote.hpp>

#include <cstddef>

namespace phantomdb {

/// A value in a row from a server, or the rows of a nested result, one after the other.
struct remote_cell {
    nullable_datum value;
    array_view<remote_cell> nested;
};

/// What the compiler knows of a query. There is one object for each query, so its address can be the key of a cache.
struct query_shape {
    array_view<query::term> terms;
    query::query_view lowered;
    array_view<table_shape const*> tables;
    array_view<query::text_uses> text_uses;
    query::node result = query::none, change = query::none;
};

/// One run of a query. Everything is borrowed for the call.
struct remote_query {
    query_shape const& shape;
    array_view<nullable_datum> values;  ///< These and `lists` are in the order of the parameters.
    array_view<query::value_list> lists;
    detail::object_source objects;
    bool is_collected;  ///< `sink` takes all rows, and makes no call to the database.
    /// Takes each row, also each changed one if nothing is selected. It returns false to stop.
    function_ref<bool(remote_cell const*)> sink;
};

namespace detail {

bool offer_client();
inline bool const client_is_offered = offer_client();

template <auto const& Query>
inline constexpr query_shape shape_of_query{Query.terms,
                                            query::lowered_ir<Query>.view(),
                                            query::lowered<Query>.tables,
                                            text_uses_of<Query>.list(),
                                            query::lowered<Query>.result,
                                            query::lowered<Query>.change};

template <auto const& Ir, query::node Expression>
struct remote_nested_cell;

/// Shows cells as the row of a plan, which is what database/read_rows.hpp reads.
template <auto const& Ir>
struct remote_row {
    remote_cell const* cells;

    template <query::node Source, query::node Column>
    auto get() const {
        constexpr type_id type = Ir.columns[Ir.sources[Source].columns.first + Column].type.id;
        constexpr query::node nested =
            type == type_id::unknown ? query::nested_result_at(Ir.view(), Source, Column) : query::none;
        if constexpr (nested != query::none) return remote_nested_cell<Ir, nested>{cells[Column].nested};
        else if constexpr (Ir.columns[Ir.sources[Source].columns.first + Column].nullable)
            return exec::from_nullable_datum<exec::physical_type<type>>(cells[Column].value);
        else return exec::detail::unpack<exec::physical_type<type>>(cells[Column].value.value);
    }
};

template <auto const& Ir, query::node Expression>
struct remote_nested_cell {
    using scope = void;  // This name makes it an `exec::is_nested_cell`.
    static constexpr query::node source = query::result_source(Ir.view(), Ir.expressions[Expression].relation);
    static constexpr bool is_many = Ir.expressions[Expression].column == query::nested_rows;

    array_view<remote_cell> cells;

    template <class Sink>
    void each(Sink const& sink) const {
        constexpr auto width = Ir.sources[source].columns.count;
        for (remote_row<Ir> row{cells.begin()}; row.cells != cells.end(); row.cells += width) sink(row);
    }
};

template <class From>
struct remote_queries<From, true> {
    static constexpr bool is_included = true;

    template <auto const& Query, class Sink, class... Arguments>
    static void run(remote_reader& server, bool is_collected, Sink const& sink, Arguments const&... arguments) {
        constexpr auto const& lowered = query::lowered<Query>;
        constexpr std::size_t count = lowered.ir.parameters.size();
        constexpr bool has_lists = holds_for_any(lowered.ir.parameters, is_list);
        auto const ordered = query::order_arguments<count, has_lists ? count : 0, (lowered.cursor_width > 0)>(
            shape_of_query<Query>.lowered, arguments...);
        auto const pass = [&](remote_cell const* cells) {
            remote_row<planned<Query>::query> row{cells};
            return sink(row) == exec::flow_signal::more;
        };
        server.run(
            {shape_of_query<Query>, ordered.values, ordered.lists, inserted_objects(arguments...), is_collected, pass});
    }

private:
    static constexpr bool is_list(query::parameter const& parameter) { return parameter.list; }
};

}  // namespace detail

}  // namespace phantomdb
