/// @file Defines the functions that ask the session they run in. All of them do the same: pass the question on.
#pragma once

#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/functions/single_row.hpp>
#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/value/text_io.hpp>

#include <vector>

namespace phantomdb::exec::functions {

namespace detail {
inline nullable_datum ask(function_id which, call_context& context, call_arguments const& arguments) {
    if (!context.services) {
        throw error(errc::feature_not_supported,
                    "function " + std::string(signature_of(which).name) + " needs a SQL session to run in");
    }
    if (calls_model(which)) {
        return call_for_one_row(arguments, {signature_of(which).result}, [&](kernel_arguments const& work) {
            if (!context.services->run_model(which, context, work))
                raise(errc::feature_not_supported, "the function requires a SQL session");
        });
    }
    if (which != function_id::split_at_key && which != function_id::shard_of_key)
        return context.services->ask(which, context, {arguments.values, arguments.size()});
    // The session is not told the types of arguments, and reads these as the columns of a key.
    std::vector<nullable_datum> texts{arguments[0]};
    for (std::size_t i = 1; i < arguments.size(); ++i)
        texts.emplace_back(
            datum{context.memory.copy(to_text(arguments.type(i), arguments[i].value, context.settings))});
    return context.services->ask(which, context, texts);
}
}  // namespace detail

#define PHANTOMDB_ASK(enumerator, ...) \
    inline nullable_datum enumerator(call_context& context, call_arguments const& arguments) { \
        return detail::ask(function_id::enumerator, context, arguments); \
    }
PHANTOMDB_SYSTEM_FUNCTIONS(PHANTOMDB_ASK)
#undef PHANTOMDB_ASK

}  // namespace phantomdb::exec::functions

namespace phantomdb::exec {
PHANTOMDB_SYSTEM_FUNCTIONS(PHANTOMDB_SCALAR)
}  // namespace phantomdb::exec
