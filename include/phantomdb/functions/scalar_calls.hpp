/// @file Defines `scalar_call_of`: scalar functions by id, for single calls. `kernel_of` (functions/kernel.hpp) has them for columns.
#pragma once

#include <phantomdb/functions/kernel.hpp>

namespace phantomdb::exec {

/// One call. It is for the caller to spare strict functions a NULL.
using scalar_call = nullable_datum (*)(call_context&, call_arguments const&);

/// Functions about the system ask `call_context::services`. Null for those that return sets.
scalar_call scalar_call_of(function_id id);

}  // namespace phantomdb::exec
