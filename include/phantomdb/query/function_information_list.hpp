/// @file Lists the information functions that need a SQL session, which query/function_system_list.hpp includes.
#pragma once

// clang-format off

#define PHANTOMDB_SESSION_INFORMATION_FUNCTIONS(X) \
    X(current_query, "current_query", (), text, volatile_) \
    X(pg_conf_load_time, "pg_conf_load_time", (), timestamptz, stable) \
    X(txid_current_if_assigned, "txid_current_if_assigned", (), int8, stable) \
    X(system_identifier, "phantom_system_identifier", (), int8, volatile_) \
    X(collation_version, "phantom_collation_version", (text), text, volatile_) \
    X(view_tree, "phantom_view_tree", (oid), text, stable) \
    X(raise_error, "phantom_raise", (text, text), text, volatile_)

// clang-format on
