#pragma once

#include <phantomdb/storage/columnar/row_assembly.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace phantomdb::storage::columnar {

void assemble_rows(group_info const& group, std::size_t block, std::span<char const* const> loaded,
                   function_ref<void(std::string_view)> take) {
    constexpr std::size_t batch_rows = 32;  // The values of so many rows stay in the processor's cache.
    std::size_t const vector = block * block_rows / vector_rows, stride = group.shape.size() + 1;
    std::size_t const end = std::min(group.rows, (block + 1) * block_rows);
    std::vector<datum> values(batch_rows * stride);
    std::vector<std::uint8_t> nulls(values.size());
    codec::row_layout layout = layout_of_shape(group.shape);
    std::string bytes;

    for (std::size_t first = block * block_rows; first < end; first += batch_rows) {
        auto const each_row = [count = std::min(batch_rows, end - first)](auto const& visit) {
            for (std::size_t row = 0; row < count; ++row) visit(row);
        };
        for (std::size_t column = 0; column < stride; ++column) {
            piece_info const& piece = group.pieces[group.piece_number(column, vector)];
            stored_vector const stored = view_of_piece(piece, loaded[2 * column], first % vector_rows);
            stored_vector const dictionary =
                view_of_piece(group.pieces[group.dictionary_number(column)], loaded[2 * column + 1]);
            decode_values(piece.summary, stored, dictionary, each_row,
                          [&](std::size_t row, datum value) { values[row * stride + column] = value; });
            if (stored.nulls != nullptr)
                each_row([&](std::size_t row) { nulls[row * stride + column] = stored.nulls[row]; });
        }
        each_row([&](std::size_t row) {
            auto const width = static_cast<std::size_t>(values[(row + 1) * stride - 1].i);
            bytes.clear();
            if (width < stride) {
                if (width != layout.size()) layout = layout_of_shape(std::string_view(group.shape).substr(0, width));
                layout.encode(bytes, &values[row * stride], &nulls[row * stride]);
            }
            take(bytes);
        });
    }
}

}  // namespace phantomdb::storage::columnar
