/// @file Defines `upper_half_of`, which asks the system what the bytes of an encoding stand for. For value/text_encoding.ipp alone.
#pragma once

#include <phantomdb/env/windows/calls.hpp>

#if !defined(_WIN32)
#include <iconv.h>
#endif

#include <array>
#include <cerrno>
#include <string>
#include <string_view>
#include <system_error>

namespace phantomdb::detail {

/// In UTF-8, what the bytes from 128 on stand for in the encoding that iconv calls `name`; empty for a byte that stands for nothing.
/// Throws std::system_error where the system does not have the encoding.
inline std::array<std::string, 128> upper_half_of(char const* name) {
    std::array<std::string, 128> characters;
#if defined(_WIN32)
    std::string const written = name;
    bool const is_iso = written.starts_with("ISO-8859-");
    auto const page = static_cast<unsigned>(is_iso                      ? 28590 + std::stoi(written.substr(9))
                                            : written.starts_with("CP") ? std::stoi(written.substr(2))
                                            : written == "KOI8-R"       ? 20866
                                            : written == "KOI8-U"       ? 21866
                                                                        : -1);
    if (!win32::is_valid_code_page(page)) throw std::system_error(EINVAL, std::generic_category(), name);
    for (std::size_t i = 0; i < characters.size(); ++i) {
        char byte = static_cast<char>(128 + i), made[4];
        wchar_t unit = 0;
        if (win32::to_utf16(page, win32::refuse_invalid_bytes, &byte, 1, &unit, 1) != 1) continue;
        // Windows fills the gaps of a code page with control characters and private ones.
        if ((unit < 0xa0 && !is_iso) || (unit >= 0xe000 && unit <= 0xf8ff)) continue;
        characters[i].assign(made,
                             made + win32::from_utf16(win32::utf8_code_page, 0, &unit, 1, made, 4, nullptr, nullptr));
    }
#else
    iconv_t const converter = ::iconv_open("UTF-8", name);
    if (converter == reinterpret_cast<iconv_t>(-1)) throw std::system_error(errno, std::generic_category(), name);
    for (std::size_t i = 0; i < characters.size(); ++i) {
        char byte = static_cast<char>(128 + i), made[16];
        char *from = &byte, *to = made;
        std::size_t left = 1, room = sizeof made;
        ::iconv(converter, nullptr, nullptr, nullptr, nullptr);
        bool const stands_for_something =
            ::iconv(converter, &from, &left, &to, &room) != static_cast<std::size_t>(-1) &&
            ::iconv(converter, nullptr, nullptr, &to, &room) != static_cast<std::size_t>(-1);
        if (stands_for_something) characters[i].assign(made, to);
    }
    ::iconv_close(converter);
#endif
    return characters;
}

}  // namespace phantomdb::detail
