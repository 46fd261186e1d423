// Replaces `operator new` and `delete` of phantomd, so that the memory of its statements is counted and limited (phantomdb.query_memory).
#include <phantomdb/env/allocator.hpp>
#include <phantomdb/env/memory_gauge.hpp>

#include <cstdint>
#include <cstdlib>
#include <new>

namespace {

using phantomdb::env::allocation_size;
using phantomdb::env::heap_block_of;
using phantomdb::env::memory_gauge;

void* counted(void* given) noexcept {
    if (given == nullptr || memory_gauge::take(static_cast<std::int64_t>(allocation_size(given)))) return given;
    std::free(given);
    return nullptr;
}

void* take(std::size_t size) noexcept { return counted(std::malloc(size == 0 ? 1 : size)); }
void* take(std::size_t size, std::align_val_t alignment) noexcept {
    void* const memory = phantomdb::env::allocate_aligned(size, static_cast<std::size_t>(alignment));
    return counted(heap_block_of(memory)) != nullptr ? memory : nullptr;
}

template <class... How>
void* take_or_throw(How... how) {
    if (void* given = take(how...)) [[likely]]
        return given;
    throw std::bad_alloc();
}

void give(void* taken) noexcept {
    if (taken == nullptr) return;
    memory_gauge::give(static_cast<std::int64_t>(allocation_size(taken)));
    std::free(taken);
}

}  // namespace

void* operator new(std::size_t size) { return take_or_throw(size); }
void* operator new[](std::size_t size) { return take_or_throw(size); }
void* operator new(std::size_t size, std::align_val_t alignment) { return take_or_throw(size, alignment); }
void* operator new[](std::size_t size, std::align_val_t alignment) { return take_or_throw(size, alignment); }
void* operator new(std::size_t size, std::nothrow_t const&) noexcept { return take(size); }
void* operator new[](std::size_t size, std::nothrow_t const&) noexcept { return take(size); }
void* operator new(std::size_t size, std::align_val_t alignment, std::nothrow_t const&) noexcept {
    return take(size, alignment);
}
void* operator new[](std::size_t size, std::align_val_t alignment, std::nothrow_t const&) noexcept {
    return take(size, alignment);
}

void operator delete(void* taken) noexcept { give(taken); }
void operator delete[](void* taken) noexcept { give(taken); }
void operator delete(void* taken, std::size_t) noexcept { give(taken); }
void operator delete[](void* taken, std::size_t) noexcept { give(taken); }
void operator delete(void* taken, std::align_val_t) noexcept { give(heap_block_of(taken)); }
void operator delete[](void* taken, std::align_val_t) noexcept { give(heap_block_of(taken)); }
void operator delete(void* taken, std::size_t, std::align_val_t) noexcept { give(heap_block_of(taken)); }
void operator delete[](void* taken, std::size_t, std::align_val_t) noexcept { give(heap_block_of(taken)); }
void operator delete(void* taken, std::nothrow_t const&) noexcept { give(taken); }
void operator delete[](void* taken, std::nothrow_t const&) noexcept { give(taken); }
void operator delete(void* taken, std::align_val_t, std::nothrow_t const&) noexcept { give(heap_block_of(taken)); }
void operator delete[](void* taken, std::align_val_t, std::nothrow_t const&) noexcept { give(heap_block_of(taken)); }
