/// @file Defines `allocate_for_pages`, memory that begins where a page of the processor begins.
#pragma once

#include <cstddef>
#include <cstdlib>

namespace phantomdb {

/// `bytes`, a multiple of `page_bytes`, for `std::free` to take back; null where there is no memory. Count on the alignment for speed
/// alone: Windows gives that of `std::malloc`, as it has no `std::aligned_alloc` and no huge pages on the heap.
inline void* allocate_for_pages([[maybe_unused]] std::size_t page_bytes, std::size_t bytes) {
#if defined(_WIN32)
    return std::malloc(bytes);
#else
    return std::aligned_alloc(page_bytes, bytes);
#endif
}

}  // namespace phantomdb
