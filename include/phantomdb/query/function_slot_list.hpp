/// @file Lists the functions of replication slots and exported snapshots. query/function_list.hpp explains the columns.
#pragma once

// clang-format off

#define PHANTOMDB_SLOT_FUNCTIONS(X) \
    X(export_snapshot, "pg_export_snapshot", (), text, volatile_) \
    X(drop_slot, "pg_drop_replication_slot", (name), void_, volatile_) \
    X(emit_text_message, "pg_logical_emit_message", (boolean, text, text), pg_lsn, volatile_) \
    X(emit_binary_message, "pg_logical_emit_message", (boolean, text, bytea), pg_lsn, volatile_) \
    X(replication_lsn, "phantom.replication_lsn", (), pg_lsn, volatile_)

/// These return several columns, which sql/bind/slot_calls.hpp names.
#define PHANTOMDB_SLOT_ROW_FUNCTIONS(X) \
    X(create_slot, "pg_create_logical_replication_slot", (name, name), pg_lsn, returns_set | volatile_) \
    X(create_slot_temporary, "pg_create_logical_replication_slot", (name, name, boolean), pg_lsn, returns_set | volatile_) \
    X(create_slot_two_phase, "pg_create_logical_replication_slot", (name, name, boolean, boolean), pg_lsn, returns_set | volatile_) \
    X(create_physical_slot, "pg_create_physical_replication_slot", (name), pg_lsn, returns_set | volatile_) \
    X(create_physical_slot_options, "pg_create_physical_replication_slot", (name, boolean), pg_lsn, variadic | returns_set | volatile_) \
    X(copy_slot, "pg_copy_logical_replication_slot", (name, name), pg_lsn, returns_set | volatile_) \
    X(copy_slot_temporary, "pg_copy_logical_replication_slot", (name, name, boolean), pg_lsn, returns_set | volatile_) \
    X(copy_slot_plugin, "pg_copy_logical_replication_slot", (name, name, boolean, name), pg_lsn, returns_set | volatile_) \
    X(advance_slot, "pg_replication_slot_advance", (name, pg_lsn), pg_lsn, returns_set | volatile_) \
    X(peek_slot_text, "pg_logical_slot_peek_changes", (name, pg_lsn, int4), text, nonstrict | returns_set | volatile_) \
    X(peek_slot_text_options, "pg_logical_slot_peek_changes", (name, pg_lsn, int4, text), text, variadic | nonstrict | returns_set | volatile_) \
    X(consume_slot_text, "pg_logical_slot_get_changes", (name, pg_lsn, int4), text, nonstrict | returns_set | volatile_) \
    X(consume_slot_text_options, "pg_logical_slot_get_changes", (name, pg_lsn, int4, text), text, variadic | nonstrict | returns_set | volatile_) \
    X(peek_slot, "pg_logical_slot_peek_binary_changes", (name, pg_lsn, int4, text), bytea, variadic | nonstrict | returns_set | volatile_) \
    X(consume_slot, "pg_logical_slot_get_binary_changes", (name, pg_lsn, int4, text), bytea, variadic | nonstrict | returns_set | volatile_)

// clang-format on
