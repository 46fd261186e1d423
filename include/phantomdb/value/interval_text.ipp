/// @file Prints and parses intervals.
#pragma once

#include <phantomdb/value/interval_text.hpp>

namespace phantomdb {

void append_text(std::string& out, interval span) {
    bool first = true, negative_before = false;
    auto part = [&](std::int32_t value, std::string_view unit) {
        if (value == 0) return;
        if (!first) out += ' ';
        if (negative_before && value > 0) out += '+';
        out += std::to_string(value);
        out += ' ';
        out += unit;
        if (value != 1) out += 's';
        negative_before = value < 0;
        first = false;
    };
    part(span.months / 12, "year");
    part(span.months % 12, "mon");
    part(span.days, "day");
    if (!first && span.microseconds == 0) return;
    if (!first) out += ' ';
    if (span.microseconds < 0) {
        out += '-';
    } else if (negative_before) {
        out += '+';
    }
    std::uint64_t size = span.microseconds < 0 ? std::uint64_t{0} - static_cast<std::uint64_t>(span.microseconds)
                                               : static_cast<std::uint64_t>(span.microseconds);
    auto seconds = static_cast<std::int64_t>(size / microseconds_per_second);
    detail::append_digits(out, seconds / 3600, 2);
    out += ':';
    detail::append_digits(out, seconds / 60 % 60, 2);
    out += ':';
    detail::append_digits(out, seconds % 60, 2);
    detail::append_fraction(out, static_cast<std::int64_t>(size % microseconds_per_second));
}

interval parse_interval(std::string_view text, std::int32_t modifier, interval_style style) {
    auto const fields = interval_fields::of(modifier);
    return fields.apply(detail::interval_reader(text, fields, style).read());
}

}  // namespace phantomdb
