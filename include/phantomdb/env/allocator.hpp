/// @file Defines how a program that limits its memory measures and tunes the C allocator.
#pragma once

#include <cstddef>

#if defined(__APPLE__)
#include <malloc/malloc.h>
#else
#include <malloc.h>
#endif

namespace phantomdb::env {

/// Returns the usable bytes of a block from `malloc` or `aligned_alloc`.
inline std::size_t allocation_size(void* block) noexcept {
#if defined(__APPLE__)
    return ::malloc_size(block);
#else
    return ::malloc_usable_size(block);
#endif
}

/// Makes the allocator return large blocks to the system at once, so that `trim_heap` has an effect on all threads.
inline void limit_heap_thresholds() {
#if defined(__GLIBC__)
    // By default both thresholds rise to tens of megabytes, and trimming skips the ends of threads' heaps.
    ::mallopt(M_MMAP_THRESHOLD, 4 << 20);
    ::mallopt(M_TRIM_THRESHOLD, 8 << 20);
#endif
}

}  // namespace phantomdb::env
