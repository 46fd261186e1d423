/// @file Defines the kernels of the text functions.
#pragma once

#include <phantomdb/functions/kernel_tables.hpp>
#include <phantomdb/functions/text.hpp>

namespace phantomdb::exec {

#define X(enumerator, ...) kernel_for<function_id::enumerator>,
kernel const tables::text[] = {PHANTOMDB_TEXT_FUNCTIONS(X)};
#undef X

}  // namespace phantomdb::exec
