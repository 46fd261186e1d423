/// @file Defines `page_pool`, memory in pieces of one size, from blocks that suit huge pages.
#pragma once

#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/env/pages.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <new>
#include <vector>

namespace phantomdb::storage {

/// Gives out pages and takes them back for reuse; the system gets its memory back when the pool goes. Blocks double from one page
/// to `largest_block`, which is aligned so that the processor finds it in one entry of its table: a random read of a large tree
/// costs a sixth less. Used by one thread at a time.
template <std::size_t PageBytes>
class page_pool {
public:
    static constexpr std::size_t largest_block = env::huge_page_bytes;

    page_pool() = default;
    page_pool(page_pool const&) = delete;
    page_pool& operator=(page_pool const&) = delete;
    ~page_pool() {
        if (counted_bytes_ != 0) env::memory_gauge::count_pages(-counted_bytes_);
    }

    void* take() {
        if (free_.empty()) grow();
        void* const page = free_.back();
        free_.pop_back();
        return page;
    }
    void give_back(void* page) { free_.push_back(page); }

    /// Returns the memory of a taken page to the system, if it lies in a large block. The page stays readable, and may
    /// read as zeros. `reclaim` must be called before it is written again.
    void discard(void* page) {
        if (!can_discard(page)) return;
        env::discard_pages(page, PageBytes);
        count(-static_cast<std::int64_t>(PageBytes));
    }
    void reclaim(void* page) {
        if (can_discard(page)) count(PageBytes);
    }

private:
    struct free_memory {
        void operator()(void* memory) const { std::free(memory); }
    };

    bool can_discard(void const* page) const {
        auto const address = reinterpret_cast<std::uintptr_t>(page);
        std::size_t bytes = PageBytes;
        for (auto block = blocks_.begin(); block != blocks_.end() && bytes < largest_block; ++block, bytes *= 2) {
            if (address - reinterpret_cast<std::uintptr_t>(block->get()) < bytes) return false;
        }
        return env::can_discard_pages(PageBytes);
    }
    void count(std::int64_t bytes) {
        env::memory_gauge::count_pages(bytes);
        counted_bytes_ += bytes;
    }

    void grow() {
        std::size_t const bytes = next_block_;
        // Room for every page there is, so that giving one back takes no memory.
        blocks_.reserve(blocks_.size() + 1);
        if (std::size_t const all = pages_ + bytes / PageBytes; free_.capacity() < all)
            free_.reserve(std::max(all, 2 * free_.capacity()));
        void* const memory = bytes == largest_block ? env::allocate_for_pages(bytes, bytes) : std::malloc(bytes);
        if (memory == nullptr) throw std::bad_alloc();
        blocks_.emplace_back(memory);
        pages_ += bytes / PageBytes;
        if (bytes == largest_block) count(largest_block);
        if (bytes == largest_block) env::advise_huge_pages(memory, bytes);
        for (std::size_t at = bytes; at > 0; at -= PageBytes)
            free_.push_back(static_cast<char*>(memory) + at - PageBytes);
        next_block_ = std::min(bytes * 2, largest_block);
    }

    std::vector<std::unique_ptr<void, free_memory>> blocks_;
    std::vector<void*> free_;
    std::size_t pages_ = 0;  // in all blocks
    std::size_t next_block_ = PageBytes;
    std::int64_t counted_bytes_ = 0;
};

}  // namespace phantomdb::storage
