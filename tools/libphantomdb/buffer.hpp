/// @file Defines `buffer`, the memory of a result's column.
#pragma once

#include <cstddef>
#include <utility>

namespace phantomdb::c_api {

/// Growing bytes, aligned for any value. Unlike a vector, it does not initialize them. A large buffer is a mapping
/// of its own, which grows without copying and may use huge pages.
class buffer {
public:
    buffer() = default;
    buffer(buffer&& other) noexcept
        : bytes_(std::exchange(other.bytes_, nullptr)),
          size_(std::exchange(other.size_, 0)),
          capacity_(std::exchange(other.capacity_, 0)) {}
    buffer& operator=(buffer&&) = delete;
    ~buffer();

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
    void grow(std::size_t least);

    char* bytes_ = nullptr;
    std::size_t size_ = 0, capacity_ = 0;
};

}  // namespace phantomdb::c_api
