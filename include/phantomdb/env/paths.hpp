/// @file Defines what only the real machine knows of a path, and so is no part of `environment`. Paths are UTF-8; any thread.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace phantomdb::env {

/// `path` as seen from the root, not from the current directory.
inline std::string absolute_path(std::string const& path);

/// The absolute path without links, "." and "..": one spelling for each place. What does not exist of it is kept as written.
inline std::string real_path(std::string const& path);

/// The way from `directory` to `path`, with '/' between names. An absolute path where there is none, as to another drive.
inline std::string relative_path(std::string const& path, std::string const& directory);

/// A directory for files that need not outlast the process; in memory where the system has one there.
inline std::string scratch_directory();

/// Returns `TMPDIR`, or else the system's directory for temporary files on disk.
inline std::string temporary_directory();

/// Returns where the files of named time zones are unless `TZDIR` is set.
inline char const* default_time_zone_directory();

/// Removes `path` and all below it, as far as it can. Follows no links.
inline void remove_tree(std::string const& path) noexcept;

inline std::int64_t process_id();

}  // namespace phantomdb::env

#if defined(_WIN32)

#include <phantomdb/env/windows/paths.hpp>

#else

#include <unistd.h>

#include <filesystem>
#include <system_error>

namespace phantomdb::env {

inline std::string absolute_path(std::string const& path) { return std::filesystem::absolute(path).string(); }

inline std::string real_path(std::string const& path) {
    std::error_code failure;
    auto const real = std::filesystem::weakly_canonical(std::filesystem::absolute(path, failure), failure);
    return failure ? path : real.string();  // opening it will say what is wrong
}

inline std::string relative_path(std::string const& path, std::string const& directory) {
    return std::filesystem::relative(std::filesystem::absolute(path), std::filesystem::absolute(directory)).string();
}

inline std::string scratch_directory() {
    std::error_code missing;
    return std::filesystem::is_directory("/dev/shm", missing) ? "/dev/shm"
                                                              : std::filesystem::temp_directory_path().string();
}

inline std::string temporary_directory() {
    char const* const directory = std::getenv("TMPDIR");
    return directory != nullptr && *directory != '\0' ? directory : "/tmp";
}

inline char const* default_time_zone_directory() { return "/usr/share/zoneinfo"; }

inline void remove_tree(std::string const& path) noexcept {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
}

inline std::int64_t process_id() { return ::getpid(); }

}  // namespace phantomdb::env

#endif
