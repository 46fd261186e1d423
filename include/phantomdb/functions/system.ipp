/// @file Defines the kernels of the functions that ask the session.
#pragma once

#include <phantomdb/functions/kernel_tables.hpp>
#include <phantomdb/functions/system.hpp>

namespace phantomdb::exec {

#define X(enumerator, ...) kernel_for<function_id::enumerator>,
kernel const tables::system[] = {PHANTOMDB_SYSTEM_FUNCTIONS(X)};
#undef X

}  // namespace phantomdb::exec
