/// @file Runs code that takes whole chunks on the arguments of one call.
#pragma once

#include <phantomdb/functions/kernel.hpp>

#include <vector>

namespace phantomdb::exec {

inline nullable_datum call_for_one_row(call_arguments const& arguments, sql_type result_type,
                                       function_ref<void(kernel_arguments const&)> run) {
    static constexpr std::uint8_t null = 1;
    std::vector<kernel_input> inputs(arguments.size());
    for (std::size_t i = 0; i < inputs.size(); ++i)
        inputs[i] = {&arguments.values[i].value, arguments[i].null ? &null : nullptr, 0, arguments.type(i)};
    datum result{};
    std::uint8_t is_null = 1;
    run({inputs, nullptr, 1, &result, &is_null, result_type});
    return is_null != 0 ? nullable_datum() : result;
}

}  // namespace phantomdb::exec
