/// @file Defines how a program that limits its memory measures and tunes the C allocator.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#if defined(__APPLE__)
#include <malloc/malloc.h>
#else
#include <malloc.h>
#endif

namespace phantomdb::env {

/// Returns the usable bytes of a block from `malloc` or `heap_block_of`.
inline std::size_t allocation_size(void* block) noexcept {
#if defined(__APPLE__)
    return ::malloc_size(block);
#elif defined(_WIN32)
    return ::_msize(block);
#else
    return ::malloc_usable_size(block);
#endif
}

/// Returns aligned memory, or null. The caller frees its `heap_block_of`.
inline void* allocate_aligned(std::size_t size, std::size_t alignment) noexcept {
    std::size_t const boundary = std::max(alignment, sizeof(void*));  // macOS refuses smaller alignments.
    if (size > SIZE_MAX - boundary) return nullptr;
#if defined(_WIN32)  // Its own aligned blocks do not report their size.
    auto* const block = static_cast<char*>(std::malloc(size + boundary));
    if (block == nullptr) return nullptr;
    void* const memory = block + (boundary - reinterpret_cast<std::uintptr_t>(block) % boundary);
    static_cast<void**>(memory)[-1] = block;
    return memory;
#else
    return std::aligned_alloc(boundary, (size + boundary - 1) / boundary * boundary);
#endif
}

/// Returns the block that contains a result of `allocate_aligned`, or null for null.
inline void* heap_block_of(void* aligned) noexcept {
#if defined(_WIN32)
    if (aligned != nullptr) return static_cast<void**>(aligned)[-1];
#endif
    return aligned;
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
