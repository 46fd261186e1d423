/// @file Defines the list of functions that ask the session they run in: sequences, settings, the catalog, other sessions.
///
/// A row is `X(enumerator, "SQL name", (argument types), result type, flags)`; `query/function.hpp` says what the flags mean.
#pragma once

#include <phantomdb/query/function_advisory_list.hpp>
#include <phantomdb/query/function_information_list.hpp>
#include <phantomdb/query/function_large_object_list.hpp>
#include <phantomdb/query/function_origin_list.hpp>
#include <phantomdb/query/function_saga_list.hpp>
#include <phantomdb/query/function_slot_list.hpp>

// clang-format off

#define PHANTOMDB_SYSTEM_FUNCTIONS(X)                                                          \
    X(nextval, "nextval", (text), int8, volatile_)                                             \
    X(nextval_oid, "nextval", (oid), int8, volatile_)                                          \
    X(currval, "currval", (text), int8, volatile_)                                             \
    X(currval_oid, "currval", (oid), int8, volatile_)                                          \
    X(setval, "setval", (text, int8), int8, volatile_)                                         \
    X(setval_called, "setval", (text, int8, boolean), int8, volatile_)                         \
    X(setval_oid, "setval", (oid, int8), int8, volatile_)                                      \
    X(setval_oid_called, "setval", (oid, int8, boolean), int8, volatile_)                      \
    X(lastval, "lastval", (), int8, volatile_)                                                 \
    X(sequence_last_value, "pg_sequence_last_value", (regclass), int8, volatile_)              \
    X(sequence_value, "phantom.sequence_value", (regclass), int8, volatile_)                   \
    X(password_hash, "crypt", (text, text), text, stable)                                      \
    X(password_salt, "gen_salt", (text), text, volatile_)                                      \
    X(password_salt_rounds, "gen_salt", (text, int4), text, volatile_)                         \
    X(current_setting, "current_setting", (text), text, stable)                                \
    X(current_setting_missing, "current_setting", (text, boolean), text, stable | nonstrict)   \
    X(set_config, "set_config", (text, text, boolean), text, volatile_ | nonstrict)            \
    X(to_regclass, "to_regclass", (text), regclass, stable)                                    \
    X(to_regtype, "to_regtype", (text), regtype, stable)                                       \
    X(format_type, "format_type", (oid, int4), text, stable | nonstrict)                       \
    X(pg_backend_pid, "pg_backend_pid", (), int4, stable)                                      \
    X(pg_cancel_backend, "pg_cancel_backend", (int4), boolean, volatile_)                      \
    X(pg_terminate_backend, "pg_terminate_backend", (int4), boolean, volatile_)                \
    X(pg_get_indexdef, "pg_get_indexdef", (oid), text, stable)                                 \
    X(pg_get_indexdef_column, "pg_get_indexdef", (oid, int4, boolean), text, stable)           \
    X(pg_get_constraintdef, "pg_get_constraintdef", (oid), text, stable)                       \
    X(pg_get_constraintdef_pretty, "pg_get_constraintdef", (oid, boolean), text, stable)       \
    X(pg_get_expr, "pg_get_expr", (text, oid), text, stable)                                   \
    X(pg_get_expr_pretty, "pg_get_expr", (text, oid, boolean), text, stable)                   \
    X(pg_get_viewdef, "pg_get_viewdef", (oid), text, stable)                                   \
    X(pg_get_viewdef_pretty, "pg_get_viewdef", (oid, boolean), text, stable)                   \
    X(pg_get_userbyid, "pg_get_userbyid", (oid), name, stable)                                 \
    X(pg_get_serial_sequence, "pg_get_serial_sequence", (text, text), text, stable)            \
    X(pg_table_is_visible, "pg_table_is_visible", (oid), boolean, stable)                      \
    X(pg_type_is_visible, "pg_type_is_visible", (oid), boolean, stable)                        \
    X(pg_function_is_visible, "pg_function_is_visible", (oid), boolean, stable)                \
    X(obj_description, "obj_description", (oid, text), text, stable)                           \
    X(obj_description_any, "obj_description", (oid), text, stable)                             \
    X(col_description, "col_description", (oid, int4), text, stable)                           \
    X(shobj_description, "shobj_description", (oid, text), text, stable)                       \
    X(pg_encoding_to_char, "pg_encoding_to_char", (int4), name, stable)                        \
    X(pg_relation_size, "pg_relation_size", (regclass), int8, volatile_)                       \
    X(pg_table_size, "pg_table_size", (regclass), int8, volatile_)                             \
    X(pg_total_relation_size, "pg_total_relation_size", (regclass), int8, volatile_)           \
    X(pg_size_pretty, "pg_size_pretty", (int8), text, 0)                                       \
    X(pg_is_in_recovery, "pg_is_in_recovery", (), boolean, volatile_)                          \
    X(has_table_privilege, "has_table_privilege", (text, text), boolean, stable)               \
    X(has_table_privilege_user, "has_table_privilege", (text, text, text), boolean, stable)    \
    X(has_table_privilege_oid, "has_table_privilege", (oid, text), boolean, stable)            \
    X(has_schema_privilege, "has_schema_privilege", (text, text), boolean, stable)             \
    X(has_schema_privilege_user, "has_schema_privilege", (text, text, text), boolean, stable)  \
    X(has_schema_privilege_oid, "has_schema_privilege", (oid, text), boolean, stable)          \
    X(has_database_privilege, "has_database_privilege", (text, text), boolean, stable)         \
    X(has_database_privilege_user, "has_database_privilege", (text, text, text), boolean, stable) \
    X(pg_has_role, "pg_has_role", (text, text), boolean, stable)                               \
    X(pg_has_role_user, "pg_has_role", (text, text, text), boolean, stable)                    \
    X(pg_has_role_oid, "pg_has_role", (oid, text), boolean, stable)                            \
    PHANTOMDB_LARGE_OBJECT_FUNCTIONS(X)                                                        \
    PHANTOMDB_SESSION_INFORMATION_FUNCTIONS(X)                                                 \
    PHANTOMDB_ADVISORY_FUNCTIONS(X)                                                            \
    X(pg_notify, "pg_notify", (text, text), void_, volatile_ | nonstrict)                      \
    X(pg_notification_queue_usage, "pg_notification_queue_usage", (), float8, volatile_)       \
    X(txid_current, "txid_current", (), int8, stable)                                          \
    X(pg_sleep, "pg_sleep", (float8), void_, volatile_)                                        \
    X(current_schemas, "current_schemas", (boolean), array_of(name), stable)                   \
    X(pg_get_partition_constraintdef, "pg_get_partition_constraintdef", (oid), text, stable)          \
    X(pg_tablespace_location, "pg_tablespace_location", (oid), text, stable)                   \
    X(pg_get_function_result, "pg_get_function_result", (oid), text, stable)                   \
    X(pg_get_function_arguments, "pg_get_function_arguments", (oid), text, stable)             \
    X(pg_get_function_identity_arguments, "pg_get_function_identity_arguments", (oid), text, stable) \
    X(call_volatile_routine, "phantom.call_volatile_routine", (any), text, variadic | nonstrict | volatile_) \
    X(call_stable_routine, "phantom.call_stable_routine", (any), text, variadic | nonstrict | stable) \
    X(call_immutable_routine, "phantom.call_immutable_routine", (any), text, variadic | nonstrict) \
    X(pg_trigger_depth, "pg_trigger_depth", (), int4, stable) \
    X(pg_get_functiondef, "pg_get_functiondef", (oid), text, stable) \
    X(pg_get_function_sqlbody, "pg_get_function_sqlbody", (oid), text, stable) \
    X(pg_get_triggerdef, "pg_get_triggerdef", (oid), text, stable)                             \
    X(pg_get_triggerdef_pretty, "pg_get_triggerdef", (oid, boolean), text, stable)             \
    X(pg_get_ruledef, "pg_get_ruledef", (oid), text, stable)                                   \
    X(pg_get_ruledef_pretty, "pg_get_ruledef", (oid, boolean), text, stable)                   \
    X(pg_get_partkeydef, "pg_get_partkeydef", (oid), text, stable)                             \
    X(pg_statistics_obj_is_visible, "pg_statistics_obj_is_visible", (oid), boolean, stable)    \
    X(pg_get_statisticsobjdef, "pg_get_statisticsobjdef", (oid), text, stable)                 \
    X(pg_get_statisticsobjdef_columns, "pg_get_statisticsobjdef_columns", (oid), text, stable) \
    X(pg_relation_is_publishable, "pg_relation_is_publishable", (regclass), boolean, stable)   \
    X(pg_indexes_size, "pg_indexes_size", (regclass), int8, volatile_)                         \
    X(pg_database_size, "pg_database_size", (oid), int8, volatile_)                            \
    X(pg_database_size_name, "pg_database_size", (text), int8, volatile_)                      \
    X(pg_postmaster_start_time, "pg_postmaster_start_time", (), timestamptz, stable)           \
    X(pg_my_temp_schema, "pg_my_temp_schema", (), oid, stable)                                 \
    X(pg_is_other_temp_schema, "pg_is_other_temp_schema", (oid), boolean, stable)              \
    X(pg_collation_is_visible, "pg_collation_is_visible", (oid), boolean, stable)              \
    X(pg_operator_is_visible, "pg_operator_is_visible", (oid), boolean, stable)                \
    X(pg_opclass_is_visible, "pg_opclass_is_visible", (oid), boolean, stable)                  \
    X(to_regnamespace, "to_regnamespace", (text), regnamespace, stable)                        \
    X(to_regrole, "to_regrole", (text), regrole, stable)                                       \
    X(has_sequence_privilege, "has_sequence_privilege", (text, text), boolean, stable)         \
    X(has_function_privilege, "has_function_privilege", (oid, text), boolean, stable)          \
    X(has_column_privilege, "has_column_privilege", (oid, int2, text), boolean, stable)        \
    X(has_any_column_privilege, "has_any_column_privilege", (oid, text), boolean, stable)      \
    X(transaction_id, "phantom.transaction_id", (), text, volatile_)                           \
    X(transaction_status, "phantom.transaction_status", (text), text, volatile_)               \
    X(read_time, "phantom.read_time", (), timestamptz, volatile_)                              \
    X(change_position, "phantom.change_position", (), text, volatile_)                         \
    X(await_changes, "phantom.await_changes", (text, text, interval), boolean, nonstrict | volatile_) \
    X(send_changes, "phantom.send_changes", (bytea), bytea, volatile_)                         \
    PHANTOMDB_SLOT_FUNCTIONS(X)                                                                \
    PHANTOMDB_ORIGIN_FUNCTIONS(X)                                                              \
    X(forget_rejected_changes, "phantom.forget_rejected_changes", (text), int8, volatile_)     \
    X(debug_start, "phantom.debug", (text), text, volatile_)                                   \
    X(debug_step, "phantom.debug_step", (), text, volatile_)                                   \
    X(debug_next, "phantom.debug_next", (), text, volatile_)                                   \
    X(debug_run_to, "phantom.debug_run_to", (int4), text, volatile_)                           \
    X(debug_run_to_row, "phantom.debug_run_to", (int4, text), text, volatile_)                 \
    X(debug_finish, "phantom.debug_finish", (), text, volatile_)                               \
    X(debug_abort, "phantom.debug_abort", (), text, volatile_)                                 \
    PHANTOMDB_SAGA_FUNCTIONS(X)                                                                \
    X(remove_node, "phantom.remove_node", (int8), void_, volatile_)                            \
    X(transfer_leadership, "phantom.transfer_leadership", (int8), void_, volatile_)            \
    X(start_cluster, "phantom.start_cluster", (text), void_, volatile_)                        \
    X(set_goal, "phantom.set_goal", (text, text), void_, nonstrict | volatile_)                \
    X(drain_node, "phantom.drain_node", (int8), void_, volatile_)                              \
    X(undrain_node, "phantom.undrain_node", (int8), void_, volatile_)                          \
    X(remove_lost_node, "phantom.remove_node", (int8, boolean), void_, volatile_)              \
    X(split_at_start, "phantom.split", (regclass), int8, volatile_)                            \
    X(split_at_key, "phantom.split", (regclass, any), int8, variadic | volatile_)              \
    X(shard_of_key, "phantom.shard_of", (regclass, any), int8, variadic | volatile_)           \
    X(move_shard, "phantom.move_shard", (int8, int8, int8), void_, volatile_)                  \
    X(unpin_shard, "phantom.unpin_shard", (int8), void_, volatile_)                            \
    X(rebuild_plan, "phantom.rebuild_plan", (), text, volatile_)                               \
    X(rebuild_groups, "phantom.rebuild_groups", (), text, volatile_)                           \
    X(rebuild_groups_without, "phantom.rebuild_groups", (int8), text, variadic | volatile_)    \
    X(reset_lost_shard, "phantom.reset_lost_shard", (int8), void_, volatile_)                  \
    X(give_up_range, "phantom.give_up_range", (regclass), int8, volatile_)                     \
    X(phantomdb_backup, "phantomdb_backup", (text), int8, volatile_)                           \
    X(phantomdb_backup_since, "phantomdb_backup", (text, text), int8, volatile_)               \
    X(pg_relation_size_fork, "pg_relation_size", (regclass, text), int8, volatile_)            \
    X(pg_stat_reset, "pg_stat_reset", (), void_, volatile_)                                    \
    X(pg_stat_reset_table, "pg_stat_reset_single_table_counters", (oid), void_, volatile_)     \
    X(reset_statements, "pg_stat_statements_reset", (), void_, volatile_)                      \
    X(reset_statements_role, "pg_stat_statements_reset", (oid), void_, volatile_)              \
    X(reset_statements_database, "pg_stat_statements_reset", (oid, oid), void_, volatile_)     \
    X(reset_statement, "pg_stat_statements_reset", (oid, oid, int8), void_, volatile_)         \
    X(pg_stat_force_next_flush, "pg_stat_force_next_flush", (), void_, volatile_)              \
    X(pg_stat_clear_snapshot, "pg_stat_clear_snapshot", (), void_, volatile_)                  \
    X(pg_reload_conf, "pg_reload_conf", (), boolean, volatile_)                                \
    X(regclass_text, "regclassout", (oid), text, stable)                                       \
    X(to_regproc, "to_regproc", (text), regproc, stable)                                       \
    X(to_regprocedure, "to_regprocedure", (text), regprocedure, stable)                        \
    X(to_regoper, "to_regoper", (text), regoper, stable)                                       \
    X(to_regoperator, "to_regoperator", (text), regoperator, stable) \
    X(has_table_privilege_user_oid, "has_table_privilege", (text, oid, text), boolean, stable) \
    X(has_table_privilege_id, "has_table_privilege", (oid, text, text), boolean, stable) \
    X(has_table_privilege_id_oid, "has_table_privilege", (oid, oid, text), boolean, stable) \
    X(has_schema_privilege_user_oid, "has_schema_privilege", (text, oid, text), boolean, stable) \
    X(has_schema_privilege_id, "has_schema_privilege", (oid, text, text), boolean, stable) \
    X(has_schema_privilege_id_oid, "has_schema_privilege", (oid, oid, text), boolean, stable) \
    X(has_database_privilege_oid, "has_database_privilege", (oid, text), boolean, stable) \
    X(has_database_privilege_user_oid, "has_database_privilege", (text, oid, text), boolean, stable) \
    X(has_database_privilege_id, "has_database_privilege", (oid, text, text), boolean, stable) \
    X(has_database_privilege_id_oid, "has_database_privilege", (oid, oid, text), boolean, stable) \
    X(has_sequence_privilege_oid, "has_sequence_privilege", (oid, text), boolean, stable) \
    X(has_sequence_privilege_user, "has_sequence_privilege", (text, text, text), boolean, stable) \
    X(has_sequence_privilege_user_oid, "has_sequence_privilege", (text, oid, text), boolean, stable) \
    X(has_sequence_privilege_id, "has_sequence_privilege", (oid, text, text), boolean, stable) \
    X(has_sequence_privilege_id_oid, "has_sequence_privilege", (oid, oid, text), boolean, stable) \
    X(has_any_column_privilege_named, "has_any_column_privilege", (text, text), boolean, stable) \
    X(has_any_column_privilege_user, "has_any_column_privilege", (text, text, text), boolean, stable) \
    X(has_any_column_privilege_user_oid, "has_any_column_privilege", (text, oid, text), boolean, stable) \
    X(has_any_column_privilege_id, "has_any_column_privilege", (oid, text, text), boolean, stable) \
    X(has_any_column_privilege_id_oid, "has_any_column_privilege", (oid, oid, text), boolean, stable) \
    X(has_column_privilege_named_column, "has_column_privilege", (text, text, text), boolean, stable) \
    X(has_column_privilege_named_number, "has_column_privilege", (text, int2, text), boolean, stable) \
    X(has_column_privilege_oid_column, "has_column_privilege", (oid, text, text), boolean, stable) \
    X(has_column_privilege_user_named_column, "has_column_privilege", (text, text, text, text), boolean, stable) \
    X(has_column_privilege_user_named_number, "has_column_privilege", (text, text, int2, text), boolean, stable) \
    X(has_column_privilege_user_oid_column, "has_column_privilege", (text, oid, text, text), boolean, stable) \
    X(has_column_privilege_user_oid_number, "has_column_privilege", (text, oid, int2, text), boolean, stable) \
    X(has_column_privilege_id_named_column, "has_column_privilege", (oid, text, text, text), boolean, stable) \
    X(has_column_privilege_id_named_number, "has_column_privilege", (oid, text, int2, text), boolean, stable) \
    X(has_column_privilege_id_oid_column, "has_column_privilege", (oid, oid, text, text), boolean, stable) \
    X(has_column_privilege_id_oid_number, "has_column_privilege", (oid, oid, int2, text), boolean, stable) \
    X(pg_has_role_user_oid, "pg_has_role", (text, oid, text), boolean, stable) \
    X(pg_has_role_id, "pg_has_role", (oid, text, text), boolean, stable) \
    X(pg_has_role_id_oid, "pg_has_role", (oid, oid, text), boolean, stable) \
    X(pg_get_viewdef_name, "pg_get_viewdef", (text), text, stable) \
    X(pg_get_viewdef_name_pretty, "pg_get_viewdef", (text, boolean), text, stable) \
    X(in_domain, "phantom.in_domain", (anyelement, oid), anyelement, nonstrict | stable) \
    X(has_type_privilege_named, "has_type_privilege", (text, text), boolean, stable) \
    X(has_type_privilege_oid, "has_type_privilege", (oid, text), boolean, stable) \
    X(has_type_privilege_user, "has_type_privilege", (text, text, text), boolean, stable) \
    X(has_type_privilege_user_oid, "has_type_privilege", (text, oid, text), boolean, stable) \
    X(has_type_privilege_id, "has_type_privilege", (oid, text, text), boolean, stable) \
    X(has_type_privilege_id_oid, "has_type_privilege", (oid, oid, text), boolean, stable) \
    X(has_function_privilege_named, "has_function_privilege", (text, text), boolean, stable) \
    X(has_function_privilege_user, "has_function_privilege", (text, text, text), boolean, stable) \
    X(has_function_privilege_user_oid, "has_function_privilege", (text, oid, text), boolean, stable) \
    X(has_function_privilege_id, "has_function_privilege", (oid, text, text), boolean, stable) \
    X(has_function_privilege_id_oid, "has_function_privilege", (oid, oid, text), boolean, stable) \
    X(gin_clean_pending_list, "gin_clean_pending_list", (regclass), int8, volatile_) \
    PHANTOMDB_MODEL_FUNCTIONS(X) \
    X(bm25_operator, "<@>", (text, text), float8, op | stable) \
    X(bm25_score, "phantom.bm25", (text, text, oid), float8, stable) \
    X(to_bm25query, "to_bm25query", (text), text, stable) \
    X(to_bm25query_index, "to_bm25query", (text, text), text, stable) \
    X(row_security_active, "row_security_active", (oid), boolean, stable) \
    X(row_security_active_name, "row_security_active", (text), boolean, stable) \
    X(has_language_privilege, "has_language_privilege", (text, text), boolean, stable) \
    X(has_language_privilege_oid, "has_language_privilege", (oid, text), boolean, stable) \
    X(has_language_privilege_user, "has_language_privilege", (text, text, text), boolean, stable) \
    X(has_language_privilege_user_oid, "has_language_privilege", (text, oid, text), boolean, stable) \
    X(has_language_privilege_id, "has_language_privilege", (oid, text, text), boolean, stable) \
    X(has_language_privilege_id_oid, "has_language_privilege", (oid, oid, text), boolean, stable) \
    X(has_tablespace_privilege, "has_tablespace_privilege", (text, text), boolean, stable) \
    X(has_tablespace_privilege_oid, "has_tablespace_privilege", (oid, text), boolean, stable) \
    X(has_tablespace_privilege_user, "has_tablespace_privilege", (text, text, text), boolean, stable) \
    X(has_tablespace_privilege_user_oid, "has_tablespace_privilege", (text, oid, text), boolean, stable) \
    X(has_tablespace_privilege_id, "has_tablespace_privilege", (oid, text, text), boolean, stable) \
    X(has_tablespace_privilege_id_oid, "has_tablespace_privilege", (oid, oid, text), boolean, stable) \
    X(has_parameter_privilege, "has_parameter_privilege", (text, text), boolean, stable) \
    X(has_parameter_privilege_user, "has_parameter_privilege", (text, text, text), boolean, stable) \
    X(has_parameter_privilege_id, "has_parameter_privilege", (oid, text, text), boolean, stable) \
    PHANTOMDB_SECURITY_FUNCTIONS(X)

