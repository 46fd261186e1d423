/// @file Defines `column_vector`, the values of one column of a chunk, in one of three forms.
///
/// Any code can read any form through `value_at`. Functions and aggregates are written for wide values, and get them
/// from `widened` (chunk.hpp). The loops in exec/vector/narrow/ work on the other forms directly.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>

namespace phantomdb::exec {

enum class vector_form : std::uint8_t {
    wide,        ///< `values` has a datum for each row, or with `stride` 0 one for all rows.
    narrow,      ///< `words` has an integer, the bits of a float or the coefficient of a numeric for each row.
    dictionary,  ///< `codes` has the number of an entry of `values` for each row. Entries need not be distinct.
};

/// It borrows its memory. Only the selected rows of its chunk have meaningful values, but the words and codes of all
/// rows up to the last selected one can be read. A null has any word, and a valid code.
struct column_vector {
    datum const* values = nullptr;
    std::uint8_t const* nulls = nullptr;  ///< Nonzero marks NULL. Without any it may be null. It follows `stride`.
    std::uint32_t stride = 1;
    sql_type type{};
    vector_form form = vector_form::wide;
    std::int8_t scale = -1;       ///< Only narrow numerics have one.
    std::uint16_t last_code = 0;  ///< It is below 65,535.
    std::int64_t const* words = nullptr;
    std::uint64_t bound = 0;  ///< No narrow integer or coefficient has a greater magnitude.
    std::uint16_t const* codes = nullptr;
    std::uint64_t dictionary_id = 0;  ///< Vectors with the same ID have the same entry for the same code.

    bool is_narrow() const { return form == vector_form::narrow; }
    bool is_dictionary() const { return form == vector_form::dictionary; }
};

inline column_vector narrow_vector(sql_type type, std::int64_t const* words, std::uint8_t const* nulls, int scale,
                                   std::uint64_t bound) {
    return {nullptr, nulls, 1, type, vector_form::narrow, static_cast<std::int8_t>(scale), 0, words, bound};
}

inline column_vector dictionary_vector(sql_type type, datum const* entries, std::size_t size, std::uint64_t id,
                                       std::uint16_t const* codes, std::uint8_t const* nulls) {
    auto const last_code = static_cast<std::uint16_t>(size - 1);
    return {entries, nulls, 1, type, vector_form::dictionary, -1, last_code, nullptr, 0, codes, id};
}

inline column_vector null_vector(sql_type type) {
    static constexpr datum no_value{numeric()};
    static constexpr std::uint8_t is_null = 1;
    return {&no_value, &is_null, 0, type};
}

/// Returns a number that is not 0, and that no other dictionary of the process has had.
inline std::uint64_t new_dictionary_id() {
    static std::atomic<std::uint64_t> last{0};
    return last.fetch_add(1, std::memory_order_relaxed) + 1;
}

/// Returns the magnitude of a word, or one less if it is negative. The OR of such results, plus one, is a `bound`.
constexpr std::uint64_t magnitude_bits(std::int64_t word) {
    return static_cast<std::uint64_t>(word < 0 ? ~word : word);
}

inline bool is_null_at(column_vector const& vector, std::size_t row) {
    return vector.nulls != nullptr && vector.nulls[vector.stride != 0 ? row : 0] != 0;
}
[[gnu::always_inline]] inline datum value_at(column_vector const& vector, std::size_t row) {
    if (vector.form == vector_form::wide) return vector.values[vector.stride != 0 ? row : 0];
    if (vector.form == vector_form::dictionary) return vector.values[vector.codes[row]];
    return vector.scale < 0 ? datum{vector.words[row]} : datum{numeric::from(vector.words[row], vector.scale)};
}
/// Does the same for a type that lies in `datum::i`.
[[gnu::always_inline]] inline std::int64_t integer_at(column_vector const& vector, std::size_t row) {
    if (vector.form == vector_form::narrow) return vector.words[row];
    return vector.values[vector.form == vector_form::dictionary ? vector.codes[row] : vector.stride != 0 ? row : 0].i;
}
[[gnu::always_inline]] inline nullable_datum cell_at(column_vector const& vector, std::size_t row) {
    if (is_null_at(vector, row)) return {};
    return value_at(vector, row);
}
inline bool is_true_at(column_vector const& vector, std::size_t row) {
    return !is_null_at(vector, row) && integer_at(vector, row) != 0;
}

/// Returns the vector whose first row is row `first` of `vector`.
inline column_vector from_row(column_vector vector, std::size_t first) {
    if (vector.stride == 0) return vector;
    if (vector.nulls != nullptr) vector.nulls += first;
    if (vector.is_narrow()) vector.words += first;
    else if (vector.is_dictionary()) vector.codes += first;
    else vector.values += first;
    return vector;
}

}  // namespace phantomdb::exec
