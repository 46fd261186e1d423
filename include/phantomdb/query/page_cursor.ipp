/// @file Writes and reads the cursors of pages.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/query/page_cursor.hpp>
#include <phantomdb/value/text_io.hpp>
#include <phantomdb/value/validity.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::query {

namespace {

[[noreturn]] void refuse_cursor() {
    throw error(errc::invalid_parameter_value, "the cursor is not that of a page of this query")
        .with_hint("Pass what cursor() returned, or nothing for the first page.");
}

}  // namespace

void write_cursor(std::string& cursor, array_view<column> columns, array_view<datum> values) {
    constexpr std::string_view digits = "0123456789abcdef";
    cursor.clear();
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (i > 0) cursor += '.';
        for (char const character : to_text({columns[i].type.id, -1}, values[i])) {
            auto const byte = static_cast<unsigned char>(character);
            cursor += digits[byte >> 4];
            cursor += digits[byte & 15];
        }
    }
}

datum cursor_value(std::string_view cursor, array_view<parameter> parameters, std::size_t ordinal, arena& memory) {
    if (std::ranges::count(cursor, '.') != parameters.back().cursor_part) refuse_cursor();
    for (node part = 0; part < parameters[ordinal].cursor_part; ++part) cursor.remove_prefix(cursor.find('.') + 1);
    cursor = cursor.substr(0, cursor.find('.'));
    if (cursor.size() % 2 != 0) refuse_cursor();
    std::string text;
    for (std::size_t at = 0; at < cursor.size(); at += 2) {
        unsigned char byte = 0;
        char const* const end = cursor.data() + at + 2;
        if (std::from_chars(cursor.data() + at, end, byte, 16).ptr != end) refuse_cursor();
        text += static_cast<char>(byte);
    }
    try {
        require_valid_text(text);
        return parse_text(parameters[ordinal].type, memory.copy(text), memory, format_settings{});
    } catch (error const&) {
        refuse_cursor();
    }
}

}  // namespace phantomdb::query
