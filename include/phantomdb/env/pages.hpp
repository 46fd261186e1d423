/// @file Defines page-aligned memory, and advice to the system about its pages.
#pragma once

#if defined(__linux__)
#include <sys/mman.h>
#include <unistd.h>
#endif

#include <cstddef>
#include <cstdint>
#include <cstdlib>

namespace phantomdb::env {

inline constexpr std::size_t huge_page_bytes = std::size_t{2} << 20;

/// `bytes`, a multiple of `page_bytes`, for `std::free` to take back; null where there is no memory. Count on the alignment for speed
/// alone: Windows gives that of `std::malloc`, as it has no `std::aligned_alloc` and no huge pages on the heap.
inline void* allocate_for_pages([[maybe_unused]] std::size_t page_bytes, std::size_t bytes) {
#if defined(_WIN32)
    return std::malloc(bytes);
#else
    return std::aligned_alloc(page_bytes, bytes);
#endif
}

/// Asks the system to use huge pages for the aligned parts of the memory. A refusal costs only speed.
inline void advise_huge_pages([[maybe_unused]] void* memory, [[maybe_unused]] std::size_t bytes) {
#if defined(__linux__)
    std::size_t const skipped = -reinterpret_cast<std::uintptr_t>(memory) % huge_page_bytes;
    if (bytes < skipped + huge_page_bytes) return;
    ::madvise(static_cast<char*>(memory) + skipped, (bytes - skipped) & ~(huge_page_bytes - 1), MADV_HUGEPAGE);
#endif
}

/// Returns whether `discard_pages` works for aligned pieces of this size.
inline bool can_discard_pages([[maybe_unused]] std::size_t bytes) {
#if defined(__linux__)
    return bytes % static_cast<std::size_t>(::sysconf(_SC_PAGESIZE)) == 0;
#else
    return false;
#endif
}

/// Returns a piece of a huge page to the system. It stays readable, and may read as zeros.
inline void discard_pages([[maybe_unused]] void* piece, [[maybe_unused]] std::size_t bytes) {
#if defined(__linux__)
    char* const block = static_cast<char*>(piece) - reinterpret_cast<std::uintptr_t>(piece) % huge_page_bytes;
    ::madvise(block, huge_page_bytes, MADV_NOHUGEPAGE);  // Otherwise the system fills the hole again.
    ::madvise(piece, bytes, MADV_DONTNEED);
#endif
}

}  // namespace phantomdb::env
