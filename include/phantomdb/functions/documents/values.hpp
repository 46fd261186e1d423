/// @file Defines the conversions between jsonb values and C++ values that the operators of this folder share.
#pragma once

#include <phantomdb/functions/documents/path.hpp>
#include <phantomdb/value/document.hpp>
#include <phantomdb/value/document_builder.hpp>

#include <algorithm>
#include <span>
#include <vector>

namespace phantomdb::documents {

/// Returns views of the elements of an array.
inline std::vector<document_view> elements_of(document_view array) {
    std::vector<document_view> elements;
    elements.reserve(array.size());
    for (std::size_t i = 0, count = array.size(); i < count; ++i) elements.push_back(array.element(i));
    return elements;
}

inline std::string encode_array(std::span<document_view const> elements) {
    document_builder builder;
    builder.begin_array();
    for (document_view const element : elements) builder.value(element);
    builder.end_array();
    return builder.take();
}

inline std::string encode_number(numeric number) {
    document_builder builder;
    builder.number(number);
    return builder.take();
}

inline std::string encode_string(std::string_view text) {
    document_builder builder;
    builder.string(text);
    return builder.take();
}

inline std::string encode_member(std::string_view key, document_view value) {
    return with_member(document_view(empty_object), key, value);
}

/// Throws `statement_too_complex` unless the value may stand below `depth` objects or arrays.
inline void check_depth(document_view value, std::size_t depth = 0) {
    if (!detail::is_valid_value(value.bytes(), depth))
        throw error(errc::statement_too_complex, "document is nested too deeply");
}

/// Returns the place that `position` names among `size` elements. A negative one counts from the end. Both ends clamp it.
inline std::size_t clamped_place(std::int64_t position, std::size_t size) {
    auto const count = static_cast<std::int64_t>(size);
    return static_cast<std::size_t>(std::clamp<std::int64_t>(position < 0 ? count + position : position, 0, count));
}

/// Returns up to `count` elements from `position` on.
inline std::span<document_view const> slice_of(std::span<document_view const> elements, std::int64_t position,
                                               std::int64_t count) {
    elements = elements.subspan(clamped_place(position, elements.size()));
    return elements.first(clamped_place(count, elements.size()));
}

/// Returns the first `count` elements, or the last ones if `count` is negative.
inline std::span<document_view const> slice_of(std::span<document_view const> elements, std::int64_t count) {
    std::size_t const place = clamped_place(count, elements.size());
    return count < 0 ? elements.subspan(place) : elements.first(place);
}

}  // namespace phantomdb::documents
