/// @file Defines the uses of file descriptors that differ between POSIX systems.
#pragma once

#if !defined(_WIN32)

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <string>

namespace phantomdb::env {

/// Raises this process's limit on open files as far as the system allows.
inline void raise_open_file_limit() {
    constexpr rlim_t first_finite_limit = rlim_t{1} << 20;
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    rlim_t const present = limit.rlim_cur;
    // macOS reports no hard limit, but can refuse a soft one above its kernel's.
    limit.rlim_cur = limit.rlim_max == RLIM_INFINITY ? first_finite_limit : limit.rlim_max;
    while (limit.rlim_cur > present && ::setrlimit(RLIMIT_NOFILE, &limit) != 0) limit.rlim_cur /= 2;
}

/// Creates a file that vanishes with the process unless it gets a name. Returns -1 if the system cannot do that.
inline int open_unnamed_file([[maybe_unused]] std::string const& directory, [[maybe_unused]] mode_t mode) {
#if defined(O_TMPFILE)
    // Such a file can get a name only through /proc.
    if (::access("/proc/self/fd", X_OK) == 0) return ::open(directory.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, mode);
#endif
    return -1;
}

/// Gives a file of `open_unnamed_file` a name that does not exist yet. Returns false if that fails.
inline bool link_unnamed_file(int descriptor, std::string const& path) {
    std::string const source = "/proc/self/fd/" + std::to_string(descriptor);
    return ::linkat(AT_FDCWD, source.c_str(), AT_FDCWD, path.c_str(), AT_SYMLINK_FOLLOW) == 0;
}

}  // namespace phantomdb::env

#endif
