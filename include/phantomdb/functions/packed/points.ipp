/// @file Defines the functions and operators of `point`. As in PostgreSQL, coordinates within a millionth count as equal.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/point.hpp>

#include <cmath>

namespace phantomdb::packed {

namespace {

constexpr double point_tolerance = 1e-6;

struct two_points {
    plane_point a, b;

    explicit two_points(call in) : a(plane_point::of(in.bytes(0))), b(plane_point::of(in.bytes(1))) {}

    bool is_level() const { return a.y == b.y || std::abs(a.y - b.y) <= point_tolerance; }
    bool is_upright() const { return a.x == b.x || std::abs(a.x - b.x) <= point_tolerance; }
    bool are_same() const {
        auto const exactly = [](double u, double v) { return u == v || (std::isnan(u) && std::isnan(v)); };
        return (is_level() && is_upright()) || (exactly(a.x, b.x) && exactly(a.y, b.y));
    }
    /// 22003 if finite points gave a result that is not.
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

}  // namespace

void add_points(registry& all) {
    constexpr type_id point = type_id::point, real = type_id::float8, truth = type_id::boolean;
    all.add("point", {real, real}, point, [](call in) { return plane_point{in[0].d, in[1].d}; });
    all.add("phantom_coordinate", {point, type_id::int4}, real, [](call in) {  // behind subscripts
        auto const [x, y] = plane_point::of(in.bytes(0));
        return in.integer(1) == 0 || in.integer(1) == 1 ? datum{in.integer(1) == 0 ? x : y} : nullable_datum{};
    });
    all.add("+", {point, point}, point, [](call in) { return two_points(in).sum(); });
    all.add("-", {point, point}, point, [](call in) { return two_points(in).difference(); });
    all.add("*", {point, point}, point, [](call in) { return two_points(in).product(); });
    all.add("/", {point, point}, point, [](call in) { return two_points(in).quotient(); });
    all.add("<-> point_distance", {point, point}, real, [](call in) { return two_points(in).distance(); });
    all.add("slope", {point, point}, real, [](call in) { return two_points(in).slope(); });
    all.add("~= point_eq", {point, point}, truth, [](call in) { return two_points(in).are_same(); });
    all.add("<>", {point, point}, truth, [](call in) { return !two_points(in).are_same(); });
    all.add("?- ishorizontal", {point, point}, truth, [](call in) { return two_points(in).is_level(); });
    all.add("?| isvertical", {point, point}, truth, [](call in) { return two_points(in).is_upright(); });
    all.add_pair("<<", ">>", point, point, truth, [](call in) {
        two_points const both(in);
        return both.a.x + point_tolerance < both.b.x;
    });
    all.add_pair("<<| <^", "|>> >^", point, point, truth, [](call in) {
        two_points const both(in);
        return both.a.y + point_tolerance < both.b.y;
    });
}

}  // namespace phantomdb::packed