/// sql/system/security_functions.hpp answers these.
#define PHANTOMDB_SECURITY_FUNCTIONS(X) \
    X(claims, "phantom.claims", (), jsonb, stable) \
    X(rotate_master_key, "phantom.rotate_master_key", (), void_, volatile_) \
    X(rotate_master_key_named, "phantom.rotate_master_key", (text), void_, volatile_) \
    X(set_recovery_key, "phantom.set_recovery_key", (text), void_, volatile_) \
    X(rotate_data_keys, "phantom.rotate_data_keys", (), void_, volatile_) \
    X(backup_to_archive, "phantom.backup_to_archive", (), int8, volatile_) \
    X(trial_restore, "phantom.trial_restore", (), text, volatile_)

/// sql/models/ answers these.
#define PHANTOMDB_MODEL_FUNCTIONS(X) \
    X(load_model, "phantom.load_model", (text, text), void_, volatile_) \
    X(drop_model, "phantom.drop_model", (text), void_, volatile_) \
    X(keep_filled, "phantom.keep_filled", (regclass, text, text), void_, volatile_ | nonstrict) \
    X(predict_vector, "phantom.predict_vector", (text, any), vector, variadic | nonstrict | stable) \
    X(predict_score, "phantom.predict_score", (text, any), float8, variadic | nonstrict | stable) \
    X(predict_class, "phantom.predict_class", (text, any), int4, variadic | nonstrict | stable)
