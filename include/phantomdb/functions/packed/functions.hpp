/// @file Defines the code behind the ids of packed functions and aggregates (query/function.hpp).
#pragma once

#include <phantomdb/functions/aggregate.hpp>
#include <phantomdb/functions/row_function.hpp>
#include <phantomdb/functions/scalar_calls.hpp>

namespace phantomdb::exec {

/// Has `rows` if it returns a set, else `call` and `loop`.
struct packed_function {
    function_signature signature;
    scalar_call call = nullptr;
    kernel loop = nullptr;
    row_function rows = nullptr;
    function_id listed{};  ///< of an alias, in place of `loop`: the function whose kernel it shares
};
struct packed_aggregate {
    function_signature signature;
    aggregate_kernel loops;
};

/// Thread-safe; the results live as long as the process.
packed_function const& packed_function_of(function_id id);
packed_aggregate const& packed_aggregate_of(aggregate_id id);

}  // namespace phantomdb::exec
