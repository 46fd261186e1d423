/// @file Defines how the vectors of a column group (group_format.hpp) become values and rows again.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/storage/columnar/group_format.hpp>

#include <cstring>
#include <span>
#include <string_view>

namespace phantomdb::storage::columnar {

/// Calls `put(row, datum)` for each row that `each_row(visit)` visits, including those that are null.
template <class EachRow, class Put>
void decode_values(vector_summary const& summary, stored_vector const& vector, stored_vector const& dictionary,
                   EachRow const& each_row, Put const& put) {
    if (summary.encoding == vector_encoding::text)
        return each_row([&](std::size_t row) { put(row, datum{vector.text(row)}); });
    if (summary.encoding == vector_encoding::wide) {
        return each_row([&](std::size_t row) {
            put(row, codec::detail::load<codec::detail::lane::wide>(vector.bytes + row * wide_bytes));
        });
    }
    with_integers(summary, vector, [&](auto const integer_at) {
        if (summary.encoding == vector_encoding::dictionary)
            each_row([&](std::size_t row) { put(row, dictionary.text(static_cast<std::size_t>(integer_at(row)))); });
        else if (summary.scale >= 0)
            each_row([&](std::size_t row) { put(row, numeric::from(integer_at(row), summary.scale)); });
        else each_row([&](std::size_t row) { put(row, integer_at(row)); });
    });
}

/// Calls `take` with the bytes of each row in the group's block number `block`, or with none for an exception. `loaded`
/// has the pieces of the block's vector: two for each column, of which the second is its dictionary.
void assemble_rows(group_info const& group, std::size_t block, std::span<char const* const> loaded,
                   function_ref<void(std::string_view)> take);

}  // namespace phantomdb::storage::columnar
