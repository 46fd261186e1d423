/// @file Prints and parses values whose type is known only at run time.
#pragma once

#include <phantomdb/value/text_forms.hpp>
#include <phantomdb/value/text_io.hpp>

#include <algorithm>
#include <cstring>

namespace phantomdb {

void append_text(std::string& out, sql_type type, datum value, format_settings const& settings) {
    bool const plain_dates = settings.dates == date_style::iso;
    switch (type.id) {
        case type_id::boolean: out += value.i != 0 ? 't' : 'f'; return;
        case type_id::int2:
        case type_id::int4:
        case type_id::int8:
        case type_id::oid: return detail::append_integer(out, value.i);
        case type_id::numeric: return append_text(out, value.n);
        case type_id::float4: return append_float4_text(out, value.d, settings.extra_float_digits);
        case type_id::float8: return append_float8_text(out, value.d, settings.extra_float_digits);
        case type_id::unknown:
        case type_id::text:
        case type_id::varchar:
        case type_id::bpchar:
        case type_id::name:
        case type_id::json: out += value.t; return;
        case type_id::bytea: return append_bytea_text(out, value.t, settings.bytea_output);
        case type_id::date:
            if (!plain_dates) return append_styled_date(out, type.id, value, settings);
            return append_date_text(out, value.i);
        case type_id::time: return append_time_text(out, value.i);
        case type_id::timestamp:
            if (!plain_dates) return append_styled_date(out, type.id, value, settings);
            return append_timestamp_text(out, value.i);
        case type_id::timestamptz:
            if (!plain_dates) return append_styled_date(out, type.id, value, settings);
            return append_timestamptz_text(out, value.i, *settings.zone);
        case type_id::interval:
            if (settings.intervals != interval_style::postgres) {
                return append_styled_interval(out, value.v, settings.intervals);
            }
            return append_text(out, value.v);
        case type_id::uuid: return append_text(out, value.u);
        case type_id::jsonb: return append_text(out, document_view(value.t));
        case type_id::void_: return;
        case type_id::char_: return detail::append_char(out, value.t);
        case type_id::regproc:
        case type_id::regprocedure:
        case type_id::regoper:
        case type_id::regoperator:
        case type_id::regclass:
        case type_id::regtype:
        case type_id::regconfig:
        case type_id::regdictionary:
        case type_id::regnamespace:
        case type_id::regrole: return detail::append_reference(out, type.id, value.i, settings);
        case type_id::record: return append_record_text(out, value.t, settings);
        case type_id::enumeration: return detail::append_label(out, type, value.i, settings);
        default: break;
    }
    if (is_packed(type.id)) return append_packed_text(out, type.id, value, settings);
    append_array_text(out, type, value.t, settings);
}

namespace {

/// Returns whether a text has at most 32 bytes, all from 1 to 127. Overlapping words cover it without a loop over bytes.
bool is_short_ascii(std::string_view text) {
    auto const is_ascii = [&]<class Word>(Word word, std::size_t at) {
        constexpr auto ones = static_cast<Word>(0x0101010101010101U);
        std::memcpy(&word, &text[at], sizeof word);
        return ((word | (word - ones)) & (ones << 7U)) == 0;
    };
    std::size_t const size = text.size();
    if (size > 32) return false;
    if (size < 4) return std::ranges::all_of(text, [](char byte) { return static_cast<signed char>(byte) > 0; });
    if (size < 8) return is_ascii(std::uint32_t{}, 0) && is_ascii(std::uint32_t{}, size - 4);
    auto const word_at = [&](std::size_t at) { return is_ascii(std::uint64_t{}, std::min(at, size - 8)); };
    return word_at(0) && word_at(8) && word_at(16) && word_at(24);
}

}  // namespace

datum parse_text(sql_type type, std::string_view text, arena& memory, format_settings const& settings) {
    int digits = type.modifier;
    switch (type.id) {
        case type_id::boolean: return std::int64_t{detail::parse_boolean(text)};
        case type_id::int2:
        case type_id::int4:
        case type_id::int8:
        case type_id::oid: return detail::parse_integer(type.id, text);
        case type_id::numeric: return exact::apply_modifier(exact::parse(text, memory), type, memory);
        case type_id::float4: return parse_float4(text);
        case type_id::float8: return parse_float8(text);
        case type_id::unknown:
        case type_id::text:
        case type_id::varchar:
        case type_id::bpchar:
            if (!is_short_ascii(text)) check_utf8(text);
            return apply_modifier(text, type, memory);
        case type_id::name: check_utf8(text); return fit_name(text);
        case type_id::bytea: return parse_bytea(text, memory);
        case type_id::date: return parse_date(text, settings);
        case type_id::time: return parse_time(text, digits, settings);
        case type_id::timestamp: return parse_timestamp(text, digits, settings);
        case type_id::timestamptz: return parse_timestamptz(text, digits, settings);
        case type_id::interval: return parse_interval(text, digits, settings.intervals);
        case type_id::uuid: return parse_uuid(text);
        case type_id::json:
            check_utf8(text);
            check_json(text);
            return text;
        case type_id::jsonb: check_utf8(text); return memory.copy(parse_document(text));
        case type_id::void_: return std::string_view{};
        case type_id::char_: return detail::parse_char(text, memory);
        case type_id::regproc:
        case type_id::regprocedure:
        case type_id::regoper:
        case type_id::regoperator:
        case type_id::regclass:
        case type_id::regtype:
        case type_id::regconfig:
        case type_id::regdictionary:
        case type_id::regnamespace:
        case type_id::regrole: return detail::parse_reference(type.id, text, settings);
        case type_id::record: return parse_record_text(type, text, memory, settings);
        case type_id::enumeration: return detail::parse_label(type, text, settings);
        default: break;
    }
    if (is_packed(type.id)) return parse_packed_text(type, text, memory, settings);
    return parse_array_text(type, text, memory, settings);
}

}  // namespace phantomdb
