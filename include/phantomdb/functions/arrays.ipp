/// @file Defines the kernels of the functions of arrays.
#pragma once

#include <phantomdb/functions/arrays.hpp>
#include <phantomdb/functions/kernel_tables.hpp>

namespace phantomdb::exec {

#define X(enumerator, ...) kernel_for<function_id::enumerator>,
kernel const tables::arrays[] = {PHANTOMDB_ARRAY_FUNCTIONS(X)};
#undef X

}  // namespace phantomdb::exec
