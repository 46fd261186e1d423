/// @file Defines the short and long forms of tests, and the factor for their time limits.
#pragma once

#include <chrono>
#include <cstdlib>
#include <string>

namespace phantomdb::test {

/// Returns whether the tests run in their long forms.
inline bool is_long_run() { return std::getenv("PHANTOMDB_LONG_TESTS") != nullptr; }

/// Returns the number of rounds, seeds or rows of this run's form.
template <class Number>
Number sized(Number short_form, Number long_form) {
    return is_long_run() ? long_form : short_form;
}

/// Multiplies a time limit by PHANTOMDB_TIME_FACTOR, which slow machines and sanitizers need.
inline std::chrono::milliseconds scaled(std::chrono::milliseconds limit) {
    char const* const factor = std::getenv("PHANTOMDB_TIME_FACTOR");
    return factor != nullptr ? limit * std::stoi(factor) : limit;
}

}  // namespace phantomdb::test
