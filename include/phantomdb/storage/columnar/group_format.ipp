#pragma once

#include <phantomdb/codec/column_shape.hpp>
#include <phantomdb/storage/columnar/group_format.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

namespace phantomdb::storage::columnar {

namespace {

constexpr unsigned nulls_flag = 4;

/// Returns the bytes that precede the null flags of a loaded piece.
std::size_t leading_bytes(piece_info const& piece) {
    std::size_t const count = piece.count;
    if (piece.summary.encoding == vector_encoding::text) return (count + 1) * sizeof(std::uint32_t);
    return count * (piece.summary.encoding == vector_encoding::wide ? wide_bytes : piece.summary.code_bytes());
}

bool take_piece(std::string_view& in, piece_info& piece) {
    constexpr std::size_t fixed_bytes = 2 + sizeof(std::uint64_t);
    std::uint64_t stored_bytes = 0, span = 0;
    if (!codec::take_varint(in, stored_bytes) || stored_bytes > UINT32_MAX || in.size() < fixed_bytes) return false;
    auto const flags = static_cast<unsigned char>(in[0]), scale = static_cast<unsigned char>(in[1]);
    auto const least = codec::load_fixed<std::uint64_t>(&in[2]);
    in.remove_prefix(fixed_bytes);
    if (flags >= 2 * nulls_flag || scale > numeric::max_scale + 1 || !codec::take_varint(in, span)) return false;
    piece.stored_bytes = static_cast<std::uint32_t>(stored_bytes);
    piece.summary = {static_cast<std::int64_t>(least), static_cast<std::int64_t>(least + span),
                     static_cast<vector_encoding>(flags % nulls_flag), static_cast<std::int8_t>(scale - 1),
                     flags >= nulls_flag};
    return piece.summary.least <= piece.summary.greatest;
}

/// Returns whether a reader of the column's type can rely on the summary.
bool suits_column(piece_info const& piece, char letter, std::size_t dictionary_size) {
    vector_summary const& summary = piece.summary;
    bool const is_constant = summary.span() == 0 && !summary.has_nulls;
    switch (summary.encoding) {
        case vector_encoding::integers:
            return letter != 't' && letter != 'w' && (summary.scale >= 0) == (letter == 'n') &&
                   (piece.stored_bytes == 0) == is_constant;
        case vector_encoding::dictionary:
            return letter == 't' && summary.least >= 0 && std::cmp_less(summary.greatest, dictionary_size) &&
                   (piece.stored_bytes == 0) == is_constant;
        case vector_encoding::text:
            return letter == 't' && summary.least >= 0 && std::cmp_less_equal(summary.greatest, most_row_bytes) &&
                   piece.stored_bytes != 0;
        case vector_encoding::wide: break;
    }
    // The scale marks a vector of numerics, which `load_piece` has to check.
    return (letter == 'w' || letter == 'n') && (summary.scale >= 0) == (letter == 'n') && summary.span() == 0 &&
           piece.stored_bytes != 0;
}

bool take_column(std::string_view& in, group_info& group, std::size_t column) {
    char const letter = column < group.shape.size() ? group.shape[column] : 'l';
    for (std::size_t vector = 0; vector <= group.vectors(); ++vector) {
        piece_info piece;
        if (!take_piece(in, piece)) return false;
        std::uint64_t count = 0;
        if (vector < group.vectors()) count = std::min(vector_rows, group.rows - vector * vector_rows);
        else if (!codec::take_varint(in, count) || count >= UINT16_MAX) return false;
        piece.count = static_cast<std::uint32_t>(count);
        piece.offset = group.pieces.empty() ? 0 : group.piece_bytes();
        group.pieces.push_back(piece);
    }
    piece_info const& dictionary = group.pieces.back();
    if (dictionary.count != 0 && (dictionary.summary.encoding != vector_encoding::text ||
                                  dictionary.summary.has_nulls || !suits_column(dictionary, letter, 0)))
        return false;
    for (std::size_t vector = 0; vector < group.vectors(); ++vector) {
        piece_info const& piece = group.pieces[group.piece_number(column, vector)];
        if (!suits_column(piece, letter, dictionary.count)) return false;
        if (column == group.shape.size() &&
            (piece.summary.least < 0 || piece.summary.has_nulls || piece.summary.greatest > group.exception_width()))
            return false;
    }
    return true;
}

bool has_long_numeric(char const* values, std::size_t count) {
    for (std::size_t row = 0; row < count; ++row) {
        if (phantomdb::detail::stored_numeric(values + row * wide_bytes).is_long()) return true;
    }
    return false;
}

}  // namespace

void append_to_directory(std::string& directory, group_info const& group) {
    codec::append_varint(directory, group.first_block);
    codec::append_varint(directory, group.rows);
    codec::append_bytes(directory, group.shape);
    for (std::size_t number = 0; number < group.pieces.size(); ++number) {
        piece_info const& piece = group.pieces[number];
        vector_summary const& summary = piece.summary;
        codec::append_varint(directory, piece.stored_bytes);
        directory.push_back(
            static_cast<char>(static_cast<unsigned>(summary.encoding) + (summary.has_nulls ? nulls_flag : 0)));
        directory.push_back(static_cast<char>(summary.scale + 1));
        codec::append_fixed(directory, static_cast<std::uint64_t>(summary.least));
        codec::append_varint(directory, summary.span());
        if (number % (group.vectors() + 1) == group.vectors()) codec::append_varint(directory, piece.count);
    }
}

bool decode_directory(std::string_view directory, std::vector<group_info>& groups) {
    for (std::uint64_t next_block = 0; !directory.empty();) {
        std::uint64_t first_block = 0, rows = 0;
        std::string_view shape;
        if (!codec::take_varint(directory, first_block) || !codec::take_varint(directory, rows) ||
            !codec::take_bytes(directory, shape))
            return false;
        if (first_block < next_block || first_block > UINT32_MAX || rows == 0 || rows > group_rows ||
            !codec::is_shape(shape))
            return false;
        group_info& group = groups.emplace_back(group_info{first_block, rows, std::string(shape), {}});
        for (std::size_t column = 0; column <= shape.size(); ++column) {
            if (!take_column(directory, group, column)) return false;
        }
        group.pieces.shrink_to_fit();
        next_block = first_block + group.blocks();
    }
    return true;
}

loaded_piece load_piece(piece_info const& piece, loaded_piece stored) {
    vector_summary const& summary = piece.summary;
    std::size_t const count = piece.count, code_bytes = count * summary.code_bytes();
    std::size_t const payload_offset = code_bytes + (summary.has_nulls ? (count + 7) / 8 : 0);
    if (stored.size < payload_offset) return {};
    char const *const codes = stored.bytes.get(), *const payload = codes + payload_offset;
    bool const is_text = summary.encoding == vector_encoding::text, is_wide = summary.encoding == vector_encoding::wide;

    std::uint64_t greatest_code = 0, total = 0;
    with_integers(summary, {codes}, [&](auto const integer_at) {
        for (std::size_t row = 0; row < count; ++row) {
            auto const value = static_cast<std::uint64_t>(integer_at(row));
            greatest_code = std::max(greatest_code, value - static_cast<std::uint64_t>(summary.least));
            total += value;
        }
    });
    std::size_t const payload_bytes = is_text ? total : is_wide ? count * wide_bytes : 0;
    if (greatest_code > summary.span() || stored.size - payload_offset != payload_bytes) return {};
    if (is_wide && summary.scale >= 0 && has_long_numeric(payload, count)) return {};
    if (!is_text && !summary.has_nulls) return stored;

    std::size_t const leading = leading_bytes(piece), null_bytes = summary.has_nulls ? count : 0;
    loaded_piece loaded{nullptr, leading + null_bytes + (is_text ? payload_bytes : 0)};
    loaded.bytes = std::make_unique_for_overwrite<char[]>(loaded.size);
    char* const out = loaded.bytes.get();
    for (std::size_t row = 0; row < null_bytes; ++row)
        out[leading + row] = static_cast<char>(static_cast<unsigned char>(codes[code_bytes + row / 8]) >> row % 8 & 1);
    if (!is_text) {
        std::copy_n(is_wide ? payload : codes, leading, out);
        return loaded;
    }
    auto* const offsets = reinterpret_cast<std::uint32_t*>(out);
    offsets[0] = 0;
    with_integers(summary, {codes}, [&](auto const length_at) {
        for (std::size_t row = 0; row < count; ++row)
            offsets[row + 1] = offsets[row] + static_cast<std::uint32_t>(length_at(row));
    });
    std::copy_n(payload, payload_bytes, out + leading + null_bytes);
    return loaded;
}

stored_vector view_of_piece(piece_info const& piece, char const* loaded, std::size_t first) {
    if (loaded == nullptr) return {};
    vector_summary const& summary = piece.summary;
    char const* const flags = loaded + leading_bytes(piece);
    stored_vector view;
    if (summary.has_nulls) view.nulls = reinterpret_cast<std::uint8_t const*>(flags) + first;
    if (summary.encoding == vector_encoding::text) {
        view.offsets = reinterpret_cast<std::uint32_t const*>(loaded) + first;
        view.bytes = flags + (summary.has_nulls ? piece.count : 0);
    } else {
        view.bytes = loaded + first * (summary.encoding == vector_encoding::wide ? wide_bytes : summary.code_bytes());
    }
    return view;
}

codec::row_layout layout_of_shape(std::string_view shape) {
    std::vector<type_id> types;
    for (char const letter : shape) types.push_back(codec::shape_types[codec::shape_letters.find(letter)]);
    return codec::make_row_layout(types);
}

}  // namespace phantomdb::storage::columnar
