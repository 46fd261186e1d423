/// @file Defines `node_wait_ns`, the time that a thread has waited for the answers of other nodes.
#pragma once

#include <cstdint>

namespace phantomdb::cluster {

/// Returns the calling thread's total. `call_host` adds to it, and the profiler reads its growth.
inline std::int64_t& node_wait_ns() {
    static thread_local constinit std::int64_t total = 0;
    return total;
}

}  // namespace phantomdb::cluster
