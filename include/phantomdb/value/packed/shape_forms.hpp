/// @file Defines the text and binary forms of `box` and `circle`, and the casts between the geometric types.
#pragma once

#include <phantomdb/value/packed/geometry.hpp>

#include <numbers>

namespace phantomdb::packed {

/// Reads one shape from a borrowed text. Throws `invalid_text_representation`.
class shape_reader {
public:
    shape_reader(type_id type, std::string_view text) : type_(type), text_(text), rest_(text) {}

    /// Reads `((x,y),(x,y))`. The inner or the outer parentheses may be missing.
    plane_box box() {
        bool const is_enclosed = accept_outer_parenthesis() || (std::ranges::count(text_, '(') == 1 && accept("("));
        plane_point const first = point(), second = point();
        finish(!is_enclosed || accept(")"));
        return plane_box::between(first, second);
    }

    /// Reads `<(x,y),r>` or `((x,y),r)`. The outer or all brackets may be missing.
    plane_circle circle() {
        bool const is_enclosed = accept("<") || accept_outer_parenthesis();
        plane_circle const shape{point(), number()};
        require(!(shape.radius < 0));
        finish(!is_enclosed || accept(">") || accept(")"));
        return shape;
    }

private:
    void require(bool condition) const {
        if (!condition) throw invalid_input(facts(type_).name, text_);
    }
    bool accept(std::string_view symbol) {
        skip_spaces(rest_);
        return take(rest_, symbol);
    }
    bool accept_outer_parenthesis() {
        shape_reader ahead = *this;
        if (!ahead.accept("(")) return false;
        return ahead.accept("(") && accept("(");
    }
    void finish(bool is_closed) {
        skip_spaces(rest_);
        require(is_closed && rest_.empty());
    }
    double number() {
        skip_spaces(rest_);
        std::string_view const digits = rest_.substr(0, rest_.find_first_of(",()> \t\n\r"));
        rest_.remove_prefix(digits.size());
        try {
            return parse_float8(digits);
        } catch (error const& failure) {
            require(failure.code != errc::invalid_text_representation);
            throw;
        }
    }
    plane_point point() {
        bool const is_enclosed = accept("(");
        double const x = number();
        require(accept(","));
        double const y = number();
        require(!is_enclosed || accept(")"));
        accept(",");
        return {x, y};
    }

    type_id type_;
    std::string_view text_, rest_;
};

inline std::string read_shape(type_id type, std::string_view text, format_settings const&) {
    shape_reader reader(type, text);
    return type == type_id::box ? reader.box().bytes() : reader.circle().bytes();
}

inline void print_shape(std::string& out, type_id type, std::string_view stored, format_settings const& settings) {
    if (type == type_id::circle) out += '<';
    print_point(out, type_id::point, stored.substr(0, 16), settings);
    out += ',';
    if (type == type_id::box) return print_point(out, type_id::point, stored.substr(16), settings);
    append_float8_text(out, plane_circle::of(stored).radius, settings.extra_float_digits);
    out += '>';
}

inline std::string receive_shape(type_id type, std::string_view bytes) {
    if (std::ssize(bytes) != facts(type).size) throw_bad_binary();
    if (type == type_id::box) return plane_box::between(plane_box::of(bytes).high, plane_box::of(bytes).low).bytes();
    if (plane_circle::of(bytes).radius < 0)
        throw error(errc::invalid_binary_representation, "invalid radius in external \"circle\" value");
    return std::string(bytes);
}

inline constexpr forms shape_forms{read_shape, print_shape, receive_shape};

/// A shape becomes its center, a box the circle around it, and a circle the square within it.
inline std::string cast_shape(std::string_view stored, type_id from, type_id to) {
    if (from == type_id::point) return bounds_of(plane_point::of(stored)).bytes();
    if (from == type_id::box) {
        plane_box const box = plane_box::of(stored);
        plane_point const center = center_of(box);
        return to == type_id::point ? center.bytes() : plane_circle{center, point_distance(center, box.high)}.bytes();
    }
    auto const [center, radius] = plane_circle::of(stored);
    if (to == type_id::point) return center.bytes();
    two_points const diagonal{center, {radius / std::numbers::sqrt2, radius / std::numbers::sqrt2}};
    return plane_box{diagonal.sum(), diagonal.difference()}.bytes();
}

}  // namespace phantomdb::packed
