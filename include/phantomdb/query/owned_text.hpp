/// @file Defines `owned_text`, which keeps the text constants of a query alive when the query is built at run time.
#pragma once

#include <string_view>

namespace phantomdb::query {

/// A shared reference to immutable strings. Copies may be made and destroyed on any thread. It is empty in constant
/// expressions, where terms point at string literals.
class owned_text {
public:
    constexpr owned_text() = default;
    constexpr owned_text(owned_text const& other) { share(other); }
    constexpr owned_text& operator=(owned_text const& other) {
        owned_text copy(other);
        block* const previous = block_;
        block_ = copy.block_;
        copy.block_ = previous;
        return *this;
    }
    constexpr ~owned_text() {
        if (block_ != nullptr) release();
    }

    /// Copies the text. The result is valid while this object or a copy of it lives.
    std::string_view add(std::string_view text);
    /// Keeps the strings of `other` alive, too.
    constexpr void share(owned_text const& other) {
        if (other.block_ != nullptr) link(other);
    }

private:
    struct block;
    void link(owned_text const& other);
    void release() noexcept;

    block* block_ = nullptr;
};

}  // namespace phantomdb::query
