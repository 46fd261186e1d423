/// @file Defines the kernels of the arithmetic operators.
#pragma once

#include <phantomdb/functions/arithmetic.hpp>
#include <phantomdb/functions/kernel_tables.hpp>

namespace phantomdb::exec {

#define X(enumerator, ...) kernel_for<function_id::enumerator>,
kernel const tables::arithmetic[] = {PHANTOMDB_ARITHMETIC_FUNCTIONS(X)};
#undef X

}  // namespace phantomdb::exec
