/// @file Defines the lists of the system's tables. Private to the library.
///
/// A row is `X(id, "name", "column type, …", fill)`, with PostgreSQL's short names of types. `fill` is the function in sql/system/ that
/// makes the rows; null: there are none. Programs without SQL know the tables by name and never read them.
#pragma once

// clang-format off

#define PHANTOMDB_PG_CATALOG_TABLES(X) \
    X(2615, "pg_namespace", "oid oid, nspname name, nspowner oid, nspacl _text", fill_namespace) \
    X(1259, "pg_class", "oid oid, relname name, relnamespace oid, reltype oid, reloftype oid, relowner oid, relam oid, relfilenode oid, reltablespace oid, relpages int4, reltuples float4, relallvisible int4, reltoastrelid oid, relhasindex bool, relisshared bool, relpersistence char, relkind char, relnatts int2, relchecks int2, relhasrules bool, relhastriggers bool, relhassubclass bool, relrowsecurity bool, relforcerowsecurity bool, relispopulated bool, relreplident char, relispartition bool, relrewrite oid, relfrozenxid int4, relminmxid int4, relacl _text, reloptions _text, relpartbound text", fill_class) \
    X(1249, "pg_attribute", "attrelid oid, attname name, atttypid oid, attstattarget int4, attlen int2, attnum int2, attndims int4, attcacheoff int4, atttypmod int4, attbyval bool, attalign char, attstorage char, attcompression char, attnotnull bool, atthasdef bool, atthasmissing bool, attidentity char, attgenerated char, attisdropped bool, attislocal bool, attinhcount int4, attcollation oid, attacl _text, attoptions _text, attfdwoptions _text, attmissingval text", fill_attribute) \
    X(1247, "pg_type", "oid oid, typname name, typnamespace oid, typowner oid, typlen int2, typbyval bool, typtype char, typcategory char, typispreferred bool, typisdefined bool, typdelim char, typrelid oid, typelem oid, typarray oid, typinput regproc, typoutput regproc, typnotnull bool, typbasetype oid, typtypmod int4, typndims int4, typcollation oid, typdefault text, typacl _text", fill_type) \
    X(2610, "pg_index", "indexrelid oid, indrelid oid, indnatts int2, indnkeyatts int2, indisunique bool, indnullsnotdistinct bool, indisprimary bool, indisexclusion bool, indimmediate bool, indisclustered bool, indisvalid bool, indcheckxmin bool, indisready bool, indislive bool, indisreplident bool, indkey int2vector, indcollation oidvector, indclass oidvector, indoption int2vector, indexprs text, indpred text", fill_index) \
    X(2606, "pg_constraint", "oid oid, conname name, connamespace oid, contype char, condeferrable bool, condeferred bool, convalidated bool, conrelid oid, contypid oid, conindid oid, conparentid oid, confrelid oid, confupdtype char, confdeltype char, confmatchtype char, conislocal bool, coninhcount int4, connoinherit bool, conkey _int2, confkey _int2, conbin text", fill_constraint) \
    X(2604, "pg_attrdef", "oid oid, adrelid oid, adnum int2, adbin text", fill_attrdef) \
    X(2609, "pg_description", "objoid oid, classoid oid, objsubid int4, description text", fill_description) \
    X(2396, "pg_shdescription", "objoid oid, classoid oid, description text", fill_shdescription) \
    X(2224, "pg_sequence", "seqrelid oid, seqtypid oid, seqstart int8, seqincrement int8, seqmax int8, seqmin int8, seqcache int8, seqcycle bool", fill_sequence) \
    X(12001, "pg_sequences", "schemaname name, sequencename name, sequenceowner name, data_type regtype, start_value int8, min_value int8, max_value int8, increment_by int8, cycle bool, cache_size int8, last_value int8", fill_pg_sequences) \
    X(1262, "pg_database", "oid oid, datname name, datdba oid, encoding int4, datlocprovider char, datistemplate bool, datallowconn bool, datconnlimit int4, dattablespace oid, datcollate text, datctype text, daticulocale text, datcollversion text, datacl _text", fill_database) \
    X(12002, "pg_roles", "rolname name, rolsuper bool, rolinherit bool, rolcreaterole bool, rolcreatedb bool, rolcanlogin bool, rolreplication bool, rolconnlimit int4, rolpassword text, rolvaliduntil timestamptz, rolbypassrls bool, rolconfig _text, oid oid", fill_roles) \
    X(1260, "pg_authid", "oid oid, rolname name, rolsuper bool, rolinherit bool, rolcreaterole bool, rolcreatedb bool, rolcanlogin bool, rolreplication bool, rolbypassrls bool, rolconnlimit int4, rolpassword text, rolvaliduntil timestamptz", fill_authid) \
    X(12003, "pg_user", "usename name, usesysid oid, usecreatedb bool, usesuper bool, userepl bool, usebypassrls bool, passwd text, valuntil timestamptz, useconfig _text", fill_user) \
    X(12004, "pg_settings", "name text, setting text, unit text, category text, short_desc text, extra_desc text, context text, vartype text, source text, min_val text, max_val text, enumvals _text, boot_val text, reset_val text, sourcefile text, sourceline int4, pending_restart bool", fill_settings) \
    X(12012, "pg_file_settings", "sourcefile text, sourceline int4, seqno int4, name text, setting text, applied bool, error text", fill_file_settings) \
    X(12019, "phantomdb_stat_statement_cache", "pid int4, hits int8, misses int8", fill_statement_cache) \
    X(2964, "pg_db_role_setting", "setdatabase oid, setrole oid, setconfig _text", fill_db_role_setting) \
    X(12360, "pg_cursors", "name text, statement text, is_holdable bool, is_binary bool, is_scrollable bool, creation_time timestamptz", fill_cursors) \
    X(12361, "pg_prepared_statements", "name text, statement text, prepare_time timestamptz, parameter_types _regtype, from_sql bool, generic_plans int8, custom_plans int8", fill_prepared_statements) \
    X(12304, "pg_prepared_xacts", "transaction xid, gid text, prepared timestamptz, owner name, database name", fill_prepared_transactions) \
    X(12011, "pg_stat_progress_cluster", "pid int4, datid oid, datname name, relid oid, command text, phase text, cluster_index_relid oid, heap_tuples_scanned int8, heap_tuples_written int8, heap_blks_total int8, heap_blks_scanned int8, index_rebuild_count int8", fill_progress_cluster) \
    X(12035, "pg_stat_progress_vacuum", "pid int4, datid oid, datname name, relid oid, phase text, heap_blks_total int8, heap_blks_scanned int8, heap_blks_vacuumed int8, index_vacuum_count int8, max_dead_tuples int8, num_dead_tuples int8", fill_progress_vacuum) \
    X(12036, "pg_stat_progress_create_index", "pid int4, datid oid, datname name, relid oid, index_relid oid, command text, phase text, lockers_total int8, lockers_done int8, current_locker_pid int8, blocks_total int8, blocks_done int8, tuples_total int8, tuples_done int8, partitions_total int8, partitions_done int8", fill_progress_create_index) \
    X(12090, "pg_stat_progress_copy", "pid int4, datid oid, datname name, relid oid, command text, type text, bytes_processed int8, bytes_total int8, tuples_processed int8, tuples_excluded int8", fill_progress_copy) \
    X(12006, "pg_tables", "schemaname name, tablename name, tableowner name, tablespace name, hasindexes bool, hasrules bool, hastriggers bool, rowsecurity bool", fill_pg_tables) \
    X(12007, "pg_indexes", "schemaname name, tablename name, indexname name, tablespace name, indexdef text", fill_indexes) \
    X(2601, "pg_am", "oid oid, amname name, amhandler text, amtype char", fill_am) \
    X(1255, "pg_proc", "oid oid, proname name, pronamespace oid, proowner oid, prolang oid, procost float4, prorows float4, provariadic oid, prosupport regproc, prokind char, prosecdef bool, proleakproof bool, proisstrict bool, proretset bool, provolatile char, proparallel char, pronargs int2, pronargdefaults int2, prorettype oid, proargtypes oidvector, proallargtypes _oid, proargmodes _char, proargnames _text, proargdefaults text, protrftypes _oid, prosrc text, probin text, prosqlbody text, proconfig _text, proacl _text", fill_proc) \
    X(1213, "pg_tablespace", "oid oid, spcname name, spcowner oid, spcacl _text, spcoptions _text", fill_tablespace) \
    X(3456, "pg_collation", "oid oid, collname name, collnamespace oid, collowner oid, collprovider char, collisdeterministic bool, collencoding int4, collcollate text, collctype text, colliculocale text, collversion text", fill_collation) \
    X(826, "pg_default_acl", "oid oid, defaclrole oid, defaclnamespace oid, defaclobjtype char, defaclacl _text", fill_default_acl) \
    X(2611, "pg_inherits", "inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool", fill_inherits) \
    X(3256, "pg_policy", "oid oid, polname name, polrelid oid, polcmd char, polpermissive bool, polroles _oid, polqual text, polwithcheck text", fill_policy) \
    X(3381, "pg_statistic_ext", "oid oid, stxrelid oid, stxname name, stxnamespace oid, stxowner oid, stxstattarget int4, stxkeys int2vector, stxkind _char, stxexprs text", fill_statistic_ext) \
    X(6237, "pg_publication_namespace", "oid oid, pnpubid oid, pnnspid oid", nullptr) \
    X(2620, "pg_trigger", "oid oid, tgrelid oid, tgparentid oid, tgname name, tgfoid oid, tgtype int2, tgenabled char, tgisinternal bool, tgconstrrelid oid, tgconstrindid oid, tgconstraint oid, tgdeferrable bool, tginitdeferred bool, tgnargs int2, tgattr int2vector, tgargs bytea, tgqual text, tgoldtable name, tgnewtable name", fill_trigger) \
    X(2600, "pg_aggregate", "aggfnoid regproc, aggkind char, aggnumdirectargs int2, aggtransfn regproc, aggfinalfn regproc, aggcombinefn regproc, aggserialfn regproc, aggdeserialfn regproc, aggmtransfn regproc, aggminvtransfn regproc, aggmfinalfn regproc, aggfinalextra bool, aggmfinalextra bool, aggfinalmodify char, aggmfinalmodify char, aggsortop oid, aggtranstype oid, aggtransspace int4, aggmtranstype oid, aggmtransspace int4, agginitval text, aggminitval text", fill_aggregate) \
    X(3501, "pg_enum", "oid oid, enumtypid oid, enumsortorder float4, enumlabel name", fill_enum) \
    X(3541, "pg_range", "rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid, rngsubopc oid, rngcanonical regproc, rngsubdiff regproc", fill_range) \
    X(1261, "pg_auth_members", "roleid oid, member oid, grantor oid, admin_option bool", fill_auth_members) \
    X(2618, "pg_rewrite", "oid oid, rulename name, ev_class oid, ev_type char, ev_enabled char, is_instead bool", fill_rewrite) \
    X(2608, "pg_depend", "classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, refobjsubid int4, deptype char", fill_depend) \
    X(3118, "pg_foreign_table", "ftrelid oid, ftserver oid, ftoptions _text", nullptr) \
    X(1417, "pg_foreign_server", "oid oid, srvname name, srvowner oid, srvfdw oid, srvtype text, srvversion text, srvacl _text, srvoptions _text", nullptr) \
    X(3350, "pg_partitioned_table", "partrelid oid, partstrat char, partnatts int2, partdefid oid, partattrs int2vector, partclass oidvector, partcollation oidvector, partexprs text", fill_partitioned_table) \
    X(12230, "phantomdb_insertion_ordered_tables", "relid oid", fill_insertion_ordered_tables) \
    X(2616, "pg_opclass", "oid oid, opcmethod oid, opcname name, opcnamespace oid, opcdefault bool", fill_opclass) \
    X(12009, "pg_matviews", "schemaname name, matviewname name, matviewowner name, tablespace name, hasindexes bool, ispopulated bool, definition text", fill_matviews)

