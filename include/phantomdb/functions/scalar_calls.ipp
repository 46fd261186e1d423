/// @file Defines what functions/scalar_calls.hpp declares.
#pragma once

#include <phantomdb/functions/arithmetic.hpp>
#include <phantomdb/functions/arrays.hpp>
#include <phantomdb/functions/bytes.hpp>
#include <phantomdb/functions/comparison.hpp>
#include <phantomdb/functions/compiled.ipp>
#include <phantomdb/functions/format.hpp>
#include <phantomdb/functions/packed/functions.hpp>
#include <phantomdb/functions/records.hpp>
#include <phantomdb/functions/regex.hpp>
#include <phantomdb/functions/scalar_calls.hpp>
#include <phantomdb/functions/session.hpp>
#include <phantomdb/functions/system_services.hpp>
#include <phantomdb/functions/uuids.hpp>

namespace phantomdb::exec {

namespace detail {

template <function_id Function>
nullable_datum ask_services(call_context& call, call_arguments const& arguments) {
    if (call.services == nullptr) raise(errc::feature_not_supported, "the function requires a SQL session");
    return call.services->ask(Function, call, {arguments.values, arguments.size()});
}

}  // namespace detail

scalar_call scalar_call_of(function_id id) {
    if (id >= first_packed_function) return packed_function_of(id).call;
    switch (id) {
#define X(enumerator, ...) \
    case function_id::enumerator: return &call_compiled<function_id::enumerator>;
        PHANTOMDB_COMPILED_FUNCTIONS(X)
        PHANTOMDB_COMPARISON_FUNCTIONS(X)
        PHANTOMDB_ARITHMETIC_FUNCTIONS(X)
        PHANTOMDB_REGEX_FUNCTIONS(X)
        PHANTOMDB_ARRAY_FUNCTIONS(X)
        PHANTOMDB_RECORD_FUNCTIONS(X)
        PHANTOMDB_SESSION_FUNCTIONS(X)
        PHANTOMDB_UUID_FUNCTIONS(X)
        PHANTOMDB_BYTES_FUNCTIONS(X)
        PHANTOMDB_FORMAT_FUNCTIONS(X)
#undef X
#define X(enumerator, ...) \
    case function_id::enumerator: return &detail::ask_services<function_id::enumerator>;
        PHANTOMDB_SYSTEM_FUNCTIONS(X)
#undef X
        default: return nullptr;
    }
}

}  // namespace phantomdb::exec
