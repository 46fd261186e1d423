/// @file Converts ranges and points to and from their stored forms.
#pragma once

#include <phantomdb/schema/search_columns.hpp>
#include <phantomdb/schema/vector_column.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/packed/point.hpp>
#include <phantomdb/value/packed/range.hpp>
#include <phantomdb/value/packed/vectors.hpp>
#include <phantomdb/value/validity.hpp>

namespace phantomdb {

std::string detail::encode_range(type_id type, nullable_datum lower, nullable_datum upper, std::string_view brackets) {
    if (brackets != "[)" && brackets != "[]" && brackets != "(]" && brackets != "()") {
        throw error(errc::syntax_error, "invalid range bound flags")
            .with_hint(R"-(Valid values are "[]", "[)", "(]", and "()".)-");
    }
    packed::range_set set(subtype_of(type));
    auto const bound = [&](datum position, bool is_before) {
        require_valid(set.subtype, position);
        return packed::range_bound{is_before ? packed::edge::before : packed::edge::after, position};
    };
    packed::range_span span;
    if (!lower.null) span.lower = bound(lower.value, brackets[0] == '[');
    if (!upper.null) span.upper = bound(upper.value, brackets[1] == ')');
    set.add(span, type);
    return set.bytes();
}

detail::range_parts detail::decode_range(std::string_view stored) {
    packed::range_set const set(stored);
    if (set.empty()) return {};
    auto const position = [](packed::range_bound const& bound) {
        return bound.is_finite() ? bound.at : nullable_datum{};
    };
    return {position(set.lower()), position(set.upper()), set.lower().side == packed::edge::before,
            set.upper().side == packed::edge::after};
}

bool detail::are_equal_ranges(type_id type, std::string_view a, std::string_view b) {
    return equals(type, datum{a}, datum{b});
}

void detail::assign_vector(std::span<float> into, std::string_view elements) {
    arena unused;
    apply_packed_modifier(elements, {type_id::vector, static_cast<std::int32_t>(into.size())}, unused, false);
    std::string const checked = packed::make_vector(type_id::vector, packed::elements_of(type_id::vector, elements));
    checked.copy(reinterpret_cast<char*>(into.data()), into.size_bytes());
}

datum column_type<point>::to_datum(point position, std::string* memory) {
    *memory = packed::plane_point{position.x, position.y}.bytes();
    return datum{std::string_view(*memory)};
}

point column_type<point>::from_datum(datum raw) {
    auto const [x, y] = packed::plane_point::of(raw.t);
    return {x, y};
}

}  // namespace phantomdb
