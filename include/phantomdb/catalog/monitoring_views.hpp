/// @file Defines the lists of the views that sql/monitor/ fills, in the form of system_table_list.hpp. Private to the library.
#pragma once

// clang-format off

#define PHANTOMDB_PG_MONITORING_VIEWS(X) \
    X(12005, "pg_stat_activity", "datid oid, datname name, pid int4, leader_pid int4, usesysid oid, usename name, application_name text, client_addr inet, client_hostname text, client_port int4, backend_start timestamptz, xact_start timestamptz, query_start timestamptz, state_change timestamptz, wait_event_type text, wait_event text, state text, backend_xid xid, backend_xmin xid, query_id int8, query text, backend_type text", fill_sessions) \
    X(12010, "pg_locks", "locktype text, database oid, relation oid, page int4, tuple int2, virtualxid text, transactionid xid, classid oid, objid oid, objsubid int2, virtualtransaction text, pid int4, mode text, granted bool, fastpath bool, waitstart timestamptz", fill_locks) \
    X(12450, "pg_stat_statements", "userid oid, dbid oid, toplevel bool, queryid int8, query text, plans int8, total_plan_time float8, min_plan_time float8, max_plan_time float8, mean_plan_time float8, stddev_plan_time float8, calls int8, total_exec_time float8, min_exec_time float8, max_exec_time float8, mean_exec_time float8, stddev_exec_time float8, rows int8, shared_blks_hit int8, shared_blks_read int8, shared_blks_dirtied int8, shared_blks_written int8, local_blks_hit int8, local_blks_read int8, local_blks_dirtied int8, local_blks_written int8, temp_blks_read int8, temp_blks_written int8, blk_read_time float8, blk_write_time float8, temp_blk_read_time float8, temp_blk_write_time float8, wal_records int8, wal_fpi int8, wal_bytes numeric, jit_functions int8, jit_generation_time float8, jit_inlining_count int8, jit_inlining_time float8, jit_optimization_count int8, jit_optimization_time float8, jit_emission_count int8, jit_emission_time float8", fill_stat_statements) \
    X(12451, "pg_stat_statements_info", "dealloc int8, stats_reset timestamptz", fill_stat_statements_info) \
    X(12452, "pg_stat_ssl", "pid int4, ssl bool, version text, cipher text, bits int4, client_dn text, client_serial numeric, issuer_dn text, key_exchange text", fill_stat_ssl) \
    X(12453, "pg_hba_file_rules", "line_number int4, type text, database _text, user_name _text, address text, netmask text, auth_method text, options _text, error text", fill_hba_file_rules) \
    X(12454, "pg_ident_file_mappings", "line_number int4, map_name text, sys_name text, pg_username text, error text", fill_ident_file_mappings)

#define PHANTOMDB_OWN_MONITORING_VIEWS(X) \
    X(14020, "blocking", "pid int4, usename name, datname name, query text, waiting_since timestamptz, locktype text, lock text, relation oid, mode text, blocking_pid int4, blocking_usename name, blocking_state text, blocking_query text, blocking_xact_start timestamptz, blocking_mode text, blocking_granted bool", fill_blocking) \
    X(14021, "statements", "queryid int8, datname name, usename name, kind text, query text, calls int8, errors int8, rows int8, total_ms float8, mean_ms float8, min_ms float8, max_ms float8, p50_ms float8, p95_ms float8, p99_ms float8, first_call timestamptz, last_call timestamptz, plan jsonb", fill_statements) \
    X(14022, "slow_statements", "id int8, at timestamptz, queryid int8, pid int4, datname name, usename name, application_name text, query text, duration_ms float8, lock_wait_ms float8, rows int8, sqlstate text, trace_id text, plan jsonb", fill_slow_statements) \
    X(14033, "progress", "pid int4, datname name, relid oid, activity text, done int8, total int8", fill_progress) \
    X(14040, "running_plans", "pid int4, operator int4, parent int4, depth int4, name text, detail text, state text, expected_rows int8, rows int8, removed_rows int8, loops int8", fill_running_plans) \
    X(14041, "debug_state", "pid int4, query text, state text, operator int4, message text, sqlstate text, ends_at timestamptz", fill_debug_state) \
    X(14042, "debug_operators", "operator int4, parent int4, depth int4, name text, detail text, state text, expected_rows int8, rows int8, removed_rows int8, loops int8, own_ms float8, columns json", fill_debug_operators) \
    X(14043, "debug_rows", "operator int4, number int8, cells json", fill_debug_rows) \
    X(14023, "index_advice", "action text, schemaname name, tablename name, columns _text, ddl text, reason text, statements int8, queryids _int8, calls int8, total_ms float8, cost_before float8, cost_after float8", fill_index_advice) \
    X(14024, "samples", "at timestamptz, pid int4, datname name, usename name, application_name text, wait_event_type text, wait_event text, queryid int8, query text", fill_samples) \
    X(14025, "backups", "file text, kind text, bytes int8, position int8, finished timestamptz", fill_backups) \
    X(14026, "log", "id int8, at timestamptz, level text, event text, pid int4, usename name, datname name, message text, fields jsonb", fill_log) \
    X(14027, "audit_log", "at timestamptz, kind text, action text, outcome text, usename name, rolename name, datname name, client text, application_name text, pid int4, statement text, sqlstate text, message text", fill_audit_log) \
    X(14028, "history", "at timestamptz, statements_per_second float8, errors_per_second float8, commits_per_second float8, rollbacks_per_second float8, rows_read_per_second float8, rows_written_per_second float8, log_bytes_per_second float8, p50_ms float8, p95_ms float8, p99_ms float8, cache_hit_ratio float8, sessions float8, active float8, idle_in_transaction float8, waiting_lock float8, waiting_io float8, waiting_cluster float8, deadlocks float8, disk_free_bytes float8, memory_bytes float8, lag_entries float8", fill_history) \
    X(14029, "alerts", "name text, severity text, since timestamptz, summary text, advice text", fill_alerts) \
    X(14030, "metrics", "family text, type text, help text, name text, labels jsonb, value float8", fill_metrics) \
    X(14031, "archive", "folder text, file text, position int8, copies int8, copied timestamptz, failures int8, failed timestamptz", fill_archive) \
    X(14034, "archived_backups", "name text, finished timestamptz, archived_until timestamptz, bytes int8, uploaded_bytes int8, tested timestamptz", fill_archived_backups) \
    X(14035, "encryption", "encrypted bool, data_keys int8, rotating bool", fill_encryption) \
    X(14032, "search_indexes", "schemaname name, tablename name, indexname name, method name, bytes int8, backlog int8, needs_reindex bool, reason text", fill_search_indexes)
