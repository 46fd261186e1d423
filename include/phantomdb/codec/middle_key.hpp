/// @file Defines `middle_key`, by which a range of keys is halved without reading it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string>

namespace phantomdb::codec {

/// Returns a key about half-way, as if keys were fractions.
inline std::string middle_key(std::string const& a, std::string const& b) {
    std::size_t const digits = std::max(a.size(), b.size()) + 1;
    auto const digit = [](std::string const& of, std::size_t i) {
        return i < of.size() ? static_cast<unsigned char>(of[i]) : 0u;
    };
    std::string sum(digits, '\0');
    unsigned carry = 0;
    for (std::size_t i = digits; i-- > 0;) {
        unsigned const both = digit(a, i) + digit(b, i) + carry;
        sum[i] = static_cast<char>(both & 255);
        carry = both >> 8;
    }
    for (char& one : sum) {
        unsigned const whole = carry << 8 | static_cast<unsigned char>(one);
        one = static_cast<char>(whole >> 1);
        carry = whole & 1;
    }
    while (!sum.empty() && sum.back() == '\0') sum.pop_back();
    return sum;
}

}  // namespace phantomdb::codec
