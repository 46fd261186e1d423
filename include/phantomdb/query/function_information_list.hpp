/// @file Lists the information and maintenance functions that need a SQL session.
#pragma once

// clang-format off

#define PHANTOMDB_SESSION_INFORMATION_FUNCTIONS(X) \
    X(current_query, "current_query", (), text, volatile_) \
    X(pg_conf_load_time, "pg_conf_load_time", (), timestamptz, stable) \
    X(txid_current_if_assigned, "txid_current_if_assigned", (), int8, stable) \
    X(system_identifier, "phantom_system_identifier", (), int8, volatile_) \
    X(collation_version, "phantom_collation_version", (text), text, volatile_) \
    X(view_tree, "phantom_view_tree", (oid), text, stable) \
    X(txid_status, "txid_status", (int8), text, volatile_) \
    X(pg_xact_status, "pg_xact_status", (xid8), text, volatile_) \
    X(brin_summarize_new_values, "brin_summarize_new_values", (regclass), int4, volatile_) \
    X(brin_summarize_range, "brin_summarize_range", (regclass, int8), int4, volatile_) \
    X(brin_desummarize_range, "brin_desummarize_range", (regclass, int8), void_, volatile_) \
    X(pg_import_system_collations, "pg_import_system_collations", (regnamespace), int4, volatile_) \
    X(pg_rotate_logfile, "pg_rotate_logfile", (), boolean, volatile_) \
    X(setting_flags, "phantom_setting_flags", (text), text, stable) \
    X(raise_error, "phantom_raise", (text, text), text, volatile_)

// clang-format on
