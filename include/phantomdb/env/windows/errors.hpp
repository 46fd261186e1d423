/// @file Defines what becomes of calls of Windows that fail: another attempt, or an `error`. Empty on other systems.
#pragma once

#if defined(_WIN32)

#include <phantomdb/env/system_error.hpp>
#include <phantomdb/env/windows/calls.hpp>
#include <phantomdb/env/windows/names.hpp>

#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::env {

/// The `file_error` for a code of GetLastError.
inline error windows_error(std::string_view to, std::string_view path, win32::dword code) {
    wchar_t words[512];
    win32::dword const size = win32::format_message(win32::message_from_system | win32::message_without_inserts,
                                                    nullptr, code, 0, words, 512, nullptr);
    std::string reason = detail::utf8_of({words, size});
    reason.erase(reason.find_last_not_of(". \r\n") + 1);
    reason += (reason.empty() ? "(Windows error " : " (Windows error ") + std::to_string(code) + ")";
    error failure = file_error(
        to, path, reason, code == win32::disk_full || code == win32::handle_disk_full || code == win32::quota_exceeded);
    if (code == win32::sharing_violation)
        failure.hint = "Close the program that has the file open, or have virus scanners and backups skip its folder.";
    return failure;
}

[[noreturn]] inline void throw_windows_error(std::string_view to, std::string_view path,
                                             win32::dword code = win32::last_error()) {
    throw windows_error(to, path, code);
}

namespace detail {

inline bool is_missing(win32::dword code) { return code == win32::file_not_found || code == win32::path_not_found; }

/// Whether the file system does not know the call.
inline bool is_unsupported(win32::dword code) {
    return code == win32::invalid_function || code == win32::not_supported || code == win32::invalid_parameter;
}

/// 0 for a call that has succeeded, else why it has not.
inline win32::dword outcome_of(bool succeeded) { return succeeded ? 0 : win32::last_error(); }

/// The outcome of `attempt()`, which is repeated for two seconds while the file is in use: virus scanners and indexers open new files
/// for a moment, and do not share them.
template <class Attempt>
win32::dword retry_while_in_use(Attempt attempt) {
    for (win32::dword pause_ms = 1;; pause_ms *= 2) {
        win32::dword const code = attempt();
        if (code != win32::sharing_violation || pause_ms > 1024) return code;
        win32::sleep(pause_ms);
    }
}

}  // namespace detail

}  // namespace phantomdb::env

#endif