#define PHANTOMDB_COLUMNS_OF_TABLES "relid oid, schemaname name, relname name, seq_scan int8, seq_tup_read int8, idx_scan int8, idx_tup_fetch int8, n_tup_ins int8, n_tup_upd int8, n_tup_del int8, n_tup_hot_upd int8, n_live_tup int8, n_dead_tup int8, n_mod_since_analyze int8, n_ins_since_vacuum int8, last_vacuum timestamptz, last_autovacuum timestamptz, last_analyze timestamptz, last_autoanalyze timestamptz, vacuum_count int8, autovacuum_count int8, analyze_count int8, autoanalyze_count int8"
#define PHANTOMDB_COLUMNS_OF_INDEXES "relid oid, indexrelid oid, schemaname name, relname name, indexrelname name, idx_scan int8, idx_tup_read int8, idx_tup_fetch int8"
#define PHANTOMDB_COLUMNS_OF_IO_TABLES "relid oid, schemaname name, relname name, heap_blks_read int8, heap_blks_hit int8, idx_blks_read int8, idx_blks_hit int8, toast_blks_read int8, toast_blks_hit int8, tidx_blks_read int8, tidx_blks_hit int8"
#define PHANTOMDB_COLUMNS_OF_IO_INDEXES "relid oid, indexrelid oid, schemaname name, relname name, indexrelname name, idx_blks_read int8, idx_blks_hit int8"
#define PHANTOMDB_STATISTICS_TABLES(X) \
    X(12020, "pg_stat_all_tables", PHANTOMDB_COLUMNS_OF_TABLES, fill_stat_tables<owned_by::anyone>) \
    X(12021, "pg_stat_user_tables", PHANTOMDB_COLUMNS_OF_TABLES, fill_stat_tables<owned_by::users>) \
    X(12022, "pg_stat_sys_tables", PHANTOMDB_COLUMNS_OF_TABLES, fill_stat_tables<owned_by::system>) \
    X(12023, "pg_stat_all_indexes", PHANTOMDB_COLUMNS_OF_INDEXES, fill_stat_indexes<owned_by::anyone>) \
    X(12024, "pg_stat_user_indexes", PHANTOMDB_COLUMNS_OF_INDEXES, fill_stat_indexes<owned_by::users>) \
    X(12025, "pg_stat_sys_indexes", PHANTOMDB_COLUMNS_OF_INDEXES, fill_stat_indexes<owned_by::system>) \
    X(12026, "pg_statio_all_tables", PHANTOMDB_COLUMNS_OF_IO_TABLES, fill_statio_tables<owned_by::anyone>) \
    X(12027, "pg_statio_user_tables", PHANTOMDB_COLUMNS_OF_IO_TABLES, fill_statio_tables<owned_by::users>) \
    X(12028, "pg_statio_sys_tables", PHANTOMDB_COLUMNS_OF_IO_TABLES, fill_statio_tables<owned_by::system>) \
    X(12029, "pg_statio_all_indexes", PHANTOMDB_COLUMNS_OF_IO_INDEXES, fill_statio_indexes<owned_by::anyone>) \
    X(12030, "pg_statio_user_indexes", PHANTOMDB_COLUMNS_OF_IO_INDEXES, fill_statio_indexes<owned_by::users>) \
    X(12031, "pg_statio_sys_indexes", PHANTOMDB_COLUMNS_OF_IO_INDEXES, fill_statio_indexes<owned_by::system>) \
    X(12032, "pg_stat_database", "datid oid, datname name, numbackends int4, xact_commit int8, xact_rollback int8, blks_read int8, blks_hit int8, tup_returned int8, tup_fetched int8, tup_inserted int8, tup_updated int8, tup_deleted int8, conflicts int8, temp_files int8, temp_bytes int8, deadlocks int8, checksum_failures int8, checksum_last_failure timestamptz, blk_read_time float8, blk_write_time float8, session_time float8, active_time float8, idle_in_transaction_time float8, sessions int8, sessions_abandoned int8, sessions_fatal int8, sessions_killed int8, stats_reset timestamptz", fill_stat_database) \
    X(12037, "pg_stats", "schemaname name, tablename name, attname name, inherited bool, null_frac float4, avg_width int4, n_distinct float4, most_common_vals _text, most_common_freqs _float4, histogram_bounds _text, correlation float4, most_common_elems _text, most_common_elem_freqs _float4, elem_count_histogram _float4", fill_stats) \
    X(2619, "pg_statistic", "starelid oid, staattnum int2, stainherit bool, stanullfrac float4, stawidth int4, stadistinct float4, stakind1 int2, stakind2 int2, stakind3 int2, stakind4 int2, stakind5 int2, staop1 oid, staop2 oid, staop3 oid, staop4 oid, staop5 oid, stacoll1 oid, stacoll2 oid, stacoll3 oid, stacoll4 oid, stacoll5 oid, stanumbers1 _float4, stanumbers2 _float4, stanumbers3 _float4, stanumbers4 _float4, stanumbers5 _float4, stavalues1 _text, stavalues2 _text, stavalues3 _text, stavalues4 _text, stavalues5 _text", fill_statistic) \
    X(12038, "pg_stats_ext", "schemaname name, tablename name, statistics_schemaname name, statistics_name name, statistics_owner name, attnames _name, exprs _text, kinds _char, inherited bool, n_distinct text, dependencies text, most_common_vals _text, most_common_val_nulls _bool, most_common_freqs _float8, most_common_base_freqs _float8", fill_stats_ext) \
    X(12033, "pg_stat_bgwriter", "checkpoints_timed int8, checkpoints_req int8, checkpoint_write_time float8, checkpoint_sync_time float8, buffers_checkpoint int8, buffers_clean int8, maxwritten_clean int8, buffers_backend int8, buffers_backend_fsync int8, buffers_alloc int8, stats_reset timestamptz", fill_stat_bgwriter) \
    X(12034, "pg_stat_wal", "wal_records int8, wal_fpi int8, wal_bytes int8, wal_buffers_full int8, wal_write int8, wal_sync int8, wal_write_time float8, wal_sync_time float8, stats_reset timestamptz", fill_stat_wal)

