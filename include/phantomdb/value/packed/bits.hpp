/// @file Defines the values of bit and bit varying: the number of bits in four bytes, then the bits, filled up with zeros.
#pragma once

#include <phantomdb/value/packed/forms.hpp>

namespace phantomdb::packed {

inline constexpr sqlstate string_data_length_mismatch{"22026"};

inline std::size_t bit_length(std::string_view stored) { return number_of(stored.substr(0, 4)); }

/// A '0' or '1' for each bit.
inline std::string digits_of_bits(std::string_view stored) {
    std::string digits(bit_length(stored), '0');
    for (std::size_t i = 0; i < digits.size(); ++i) digits[i] = stored[4 + i / 8] & 0x80 >> i % 8 ? '1' : '0';
    return digits;
}
inline std::string bits_of_digits(std::string_view digits) {
    if (digits.size() > 2147483640)
        throw error(errc::program_limit_exceeded, "bit string length exceeds the maximum allowed (2147483640)");
    std::string stored = bytes_of(digits.size(), 4);
    stored.resize(4 + (digits.size() + 7) / 8);
    for (std::size_t i = 0; i < digits.size(); ++i) {
        if (digits[i] == '1') stored[4 + i / 8] |= static_cast<char>(0x80 >> i % 8);
    }
    return stored;
}

inline std::string read_bits(type_id, std::string_view text, format_settings const&) {
    bool const is_hex = text.find_first_of("xX") == 0;
    if (is_hex || text.find_first_of("bB") == 0) text.remove_prefix(1);
    std::string digits;
    for (long_loop pace; !text.empty(); pace.step()) {
        std::int64_t const digit = take_number(text, is_hex ? 16 : 2, 1);
        if (digit < 0) {
            throw error(errc::invalid_text_representation, in_quotes(text.substr(0, character_size(text[0]))) +
                                                               " is not a valid " +
                                                               (is_hex ? "hexadecimal" : "binary") + " digit");
        }
        for (int bit = is_hex ? 3 : 0; bit >= 0; --bit) digits += digit >> bit & 1 ? '1' : '0';
    }
    return bits_of_digits(digits);
}
inline void print_bits(std::string& out, type_id, std::string_view stored, format_settings const&) {
    out += digits_of_bits(stored);
}
inline std::string receive_bits(type_id, std::string_view bytes) {
    if (bytes.size() != 4 + (bit_length(bytes) + 7) / 8) throw_bad_binary("invalid length in external bit string");
    return bits_of_digits(digits_of_bits(bytes));
}

/// Each byte of bits, followed by how many of its bits count.
inline void bits_key(std::string& out, std::string_view stored) {
    for (std::size_t i = 0, length = bit_length(stored); i < length; i += 8) {
        out += stored[4 + i / 8];
        out += static_cast<char>(std::min<std::size_t>(length - i, 8));
    }
}

inline std::string fit_bits(std::string_view stored, sql_type type, bool is_explicit) {
    std::size_t const length = bit_length(stored), wanted = static_cast<std::size_t>(type.modifier);
    if (length == wanted || (type.id == type_id::varbit && length < wanted)) return std::string(stored);
    if (!is_explicit && type.id == type_id::varbit)
        throw error(errc::string_data_right_truncation, "bit string too long for type " + name_of(type));
    if (!is_explicit)
        throw error(string_data_length_mismatch,
                    "bit string length " + std::to_string(length) + " does not match type " + name_of(type));
    std::string digits = digits_of_bits(stored);
    digits.resize(wanted, '0');
    return bits_of_digits(digits);
}

inline std::string bits_of_integer(std::int64_t number, int length) {
    std::string digits;
    for (int bit = std::max(length, 1); bit-- > 0;) digits += number >> std::min(bit, 63) & 1 ? '1' : '0';
    return bits_of_digits(digits);
}
inline std::int64_t integer_of_bits(std::string_view stored, type_id type) {
    std::size_t const length = bit_length(stored);
    if (length > 8u * facts(type).width)
        throw error(errc::numeric_value_out_of_range, std::string(facts(type).name) + " out of range");
    std::uint64_t const number = number_of(stored.substr(4)) >> (8 - length % 8) % 8;
    return type == type_id::int4 ? static_cast<std::int32_t>(number) : static_cast<std::int64_t>(number);
}

inline constexpr forms bit_forms{read_bits, print_bits, receive_bits, nullptr, bits_key};

}  // namespace phantomdb::packed
