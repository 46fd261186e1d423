/// @file Defines the functions and operators of `box` and `circle`.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/shape_forms.hpp>

#include <numbers>

namespace phantomdb::packed {

namespace {

template <auto Function>
struct of_shapes {
    auto operator()(call in) const { return on_stored<Function>(in.bytes(0), in.bytes(1)); }
};

double checked_length_product(double a, double b) {
    if (a * b == 0 && a != 0 && b != 0) throw error(errc::numeric_value_out_of_range, "value out of range: underflow");
    return two_points{{a, b}, {}}.checked(a * b);
}

plane_point box_sides(plane_box box) { return two_points{box.high, box.low}.difference(); }
double shape_area(plane_box box) { return checked_length_product(box_sides(box).x, box_sides(box).y); }
double shape_area(plane_circle circle) {
    return checked_length_product(checked_length_product(circle.radius, circle.radius), std::numbers::pi);
}

template <class Shape, bool (*Test)(double, double)>
bool compare_areas(Shape a, Shape b) {
    return Test(shape_area(a), shape_area(b));
}
bool clearly_different(double a, double b) { return std::abs(a - b) > point_tolerance; }

bool box_is_beneath(plane_box a, plane_box b) { return about_at_most(a.high.y, b.low.y); }

plane_box box_around_boxes(plane_box a, plane_box b) {
    return {plane_box::between(a.high, b.high).high, plane_box::between(a.low, b.low).low};
}

nullable_datum box_intersection(call in) {
    plane_box const a = plane_box::of(in.bytes(0)), b = plane_box::of(in.bytes(1));
    if (!boxes_overlap(a, b)) return {};
    plane_box const common{plane_box::between(a.high, b.high).low, plane_box::between(a.low, b.low).high};
    return datum{in.context.memory.copy(common.bytes())};
}

double distance_of_boxes(plane_box a, plane_box b) { return point_distance(center_of(a), center_of(b)); }
plane_point nearest_in_box(plane_point point, plane_box box) {
    return {std::min(box.high.x, std::max(box.low.x, point.x)), std::min(box.high.y, std::max(box.low.y, point.y))};
}
double distance_to_box(plane_point point, plane_box box) {
    return point_in_box(point, box) ? 0 : point_distance(point, nearest_in_box(point, box));
}
double distance_of_circles(plane_circle a, plane_circle b) {
    return std::max(point_distance(a.center, b.center) - (a.radius + b.radius), 0.0);
}
double distance_to_circle(plane_point point, plane_circle circle) { return distance_of_circles({point, 0}, circle); }

template <auto Operation>
plane_box transformed_box(plane_box box, plane_point by) {
    return plane_box::between((two_points{box.high, by}.*Operation)(), (two_points{box.low, by}.*Operation)());
}
template <auto Operation>
plane_circle moved_circle(plane_circle circle, plane_point by) {
    return {(two_points{circle.center, by}.*Operation)(), circle.radius};
}
plane_circle multiplied_circle(plane_circle circle, plane_point by) {
    return {two_points{circle.center, by}.product(), checked_length_product(circle.radius, point_distance(by, {}))};
}
plane_circle divided_circle(plane_circle circle, plane_point by) {
    return {two_points{circle.center, by}.quotient(),
            two_points{{circle.radius, 0}, by}.checked(circle.radius / point_distance(by, {}))};
}

template <type_id From, type_id To>
void add_shape_cast(registry& all, std::string_view names) {
    all.add(names, {From}, To, [](call in) { return cast_shape(in.bytes(0), From, To); });
}

template <class Shape>
void add_shape_positions(registry& all, type_id type) {
    constexpr type_id truth = type_id::boolean;
    all.add_pair("<<", ">>", type, type, truth, of_shapes<is_left<Shape>>{});
    all.add_pair("<<|", "|>>", type, type, truth, of_shapes<is_below<Shape>>{});
    all.add("&<", {type, type}, truth, of_shapes<ends_no_further_right<Shape>>{});
    all.add("&>", {type, type}, truth, of_shapes<ends_no_further_left<Shape>>{});
    all.add("&<|", {type, type}, truth, of_shapes<ends_no_higher<Shape>>{});
    all.add("|&>", {type, type}, truth, of_shapes<ends_no_lower<Shape>>{});
}

void add_boxes(registry& all) {
    constexpr type_id box = type_id::box, point = type_id::point, real = type_id::float8, truth = type_id::boolean;
    all.add("box", {point, point}, box, of_shapes<plane_box::between>{});
    add_shape_cast<point, box>(all, "box");
    add_shape_cast<type_id::circle, box>(all, "box");
    add_shape_cast<box, point>(all, "point center @@");
    all.add("phantom_coordinate", {box, type_id::int4}, point, [](call in) {
        if (in.integer(1) != 0 && in.integer(1) != 1) return nullable_datum{};
        return nullable_datum{datum{in.bytes(0).substr(in.integer(1) == 0 ? 0 : 16, 16)}};
    });
    all.add("area", {box}, real, [](call in) { return shape_area(plane_box::of(in.bytes(0))); });
    all.add("width", {box}, real, [](call in) { return box_sides(plane_box::of(in.bytes(0))).x; });
    all.add("height", {box}, real, [](call in) { return box_sides(plane_box::of(in.bytes(0))).y; });
    all.add("bound_box", {box, box}, box, of_shapes<box_around_boxes>{});
    all.add("#", {box, box}, box, [](call in) { return box_intersection(in); });
    all.add("+", {box, point}, box, of_shapes<transformed_box<&two_points::sum>>{});
    all.add("-", {box, point}, box, of_shapes<transformed_box<&two_points::difference>>{});
    all.add("*", {box, point}, box, of_shapes<transformed_box<&two_points::product>>{});
    all.add("/", {box, point}, box, of_shapes<transformed_box<&two_points::quotient>>{});
    all.add("<->", {box, box}, real, of_shapes<distance_of_boxes>{});
    all.add_pair("<->", "<->", point, box, real, of_shapes<distance_to_box>{});
    all.add("~=", {box, box}, truth, of_shapes<same_box>{});
    all.add("&& ?#", {box, box}, truth, of_shapes<boxes_overlap>{});
    all.add_pair("<@", "@>", box, box, truth, of_shapes<box_in_box>{});
    all.add_pair("<@", "@>", point, box, truth, of_shapes<point_in_box>{});
    all.add_pair("<^", ">^", box, box, truth, of_shapes<box_is_beneath>{});
    add_shape_positions<plane_box>(all, box);
    // The binder calls these for the comparison operators (`area_comparison`).
    all.add("box_eq", {box, box}, truth, of_shapes<compare_areas<plane_box, about_equal>>{});
    all.add_pair("box_lt", "box_gt", box, box, truth, of_shapes<compare_areas<plane_box, clearly_less>>{});
    all.add_pair("box_le", "box_ge", box, box, truth, of_shapes<compare_areas<plane_box, about_at_most>>{});
}

void add_circles(registry& all) {
    constexpr type_id circle = type_id::circle, point = type_id::point, real = type_id::float8,
                      truth = type_id::boolean;
    all.add("circle", {point, real}, circle,
            [](call in) { return plane_circle{plane_point::of(in.bytes(0)), in[1].d}; });
    add_shape_cast<type_id::box, circle>(all, "circle");
    // With a second overload, `circle('1,2,3')` is a cast of the constant, which is not read as a box.
    all.add("circle", {circle}, circle, [](call in) { return in[0]; });
    add_shape_cast<circle, point>(all, "point center @@");
    all.add("area", {circle}, real, [](call in) { return shape_area(plane_circle::of(in.bytes(0))); });
    all.add("radius", {circle}, real, [](call in) { return plane_circle::of(in.bytes(0)).radius; });
    all.add("diameter", {circle}, real,
            [](call in) { return checked_length_product(plane_circle::of(in.bytes(0)).radius, 2); });
    all.add("+", {circle, point}, circle, of_shapes<moved_circle<&two_points::sum>>{});
    all.add("-", {circle, point}, circle, of_shapes<moved_circle<&two_points::difference>>{});
    all.add("*", {circle, point}, circle, of_shapes<multiplied_circle>{});
    all.add("/", {circle, point}, circle, of_shapes<divided_circle>{});
    all.add("<->", {circle, circle}, real, of_shapes<distance_of_circles>{});
    all.add_pair("<->", "<->", point, circle, real, of_shapes<distance_to_circle>{});
    all.add("~=", {circle, circle}, truth, of_shapes<same_circle>{});
    all.add("&&", {circle, circle}, truth, of_shapes<circles_overlap>{});
    all.add_pair("<@", "@>", circle, circle, truth, of_shapes<circle_in_circle>{});
    all.add_pair("<@", "@>", point, circle, truth, of_shapes<point_in_circle>{});
    add_shape_positions<plane_circle>(all, circle);
    all.add("circle_eq", {circle, circle}, truth, of_shapes<compare_areas<plane_circle, about_equal>>{});
    all.add("circle_ne", {circle, circle}, truth, of_shapes<compare_areas<plane_circle, clearly_different>>{});
    all.add_pair("circle_lt", "circle_gt", circle, circle, truth,
                 of_shapes<compare_areas<plane_circle, clearly_less>>{});
    all.add_pair("circle_le", "circle_ge", circle, circle, truth,
                 of_shapes<compare_areas<plane_circle, about_at_most>>{});
}

}  // namespace

void add_shapes(registry& all) {
    add_boxes(all);
    add_circles(all);
}

}  // namespace phantomdb::packed
