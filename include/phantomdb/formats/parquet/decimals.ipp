#pragma once

#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/decimals.hpp>
#include <phantomdb/value/exact.hpp>

#include <algorithm>
#include <span>
#include <utility>

namespace phantomdb::formats::parquet {
namespace {

constexpr int int128_digits = 38;

[[noreturn]] void throw_decimal_overflow(int precision, int scale) {
    throw error(errc::numeric_value_out_of_range, "a value does not fit its type DECIMAL(" + std::to_string(precision) +
                                                      "," + std::to_string(scale) + ")");
}

void negate_big_endian(std::span<char> bytes) {
    unsigned carry = 1;
    for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
        carry += 0xffu - static_cast<unsigned char>(*byte);
        *byte = static_cast<char>(carry);
        carry >>= 8;
    }
}

/// Returns the decimal digits of an unsigned big-endian integer, without leading zeros.
std::string big_endian_digits(std::string bytes) {
    constexpr int step_digits = 16;
    constexpr std::uint64_t step = 10'000'000'000'000'000;
    std::string digits;
    for (std::size_t first = 0; (first = bytes.find_first_not_of('\0', first)) != std::string::npos;) {
        std::uint64_t remainder = 0;
        for (char& byte : std::span(bytes).subspan(first)) {
            remainder = remainder << 8 | static_cast<unsigned char>(byte);
            byte = static_cast<char>(remainder / step);
            remainder %= step;
        }
        for (int i = 0; i < step_digits; ++i, remainder /= 10) digits += static_cast<char>('0' + remainder % 10);
    }
    digits.resize(digits.find_last_not_of('0') + 1);
    std::ranges::reverse(digits);
    return digits;
}

numeric long_decimal_from_bytes(std::string_view bytes, int precision, int scale, arena& memory) {
    // A byte holds more than two digits. Checking this first bounds the quadratic work.
    if (bytes.size() > sizeof(int128) + static_cast<std::size_t>(precision) / 2)
        throw_decimal_overflow(precision, scale);
    bool const is_negative = load<std::int8_t>(bytes) < 0;
    std::string magnitude(bytes);
    if (is_negative) negate_big_endian(magnitude);
    std::string const digits = big_endian_digits(std::move(magnitude));
    if (std::ssize(digits) > precision) throw_decimal_overflow(precision, scale);
    return exact::from_digits(is_negative, digits, scale, memory);
}

/// `width` must be at most 16.
void append_big_endian(std::string& out, int128 value, std::size_t width) {
    std::uint64_t const halves[] = {__builtin_bswap64(static_cast<std::uint64_t>(value >> 64)),
                                    __builtin_bswap64(static_cast<std::uint64_t>(value))};
    out.append(reinterpret_cast<char const*>(halves) + sizeof halves - width, width);
}

void append_long_decimal(std::string& out, numeric number, int precision, int scale, std::size_t width) {
    std::string digits = exact::digits_of(number);
    if (!digits.empty()) {
        std::ptrdiff_t const length = std::ssize(digits) + scale - number.scale();
        if (length > precision || length <= static_cast<std::ptrdiff_t>(digits.find_last_not_of('0')))
            throw_decimal_overflow(precision, scale);
        digits.resize(static_cast<std::size_t>(length), '0');
    }
    out.append(width, '\0');
    std::span<char> const bytes = std::span(out).last(width);
    for (char const digit : digits) {
        auto carry = static_cast<unsigned>(digit - '0');
        for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte) {
            carry += static_cast<unsigned char>(*byte) * 10u;
            *byte = static_cast<char>(carry);
            carry >>= 8;
        }
    }
    if (number.is_negative()) negate_big_endian(bytes);
}

}  // namespace

numeric decimal_from_integer(int128 unscaled, int precision, int scale, arena& memory) {
    uint128 const magnitude = phantomdb::detail::magnitude(unscaled);
    if (precision <= int128_digits && magnitude >= phantomdb::detail::power_of_ten(precision))
        throw_decimal_overflow(precision, scale);
    if (magnitude <= phantomdb::detail::max_coefficient && scale <= numeric::max_scale) [[likely]]
        return numeric::from(unscaled, scale);
    std::string bytes;
    append_big_endian(bytes, unscaled, sizeof unscaled);
    return long_decimal_from_bytes(bytes, precision, scale, memory);
}

numeric decimal_from_bytes(std::string_view bytes, int precision, int scale, arena& memory) {
    if (bytes.empty()) throw_damaged("a decimal has no bytes");
    auto const repeats_sign = [&] { return load<std::int8_t>(bytes, 0) == load<std::int8_t>(bytes, 1) >> 7; };
    while (bytes.size() > sizeof(int128) && repeats_sign()) bytes.remove_prefix(1);
    if (bytes.size() > sizeof(int128)) return long_decimal_from_bytes(bytes, precision, scale, memory);
    uint128 bits = load<std::int8_t>(bytes) < 0 ? ~uint128{0} : 0;
    for (char const byte : bytes) bits = bits << 8 | static_cast<unsigned char>(byte);
    return decimal_from_integer(static_cast<int128>(bits), precision, scale, memory);
}

void append_decimal(std::string& out, numeric number, int precision, int scale, std::size_t width) {
    int128 unscaled = 0;
    if (!number.is_short() || precision > int128_digits || scale < number.scale() ||
        !phantomdb::detail::rescale(number, scale, unscaled))
        return append_long_decimal(out, number, precision, scale, width);
    if (phantomdb::detail::magnitude(unscaled) >= phantomdb::detail::power_of_ten(precision))
        throw_decimal_overflow(precision, scale);
    append_big_endian(out, unscaled, width);
}

}  // namespace phantomdb::formats::parquet
