/// @file Defines how values of every type are printed as text and read from it, with PostgreSQL's words for what is wrong.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/modifier.hpp>
#include <phantomdb/value/numeric_text.hpp>
#include <phantomdb/value/object_names.hpp>
#include <phantomdb/value/type.hpp>

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb {

namespace detail {

inline error invalid_input(std::string_view type, std::string_view text) {
    return error(errc::invalid_text_representation,
                 "invalid input syntax for type " + std::string(type) + ": \"" + std::string(text) + "\"");
}

inline std::int64_t parse_integer(type_id type, std::string_view text) {
    auto digits = trim_spaces(text);
    if (digits.starts_with('+') && !digits.starts_with("+-")) digits.remove_prefix(1);
    std::int64_t value = 0;
    auto [end, fault] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (fault == std::errc::invalid_argument || end != digits.data() + digits.size()) {
        throw invalid_input(facts(type).name, text);
    }
    bool fits = fault == std::errc{};
    switch (type) {
        case type_id::int2: fits = fits && value == static_cast<std::int16_t>(value); break;
        case type_id::int4: fits = fits && value == static_cast<std::int32_t>(value); break;
        case type_id::oid:
            fits = fits && value >= -(std::int64_t{1} << 31) && value < std::int64_t{1} << 32;
            value = static_cast<std::uint32_t>(value);
            break;
        default: break;
    }
    if (!fits) {
        throw error(errc::numeric_value_out_of_range,
                    "value \"" + std::string(text) + "\" is out of range for type " + std::string(facts(type).name));
    }
    return value;
}

inline bool is_all_digits(std::string_view text) {
    for (char c : text) {
        if (c < '0' || c > '9') return false;
    }
    return !text.empty();
}

inline std::int64_t parse_reference(type_id type, std::string_view text, format_settings const& settings) {
    if (text == "-") return 0;
    if (is_all_digits(text)) return parse_integer(type_id::oid, text);
    if (!settings.names) throw invalid_input(facts(type).name, text);
    return settings.names->find(type, text);
}

inline void append_integer(std::string& out, std::int64_t value) {
    char digits[24];
    out.append(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
}

inline void append_reference(std::string& out, type_id type, std::int64_t id, format_settings const& settings) {
    if (id == 0) out += '-';
    else if (!settings.names) append_integer(out, id);
    else settings.names->append(out, type, static_cast<std::uint32_t>(id));
}

inline std::int64_t parse_label(sql_type type, std::string_view text, format_settings const& settings) {
    enum_type const* const known = settings.names ? settings.names->find_enum(oid_of(type)) : nullptr;
    if (known == nullptr) return parse_integer(type_id::int4, text);
    if (auto const* const label = known->find(text)) return label->value;
    bool const is_plain = known->name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos;
    throw error(errc::invalid_text_representation, "invalid input value for enum " +
                                                       (is_plain ? known->name : '"' + known->name + '"') + ": \"" +
                                                       std::string(text) + "\"");
}

inline void append_label(std::string& out, sql_type type, std::int64_t value, format_settings const& settings) {
    enum_type const* const known = settings.names ? settings.names->find_enum(oid_of(type)) : nullptr;
    auto const* const label = known ? known->find(value) : nullptr;
    if (label) out += label->name;
    else append_integer(out, value);
}

inline bool parse_boolean(std::string_view text) {
    auto word = trim_spaces(text);
    auto begins = [&](std::string_view whole, std::size_t least) {
        return word.size() >= least && word.size() <= whole.size() && is_word(word, whole.substr(0, word.size()));
    };
    if (begins("true", 1) || begins("yes", 1) || begins("on", 2) || word == "1") return true;
    if (begins("false", 1) || begins("no", 1) || begins("off", 2) || word == "0") return false;
    throw invalid_input("boolean", text);
}

}  // namespace detail

namespace detail {

/// A "char": the first byte, or the one that a backslash and three octal digits stand for.
inline std::string_view parse_char(std::string_view text, arena& memory) {
    auto is_octal = [](char c) { return c >= '0' && c <= '7'; };
    if (text.size() == 4 && text[0] == '\\' && is_octal(text[1]) && is_octal(text[2]) && is_octal(text[3])) {
        int const value = (text[1] - '0') * 64 + (text[2] - '0') * 8 + (text[3] - '0');
        return memory.copy(std::string(value % 256 != 0, static_cast<char>(value)));
    }
    return text.substr(0, 1);
}

inline void append_char(std::string& out, std::string_view held) {
    auto const byte = held.empty() ? 0u : static_cast<unsigned char>(held[0]);
    if (byte < 0x80) {
        out += held;
        return;
    }
    for (char c : {'\\', static_cast<char>('0' + byte / 64), static_cast<char>('0' + byte / 8 % 8),
                   static_cast<char>('0' + byte % 8)}) {
        out += c;
    }
}

}  // namespace detail

/// Appends the value as PostgreSQL prints it on the wire. Costs no allocation beyond the buffer's growth.
void append_text(std::string& out, sql_type type, datum value, format_settings const& settings);

inline std::string to_text(sql_type type, datum value, format_settings const& settings = {}) {
    std::string out;
    append_text(out, type, value, settings);
    return out;
}

/// Reads a value of the type, its modifier applied (as for a column: text that is too long is refused).
/// Text-like results borrow from `text` itself where nothing had to change, else from `memory`.
/// Throws 22P02, 22003, 22007, 22008, 22001, 22021 and so on, as PostgreSQL's input functions do.
datum parse_text(sql_type type, std::string_view text, arena& memory, format_settings const& settings);

}  // namespace phantomdb