#define PHANTOMDB_BUILT_IN_TABLES(X) \
    X(3079, "pg_extension", "oid oid, extname name, extowner oid, extnamespace oid, extrelocatable bool, extversion text, extconfig _oid, extcondition _text", fill_installed_extensions) \
    X(12200, "pg_available_extensions", "name name, default_version text, installed_version text, comment text", fill_available_extensions) \
    X(2617, "pg_operator", "oid oid, oprname name, oprnamespace oid, oprowner oid, oprkind char, oprcanmerge bool, oprcanhash bool, oprleft oid, oprright oid, oprresult oid, oprcom oid, oprnegate oid, oprcode regproc, oprrest regproc, oprjoin regproc", fill_operators) \
    X(3602, "pg_ts_config", "oid oid, cfgname name, cfgnamespace oid, cfgowner oid, cfgparser oid", fill_ts_config) \
    X(3603, "pg_ts_config_map", "mapcfg oid, maptokentype int4, mapseqno int4, mapdict oid", fill_ts_config_map) \
    X(3600, "pg_ts_dict", "oid oid, dictname name, dictnamespace oid, dictowner oid, dicttemplate oid, dictinitoption text", fill_ts_dict) \
    X(3601, "pg_ts_parser", "oid oid, prsname name, prsnamespace oid, prsstart regproc, prstoken regproc, prsend regproc, prsheadline regproc, prslextype regproc", fill_ts_parser) \
    X(3764, "pg_ts_template", "oid oid, tmplname name, tmplnamespace oid, tmplinit regproc, tmpllexize regproc", fill_ts_template) \
    X(2613, "pg_largeobject", "loid oid, pageno int4, data bytea", fill_large_object_pages) \
    X(2995, "pg_largeobject_metadata", "oid oid, lomowner oid, lomacl _text", fill_large_objects) \
    X(2605, "pg_cast", "oid oid, castsource oid, casttarget oid, castfunc oid, castcontext char, castmethod char", fill_built_in_casts) \
    X(12202, "phantomdb_identity_columns", "attrelid oid, attnum int2, seqrelid oid", fill_identity_columns) \
    X(12206, "phantomdb_updatable_columns", "attrelid oid, attnum int2", fill_updatable_columns) \
    X(12207, "phantomdb_parameter_defaults", "routine oid, place int4, expression text", fill_parameter_defaults) \
    X(12240, "pg_timezone_names", "name text, abbrev text, utc_offset interval, is_dst bool", fill_timezone_names) \
    X(12241, "pg_timezone_abbrevs", "abbrev text, utc_offset interval, is_dst bool", fill_timezone_abbreviations) \
    X(12201, "phantomdb_log_files", "name text, size int8, modification timestamptz", fill_log_files)

