/// @file Defines the functions and operators of `point`. As in PostgreSQL, coordinates within a millionth count as equal.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/geometry.hpp>
#include <phantomdb/value/packed/point.hpp>

#include <cmath>

namespace phantomdb::packed {

namespace {

two_points points_of(call in) { return {plane_point::of(in.bytes(0)), plane_point::of(in.bytes(1))}; }

}  // namespace

void add_points(registry& all) {
    constexpr type_id point = type_id::point, real = type_id::float8, truth = type_id::boolean;
    all.add("point", {real, real}, point, [](call in) { return plane_point{in[0].d, in[1].d}; });
    all.add("phantom_coordinate", {point, type_id::int4}, real, [](call in) {  // behind subscripts
        auto const [x, y] = plane_point::of(in.bytes(0));
        return in.integer(1) == 0 || in.integer(1) == 1 ? datum{in.integer(1) == 0 ? x : y} : nullable_datum{};
    });
    all.add("+", {point, point}, point, [](call in) { return points_of(in).sum(); });
    all.add("-", {point, point}, point, [](call in) { return points_of(in).difference(); });
    all.add("*", {point, point}, point, [](call in) { return points_of(in).product(); });
    all.add("/", {point, point}, point, [](call in) { return points_of(in).quotient(); });
    all.add("<-> point_distance", {point, point}, real, [](call in) { return points_of(in).distance(); });
    all.add("slope", {point, point}, real, [](call in) { return points_of(in).slope(); });
    all.add("~= point_eq", {point, point}, truth, [](call in) { return points_of(in).are_same(); });
    all.add("<>", {point, point}, truth, [](call in) { return !points_of(in).are_same(); });
    all.add("?- ishorizontal", {point, point}, truth, [](call in) { return points_of(in).is_level(); });
    all.add("?| isvertical", {point, point}, truth, [](call in) { return points_of(in).is_upright(); });
    all.add_pair("<<", ">>", point, point, truth,
                 [](call in) { return on_stored<is_left<plane_point>>(in.bytes(0), in.bytes(1)); });
    all.add_pair("<<| <^", "|>> >^", point, point, truth,
                 [](call in) { return on_stored<is_below<plane_point>>(in.bytes(0), in.bytes(1)); });
}

}  // namespace phantomdb::packed
