/// @file Defines for Windows what env/paths.hpp describes. Empty on other systems.
///
/// Not by `std::filesystem`: depending on the library it takes a `std::string` for the local code page, follows no links, and stops at
/// 260 characters.
#pragma once

#if defined(_WIN32)

#include <phantomdb/env/windows.hpp>

#include <cstdint>
#include <cstdlib>
#include <exception>
#include <string>

namespace phantomdb::env {

inline std::string absolute_path(std::string const& path) { return detail::path_of(detail::system_name(path)); }

inline std::string real_path(std::string const& path) {
    if (auto const file = detail::open_handle(detail::system_name(path), 0, win32::flag_backup_semantics)) {
        std::wstring const name = detail::text_of_call(
            [&](wchar_t* into, win32::dword room) { return win32::final_path(file.get(), into, room, 0); });
        if (!name.empty()) return detail::path_of(name);
    }
    std::string const whole = absolute_path(path), above = parent(whole);
    if (above == whole) return whole;
    std::string const last = whole.substr(whole.find_last_of('/') + 1);
    return last.empty() ? real_path(above) : join(real_path(above), last);
}

inline std::string relative_path(std::string const& path, std::string const& directory) {
    std::string const target = real_path(path);
    std::string upwards;
    for (std::string from = real_path(directory);; from = parent(from), upwards += "../") {
        std::string const prefix = join(from, "");
        if (target.starts_with(prefix)) return upwards + target.substr(prefix.size());
        if (parent(from) == from) return target;
    }
}

inline std::string scratch_directory() {
    return detail::path_of(
        detail::text_of_call([](wchar_t* into, win32::dword room) { return win32::temporary_path(room, into); }));
}

inline std::string temporary_directory() {
    wchar_t const* const directory = ::_wgetenv(L"TMPDIR");
    return directory != nullptr && *directory != L'\0' ? detail::path_of(directory) : scratch_directory();
}

/// Windows has no such files, so they are installed beside the program.
inline char const* default_time_zone_directory() {
    static std::string const directory =
        join(parent(detail::path_of(detail::text_of_call(
                 [](wchar_t* into, win32::dword room) { return win32::program_path(nullptr, into, room); }))),
             "zoneinfo");
    return directory.c_str();
}

inline void remove_tree(std::string const& path) noexcept {
    try {
        std::wstring const name = detail::system_name(path);
        win32::dword const attributes = win32::file_attributes(name.c_str());
        if (attributes == win32::no_attributes) return;
        if ((attributes & win32::attribute_directory) == 0) return windows().remove(path);
        if ((attributes & win32::attribute_reparse_point) == 0) {  // of a link, only the link goes
            for (std::string const& inner : windows().list(path)) remove_tree(join(path, inner));
        }
        win32::remove_directory(name.c_str());
    } catch (std::exception const&) {  // what cannot be removed stays
    }
}

inline std::int64_t process_id() { return win32::process_id(); }

}  // namespace phantomdb::env

#endif
