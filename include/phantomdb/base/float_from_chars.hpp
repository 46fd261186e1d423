/// @file Defines `float_from_chars`: `std::from_chars` for float and double, which the C++ library of macOS lacks.
#pragma once

#include <charconv>

#if !defined(__cpp_lib_to_chars)
#include <phantomdb/base/float_by_strtod.hpp>
#endif

namespace phantomdb {

/// As `std::from_chars(first, last, value)`.
template <class Float>
std::from_chars_result float_from_chars(char const* first, char const* last, Float& value) {
#if defined(__cpp_lib_to_chars)
    return std::from_chars(first, last, value);
#else
    return float_by_strtod(first, last, value);
#endif
}

}  // namespace phantomdb