#define PHANTOMDB_PG_REPLICATION_TABLES(X) \
    X(6104, "pg_publication", "oid oid, pubname name, pubowner oid, puballtables bool, pubinsert bool, pubupdate bool, pubdelete bool, pubtruncate bool, pubviaroot bool", fill_publications) \
    X(6106, "pg_publication_rel", "oid oid, prpubid oid, prrelid oid, prqual text, prattrs int2vector", fill_publication_members) \
    X(12305, "pg_publication_tables", "pubname name, schemaname name, tablename name, attnames _name, rowfilter text", fill_publication_tables) \
    X(12306, "pg_replication_slots", "slot_name name, plugin name, slot_type text, datoid oid, database name, temporary bool, active bool, active_pid int4, xmin xid, catalog_xmin xid, restart_lsn pg_lsn, confirmed_flush_lsn pg_lsn, wal_status text, safe_wal_size int8, two_phase bool", fill_replication_slots) \
    X(6000, "pg_replication_origin", "roident oid, roname text", fill_origins) \
    X(12242, "pg_replication_origin_status", "local_id oid, external_id text, remote_lsn pg_lsn, local_lsn pg_lsn", fill_origin_status) \
    X(6100, "pg_subscription", "oid oid, subdbid oid, subskiplsn pg_lsn, subname name, subowner oid, subenabled bool, subbinary bool, substream bool, subtwophasestate char, subdisableonerr bool, subconninfo text, subslotname name, subsynccommit text, subpublications _text", fill_pg_subscription)

