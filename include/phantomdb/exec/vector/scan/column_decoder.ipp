#pragma once

#include <phantomdb/exec/vector/scan/column_decoder.hpp>
#include <phantomdb/storage/columnar/row_assembly.hpp>

#include <algorithm>
#include <bit>

namespace phantomdb::exec {

bool column_decoder::is_complete(std::size_t column) const {
    return column < std::min(cursor_.columns(), layout_.rows.size()) &&
           (std::cmp_less(column, cursor_.summary(cursor_.columns()).least) || layout_.missing(column).null);
}

column_vector column_decoder::decode(std::size_t column, sql_type type, chunk const& rows, column_buffer& out) {
    if (is_complete(column)) return decode_stored(column, type, rows, out);
    datum* const values = out.values();
    if (column == layout_.rows.size()) {
        detail::each_row(rows.selection, rows.count, [&](std::size_t row) { values[row] = cursor_.key(row); });
        return {values, nullptr, 1, type};
    }
    auto const put = [&](std::size_t row, nullable_datum cell) {
        values[row] = cell.value;
        out.nulls()[row] = cell.null ? 1 : 0;
    };
    nullable_datum const missing = layout_.missing(column);
    std::size_t const widths = cursor_.columns();
    if (column >= widths) {
        put(0, missing);
        return {values, missing.null ? out.nulls() : nullptr, 0, type};
    }
    column_vector const stored = decode_stored(column, type, rows, incomplete_);
    storage::columnar::with_integers(cursor_.summary(widths), cursor_.read(widths), [&](auto const width_of) {
        detail::each_row(rows.selection, rows.count, [&](std::size_t row) {
            put(row, std::cmp_less(column, width_of(row)) ? cell_at(stored, row) : missing);
        });
    });
    return out.view(type);
}

column_vector column_decoder::decode_stored(std::size_t column, sql_type type, chunk const& rows, column_buffer& out) {
    storage::vector_summary const& summary = cursor_.summary(column);
    if (summary.encoding == storage::vector_encoding::integers) return decode_integers(column, type, rows, out);
    if (summary.encoding == storage::vector_encoding::dictionary) return decode_dictionary(column, type, rows, out);
    storage::stored_vector const stored = cursor_.read(column);
    storage::columnar::decode_values(
        summary, stored, {}, [&](auto const& visit) { detail::each_row(rows.selection, rows.count, visit); },
        [values = out.values()](std::size_t row, datum value) { values[row] = value; });
    return {out.values(), stored.nulls, 1, type};
}

column_vector column_decoder::decode_integers(std::size_t column, sql_type type, chunk const& rows,
                                              column_buffer& out) {
    storage::vector_summary const& summary = cursor_.summary(column);
    storage::stored_vector const stored = cursor_.read(column);
    std::int64_t* const words = out.words();
    if (rows.is_dense() && summary.code_bytes() != 0) {
        simd::kernels().unpack({stored.bytes, summary.code_bytes(), rows.extent()}, summary.least, words);
    } else {
        storage::columnar::with_integers(summary, stored, [&](auto const word_at) {
            detail::each_row(rows.selection, rows.count, [=](std::size_t row) { words[row] = word_at(row); });
        });
    }
    if (layout_.rows.type(column) == type_id::float4) {
        detail::each_row(rows.selection, rows.count, [=](std::size_t row) {
            words[row] =
                std::bit_cast<std::int64_t>(double{std::bit_cast<float>(static_cast<std::uint32_t>(words[row]))});
        });
    }
    return narrow_vector(type, words, stored.nulls, summary.scale,
                         std::max(magnitude_bits(summary.least), magnitude_bits(summary.greatest)) + 1);
}

column_vector column_decoder::decode_dictionary(std::size_t column, sql_type type, chunk const& rows,
                                                column_buffer& out) {
    cached_dictionary& dictionary = dictionaries_[column];
    if (dictionary.group != group_) {
        storage::stored_dictionary const stored = cursor_.dictionary(column);
        dictionary.entries.resize(stored.size);
        for (std::size_t code = 0; code < stored.size; ++code) dictionary.entries[code] = stored.entries.text(code);
        dictionary.id = new_dictionary_id();
        dictionary.group = group_;
    }
    storage::vector_summary const& summary = cursor_.summary(column);
    storage::stored_vector const stored = cursor_.read(column);
    std::uint16_t* const codes = out.codes();
    std::size_t done = 0;
    if (summary.code_bytes() == 1 && rows.is_dense()) {
        // This spreads four bytes over the lanes of a word.
        std::uint64_t const bases = static_cast<std::uint64_t>(summary.least) * 0x0001000100010001U;
        for (std::size_t const extent = rows.extent(); done + 4 <= extent; done += 4) {
            std::uint64_t lanes = codec::load_fixed<std::uint32_t>(stored.bytes + done);
            lanes = (lanes | lanes << 16) & 0x0000ffff0000ffffU;
            codec::store_fixed(reinterpret_cast<char*>(codes + done),
                               ((lanes | lanes << 8) & 0x00ff00ff00ff00ffU) + bases);
        }
    }
    storage::columnar::with_integers(summary, stored, [&](auto const code_at) {
        auto const put = [=](std::size_t row) { codes[row] = static_cast<std::uint16_t>(code_at(row)); };
        if (!rows.is_dense()) return detail::each_row(rows.selection, rows.count, put);
        for (std::size_t row = done, extent = rows.extent(); row < extent; ++row) put(row);
    });
    return dictionary_vector(type, dictionary.entries.data(), dictionary.entries.size(), dictionary.id, codes,
                             stored.nulls);
}

bool column_decoder::restrict(std::size_t column, vector_operation comparison, column_vector const& constant,
                              simd::row_mask& mask) {
    if (!is_complete(column) || cursor_.summary(column).encoding != storage::vector_encoding::integers) return false;
    storage::vector_summary const& summary = cursor_.summary(column);
    std::optional<word_range> const range = words_satisfying(comparison, constant, summary.scale);
    if (!range) return false;
    if (mask == simd::row_mask{}) return true;

    std::int64_t const least = std::max(range->least, summary.least);
    std::int64_t const greatest = std::min(range->greatest, summary.greatest);
    bool const has_none = least > greatest, has_all = least == summary.least && greatest == summary.greatest;
    if (range->is_negated ? has_all : has_none) {
        mask = {};
        return true;
    }
    if (!has_none && !has_all) {
        auto const first_code = static_cast<std::uint64_t>(least) - static_cast<std::uint64_t>(summary.least);
        auto const span = static_cast<std::uint64_t>(greatest) - static_cast<std::uint64_t>(least);
        simd::row_mask within{};
        simd::kernels().mask_range({cursor_.read(column).bytes, summary.code_bytes(), count_}, first_code, span,
                                   within.data());
        for (std::size_t word = 0; word < mask.size(); ++word)
            mask[word] &= range->is_negated ? ~within[word] : within[word];
    }
    if (summary.has_nulls) {
        simd::row_mask present{};
        simd::kernels().mask_range({reinterpret_cast<char const*>(cursor_.read(column).nulls), 1, count_}, 0, 0,
                                   present.data());
        for (std::size_t word = 0; word < mask.size(); ++word) mask[word] &= present[word];
    }
    return true;
}

bool column_decoder::excludes(std::size_t column, word_range range) const {
    if (!is_complete(column)) return false;
    storage::vector_summary const& summary = cursor_.summary(column);
    return summary.encoding == storage::vector_encoding::integers &&
           (summary.greatest < range.least || summary.least > range.greatest);
}

}  // namespace phantomdb::exec
