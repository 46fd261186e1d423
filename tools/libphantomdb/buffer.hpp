/// @file Defines `buffer`, the memory of a result's column.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <new>
#include <utility>

namespace phantomdb::c_api {

/// Growing bytes, aligned for any value. Unlike a vector, it does not initialize them, and grows by `realloc`, which
/// moves large blocks without copying.
class buffer {
public:
    buffer() = default;
    buffer(buffer&& other) noexcept
        : bytes_(std::exchange(other.bytes_, nullptr)),
          size_(std::exchange(other.size_, 0)),
          capacity_(std::exchange(other.capacity_, 0)) {}
    buffer& operator=(buffer&&) = delete;
    ~buffer() { std::free(bytes_); }

    /// Appends `count` uninitialized values, and returns the first. The result is never null.
    template <class T>
    T* extend(std::size_t count) {
        std::size_t const start = size_, end = size_ + count * sizeof(T);
        if (end >= capacity_) grow(end);
        size_ = end;
        return reinterpret_cast<T*>(bytes_ + start);
    }

    template <class T>
    T const* as() const {
        return reinterpret_cast<T const*>(bytes_);
    }
    std::size_t size() const { return size_; }
    std::size_t capacity() const { return capacity_; }
    void clear() { size_ = 0; }

private:
    void grow(std::size_t least) {
        std::size_t const capacity = std::max(least + 64, 2 * capacity_);
        void* const moved = std::realloc(bytes_, capacity);
        if (moved == nullptr) throw std::bad_alloc();
        bytes_ = static_cast<char*>(moved);
        capacity_ = capacity;
    }

    char* bytes_ = nullptr;
    std::size_t size_ = 0, capacity_ = 0;
};

}  // namespace phantomdb::c_api
