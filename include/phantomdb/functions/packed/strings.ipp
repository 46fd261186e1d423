/// @file Defines the string functions that only SQL has: bytewise comparisons and `unistr`.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/utf8.hpp>

#include <charconv>
#include <cstdio>

namespace phantomdb::packed {

namespace {

/// No collation applies to these operators.
template <type_id Type>
void add_bytewise_comparisons(registry& all) {
    all.add_pair("~<~", "~>~", Type, Type, type_id::boolean, [](call in) { return compare(Type, in[0], in[1]) < 0; });
    all.add_pair("~<=~", "~>=~", Type, Type, type_id::boolean,
                 [](call in) { return compare(Type, in[0], in[1]) <= 0; });
}

/// Reads what follows a backslash.
std::uint32_t take_escaped_code_point(std::string_view& rest) {
    std::size_t digits = 4;
    if (take(rest, "+")) digits = 6;
    else if (take(rest, "U")) digits = 8;
    else take(rest, "u");
    std::uint32_t point = 0;
    char const* const first = rest.data();
    if (rest.size() < digits || std::from_chars(first, first + digits, point, 16).ptr != first + digits) {
        throw error(errc::syntax_error, "invalid Unicode escape")
            .with_hint(R"(Unicode escapes must be \XXXX, \+XXXXXX, \uXXXX, or \UXXXXXXXX.)");
    }
    rest.remove_prefix(digits);
    if (point > 0 && point <= 0x10ffff) return point;
    char shown[9];
    std::snprintf(shown, sizeof shown, "%04X", static_cast<unsigned>(point));
    throw error(errc::invalid_parameter_value, std::string("invalid Unicode code point: ") + shown);
}

std::string unescape_unicode(std::string_view rest) {
    auto const take_escape = [&] { return !rest.starts_with("\\\\") && take(rest, "\\"); };
    std::string text;
    for (long_loop pace; !rest.empty(); pace.step()) {
        if (!take_escape()) {
            text += rest[0];
            rest.remove_prefix(rest[0] == '\\' ? 2 : 1);
            continue;
        }
        std::uint32_t point = take_escaped_code_point(rest);
        if (point >= 0xd800 && point <= 0xdfff) {
            std::uint32_t const low = point < 0xdc00 && take_escape() ? take_escaped_code_point(rest) : 0;
            if (low < 0xdc00 || low > 0xdfff) throw error(errc::syntax_error, "invalid Unicode surrogate pair");
            point = 0x10000 + ((point - 0xd800) << 10) + (low - 0xdc00);
        }
        append_utf8(text, point);
    }
    return text;
}

}  // namespace

void add_strings(registry& all) {
    add_bytewise_comparisons<type_id::text>(all);
    add_bytewise_comparisons<type_id::bpchar>(all);
    all.add("unistr", {type_id::text}, type_id::text, [](call in) { return unescape_unicode(in.bytes(0)); });
}

}  // namespace phantomdb::packed
