/// @file Defines the predicates of points, boxes and circles, for the operators and for the indexes.
///
/// As in PostgreSQL, coordinates within a millionth count as equal, except in the test whether a shape contains a point.
#pragma once

#include <phantomdb/value/packed/shapes.hpp>

#include <cmath>

namespace phantomdb::packed {

inline constexpr double point_tolerance = 1e-6;

inline bool about_equal(double a, double b) { return a == b || std::abs(a - b) <= point_tolerance; }
inline bool about_at_most(double a, double b) { return a <= b + point_tolerance; }
inline bool clearly_less(double a, double b) { return a + point_tolerance < b; }

struct two_points {
    plane_point a, b;

    bool is_level() const { return about_equal(a.y, b.y); }
    bool is_upright() const { return about_equal(a.x, b.x); }
    bool are_same() const {
        auto const exactly = [](double u, double v) { return u == v || (std::isnan(u) && std::isnan(v)); };
        return (is_level() && is_upright()) || (exactly(a.x, b.x) && exactly(a.y, b.y));
    }
    /// Throws `numeric_value_out_of_range` if finite points gave a result that is not finite.
    double checked(double result) const {
        if (!std::isfinite(result) && std::isfinite(a.x) && std::isfinite(a.y) && std::isfinite(b.x) &&
            std::isfinite(b.y))
            throw error(errc::numeric_value_out_of_range, "value out of range: overflow");
        return result;
    }
    plane_point sum() const { return {checked(a.x + b.x), checked(a.y + b.y)}; }
    plane_point difference() const { return {checked(a.x - b.x), checked(a.y - b.y)}; }
    plane_point product() const { return {checked(a.x * b.x - a.y * b.y), checked(a.x * b.y + a.y * b.x)}; }
    plane_point quotient() const {
        double const norm = checked(b.x * b.x + b.y * b.y);
        if (norm == 0) throw error(errc::division_by_zero, "division by zero");
        return {checked((a.x * b.x + a.y * b.y) / norm), checked((a.y * b.x - a.x * b.y) / norm)};
    }
    /// Scaled by the longer side, which rounds as PostgreSQL does; `std::hypot` differs in the last digit.
    double distance() const {
        auto const [dx, dy] = difference();
        if (!std::isfinite(dx) || !std::isfinite(dy) || dx == 0) return std::hypot(dx, dy);
        double const longer = std::max(std::abs(dx), std::abs(dy)),
                     ratio = std::min(std::abs(dx), std::abs(dy)) / longer;
        return checked(longer * std::sqrt(1 + ratio * ratio));
    }
    double slope() const { return is_upright() ? HUGE_VAL : is_level() ? 0 : checked(difference().y / difference().x); }
};

inline double point_distance(plane_point a, plane_point b) { return two_points{a, b}.distance(); }

inline plane_point center_of(plane_box box) {
    auto const [x, y] = two_points{box.high, box.low}.sum();
    return {x / 2, y / 2};
}

inline plane_box bounds_of(plane_point point) { return {point, point}; }
inline plane_box bounds_of(plane_box box) { return box; }
inline plane_box bounds_of(plane_circle circle) {
    auto const [x, y] = circle.center;
    return {{x + circle.radius, y + circle.radius}, {x - circle.radius, y - circle.radius}};
}

template <class Shape>
bool is_left(Shape a, Shape b) {
    return clearly_less(bounds_of(a).high.x, bounds_of(b).low.x);
}
template <class Shape>
bool is_below(Shape a, Shape b) {
    return clearly_less(bounds_of(a).high.y, bounds_of(b).low.y);
}
template <class Shape>
bool ends_no_further_right(Shape a, Shape b) {
    return about_at_most(bounds_of(a).high.x, bounds_of(b).high.x);
}
template <class Shape>
bool ends_no_further_left(Shape a, Shape b) {
    return about_at_most(bounds_of(b).low.x, bounds_of(a).low.x);
}
template <class Shape>
bool ends_no_higher(Shape a, Shape b) {
    return about_at_most(bounds_of(a).high.y, bounds_of(b).high.y);
}
template <class Shape>
bool ends_no_lower(Shape a, Shape b) {
    return about_at_most(bounds_of(b).low.y, bounds_of(a).low.y);
}

inline bool same_point(plane_point a, plane_point b) { return two_points{a, b}.are_same(); }
inline bool same_box(plane_box a, plane_box b) { return same_point(a.high, b.high) && same_point(a.low, b.low); }
inline bool same_circle(plane_circle a, plane_circle b) {
    return (about_equal(a.radius, b.radius) || (std::isnan(a.radius) && std::isnan(b.radius))) &&
           same_point(a.center, b.center);
}

inline bool boxes_overlap(plane_box a, plane_box b) {
    return about_at_most(a.low.x, b.high.x) && about_at_most(b.low.x, a.high.x) && about_at_most(a.low.y, b.high.y) &&
           about_at_most(b.low.y, a.high.y);
}
inline bool circles_overlap(plane_circle a, plane_circle b) {
    return about_at_most(point_distance(a.center, b.center), a.radius + b.radius);
}

inline bool box_in_box(plane_box a, plane_box b) {
    return ends_no_further_right(a, b) && ends_no_further_left(a, b) && ends_no_higher(a, b) && ends_no_lower(a, b);
}
inline bool circle_in_circle(plane_circle a, plane_circle b) {
    return about_at_most(point_distance(a.center, b.center), b.radius - a.radius);
}
inline bool point_in_box(plane_point point, plane_box box) {
    return box.low.x <= point.x && point.x <= box.high.x && box.low.y <= point.y && point.y <= box.high.y;
}
inline bool point_in_circle(plane_point point, plane_circle circle) {
    return point_distance(point, circle.center) <= circle.radius;
}

template <class Result, class Left, class Right>
Result call_with_shapes(Result (*function)(Left, Right), std::string_view left, std::string_view right) {
    return function(Left::of(left), Right::of(right));
}
/// Calls a function of two shapes with their stored values.
template <auto Function>
auto on_stored(std::string_view left, std::string_view right) {
    return call_with_shapes(Function, left, right);
}

}  // namespace phantomdb::packed
