/// @file Defines the loops that read a vector of any form for the general kernels and hash tables.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/datum_key.hpp>

namespace phantomdb::exec {

void widen(column_vector const& vector, chunk const& rows, datum* out) {
    auto const fill = [&](auto const value_of) {
        detail::each_row(rows.selection, rows.count, [=](std::size_t row) { out[row] = value_of(row); });
    };
    if (vector.is_dictionary())
        fill([entries = vector.values, codes = vector.codes](std::size_t row) { return entries[codes[row]]; });
    else if (vector.scale < 0) fill([words = vector.words](std::size_t row) { return datum{words[row]}; });
    else
        fill([words = vector.words, scale = vector.scale](std::size_t row) {
            return datum{numeric::from(words[row], scale)};
        });
}

void hash_keys(std::span<column_vector const> columns, std::span<sql_type const> types, chunk const& rows,
               std::vector<std::uint64_t>& hashes) {
    if (hashes.size() < rows.extent()) hashes.resize(rows.extent());
    for (std::size_t k = 0; k < columns.size(); ++k) {
        column_vector const& column = columns[k];
        auto const mix_in = [&](auto const word_at) {
            detail::each_row(rows.selection, rows.count, [=, running = hashes.data()](std::size_t row) {
                running[row] = mix_hash(k == 0 ? first_key_hash : running[row], word_at(row));
            });
        };
        auto const mix_values = [&](auto const word_of) {
            mix_in([&](std::size_t row) {
                return is_null_at(column, row) ? null_key_word : word_of(value_at(column, row));
            });
        };
        type_id const type = types[k].id;
        bool const is_integer_key = physical_of(type) == physical::integer;
        if (is_integer_key && column.is_narrow() && column.nulls == nullptr)
            mix_in([words = column.words](std::size_t row) { return static_cast<std::uint64_t>(words[row]); });
        else if (is_integer_key) mix_values([](datum const& value) { return static_cast<std::uint64_t>(value.i); });
        else if (is_plain_text(type)) mix_values([](datum const& value) { return hash_of(value.t); });
        else mix_values([type](datum const& value) { return hash_of(type, value); });
    }
}

}  // namespace phantomdb::exec
