#include "buffer.hpp"

#include <sys/mman.h>

#include <bit>
#include <cstdlib>
#include <cstring>
#include <new>

namespace phantomdb::c_api {
namespace {

constexpr std::size_t least_mapped_bytes = std::size_t{2} << 20;

}  // namespace

buffer::~buffer() {
    if (capacity_ >= least_mapped_bytes) ::munmap(bytes_, capacity_);
    else std::free(bytes_);
}

void buffer::grow(std::size_t least) {
    std::size_t const capacity = std::bit_ceil(least + 64);
    void* moved = nullptr;
    if (capacity < least_mapped_bytes) {
        moved = std::realloc(bytes_, capacity);
        if (moved == nullptr) throw std::bad_alloc();
    } else if (capacity_ >= least_mapped_bytes) {
        moved = ::mremap(bytes_, capacity_, capacity, MREMAP_MAYMOVE);
        if (moved == MAP_FAILED) throw std::bad_alloc();
    } else {
        moved = ::mmap(nullptr, capacity, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        if (moved == MAP_FAILED) throw std::bad_alloc();
        ::madvise(moved, capacity, MADV_HUGEPAGE);
        if (size_ != 0) std::memcpy(moved, bytes_, size_);
        std::free(bytes_);
    }
    bytes_ = static_cast<char*>(moved);
    capacity_ = capacity;
}

}  // namespace phantomdb::c_api
