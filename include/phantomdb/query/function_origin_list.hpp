/// @file Lists the functions of replication origins. query/function_list.hpp explains the columns.
#pragma once

// clang-format off

#define PHANTOMDB_ORIGIN_FUNCTIONS(X) \
    X(origin_create, "pg_replication_origin_create", (text), oid, volatile_) \
    X(origin_drop, "pg_replication_origin_drop", (text), void_, volatile_) \
    X(origin_oid, "pg_replication_origin_oid", (text), oid, stable) \
    X(origin_advance, "pg_replication_origin_advance", (text, pg_lsn), void_, volatile_) \
    X(origin_progress, "pg_replication_origin_progress", (text, boolean), pg_lsn, volatile_) \
    X(origin_session_setup, "pg_replication_origin_session_setup", (text), void_, volatile_) \
    X(origin_session_reset, "pg_replication_origin_session_reset", (), void_, volatile_) \
    X(origin_session_is_setup, "pg_replication_origin_session_is_setup", (), boolean, volatile_) \
    X(origin_session_progress, "pg_replication_origin_session_progress", (boolean), pg_lsn, volatile_) \
    X(origin_xact_setup, "pg_replication_origin_xact_setup", (pg_lsn, timestamptz), void_, volatile_) \
    X(origin_xact_reset, "pg_replication_origin_xact_reset", (), void_, volatile_)

// clang-format on
