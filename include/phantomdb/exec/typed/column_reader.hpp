/// @file Declares `read_vectors`, the compiled half of a typed scan of a columnar table or index.
///
/// Stored vectors and recently changed rows arrive in the same form, so a query's loop is compiled only once.
#pragma once

#include <phantomdb/exec/typed/integer_groups.hpp>
#include <phantomdb/exec/typed/stored_reader.hpp>
#include <phantomdb/plan/expression_facts.hpp>

#include <cstddef>
#include <cstdint>

namespace phantomdb::exec {

/// The values of one member in the selected rows of a batch. Nothing is null that the member's type reads.
struct typed_vector {
    std::uint8_t const* nulls = nullptr;
    /// Integers and the bits of floats are here. So are the coefficients of numerics, unless `scale` is negative.
    std::int64_t const* words = nullptr;
    int scale = -1;
    /// Any other value is `values[codes[row]]`.
    datum const* values = nullptr;
    std::uint16_t const* codes = nullptr;
};

/// It is valid during the call that passes it.
struct typed_batch {
    typed_vector const* vectors;     ///< There is one for each member of the request.
    std::uint16_t const* selection;  ///< It lists the rows in ascending order.
    std::size_t count;
};

struct vector_member {
    std::size_t number = 0;
    sql_type type{};
};

/// It compares a member whose type is an integer, a date, a time or `numeric` with a value of the same kind.
struct member_test {
    vector_member member;
    plan::comparison comparison = plan::comparison::no;
    nullable_datum value;
};

/// A join above the scan discards the rows whose member is not among `keys`, so the scan may leave them out.
struct member_filter {
    vector_member member;
    integer_groups const* keys = nullptr;  ///< If it is null, the filter is unused.
};

struct vector_request {
    schema::table_layout const& layout;
    plan::access access;  ///< It is `full` or `primary_range`.
    int index;
    scan_bounds bounds;
    array_view<vector_member> members;
    array_view<member_test> tests;  ///< Only the rows that pass all of them are returned.
    array_view<member_filter> filters;
};

/// Passes the rows to `sink` in the order of their keys, until it answers stop.
flow_signal read_vectors(statement_view const& view, vector_request const& request,
                         function_ref<flow_signal(typed_batch)> sink);

}  // namespace phantomdb::exec
