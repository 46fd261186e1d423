/// @file Defines `find_bytes`, a search whose time grows with the lengths of text and part, not with their product.
#pragma once

#include <cstddef>
#include <cstring>
#include <string_view>
#include <vector>

namespace phantomdb {

namespace detail {

/// Knuth, Morris and Pratt's search. A template, so that only systems that use it compile it.
template <class Size = std::size_t>
char const* find_by_borders(std::string_view text, std::string_view part) {
    if (part.empty()) return text.data();
    // border[i]: the length of the longest prefix of `part` that ends at i and is not all of part[0..i].
    std::vector<Size> border(part.size());
    auto const extend = [&](Size matched, char next) {
        while (matched > 0 && part[matched] != next) matched = border[matched - 1];
        return part[matched] == next ? matched + 1 : matched;
    };
    for (Size i = 1; i < part.size(); ++i) border[i] = extend(border[i - 1], part[i]);
    for (Size i = 0, matched = 0; i < text.size(); ++i) {
        matched = extend(matched, text[i]);
        if (matched == part.size()) return text.data() + (i + 1 - matched);
    }
    return nullptr;
}

}  // namespace detail

/// Where `part` first begins in `text`, or null. May throw std::bad_alloc.
inline char const* find_bytes(std::string_view text, std::string_view part) {
#if defined(__linux__)  // Windows has no memmem, and macOS promises nothing of its time
    return static_cast<char const*>(::memmem(text.data(), text.size(), part.data(), part.size()));
#else
    return detail::find_by_borders(text, part);
#endif
}

}  // namespace phantomdb
