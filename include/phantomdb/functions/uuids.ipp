/// @file Defines the kernels of the functions that make uuids.
#pragma once

#include <phantomdb/functions/kernel_tables.hpp>
#include <phantomdb/functions/uuids.hpp>

namespace phantomdb::exec {

#define X(enumerator, ...) kernel_for<function_id::enumerator>,
kernel const tables::uuids[] = {PHANTOMDB_UUID_FUNCTIONS(X)};
#undef X

}  // namespace phantomdb::exec
