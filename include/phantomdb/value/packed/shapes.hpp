/// @file Defines `plane_box` and `plane_circle`. Their values are big-endian doubles, as in their binary forms.
#pragma once

#include <phantomdb/value/packed/point.hpp>

#include <cmath>
#include <utility>

namespace phantomdb::packed {

struct plane_box {
    plane_point high, low;

    static plane_box of(std::string_view stored) {
        return {plane_point::of(stored.substr(0, 16)), plane_point::of(stored.substr(16))};
    }
    /// Takes any two opposite corners. NaN counts as the greatest coordinate.
    static plane_box between(plane_point a, plane_point b) {
        if (a.x < b.x || std::isnan(b.x)) std::swap(a.x, b.x);
        if (a.y < b.y || std::isnan(b.y)) std::swap(a.y, b.y);
        return {a, b};
    }
    std::string bytes() const { return high.bytes() + low.bytes(); }
};

struct plane_circle {
    plane_point center;
    double radius = 0;

    static plane_circle of(std::string_view stored) {
        return {plane_point::of(stored.substr(0, 16)), std::bit_cast<double>(number_of(stored.substr(16)))};
    }
    std::string bytes() const { return center.bytes() + bytes_of(std::bit_cast<std::uint64_t>(radius), 8); }
};

}  // namespace phantomdb::packed
