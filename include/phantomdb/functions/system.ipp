/// @file Defines the kernels of the functions that ask the session.
#pragma once

#include <phantomdb/functions/kernel_tables.hpp>
#include <phantomdb/functions/system.hpp>

namespace phantomdb::exec {

namespace {

/// Models take whole chunks.
template <function_id Id>
constexpr kernel system_kernel() {
    if constexpr (calls_model(Id) || calls_routine(Id)) {
        return [](call_context& context, kernel_arguments const& work) {
            bool const is_batch = work.count > 1 && work.inputs[0].stride == 0 && context.services != nullptr;
            if (!is_batch || !context.services->run_model(Id, context, work)) kernel_for<Id>(context, work);
        };
    } else {
        return kernel_for<Id>;
    }
}

}  // namespace

#define X(enumerator, ...) system_kernel<function_id::enumerator>(),
kernel const tables::system[] = {PHANTOMDB_SYSTEM_FUNCTIONS(X)};
#undef X

}  // namespace phantomdb::exec
