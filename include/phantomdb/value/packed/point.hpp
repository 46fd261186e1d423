/// @file Defines `plane_point` and the forms of the type `point`: two doubles, big-endian, as in the binary form.
#pragma once

#include <phantomdb/value/float_text.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/packed/forms.hpp>

#include <bit>

namespace phantomdb::packed {

struct plane_point {
    double x = 0, y = 0;

    static plane_point of(std::string_view stored) {
        return {std::bit_cast<double>(number_of(stored.substr(0, 8))),
                std::bit_cast<double>(number_of(stored.substr(8)))};
    }
    std::string bytes() const {
        return bytes_of(std::bit_cast<std::uint64_t>(x), 8) + bytes_of(std::bit_cast<std::uint64_t>(y), 8);
    }
};

/// `(x, y)`, with or without the parentheses.
inline std::string read_point(type_id, std::string_view text, format_settings const&) {
    std::string_view rest = text;
    skip_spaces(rest);
    while (!rest.empty() && is_space(rest.back())) rest.remove_suffix(1);
    if (rest.ends_with(')') && take(rest, "(")) rest.remove_suffix(1);
    try {
        if (std::size_t const comma = rest.find(','); comma != rest.npos)
            return plane_point{parse_float8(rest.substr(0, comma)), parse_float8(rest.substr(comma + 1))}.bytes();
    } catch (error const& wrong) {
        if (wrong.code != errc::invalid_text_representation) throw;
    }
    throw error(errc::invalid_text_representation, "invalid input syntax for type point: " + in_quotes(text));
}

inline void print_point(std::string& out, type_id, std::string_view stored, format_settings const& settings) {
    auto const [x, y] = plane_point::of(stored);
    append_float8_text(out += '(', x, settings.extra_float_digits);
    append_float8_text(out += ',', y, settings.extra_float_digits);
    out += ')';
}

inline constexpr forms point_forms{read_point, print_point};

}  // namespace phantomdb::packed
