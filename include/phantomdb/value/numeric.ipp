/// @file Defines what value/numeric.hpp declares.
#pragma once

#include <phantomdb/value/numeric.hpp>

#include <string>

namespace phantomdb::detail {

numeric compiled_sum(numeric a, numeric b) { return slow_sum(a, b); }
numeric compiled_product(numeric a, numeric b) { return slow_product(a, b); }

void field_overflow(int precision, int scale, bool infinite) {
    std::string const limit = precision == scale ? "1" : "10^" + std::to_string(precision - scale);
    throw error(errc::numeric_value_out_of_range, "numeric field overflow")
        .with_detail("A field with precision " + std::to_string(precision) + ", scale " + std::to_string(scale) +
                     (infinite ? " cannot hold an infinite value."
                               : " must round to an absolute value less than " + limit + "."));
}

}  // namespace phantomdb::detail