#define PHANTOMDB_OWN_REPLICATION_TABLES(X) \
    X(14060, "feeds", "relation regclass, keep_changes interval, first_position text, changes int8", fill_feeds) \
    X(14061, "subscriptions", "name name, state text, publications _text, conflict text, tables int4, tables_to_copy int4, last_commit timestamptz, rejected int8, problem text", fill_subscriptions) \
    X(14062, "rejected_changes", "subscription name, committed_at timestamptz, schemaname name, tablename name, operation text, old_row jsonb, new_row jsonb, sqlstate text, reason text", fill_rejected_changes)

#define PHANTOMDB_INFORMATION_SCHEMA_TABLES(X) \
    X(13113, "table_privileges", "grantor name, grantee name, table_catalog name, table_schema name, table_name name, privilege_type varchar, is_grantable varchar, with_hierarchy varchar", fill_table_privileges) \
    X(13114, "role_table_grants", "grantor name, grantee name, table_catalog name, table_schema name, table_name name, privilege_type varchar, is_grantable varchar, with_hierarchy varchar", fill_role_table_grants) \
    X(13115, "column_privileges", "grantor name, grantee name, table_catalog name, table_schema name, table_name name, column_name name, privilege_type varchar, is_grantable varchar", fill_column_privileges) \
    X(13116, "enabled_roles", "role_name name", fill_enabled_roles)

