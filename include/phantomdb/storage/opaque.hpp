/// @file Defines `opaque`, inline memory for an object whose type only one translation unit knows.
#pragma once

#include <cstddef>
#include <new>

namespace phantomdb::storage {

/// Hides a member's type as a pointer to it would, but without an allocation. The owner constructs and destroys the
/// object. A type that does not fit is a compile error, which a larger `Bytes` in the owner's header repairs.
template <std::size_t Bytes>
class opaque {
public:
    opaque() {}  // A defaulted constructor would let value initialization clear the bytes.
    opaque(opaque const&) = delete;
    opaque& operator=(opaque const&) = delete;

    /// Returns the address at which to construct a `T`.
    template <class T>
    void* place_for() {
        static_assert(sizeof(T) <= Bytes && alignof(T) <= alignof(opaque));
        return bytes_;
    }
    template <class T>
    T& as() {
        return *std::launder(reinterpret_cast<T*>(bytes_));
    }
    template <class T>
    T const& as() const {
        return *std::launder(reinterpret_cast<T const*>(bytes_));
    }

private:
    alignas(8) std::byte bytes_[Bytes];
};

}  // namespace phantomdb::storage
