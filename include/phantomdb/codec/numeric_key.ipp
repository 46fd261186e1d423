/// @file Defines the key of a numeric, which codec/key.hpp draws.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/value/numeric.hpp>

namespace phantomdb::codec::detail {

void append_numeric_key(std::string& out, numeric value) {
    if (value.is_nan()) return out.push_back('\x06');
    bool const negative = value.is_negative();
    if (!value.is_finite()) return out.push_back(negative ? '\x01' : '\x05');

    char room[40];
    char* first = std::end(room);
    if (!value.is_long()) {
        for (uint128 rest = phantomdb::detail::magnitude(value.coefficient()); rest != 0; rest /= 10)
            *--first = static_cast<char>('0' + static_cast<int>(rest % 10));
    }
    std::string_view digits = value.is_long() ? value.digits() : std::string_view(first, std::end(room));
    if (digits.empty()) return out.push_back('\x03');
    int const exponent = static_cast<int>(digits.size()) - value.scale();  // of 0.d1d2d3…
    digits = digits.substr(0, digits.find_last_not_of('0') + 1);

    out.push_back(negative ? '\x02' : '\x04');
    auto const put = [&](int byte) { out.push_back(static_cast<char>(negative ? ~byte : byte)); };
    if (exponent + 64 > 0x01 && exponent + 64 < 0xfe) {
        put(exponent + 64);
    } else {
        put(exponent < 0 ? 0x01 : 0xfe);
        for (int unit : {10'000, 100, 1}) put((exponent + 500'000) / unit % 100 + 1);
    }
    for (std::size_t i = 0; i < digits.size(); i += 2)
        put((digits[i] - '0') * 10 + (i + 1 < digits.size() ? digits[i + 1] - '0' : 0) + 1);
    put(0);
}

}  // namespace phantomdb::codec::detail
