/// @file Defines the functions, operators and aggregates of bit strings. Those that cut and search work on the digits, as bytea.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/bits.hpp>

namespace phantomdb::packed {

namespace {

std::string digits_at(call in, std::size_t i) { return digits_of_bits(in.bytes(i)); }
datum digits_datum(call in, std::size_t i) { return in.context.memory.copy(digits_at(in, i)); }

template <char Operator>
void combine_bits(std::string& a, std::string_view b) {
    if (bit_length(a) != bit_length(b)) {
        std::string const verb = Operator == '&' ? "AND" : Operator == '|' ? "OR" : "XOR";
        throw error(string_data_length_mismatch, "cannot " + verb + " bit strings of different sizes");
    }
    for (std::size_t i = 4; i < a.size(); ++i)
        a[i] = static_cast<char>(Operator == '&' ? a[i] & b[i] : Operator == '|' ? a[i] | b[i] : a[i] ^ b[i]);
}

template <char Operator>
void add_bitwise(registry& all, std::string_view symbol, std::string_view aggregate) {
    all.add(symbol, {type_id::bit, type_id::bit}, type_id::bit, [](call in) {
        std::string result(in.bytes(0));
        combine_bits<Operator>(result, in.bytes(1));
        return result;
    });
    all.add_aggregate<folding<combine_bits<Operator>>>(aggregate, type_id::bit, type_id::bit);
}

std::string shifted_left(std::string const& digits, std::int64_t distance) {
    std::string const zeros(std::min(digits.size(), static_cast<std::size_t>(std::abs(distance))), '0');
    return bits_of_digits(distance > 0 ? digits.substr(zeros.size()) + zeros
                                       : zeros + digits.substr(0, digits.size() - zeros.size()));
}

std::size_t bit_index(call in) {
    auto const length = static_cast<std::int64_t>(bit_length(in.bytes(0)));
    if (in.integer(1) >= 0 && in.integer(1) < length) return static_cast<std::size_t>(in.integer(1));
    throw error(errc::array_subscript_error, "bit index " + std::to_string(in.integer(1)) + " out of valid range (0.." +
                                                 std::to_string(length - 1) + ")");
}

}  // namespace

void add_bits(registry& all) {
    constexpr type_id bit = type_id::bit, varbit = type_id::varbit, int4 = type_id::int4;
    all.add_comparisons<bit>(bit);
    all.add_comparisons<bit>(varbit);
    add_bitwise<'&'>(all, "&", "bit_and");
    add_bitwise<'|'>(all, "|", "bit_or");
    add_bitwise<'#'>(all, "#", "bit_xor");
    all.add("~", {bit}, bit, [](call in) {
        std::string digits = digits_at(in, 0);
        for (char& digit : digits) digit = digit == '0' ? '1' : '0';
        return bits_of_digits(digits);
    });
    all.add("||", {varbit, varbit}, varbit,
            [](call in) { return bits_of_digits(digits_at(in, 0) + digits_at(in, 1)); });
    all.add("<<", {bit, int4}, bit, [](call in) { return shifted_left(digits_at(in, 0), in.integer(1)); });
    all.add(">>", {bit, int4}, bit, [](call in) { return shifted_left(digits_at(in, 0), -in.integer(1)); });
    all.add("length bit_length", {bit}, int4, [](call in) { return bit_length(in.bytes(0)); });
    all.add("octet_length", {bit}, int4, [](call in) { return in.bytes(0).size() - 4; });
    all.add("bit_count", {bit}, type_id::int8, [](call in) { return std::ranges::count(digits_at(in, 0), '1'); });
    all.add("get_bit", {bit, int4}, int4, [](call in) {
        std::size_t const at = bit_index(in);
        return in.bytes(0)[4 + at / 8] >> (7 - at % 8) & 1;
    });
    all.add("set_bit", {bit, int4, int4}, bit, [](call in) {
        std::string digits = digits_at(in, 0);
        digits[bit_index(in)] = in.integer(2) == 0 ? '0' : '1';
        if (in.integer(2) != 0 && in.integer(2) != 1)
            throw error(errc::invalid_parameter_value, "new bit must be 0 or 1");
        return bits_of_digits(digits);
    });
    all.add("position", {bit, bit}, int4, [](call in) {
        return bit_length(in.bytes(0)) == 0
                   ? 0
                   : in.ask(function_id::bytea_position, {digits_datum(in, 0), digits_datum(in, 1)}).value.i;
    });
    all.add("substring", {bit, int4}, bit, [](call in) {
        return bits_of_digits(in.ask(function_id::bytea_substring, {digits_datum(in, 0), in[1]}).value.t);
    });
    all.add("substring", {bit, int4, int4}, bit, [](call in) {
        return bits_of_digits(in.ask(function_id::bytea_substring_for, {digits_datum(in, 0), in[1], in[2]}).value.t);
    });
    all.add("overlay", {bit, bit, int4}, bit, [](call in) {
        return bits_of_digits(
            in.ask(function_id::bytea_overlay, {digits_datum(in, 0), digits_datum(in, 1), in[2]}).value.t);
    });
    all.add("overlay", {bit, bit, int4, int4}, bit, [](call in) {
        return bits_of_digits(
            in.ask(function_id::bytea_overlay_for, {digits_datum(in, 0), digits_datum(in, 1), in[2], in[3]}).value.t);
    });
}

}  // namespace phantomdb::packed
