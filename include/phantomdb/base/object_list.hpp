/// @file Defines `object_list`, a list of objects whose memory is handled by code that is compiled once for all types.
///
/// Each typed query has rows of its own type, and `std::vector` of a new type costs the compiler about a quarter of what the query
/// costs in all. See docs/internals/typed-api.md.
#pragma once

#include <cstddef>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

namespace phantomdb {

namespace detail {

/// What handling the memory of objects takes to know of their type.
struct object_kind {
    std::size_t size, alignment;
    /// Moves objects to where none are, and ends the old ones; without a place to move to, ends them alone. Where copying one throws, the
    /// old ones are all there. Null for what can be copied byte by byte.
    void (*move)(void* to, void* from, std::size_t count);
};

template <class T>
void move_objects(void* to, void* from, std::size_t count) {
    T* const old = static_cast<T*>(from);
    if (to != nullptr) {
        if constexpr (std::is_nothrow_move_constructible_v<T> || !std::is_copy_constructible_v<T>) {
            for (std::size_t i = 0; i < count; ++i) ::new (static_cast<T*>(to) + i) T(std::move(old[i]));
        } else {
            std::uninitialized_copy_n(old, count, static_cast<T*>(to));
        }
    }
    for (std::size_t i = 0; i < count; ++i) old[i].~T();
}

template <class T>
inline constexpr object_kind kind_of_object{
    sizeof(T), alignof(T),
    std::is_trivially_copy_constructible_v<T>&& std::is_trivially_destructible_v<T> ? nullptr : &move_objects<T>};

/// Memory with objects of one type at its beginning.
class object_memory {
public:
    explicit object_memory(object_kind const& kind) : kind_(&kind) {}
    object_memory(object_memory&& other) noexcept
        : kind_(other.kind_),
          first_(std::exchange(other.first_, nullptr)),
          count_(std::exchange(other.count_, 0)),
          room_(std::exchange(other.room_, 0)) {}
    object_memory& operator=(object_memory&& other) noexcept;
    ~object_memory();

protected:
    /// Makes room for at least one more. Amortised constant time for each object.
    void grow();
    void end_all() noexcept;
    std::shared_ptr<void const> share();

    object_kind const* kind_;
    void* first_ = nullptr;
    std::size_t count_ = 0, room_ = 0;
};

}  // namespace detail

/// Objects in a row that grows at its end. Indexes are not checked; references are good until the next growth. Not copied.
template <class T>
class object_list : private detail::object_memory {
public:
    using value_type = T;

    object_list() : object_memory(detail::kind_of_object<T>) {}

    std::size_t size() const { return count_; }
    bool empty() const { return count_ == 0; }
    T* data() { return static_cast<T*>(first_); }
    T const* data() const { return static_cast<T const*>(first_); }
    T* begin() { return data(); }
    T const* begin() const { return data(); }
    T* end() { return data() + count_; }
    T const* end() const { return data() + count_; }
    T& operator[](std::size_t number) { return data()[number]; }
    T const& operator[](std::size_t number) const { return data()[number]; }
    T& back() { return data()[count_ - 1]; }

    /// Where the next object is to be made; it is in the list once `added` is called.
    void* next() {
        if (count_ == room_) grow();
        return data() + count_;
    }
    void added() { ++count_; }

    void push_back(T object) {
        ::new (next()) T(std::move(object));
        added();
    }
    /// Adds value-initialised objects until there are `count`.
    void extend(std::size_t count) {
        while (count_ < count) {
            ::new (next()) T();
            added();
        }
    }
    void clear() { end_all(); }

    /// Gives the objects, which stay where they are, to whoever holds the answer. The list is empty then.
    std::shared_ptr<void const> share() { return object_memory::share(); }
};

}  // namespace phantomdb
