/// @file Defines the kernels of the functions that read and change json.
#pragma once

#include <phantomdb/functions/json.hpp>
#include <phantomdb/functions/kernel_tables.hpp>

namespace phantomdb::exec {

#define X(enumerator, ...) kernel_for<function_id::enumerator>,
kernel const tables::json[] = {PHANTOMDB_JSON_FUNCTIONS(X)};
#undef X

}  // namespace phantomdb::exec
