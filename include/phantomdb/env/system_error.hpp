/// @file Defines the errors that every environment throws, so that they have the same SQLSTATEs and words on every system.
#pragma once

#include <phantomdb/base/error.hpp>

#include <cerrno>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace phantomdb::env {

/// The error after an attempt `to` do something to `path`: could not <to> "<path>": <reason>.
inline error file_error(std::string_view to, std::string_view path, std::string const& reason, bool is_out_of_space) {
    std::string message = "could not " + std::string(to) + " \"" + std::string(path) + "\": " + reason;
    if (!is_out_of_space) return error(errc::io_error, std::move(message));
    return error(errc::disk_full, std::move(message))
        .with_hint("Free space on the disk. Reads continue meanwhile, and writes resume once there is space again.");
}

/// Throws the `file_error` for a value of `errno`.
[[noreturn]] inline void throw_system_error(std::string_view to, std::string_view path, int reason = errno) {
#if defined(EDQUOT)
    bool const is_out_of_space = reason == ENOSPC || reason == EDQUOT;
#else
    bool const is_out_of_space = reason == ENOSPC;
#endif
    throw file_error(to, path, std::generic_category().message(reason), is_out_of_space);
}

/// Throws lock_file_exists with the process id that the lock file holds.
template <class File>
[[noreturn]] void throw_lock_is_held(File const& lock, std::string const& path) {
    char holder[32]{};
    std::size_t size = lock.read_at(0, holder);
    while (size > 0 && (holder[size - 1] < '0' || holder[size - 1] > '9')) --size;
    throw error(errc::lock_file_exists, "lock file \"" + path + "\" is held by another process")
        .with_detail("It is held by process " + std::string(holder, size) + ".")
        .with_hint("Stop that process, or use another directory.");
}

}  // namespace phantomdb::env
