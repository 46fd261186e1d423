/// @file Defines `most_open_files`, the limit that the system sets for this process.
#pragma once

#include <unistd.h>

#include <cstdint>

namespace phantomdb::env {

/// Returns the present limit, which includes sockets.
inline std::int64_t most_open_files() {
#if !defined(_WIN32)
    if (std::int64_t const limit = ::sysconf(_SC_OPEN_MAX); limit > 0) return limit;
#endif
    return std::int64_t{1} << 24;  // This is the number of handles on Windows.
}

}  // namespace phantomdb::env
