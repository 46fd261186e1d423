/// @file Declares the comparisons, the arithmetic and the casts that work on narrow vectors, and LIKE for a whole vector.
///
/// Each of them returns nothing if its operands do not suit it, and the caller then runs the ordinary function.
/// Arithmetic first proves from the vectors' bounds that no row overflows, so its loops check nothing.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/query/function.hpp>

#include <cstdint>
#include <optional>

namespace phantomdb::exec {

/// The comparisons and the arithmetic are those of integers, date and time types, and numerics.
enum class vector_operation : std::uint8_t {
    other,
    equal,
    not_equal,
    less,
    less_equal,
    greater,
    greater_equal,
    like,
    not_like,
    add,
    subtract,
    multiply,
};

vector_operation vector_operation_of(function_id function);

constexpr bool is_comparison(vector_operation operation) {
    return operation >= vector_operation::equal && operation <= vector_operation::greater_equal;
}
constexpr bool is_arithmetic(vector_operation operation) { return operation >= vector_operation::add; }
/// Returns the comparison that gives the same answers for exchanged operands.
vector_operation commuted(vector_operation comparison);

/// The words from `least` to `greatest`, or if it is negated all others. It is not empty unless it is negated.
struct word_range {
    std::int64_t least = INT64_MIN, greatest = INT64_MAX;
    bool is_negated = false;
};

/// Returns the words for which `word comparison constant` holds. With a `scale`, they and the constant are numerics.
std::optional<word_range> words_satisfying(vector_operation comparison, column_vector const& constant, int scale);

/// Lists the selected rows for which a comparison or a LIKE holds, and returns their number. `out` has `chunk_capacity`
/// elements, and may be the chunk's selection.
std::optional<std::size_t> select_by(vector_operation operation, column_vector const& a, column_vector const& b,
                                     chunk const& rows, std::uint16_t* out, column_buffer& scratch);

std::optional<column_vector> compute_narrow(vector_operation arithmetic, column_vector const& a, column_vector const& b,
                                            chunk const& rows, sql_type type, column_buffer& out);

/// Handles the casts from an integer that leave its words as they are.
std::optional<column_vector> cast_narrow(column_vector const& operand, sql_type from, sql_type to);

}  // namespace phantomdb::exec
