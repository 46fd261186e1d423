/// @file Defines how paths in UTF-8 become names of Windows, and back. Empty on other systems.
#pragma once

#if defined(_WIN32)

#include <phantomdb/env/system_error.hpp>
#include <phantomdb/env/windows/calls.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::env::detail {

/// Names that begin so may have 32,767 characters in place of 260, whatever the registry and the program's manifest say.
inline constexpr std::wstring_view long_prefix = LR"(\\?\)", long_share_prefix = LR"(\\?\UNC\)";

inline std::string utf8_of(std::wstring_view text) {
    std::string bytes(3 * text.size(), '\0');
    int const size = win32::from_utf16(win32::utf8_code_page, 0, text.data(), static_cast<int>(text.size()),
                                       bytes.data(), static_cast<int>(bytes.size()), nullptr, nullptr);
    bytes.resize(static_cast<std::size_t>(size));
    return bytes;
}

/// The text of a call `fill(into, room)` that returns its length or, where it does not fit, the room it needs. Empty where it fails.
template <class Fill>
std::wstring text_of_call(Fill fill) {
    std::wstring text(260, L'\0');
    for (;;) {
        std::size_t const size = fill(text.data(), static_cast<win32::dword>(text.size()));
        bool const fits = size < text.size();
        text.resize(fits ? size : size + 1);
        if (fits) return text;
    }
}

/// The absolute name of `path`, of any length. Throws io_error where `path` is not UTF-8 or can name nothing.
inline std::wstring system_name(std::string const& path) {
    std::wstring written(path.size(), L'\0');
    int const room = static_cast<int>(path.size());
    written.resize(static_cast<std::size_t>(
        win32::to_utf16(win32::utf8_code_page, win32::refuse_invalid_bytes, path.data(), room, written.data(), room)));
    if (written.empty() && !path.empty()) {
        throw file_error("use path", path, "it is not UTF-8", false)
            .with_hint("Convert it from the code page of the program, as std::filesystem::path::u8string does.");
    }
    // Behind the prefix Windows no longer resolves '/', "." and "..", so that comes first.
    std::wstring const full = text_of_call(
        [&](wchar_t* into, win32::dword size) { return win32::full_path(written.c_str(), size, into, nullptr); });
    if (full.empty()) throw file_error("use path", path, "it is empty or too long", false);
    if (full.starts_with(long_prefix) || full.starts_with(LR"(\\.\)")) return full;
    if (full.starts_with(LR"(\\)")) return std::wstring(long_share_prefix) + full.substr(2);
    return std::wstring(long_prefix) + full;
}

/// The other way: "C:/a/b" or "//server/share/a".
inline std::string path_of(std::wstring_view name) {
    std::string path = name.starts_with(long_share_prefix) ? "//" + utf8_of(name.substr(long_share_prefix.size()))
                       : name.starts_with(long_prefix) && name.substr(long_prefix.size()).find(L':') == 1
                           ? utf8_of(name.substr(long_prefix.size()))
                           : utf8_of(name);
    std::replace(path.begin(), path.end(), '\\', '/');
    return path;
}

}  // namespace phantomdb::env::detail

#endif