#define PHANTOMDB_SAGA_TABLES(X) \
    X(14070, "sagas", "saga text, key text, status text, step text, steps_done int4, waits_for text, attempts int4, next_try timestamptz, sqlstate text, error text, reason text, state jsonb, started timestamptz, changed timestamptz, deadline timestamptz, started_by name, pid int4", fill_sagas) \
    X(14071, "saga_definitions", "saga text, language text, owner name, starters jsonb, steps jsonb, options jsonb, workers int4", fill_saga_definitions)

#define PHANTOMDB_CLUSTER_TABLES(X) \
    X(14001, "cluster", "node int8, role text, address text, clients text, self bool, reachable bool, term int8, position int8, lag int8, region text, zone text, draining bool", fill_cluster) \
    X(14002, "goals", "goal text, value text, stated bool, met bool, problem text, advice text", fill_goals) \
    X(14003, "shards", "shard int8, starts_at text, ends_before text, rows int8, bytes int8, nodes _int8, filling _int8, filled_bytes int8, region text, pinned bool, state text, raft_group int8, hash_from int4, hash_to int4", fill_shards) \
    X(14004, "shard_spans", "relation regclass, shard int8, starts_at text, ends_before text, rows int8, bytes int8, nodes _int8, beside regclass, raft_group int8, hash_from int4, hash_to int4", fill_shard_spans) \
    X(14005, "groups", "raft_group int8, leader int8, nodes _int8, voters _int8, state text, shards int8, bytes int8, commits int8, term int8, preferred_leader int8, region text", fill_raft_groups) \
    X(14006, "stop_checks", "node int8, can_stop bool, reason text", fill_stop_checks)
