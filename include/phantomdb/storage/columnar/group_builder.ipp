#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/storage/columnar/group_builder.hpp>
#include <phantomdb/value/hash.hpp>

#include <algorithm>
#include <bit>
#include <iterator>
#include <optional>
#include <utility>

namespace phantomdb::storage::columnar {

namespace {

/// Returns the scale of all values, and their coefficients, if they have one scale and fit 64 bits.
std::optional<int> take_coefficients(std::span<datum const> values, std::span<std::uint8_t const> nulls,
                                     std::span<std::int64_t> coefficients) {
    std::optional<int> scale;
    for (std::size_t row = 0; row < values.size(); ++row) {
        if (!nulls.empty() && nulls[row] != 0) continue;
        numeric const number = values[row].n;
        coefficients[row] = static_cast<std::int64_t>(number.coefficient());
        if (!scale) scale = number.tag();
        if (!number.is_short() || number.tag() != *scale || coefficients[row] != number.coefficient())
            return std::nullopt;
    }
    return scale.value_or(0);
}

template <class Code>
void store_codes(char* out, std::span<std::int64_t const> integers, std::int64_t least) {
    for (std::int64_t const integer : integers) {
        codec::store_fixed(out,
                           static_cast<Code>(static_cast<std::uint64_t>(integer) - static_cast<std::uint64_t>(least)));
        out += sizeof(Code);
    }
}

}  // namespace

std::uint16_t& group_builder::text_dictionary::slot_of(std::string_view text) {
    std::size_t const mask = slots_.size() - 1;
    std::size_t slot = hash_of(text) & mask;
    while (slots_[slot] != 0 && entries_[slots_[slot]].t != text) slot = (slot + 1) & mask;
    return slots_[slot];
}

void group_builder::text_dictionary::grow_slots(std::size_t entries) {
    if (slots_.size() >= 2 * entries) return;
    slots_.assign(std::bit_ceil(2 * entries), 0);
    for (std::size_t number = 1; number < entries_.size(); ++number)
        slot_of(entries_[number].t) = static_cast<std::uint16_t>(number);
}

bool group_builder::text_dictionary::encode(std::span<datum const> values, std::span<std::int64_t> codes) {
    constexpr std::size_t most_text_bytes = std::size_t{256} << 10;
    if (is_closed_) return false;
    // This limit on new entries also keeps the codes of a group below 2^16.
    std::size_t const old_size = entries_.size(), most_entries = old_size + values.size() / 2 + 32;
    if (entries_.empty()) entries_.emplace_back(std::string_view());
    grow_slots(most_entries);
    for (std::size_t row = 0; row < values.size(); ++row) {
        std::string_view const text = values[row].t;
        codes[row] = 0;
        if (text.empty()) continue;
        std::uint16_t& slot = slot_of(text);
        if (slot == 0) {
            if (entries_.size() == most_entries || text_.reserved() > most_text_bytes) {
                entries_.resize(old_size);
                slots_ = {};
                if (old_size == 0) text_ = arena();
                is_closed_ = true;
                return false;
            }
            slot = static_cast<std::uint16_t>(entries_.size());
            entries_.emplace_back(text_.copy(text));
        }
        codes[row] = slot;
    }
    return true;
}

group_builder::group_builder(std::string_view shape)
    : layout_(layout_of_shape(shape)), columns_(shape.size() + 1), dictionaries_(shape.size() + 1) {}

bool group_builder::can_split(std::string_view row) const {
    if (!layout_.is_sound(row)) return false;
    std::size_t const width = codec::column_count(row), bitmap_bytes = codec::detail::bitmap_bytes(width);
    char const* const start = &row.front();
    for (std::size_t column = width; column < 8 * bitmap_bytes; ++column) {
        if (codec::detail::null_bit(start, column)) return false;
    }
    char const* const fixed = start + codec::row_prefix_bytes + bitmap_bytes;
    for (std::size_t column = 0; column < width; ++column) {
        codec::column_place const& place = layout_.place(column);
        char const* const field = fixed + place.fixed_before;
        if (place.type == type_id::numeric && phantomdb::detail::stored_numeric(field).is_long()) return false;
        if (!codec::detail::null_bit(start, column)) continue;
        if (std::any_of(field, field + place.width, [](char byte) { return byte != 0; })) return false;
        if (place.width == 0 &&
            !codec::detail::variable_bytes(start + layout_.ends_offset(width), start, place.variable_before).empty())
            return false;
    }
    return true;
}

void group_builder::add_vector(std::span<std::string_view const> rows) {
    PHANTOMDB_ASSERT(rows_ % vector_rows == 0 && rows.size() <= vector_rows && rows_ < group_rows);
    // Nobody reads the columns of an exception. Those of another row add no null and do not widen a code.
    std::vector<std::string_view> regular(rows.begin(), rows.end());
    std::string_view const substitute = *std::ranges::find_if(rows, [](std::string_view row) { return !row.empty(); });
    std::ranges::replace(regular, std::string_view(), substitute);
    auto const row_at = [&](std::size_t row) { return regular[row]; };
    auto const each_row = [&](auto const& visit) {
        for (std::size_t row = 0; row < regular.size(); ++row) visit(row);
    };
    auto const keep = [&](std::size_t column, packed_piece piece) {
        bytes_ += piece.bytes.size();
        columns_[column].push_back(std::move(piece));
    };

    codec::row_survey const survey = layout_.survey(regular.size(), row_at);
    std::vector<datum> values(rows.size());
    std::vector<std::uint8_t> nulls(rows.size());
    for (std::size_t column = 0; column < layout_.size(); ++column) {
        layout_.decode(survey, each_row, row_at, {column, values.data(), nulls.data()});
        bool const has_nulls = survey.may_have_nulls(column) && std::ranges::find(nulls, 1) != nulls.end();
        keep(column, pack_column(column, std::span(nulls).first(has_nulls ? nulls.size() : 0), values));
    }
    integers_.clear();
    payload_.clear();
    for (std::string_view const row : rows)
        integers_.push_back(static_cast<std::int64_t>(row.empty() ? layout_.size() + 1 : codec::column_count(row)));
    keep(layout_.size(), pack({}, {}, false));
    rows_ += rows.size();
}

packed_piece group_builder::pack_column(std::size_t column, std::span<std::uint8_t const> nulls,
                                        std::span<datum> values) {
    type_id const type = layout_.type(column);
    for (std::size_t row = 0; row < nulls.size(); ++row) {
        if (nulls[row] != 0) values[row] = type == type_id::bytea ? datum{std::string_view()} : datum{numeric()};
    }
    integers_.assign(values.size(), 0);
    payload_.clear();
    if (type == type_id::bytea) {
        text_dictionary& dictionary = dictionaries_[column];
        std::size_t const old_bytes = dictionary.bytes();
        if (!dictionary.encode(values, integers_)) return pack_text(values, nulls);
        bytes_ += dictionary.bytes() - old_bytes;
        return pack({.encoding = vector_encoding::dictionary}, nulls, true);
    }
    if (type == type_id::numeric) {
        if (auto const scale = take_coefficients(values, nulls, integers_))
            return pack({.scale = static_cast<std::int8_t>(*scale)}, nulls, true);
        integers_.assign(values.size(), 0);
    } else if (type != type_id::uuid) {
        std::ranges::transform(values, integers_.begin(), [](datum const& value) { return value.i; });
        return pack({}, nulls, true);
    }
    payload_.assign(reinterpret_cast<char const*>(values.data()), values.size_bytes());
    return pack({.encoding = vector_encoding::wide, .scale = static_cast<std::int8_t>(type == type_id::uuid ? -1 : 0)},
                nulls, false);
}

packed_piece group_builder::pack_text(std::span<datum const> values, std::span<std::uint8_t const> nulls) {
    integers_.clear();
    payload_.clear();
    for (datum const& value : values) {
        integers_.push_back(static_cast<std::int64_t>(value.t.size()));
        payload_.append(value.t);
    }
    return pack({.encoding = vector_encoding::text}, nulls, false);
}

packed_piece group_builder::pack(vector_summary summary, std::span<std::uint8_t const> nulls, bool ignores_null_rows) {
    auto const counts = [&](std::size_t row) { return !ignores_null_rows || nulls.empty() || nulls[row] == 0; };
    std::int64_t least = INT64_MAX, greatest = INT64_MIN;
    for (std::size_t row = 0; row < integers_.size(); ++row) {
        if (!counts(row)) continue;
        least = std::min(least, integers_[row]);
        greatest = std::max(greatest, integers_[row]);
    }
    if (least > greatest) least = greatest = 0;
    for (std::size_t row = 0; row < nulls.size(); ++row) {
        if (!counts(row)) integers_[row] = least;
    }
    summary.least = least;
    summary.greatest = greatest;
    summary.has_nulls = !nulls.empty();

    std::size_t const code_bytes = integers_.size() * summary.code_bytes();
    raw_.assign(code_bytes + (nulls.size() + 7) / 8, '\0');
    if (summary.code_bytes() == 1) store_codes<std::uint8_t>(raw_.data(), integers_, least);
    if (summary.code_bytes() == 2) store_codes<std::uint16_t>(raw_.data(), integers_, least);
    if (summary.code_bytes() == 4) store_codes<std::uint32_t>(raw_.data(), integers_, least);
    if (summary.code_bytes() == 8) store_codes<std::uint64_t>(raw_.data(), integers_, least);
    for (std::size_t row = 0; row < nulls.size(); ++row) {
        char& bits = raw_[code_bytes + row / 8];
        bits = static_cast<char>(static_cast<unsigned char>(bits) | unsigned{nulls[row]} << row % 8);
    }
    raw_ += payload_;

    packed_piece piece;
    piece.info.summary = summary;
    piece.info.count = static_cast<std::uint32_t>(integers_.size());
    piece.size = raw_.size();
    piece.is_stored = !raw_.empty() || summary.encoding == vector_encoding::text;
    if (raw_.empty()) return piece;
    piece.codec = compressor_.compress(block_codec::lz4, raw_, compressed_);
    piece.bytes = compressed_;
    return piece;
}

std::vector<packed_piece> group_builder::finish() {
    std::vector<packed_piece> pieces;
    for (std::size_t column = 0; column < columns_.size(); ++column) {
        std::ranges::move(columns_[column], std::back_inserter(pieces));
        std::span<datum const> const entries = dictionaries_[column].entries();
        pieces.push_back(entries.empty() ? packed_piece() : pack_text(entries, {}));
        columns_[column].clear();
        dictionaries_[column] = text_dictionary();
    }
    rows_ = bytes_ = 0;
    return pieces;
}

}  // namespace phantomdb::storage::columnar
