/// @file Defines PostgreSQL's binary format of every type.
///
/// Everything is big-endian. A numeric is four 16-bit words (how many digits, weight of the first, sign, scale) and its
/// digits in base 10000; an interval is microseconds, days, months; jsonb is the byte 1 and text; an enumeration is its text.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/array_forms.hpp>
#include <phantomdb/value/json.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/numeric_text.hpp>
#include <phantomdb/value/record_forms.hpp>
#include <phantomdb/value/temporal.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/utf8.hpp>

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb {

namespace detail {

template <class Unsigned>
void append_big_endian(std::string& out, Unsigned value) {
    for (std::size_t i = sizeof(Unsigned); i-- > 0;) out += static_cast<char>(value >> (8 * i));
}

[[noreturn]] inline void throw_bad_binary(std::string_view what = "incorrect binary data format") {
    throw error(errc::invalid_binary_representation, std::string(what));
}

template <class Unsigned>
Unsigned take_big_endian(std::string_view& bytes) {
    if (bytes.size() < sizeof(Unsigned)) throw_bad_binary();
    Unsigned value = 0;
    for (std::size_t i = 0; i < sizeof(Unsigned); ++i) {
        value = static_cast<Unsigned>(value << 8 | static_cast<unsigned char>(bytes[i]));
    }
    bytes.remove_prefix(sizeof(Unsigned));
    return value;
}

namespace numeric_sign {
inline constexpr std::uint16_t positive = 0, negative = 0x4000, nan = 0xc000, infinity = 0xd000,
                               minus_infinity = 0xf000;
}

inline void append_binary_numeric(std::string& out, numeric n) {
    auto header = [&](std::size_t count, int weight, std::uint16_t sign, int scale) {
        append_big_endian(out, static_cast<std::uint16_t>(count));
        append_big_endian(out, static_cast<std::uint16_t>(weight));
        append_big_endian(out, sign);
        append_big_endian(out, static_cast<std::uint16_t>(scale));
    };
    if (n.is_nan()) return header(0, 0, numeric_sign::nan, 0);
    bool negative = n.is_negative();
    if (!n.is_finite()) return header(0, 0, negative ? numeric_sign::minus_infinity : numeric_sign::infinity, 0);
    // Filled up to whole groups of four on both sides of the point.
    int const scale = n.scale();
    std::string digits = exact::digits_of(n);
    if (digits.empty()) return header(0, 0, numeric_sign::positive, scale);
    digits.append(static_cast<std::size_t>(-scale & 3), '0');
    digits.insert(digits.begin(), -digits.size() & 3, '0');
    std::size_t const count = digits.find_last_not_of('0') / 4 + 1;
    header(count, static_cast<int>(digits.size() / 4) - (scale + 3) / 4 - 1,
           negative ? numeric_sign::negative : numeric_sign::positive, scale);
    for (std::size_t i = 0; i < count; ++i) {
        int group = 0;
        for (char digit : std::string_view(digits).substr(4 * i, 4)) group = group * 10 + (digit - '0');
        append_big_endian(out, static_cast<std::uint16_t>(group));
    }
}

inline numeric take_binary_numeric(std::string_view& bytes, arena& memory) {
    auto count = take_big_endian<std::uint16_t>(bytes);
    auto weight = static_cast<std::int16_t>(take_big_endian<std::uint16_t>(bytes));
    auto sign = take_big_endian<std::uint16_t>(bytes);
    auto scale = take_big_endian<std::uint16_t>(bytes);
    if (bytes.size() != count * std::size_t{2}) throw_bad_binary();
    if (scale > 0x3fff) throw_bad_binary("invalid scale in external \"numeric\" value");
    switch (sign) {
        case numeric_sign::positive:
        case numeric_sign::negative: break;
        case numeric_sign::nan: bytes = {}; return numeric_nan;
        case numeric_sign::infinity: bytes = {}; return numeric_infinity;
        case numeric_sign::minus_infinity: bytes = {}; return numeric_minus_infinity;
        default: throw_bad_binary("invalid sign in external \"numeric\" value");
    }
    std::string digits;
    for (std::size_t i = 0; i < count; ++i) {
        auto digit = take_big_endian<std::uint16_t>(bytes);
        if (digit > 9999) throw_bad_binary("invalid digit in external \"numeric\" value");
        for (int unit : {1000, 100, 10, 1}) digits += static_cast<char>('0' + digit / unit % 10);
    }
    int const shown = 4 * (weight + 1) + scale;  // digits beyond the scale are cut
    digits.resize(shown > 0 ? static_cast<std::size_t>(shown) : 0, '0');
    return exact::from_digits(sign == numeric_sign::negative, digits, scale, memory);
}

}  // namespace detail

/// Appends the value in binary format; never fails. `settings` matter to enumerations and records alone.
inline void append_binary(std::string& out, sql_type type, datum value, format_settings const& settings = {}) {
    using detail::append_big_endian;
    switch (type.id) {
        case type_id::boolean: out += static_cast<char>(value.i); return;
        case type_id::int2: return append_big_endian(out, static_cast<std::uint16_t>(value.i));
        case type_id::int4:
        case type_id::regproc:
        case type_id::regprocedure:
        case type_id::regoper:
        case type_id::regoperator:
        case type_id::regclass:
        case type_id::regtype:
        case type_id::regconfig:
        case type_id::regdictionary:
        case type_id::regnamespace:
        case type_id::regrole:
        case type_id::oid:
        case type_id::date: return append_big_endian(out, static_cast<std::uint32_t>(value.i));
        case type_id::int8:
        case type_id::time:
        case type_id::timestamp:
        case type_id::timestamptz: return append_big_endian(out, static_cast<std::uint64_t>(value.i));
        case type_id::float4: return append_big_endian(out, std::bit_cast<std::uint32_t>(static_cast<float>(value.d)));
        case type_id::float8: return append_big_endian(out, std::bit_cast<std::uint64_t>(value.d));
        case type_id::numeric: return detail::append_binary_numeric(out, value.n);
        case type_id::interval:
            append_big_endian(out, static_cast<std::uint64_t>(value.v.microseconds));
            append_big_endian(out, static_cast<std::uint32_t>(value.v.days));
            return append_big_endian(out, static_cast<std::uint32_t>(value.v.months));
        case type_id::uuid: out.append(reinterpret_cast<char const*>(value.u.octets), sizeof value.u.octets); return;
        case type_id::jsonb: out += '\1'; return append_text(out, document_view(value.t));
        case type_id::unknown:
        case type_id::text:
        case type_id::varchar:
        case type_id::bpchar:
        case type_id::name:
        case type_id::bytea:
        case type_id::json: out += value.t; return;
        case type_id::char_: out += value.t.empty() ? '\0' : value.t[0]; return;
        case type_id::void_: return;
        case type_id::record: return append_record_binary(out, value.t, settings);
        case type_id::enumeration: return detail::append_label(out, type, value.i, settings);
        default: break;
    }
    if (is_packed(type.id)) return append_packed_binary(out, type.id, value);
    append_array_binary(out, type, value.t, settings);
}

/// Reads the binary format of untrusted bytes, the type's modifier applied. Text-like results borrow from `bytes` or
/// `memory`. Throws 22P03 where the bytes aren't the format, 22021 for invalid UTF-8, 22008 for dates out of range.
inline datum parse_binary(sql_type type, std::string_view bytes, arena& memory, format_settings const& settings = {}) {
    using detail::take_big_endian;
    datum value;
    switch (type.id) {
        case type_id::boolean: value.i = take_big_endian<std::uint8_t>(bytes) != 0; break;
        case type_id::int2: value.i = static_cast<std::int16_t>(take_big_endian<std::uint16_t>(bytes)); break;
        case type_id::int4: value.i = static_cast<std::int32_t>(take_big_endian<std::uint32_t>(bytes)); break;
        case type_id::regproc:
        case type_id::regprocedure:
        case type_id::regoper:
        case type_id::regoperator:
        case type_id::regclass:
        case type_id::regtype:
        case type_id::regconfig:
        case type_id::regdictionary:
        case type_id::regnamespace:
        case type_id::regrole:
        case type_id::oid: value.i = take_big_endian<std::uint32_t>(bytes); break;
        case type_id::int8: value.i = static_cast<std::int64_t>(take_big_endian<std::uint64_t>(bytes)); break;
        case type_id::float4:
            value.d = static_cast<double>(std::bit_cast<float>(take_big_endian<std::uint32_t>(bytes)));
            break;
        case type_id::float8: value.d = std::bit_cast<double>(take_big_endian<std::uint64_t>(bytes)); break;
        case type_id::numeric: value.n = detail::take_binary_numeric(bytes, memory); break;
        case type_id::date:
            value.i = static_cast<std::int32_t>(take_big_endian<std::uint32_t>(bytes));
            if (is_finite_date(value.i) && !is_valid_date(value.i)) throw_date_out_of_range();
            break;
        case type_id::time:
            value.i = static_cast<std::int64_t>(take_big_endian<std::uint64_t>(bytes));
            if (value.i < 0 || value.i > microseconds_per_day) {
                throw error(errc::datetime_field_overflow, "time out of range");
            }
            break;
        case type_id::timestamp:
        case type_id::timestamptz:
            value.i = static_cast<std::int64_t>(take_big_endian<std::uint64_t>(bytes));
            if (is_finite_timestamp(value.i) && !is_valid_timestamp(value.i)) throw_timestamp_out_of_range();
            break;
        case type_id::interval: {
            interval span;
            span.microseconds = static_cast<std::int64_t>(take_big_endian<std::uint64_t>(bytes));
            span.days = static_cast<std::int32_t>(take_big_endian<std::uint32_t>(bytes));
            span.months = static_cast<std::int32_t>(take_big_endian<std::uint32_t>(bytes));
            value.v = span;
            break;
        }
        case type_id::uuid: {
            uuid id;
            for (auto& octet : id.octets) octet = take_big_endian<std::uint8_t>(bytes);
            value.u = id;
            break;
        }
        case type_id::jsonb:
            if (take_big_endian<std::uint8_t>(bytes) != 1) detail::throw_bad_binary("unsupported jsonb version number");
            check_utf8(bytes);
            return memory.copy(parse_document(bytes));
        case type_id::json:
            check_utf8(bytes);
            check_json(bytes);
            return bytes;
        case type_id::bytea: return bytes;
        case type_id::unknown:
        case type_id::text:
        case type_id::varchar:
        case type_id::bpchar: check_utf8(bytes); return apply_modifier(bytes, type, memory);
        case type_id::name: check_utf8(bytes); return fit_name(bytes);
        case type_id::char_: {
            auto const byte = take_big_endian<std::uint8_t>(bytes);
            if (!bytes.empty()) detail::throw_bad_binary();
            return memory.copy(std::string(byte != 0, static_cast<char>(byte)));
        }
        case type_id::void_: return std::string_view{};
        case type_id::record: return parse_record_binary(type, bytes, memory, settings);
        case type_id::enumeration: return detail::parse_label(type, bytes, settings);
        case type_id::int2vector:
        case type_id::oidvector: return parse_array_binary(type, bytes, memory, settings);
        default:
            if (is_packed(type.id)) return parse_packed_binary(type, bytes, memory, settings);
            if (is_array(type.id)) return parse_array_binary(type, bytes, memory, settings);
            break;
    }
    if (!bytes.empty()) detail::throw_bad_binary();
    return apply_modifier(value, type, memory);
}

}  // namespace phantomdb
