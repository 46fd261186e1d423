#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/value/array_forms.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/temporal.hpp>
#include <phantomdb/value/utf8.hpp>
#include <phantomdb/value/validity.hpp>

#include <cmath>
#include <cstddef>
#include <cstring>

namespace phantomdb {

namespace detail {

/// Whether all bytes are between 1 and 127. The last load overlaps the one before it, so no byte is read alone.
inline bool is_ascii_without_zero(std::string_view text) {
    char const* const first = text.data();
    std::size_t const size = text.size();
    auto const load = [first]<class Word>(Word word, std::size_t at) {
        std::memcpy(&word, first + at, sizeof word);
        return word;
    };
    // Subtracting 1 from each byte sets the high bit of a zero byte.
    auto const faults = [](std::uint64_t word) { return (word | (word - 0x0101010101010101u)) & 0x8080808080808080u; };
    if (size < 4) {
        auto const is_plain = [first](std::size_t at) { return static_cast<signed char>(first[at]) > 0; };
        return size == 0 || (is_plain(0) && is_plain(size / 2) && is_plain(size - 1));
    }
    if (size < 8) return faults(std::uint64_t{load(std::uint32_t{}, 0)} << 32 | load(std::uint32_t{}, size - 4)) == 0;
    if (size <= 16) return (faults(load(std::uint64_t{}, 0)) | faults(load(std::uint64_t{}, size - 8))) == 0;

    using block [[gnu::vector_size(16)]] = signed char;
    block plain = load(block{}, size - 16) > 0;
#pragma GCC unroll 4
    for (std::size_t at = 0; at < size - 16; at += 16) plain &= load(block{}, at) > 0;
    std::uint64_t halves[2];
    std::memcpy(halves, &plain, sizeof halves);
    return (halves[0] & halves[1]) == ~std::uint64_t{0};
}

[[gnu::noinline]] inline void require_valid_elements(type_id array, std::string_view bytes) {
    for (nullable_datum const& element : values_of_array(bytes)) {
        if (!element.null) require_valid(element_of(array), element.value);
    }
}

}  // namespace detail

void require_valid_text(std::string_view text) {
    if (!detail::is_ascii_without_zero(text)) check_utf8(text);
}

void require_valid(type_id type, datum value) {
    switch (type) {
        case type_id::text:
        case type_id::varchar:
        case type_id::bpchar:
        case type_id::name:
        case type_id::json: return require_valid_text(value.t);
        case type_id::jsonb:
            if (is_valid_document(value.t)) return;
            raise(errc::character_not_in_repertoire, "jsonb value is malformed or has text that is not valid UTF-8");
        case type_id::date:
            if (is_valid_date(value.i) || !is_finite_date(value.i)) return;
            throw_date_out_of_range();
        case type_id::time:
            if (value.i >= 0 && value.i <= microseconds_per_day) return;
            raise(errc::datetime_field_overflow, "time out of range");
        case type_id::timestamp:
        case type_id::timestamptz:
            if (is_valid_timestamp(value.i) || !is_finite_timestamp(value.i)) return;
            throw_timestamp_out_of_range();
        case type_id::float4:
            if (!std::isinf(static_cast<float>(value.d)) || std::isinf(value.d)) return;
            raise(errc::numeric_value_out_of_range, "value out of range: overflow");
        default:
            if (can_be_invalid(type)) detail::require_valid_elements(type, value.t);
    }
}

std::string with_invalid_bytes_escaped(std::string_view text) {
    std::string escaped;
    for (std::size_t at = find_invalid_utf8(text); at != text.npos; at = find_invalid_utf8(text)) {
        auto const byte = static_cast<unsigned char>(text[at]);
        escaped.append(text.substr(0, at)).append("\\x");
        escaped += "0123456789abcdef"[byte >> 4];
        escaped += "0123456789abcdef"[byte & 15];
        text.remove_prefix(at + 1);
    }
    return escaped.append(text);
}

}  // namespace phantomdb
