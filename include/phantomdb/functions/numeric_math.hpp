/// @file Defines the functions of numeric whose results are irrational: exp, ln, log, power.
#pragma once

#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/value/exact.hpp>

namespace phantomdb::exec::functions {

inline numeric numeric_exp(call_context& context, numeric n) { return exact::exp(n, context.memory); }
inline numeric numeric_ln(call_context& context, numeric n) { return exact::ln(n, context.memory); }
inline numeric numeric_log_base(call_context& context, numeric base, numeric n) {
    return exact::log(base, n, context.memory);
}
inline numeric numeric_log(call_context& context, numeric n) { return exact::log(10, n, context.memory); }
inline constexpr auto numeric_log10 = &numeric_log;
inline numeric numeric_power(call_context& context, numeric base, numeric exponent) {
    return exact::power(base, exponent, context.memory);
}
inline constexpr auto numeric_pow = &numeric_power, numeric_raise = &numeric_power;

}  // namespace phantomdb::exec::functions

namespace phantomdb::exec {
PHANTOMDB_NUMERIC_MATH_FUNCTIONS(PHANTOMDB_SCALAR)
}  // namespace phantomdb::exec
