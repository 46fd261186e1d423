/// @file Defines the operator classes of `point`, `box` and `circle`. A value has one key:
///
///     size class   n if the bounding box is less than 4^n cells wide and high; all points have the smallest class
///     corner       the Z-order code of the bounding box's lower left corner (z_order.hpp), 16 bytes
///     value        the stored value with all bits inverted, because zero bytes take more space in an entry
///
/// A search covers its area with a few quadrants for each class, and applies the operator to the values in their keys.
#pragma once

#include <phantomdb/codec/key.hpp>
#include <phantomdb/functions/search/class_functions.hpp>
#include <phantomdb/functions/search/query_parts.hpp>
#include <phantomdb/functions/search/z_order.hpp>
#include <phantomdb/value/packed/geometry.hpp>

namespace phantomdb::search {

namespace {

using packed::on_stored;
using packed::plane_box;
using packed::plane_circle;
using packed::plane_point;

/// Every search reads the whole oversize class, which also has the shapes that are not finite.
constexpr int smallest_shape_class = 5, oversize_class = 28;
constexpr std::size_t shape_offset = 17, max_shape_bytes = 32;

struct shape_operator {
    std::string_view name, commutator;
    type_id left, right;
    bool (*holds)(std::string_view, std::string_view);
};

constexpr shape_operator shape_operators[] = {
    {"<@", "@>", type_id::point, type_id::box, on_stored<packed::point_in_box>},
    {"<@", "@>", type_id::point, type_id::circle, on_stored<packed::point_in_circle>},
    {"<@", "@>", type_id::box, type_id::box, on_stored<packed::box_in_box>},
    {"<@", "@>", type_id::circle, type_id::circle, on_stored<packed::circle_in_circle>},
    {"&&", "&&", type_id::box, type_id::box, on_stored<packed::boxes_overlap>},
    {"&&", "&&", type_id::circle, type_id::circle, on_stored<packed::circles_overlap>},
    {"~=", "~=", type_id::point, type_id::point, on_stored<packed::same_point>},
    {"~=", "~=", type_id::box, type_id::box, on_stored<packed::same_box>},
    {"~=", "~=", type_id::circle, type_id::circle, on_stored<packed::same_circle>},
    {"<<", ">>", type_id::point, type_id::point, on_stored<packed::is_left<plane_point>>},
    {"<<|", "|>>", type_id::point, type_id::point, on_stored<packed::is_below<plane_point>>},
};

/// The margin covers rounding. The constructor of circles allows a negative radius.
plane_box bounding_box(type_id type, std::string_view stored) {
    if (type == type_id::point) return packed::bounds_of(plane_point::of(stored));
    if (type == type_id::box) {
        auto const [high, low] = plane_box::of(stored);
        return plane_box::between(high, low);  // The corners of an intersection may cross within the tolerance.
    }
    auto const [center, radius] = plane_circle::of(stored);
    double const margin = std::ldexp(std::abs(center.x) + std::abs(center.y) + std::abs(radius), -44);
    return packed::bounds_of(plane_circle{center, radius < 0 ? HUGE_VAL : radius + margin});
}

bool has_nan_corner(plane_box const& box) {
    return std::isnan(box.low.x) || std::isnan(box.low.y) || std::isnan(box.high.x) || std::isnan(box.high.y);
}

grid::rectangle cells_of_box(plane_box const& box, double margin) {
    return {grid::cell_of(box.low.x - margin), grid::cell_of(box.low.y - margin), grid::cell_of(box.high.x + margin),
            grid::cell_of(box.high.y + margin)};
}

int size_class_of(plane_box const& box) {
    if (has_nan_corner(box)) return oversize_class;
    auto const [left, bottom, right, top] = cells_of_box(box, 0);
    auto const bits = static_cast<int>(std::bit_width(std::max(right - left, top - bottom)));
    return std::clamp((bits + 1) / 2, smallest_shape_class, oversize_class);
}

std::uint64_t extent_of_class(type_id type, int size_class) {
    return type == type_id::point ? 0 : std::uint64_t{1} << 2 * size_class;
}

void write_corner(char* key, int size_class, uint128 code) {
    key[0] = static_cast<char>(size_class);
    for (std::size_t i = shape_offset; --i > 0; code >>= 8) key[i] = static_cast<char>(code);
}

void copy_inverted(std::string_view bytes, char* to) {
    std::ranges::transform(bytes, to, [](char byte) { return static_cast<char>(~byte); });
}

/// Returns the intervals with the keys of the shapes whose bounding boxes touch the area.
std::vector<key_interval> shapes_touching(type_id type, plane_box const& area) {
    if (has_nan_corner(area)) return {key_interval{}};
    grid::rectangle const cells = cells_of_box(area, 4 * packed::point_tolerance);
    bool const is_point = type == type_id::point;
    std::vector<key_interval> intervals;
    for (int size_class = smallest_shape_class; size_class < oversize_class; ++size_class) {
        std::uint64_t const extent = extent_of_class(type, size_class);
        grid::rectangle const corners{cells.left - extent, cells.bottom - extent, cells.right, cells.top};
        grid::cover(corners, is_point ? 24 : 9, [&](uint128 first, uint128 last) {
            auto& [from, to] = intervals.emplace_back();
            from.resize(shape_offset);
            to.resize(shape_offset);
            write_corner(from.data(), size_class, first);
            write_corner(to.data(), size_class + (last + 1 == 0 ? 1 : 0), last + 1);
        });
        if (is_point) return intervals;
    }
    intervals.push_back({.from = {char{oversize_class}}});
    return intervals;
}

plane_box search_area(key_predicate const& predicate) {
    plane_box const box = bounding_box(predicate.operand_type, predicate.operand.t);
    plane_box half{{HUGE_VAL, HUGE_VAL}, {-HUGE_VAL, -HUGE_VAL}};
    if (predicate.name == "<<") half.high.x = box.low.x;
    else if (predicate.name == ">>") half.low.x = box.high.x;
    else if (predicate.name == "<<|") half.high.y = box.low.y;
    else if (predicate.name == "|>>") half.low.y = box.high.y;
    else return box;
    return half;
}

/// Returns a lower bound of the distance to the shapes whose corners share the leading bits of both codes.
double distance_to_codes(plane_point point, uint128 first, uint128 last, std::uint64_t extent) {
    uint128 open_bits = first ^ last;
    for (int shift = 1; shift < 128; shift *= 2) open_bits |= open_bits >> shift;
    uint128 const low = first & ~open_bits, high = first | open_bits;
    auto const gap = [&](double coordinate, std::uint64_t from, std::uint64_t to) {
        return std::max({0.0, grid::coordinate_of(from - std::min<std::uint64_t>(from, 1)) - coordinate,
                         coordinate - grid::coordinate_of(to + std::min(UINT64_MAX - to, extent + 1))});
    };
    return std::hypot(gap(point.x, grid::gather_bits(low >> 1), grid::gather_bits(high >> 1)),
                      gap(point.y, grid::gather_bits(low), grid::gather_bits(high)));
}

uint128 corner_code(std::string_view key, unsigned char padding) {
    uint128 code = 0;
    for (std::size_t i = 1; i < shape_offset; ++i)
        code = code << 8 | (i < key.size() ? static_cast<unsigned char>(key[i]) : padding);
    return code;
}

}  // namespace

void shape_keys(type_id type, datum value, key_sink sink) {
    plane_box const box = bounding_box(type, value.t);
    char key[shape_offset + max_shape_bytes];
    write_corner(key, type == type_id::point ? smallest_shape_class : size_class_of(box),
                 grid::z_code(grid::cell_of(box.low.x), grid::cell_of(box.low.y)));
    copy_inverted(value.t.substr(0, max_shape_bytes), key + shape_offset);
    sink({key, shape_offset + value.t.size()}, 0);
}

key_query shape_query(key_predicate const& predicate) {
    type_id const column = predicate.column_type, other = predicate.operand_type;
    for (shape_operator const& entry : shape_operators) {
        bool const is_direct = entry.name == predicate.name && entry.left == column && entry.right == other;
        if (!is_direct && (entry.commutator != predicate.name || entry.right != column || entry.left != other))
            continue;
        return keys_within(shapes_touching(column, search_area(predicate)),
                           [holds = entry.holds, is_direct, operand = predicate.operand.t](std::string_view key) {
                               char bytes[max_shape_bytes];
                               key = key.substr(shape_offset, max_shape_bytes);
                               copy_inverted(key, bytes);
                               return is_direct ? holds({bytes, key.size()}, operand)
                                                : holds(operand, {bytes, key.size()});
                           });
    }
    return key_query::everything();
}

double least_shape_distance(key_predicate const& predicate, std::string_view first, std::string_view last) {
    if (predicate.operand_type != type_id::point || first.empty() || !last.starts_with(first[0])) return 0;
    plane_point const point = plane_point::of(predicate.operand.t);
    int const size_class = static_cast<unsigned char>(first[0]);
    if (!std::isfinite(point.x) || !std::isfinite(point.y) || size_class >= oversize_class) return 0;
    constexpr double rounding_allowance = 1 - 0x1p-44;
    return rounding_allowance * distance_to_codes(point, corner_code(first, 0), corner_code(last, 0xff),
                                                  extent_of_class(predicate.column_type, size_class));
}

}  // namespace phantomdb::search
