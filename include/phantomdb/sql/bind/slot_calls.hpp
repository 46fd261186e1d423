/// @file Defines the result columns of the functions of replication slots.
#pragma once

#include <phantomdb/query/function.hpp>

#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql {

inline bool reads_slot_as_text(function_id function) {
    return function >= function_id::peek_slot_text && function <= function_id::consume_slot_text_options;
}

inline bool reads_slot(function_id function) {
    return function == function_id::peek_slot || function == function_id::consume_slot || reads_slot_as_text(function);
}

/// Returns no columns for other functions.
inline std::vector<std::pair<std::string_view, type_id>> slot_function_columns(function_id function) {
    if (reads_slot_as_text(function)) return {{"lsn", type_id::pg_lsn}, {"xid", type_id::xid}, {"data", type_id::text}};
    if (reads_slot(function)) return {{"lsn", type_id::pg_lsn}, {"xid", type_id::xid}, {"data", type_id::bytea}};
    if (function < function_id::create_slot || function > function_id::advance_slot) return {};
    return {{"slot_name", type_id::name}, {function == function_id::advance_slot ? "end_lsn" : "lsn", type_id::pg_lsn}};
}

}  // namespace phantomdb::sql
