#pragma once

#include <phantomdb/exec/vector/scan/column_decoder.hpp>
#include <phantomdb/exec/vector/stored_chunks.hpp>

namespace phantomdb::exec {

void stored_chunks::decode_column(chunk const& unit, std::size_t position) {
    std::size_t const column = columns_[position];
    column_buffer& buffer = buffers_[position];
    column_vector& decoded = unit_.columns[position];
    if (vectors_ != nullptr) {
        decoded = vectors_->decode(column, types_[position], unit, buffer);
        return;
    }
    auto const each_row = [selection = unit.selection, count = unit.count](auto const& visit) {
        detail::each_row(selection, count, visit);
    };
    storage::slice const* const rows = rows_.data();
    bool const is_key = column == layout_->rows.size();
    datum* const values = buffer.values();
    decoded = {values, !is_key && survey_.may_have_nulls(column) ? buffer.nulls() : nullptr, 1, types_[position]};
    if (is_key) return each_row([=](std::size_t row) { values[row] = datum{rows[row].key}; });
    // A scan with the row key feeds a change, which reads all of its values wide.
    if (unit.count >= least_vector_rows && survey_.are_full && columns_.back() != layout_->rows.size() &&
        decode_narrow(unit, position))
        return;
    layout_->rows.decode(
        survey_, each_row, [rows](std::size_t row) { return rows[row].value; },
        {column, values, buffer.nulls(), survey_.are_full ? nullable_datum{} : layout_->missing(column)});
}

bool stored_chunks::decode_narrow(chunk const& unit, std::size_t position) {
    using codec::detail::lane;
    std::size_t const column = columns_[position];
    lane const stored_as = codec::detail::lane_of(layout_->rows.type(column));
    bool const is_numeric = stored_as == lane::number;
    if (!is_numeric && stored_as != lane::int2 && stored_as != lane::int4 && stored_as != lane::int8) return false;

    storage::slice const* const rows = rows_.data();
    auto const field = [rows, offset = layout_->rows.fixed_offset(column)](std::size_t row) {
        return &rows[row].value[offset];
    };
    std::uint8_t* const nulls = survey_.may_have_nulls(column) ? buffers_[position].nulls() : nullptr;
    if (nulls != nullptr) {
        detail::each_row(unit.selection, unit.count, [=](std::size_t row) {
            nulls[row] = codec::detail::null_bit(&rows[row].value.front(), column) ? 1 : 0;
        });
    }
    std::int64_t* const words = buffers_[position].words();
    std::uint64_t magnitudes = 0;
    auto const load_words = [&](auto const word_at) {
        std::uint64_t bits = 0;
        detail::each_row(unit.selection, unit.count, [&bits, words, word_at](std::size_t row) {
            std::int64_t const word = word_at(row);
            words[row] = word;
            bits |= magnitude_bits(word);
        });
        magnitudes = bits;
    };
    int scale = -1;
    if (is_numeric) {
        std::size_t first = 0;
        while (nulls != nullptr && first + 1 < unit.count && nulls[unit.row(first)] != 0) ++first;
        scale = static_cast<unsigned char>(*field(unit.row(first)));
        if (scale > numeric::max_scale) return false;
        // A null is stored as zeros, so only its scale differs.
        std::int64_t misfits = 0;
        load_words([&misfits, field, nulls, scale](std::size_t row) {
            auto const low = static_cast<std::int64_t>(codec::load_fixed<std::uint64_t>(field(row)));
            auto const high = static_cast<std::int64_t>(codec::load_fixed<std::uint64_t>(field(row) + 8));
            misfits |= (high ^ (low >> 63)) | (nulls != nullptr && nulls[row] != 0 ? 0 : (low & 255) ^ scale);
            return low >> 8;
        });
        if (misfits != 0) return false;
    } else if (stored_as == lane::int2) {
        load_words([field](std::size_t row) { return codec::detail::load<lane::int2>(field(row)).i; });
    } else if (stored_as == lane::int4) {
        load_words([field](std::size_t row) { return codec::detail::load<lane::int4>(field(row)).i; });
    } else {
        load_words([field](std::size_t row) { return codec::detail::load<lane::int8>(field(row)).i; });
    }
    unit_.columns[position] = narrow_vector(types_[position], words, nulls, scale, magnitudes + 1);
    return true;
}

bool late_columns::restrict(std::size_t position, vector_operation comparison, column_vector const& constant,
                            simd::row_mask& mask) const {
    return scan_->vectors_->restrict(scan_->columns_[position], comparison, constant, mask);
}

bool late_columns::excludes(std::size_t position, word_range range) const {
    return has_stored_vectors() && scan_->vectors_->excludes(scan_->columns_[position], range);
}

}  // namespace phantomdb::exec
