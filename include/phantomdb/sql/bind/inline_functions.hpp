/// @file Defines the functions about the catalog that are written in SQL. Private to the library.
///
/// The binder puts the body in the place of the call, with the arguments for `arg1` to `arg4`. So they cost typed programs no
/// compile time; but an argument is computed wherever the body names it.
#pragma once

#include <phantomdb/sql/bind/catalog_key_query.hpp>
#include <phantomdb/sql/bind/keyword_query.hpp>

#include <algorithm>
#include <string_view>

namespace phantomdb::sql {

struct inline_function {
    std::string_view name;
    std::string_view arguments[4];  ///< types
    std::string_view result;  ///< The body of a `record` has named columns. If empty, the result is a set of such rows.
    std::string_view body;    ///< what follows SELECT
    std::string_view element{};  ///< With this column name, the function returns the elements of its array as a set.

    constexpr bool has_columns() const { return result.empty() || result == "record"; }
    constexpr std::size_t argument_count() const {
        return static_cast<std::size_t>(std::ranges::find(arguments, std::string_view()) - arguments);
    }
};

// clang-format off
inline constexpr inline_function inline_functions[] = {
    // ---- privileges and options ----
    {"acldefault", {"char", "oid"}, "_text", R"(case when arg1 is not null and arg2 is not null then array_remove(array[
        case arg1 when 'd' then '=Tc/' when 'f' then '=X/' when 'l' then '=U/' when 'T' then '=U/' end || _pg_acl_name(arg2),
        _pg_acl_name(arg2) || case arg1 when 'c' then null when 'r' then '=arwdDxt/' when 's' then '=rwU/' when 'd' then '=CTc/' when 'f' then '=X/'
            when 'n' then '=UC/' when 'L' then '=rw/' when 'p' then '=sA/' when 't' then '=C/' else '=U/' end || _pg_acl_name(arg2)], null) end)"},
    {"_pg_acl_name", {"oid"}, "text", R"(case when pg_get_userbyid(arg1) ~ '^[A-Za-z0-9_]+$' then pg_get_userbyid(arg1)::text
        else '"' || replace(pg_get_userbyid(arg1), '"', '""') || '"' end)"},
    {"_pg_acl_role", {"text"}, "oid", R"(case left(arg1, 1) when '' then 0::oid when '"' then to_regrole(arg1)::oid else to_regrole(quote_ident(arg1))::oid end)"},
    {"aclexplode", {"_text"}, "", R"sql(_pg_acl_role(part[3]) as grantor, _pg_acl_role(part[1]) as grantee, privilege_type,
        strpos(part[2], letter || '*') > 0 as is_grantable
        from (select regexp_match(item, '^((?:"[^"]*")+|[^"=]*)=([A-Za-z*]*)/(.*)$') from unnest(arg1) item) i (part)
        join (values ('a', 'INSERT'), ('r', 'SELECT'), ('w', 'UPDATE'), ('d', 'DELETE'), ('D', 'TRUNCATE'), ('x', 'REFERENCES'), ('t', 'TRIGGER'),
            ('X', 'EXECUTE'), ('U', 'USAGE'), ('C', 'CREATE'), ('T', 'TEMPORARY'), ('c', 'CONNECT')) r (letter, privilege_type)
        on strpos(part[2], letter) > 0)sql"},
    {"makeaclitem", {"oid", "oid", "text", "bool"}, "text", R"(case arg1 when 0 then '' else _pg_acl_name(arg1) end || '=' || coalesce(
        substr('arwdDxtXUCTTcsA', array_position('{INSERT,SELECT,UPDATE,DELETE,TRUNCATE,REFERENCES,TRIGGER,EXECUTE,USAGE,CREATE,TEMP,TEMPORARY,CONNECT,SET,ALTER SYSTEM}'::text[],
            upper(arg3)), 1), phantom_raise('22023', 'unrecognized privilege type: "' || arg3 || '"'))
        || case arg4 when true then '*/' when false then '/' end || _pg_acl_name(arg2))"},
    {"pg_options_to_table", {"_text"}, "",
        "split_part(item, '=', 1) as option_name, substr(item, nullif(strpos(item, '='), 0) + 1) as option_value from unnest(arg1) item"},

    // ---- modifiers of types, for information_schema ----
    {"_pg_char_max_length", {"oid", "int4"}, "int4", "case when arg2 < 0 then null when arg1 in (1042, 1043) then arg2 - 4 when arg1 in (1560, 1562) then arg2 end"},
    {"_pg_char_octet_length", {"oid", "int4"}, "int4", "case when arg1 in (25, 1042, 1043) then case when arg2 < 0 then 1073741824 else 4 * (arg2 - 4) end end"},
    {"_pg_numeric_precision", {"oid", "int4"}, "int4",
        "case arg1 when 21 then 16 when 23 then 32 when 20 then 64 when 700 then 24 when 701 then 53 when 1700 then (nullif(arg2, -1) - 4) / 65536 end"},
    {"_pg_numeric_precision_radix", {"oid", "int4"}, "int4", "case when arg1 = 1700 then 10 when arg1 in (20, 21, 23, 700, 701) then 2 end"},
    {"_pg_numeric_scale", {"oid", "int4"}, "int4", "case when arg1 = 1700 then (nullif(arg2, -1) - 4) % 65536 when arg1 in (20, 21, 23) then 0 end"},
    {"_pg_datetime_precision", {"oid", "int4"}, "int4", "case when arg1 = 1082 then 0 when arg1 in (1083, 1114, 1184, 1186, 1266) then least(arg2 & 65535, 6) end"},
    {"_pg_interval_type", {"oid", "int4"}, "text", "case when arg1 = 1186 then upper(substring(format_type(arg1, arg2) from ' (.*)')) end"},
    {"_pg_truetypid", {"record", "record"}, "oid", "case when (arg1).atttypid is null or (arg2).oid is null then null when (arg2).typtype = 'd' then (arg2).typbasetype else (arg1).atttypid end"},
    {"_pg_truetypmod", {"record", "record"}, "int4", "case when (arg1).atttypid is null or (arg2).oid is null then null when (arg2).typtype = 'd' then (arg2).typtypmod else (arg1).atttypmod end"},

    // ---- objects ----
    {"oidvectortypes", {"oidvector"}, "text", R"(case when arg1 is not null then
        array_to_string(array(select format_type(t, null) from unnest(arg1) with ordinality u (t, n) order by n), ', ') end)"},
    {"pg_get_function_arg_default", {"oid", "int4"}, "text", "(select expression from phantomdb_parameter_defaults where routine = arg1 and place = arg2)"},
    {"pg_get_viewdef", {"oid", "int4"}, "text", "pg_get_viewdef(arg1, arg2 is not null or null)"},
    {"pg_relation_filenode", {"regclass"}, "oid", "(select relfilenode from pg_class where oid = arg1 and relkind in ('r', 'm', 'i', 'S'))"},
    // The bits: 4 UPDATE, 8 INSERT, 16 DELETE.
    {"pg_relation_is_updatable", {"regclass", "bool"}, "int4", R"(case when arg1::oid in (select oid from pg_class where relkind in ('r', 'p')) then 28
        else (select case count(*) when 0 then 0 when 1 then 16 else 28 end from phantomdb_updatable_columns where attrelid = arg1) end
        | (select coalesce(bit_or((tgtype & 12) * 2 + (tgtype & 16) / 4), 0) from pg_trigger where tgrelid = arg1 and tgtype & 64 = 64 and arg2))"},
    {"pg_column_is_updatable", {"regclass", "int2", "bool"}, "bool", R"(arg2 > 0 and (arg1::oid in (select oid from pg_class where relkind in ('r', 'p'))
        or exists (select from phantomdb_updatable_columns where attrelid = arg1 and attnum = arg2)
        or (select coalesce(bit_or(tgtype & 24), 0) = 24 from pg_trigger where tgrelid = arg1 and tgtype & 64 = 64 and arg3)))"},
    {"pg_indexam_has_property", {"oid", "text"}, "bool", R"((select case lower(arg2) when 'can_order' then is_ordered when 'can_unique' then is_ordered
        when 'can_multi_col' then amname not in ('hash', 'spgist') when 'can_exclude' then is_ordered or amname in ('hash', 'gist', 'spgist')
        when 'can_include' then is_ordered or amname in ('gist', 'spgist') end
        from (select amname, amname in ('btree', 'lsm', 'hybrid') as is_ordered from pg_am where oid = arg1 and amtype = 'i') a))"},
    {"pg_index_has_property", {"regclass", "text"}, "bool", R"((select case lower(arg2) when 'clusterable' then amname in ('btree', 'lsm', 'hybrid', 'gist')
        when 'index_scan' then amname not in ('gin', 'brin', 'bloom') when 'bitmap_scan' then true
        when 'backward_scan' then amname in ('btree', 'lsm', 'hybrid', 'hash') end
        from pg_class c join pg_am a on a.oid = relam where c.oid = arg1 and relkind in ('i', 'I')))"},
    {"pg_index_column_has_property", {"regclass", "int4", "text"}, "bool", R"((select case when arg2 > indnkeyatts then
        case lower(arg3) when 'orderable' then false when 'distance_orderable' then false when 'returnable' then is_ordered end
        else case lower(arg3) when 'orderable' then is_ordered when 'returnable' then is_ordered when 'search_array' then is_ordered
        when 'search_nulls' then is_ordered when 'distance_orderable' then false
        when 'asc' then is_ordered and flags & 1 = 0 when 'desc' then is_ordered and flags & 1 = 1
        when 'nulls_first' then is_ordered and flags & 2 = 2 when 'nulls_last' then is_ordered and flags & 2 = 0 end end
        from (select indnkeyatts, indoption[arg2 - 1] as flags, pg_indexam_has_property(relam, 'can_order') as is_ordered
        from pg_index join pg_class on oid = indexrelid where oid = arg1 and arg2 between 1 and indnatts) i))"},
    {"_pg_index_position", {"oid", "int2"}, "int4", "(select array_position(indkey::int2[], arg2) + 1 from pg_index where indexrelid = arg1)"},
    {"pg_filenode_relation", {"oid", "oid"}, "regclass", "(select oid from pg_class where oid = arg2 and arg1 in (0, 1663) and relkind in ('r', 'm', 'i', 'S'))"},
    {"pg_tablespace_databases", {"oid"}, "_oid", "array(select oid from pg_database where dattablespace = arg1)", "pg_tablespace_databases"},
    {"pg_collation_actual_version", {"oid"}, "text", "phantom_collation_version((select colliculocale from pg_collation where oid = arg1))"},
    {"pg_database_collation_actual_version", {"oid"}, "text", "phantom_collation_version((select daticulocale from pg_database where oid = arg1))"},
    {"pg_opfamily_is_visible", {"oid"}, "bool", "pg_opclass_is_visible(arg1)"},
    {"pg_size_pretty", {"numeric"}, "text", R"(case when abs(arg1) < 10240 then arg1::text || ' bytes'
        when abs(arg1) < 1e18 then pg_size_pretty(trunc(greatest(least(arg1, 1e18), -1e18))::int8)
        else div(div(arg1, 562949953421312) + sign(arg1), 2)::text || ' PB' end)"},
    {"pg_available_extensions", {}, "", "name, default_version, comment from pg_available_extensions"},
    {"pg_available_extension_versions", {}, "",
        "name, version, superuser, trusted, relocatable, schema, requires, comment from pg_available_extension_versions"},
    {"pg_get_keywords", {}, "", keyword_query},
    {"pg_get_catalog_foreign_keys", {}, "", catalog_key_query},
    {"pg_settings_get_flags", {"text"}, "_text", "phantom_setting_flags(arg1)"},
    {"pg_tablespace_size", {"name"}, "int8", R"(pg_tablespace_size(coalesce((select oid from pg_tablespace where spcname = arg1),
        phantom_raise('42704', 'tablespace "' || arg1 || '" does not exist')::oid)))"},
    {"pg_tablespace_size", {"oid"}, "int8", "case arg1 when 1663 then (select sum(pg_database_size(oid)) from pg_database) when 1664 then 0 end"},

    // ---- advisory locks by two numbers; the constant keeps (0, 1) apart from the lock 1 ----
    {"_pg_advisory_key", {"int4", "int4"}, "int8", "((arg1::int8 << 32) | (arg2::int8 & 4294967295)) # 7046029254386353131"},
    {"pg_advisory_lock", {"int4", "int4"}, "void", "pg_advisory_lock(_pg_advisory_key(arg1, arg2))"},
    {"pg_advisory_xact_lock", {"int4", "int4"}, "void", "pg_advisory_xact_lock(_pg_advisory_key(arg1, arg2))"},
    {"pg_try_advisory_lock", {"int4", "int4"}, "bool", "pg_try_advisory_lock(_pg_advisory_key(arg1, arg2))"},
    {"pg_try_advisory_xact_lock", {"int4", "int4"}, "bool", "pg_try_advisory_xact_lock(_pg_advisory_key(arg1, arg2))"},
    {"pg_advisory_unlock", {"int4", "int4"}, "bool", "pg_advisory_unlock(_pg_advisory_key(arg1, arg2))"},
    {"pg_advisory_lock_shared", {"int4", "int4"}, "void", "pg_advisory_lock_shared(_pg_advisory_key(arg1, arg2))"},
    {"pg_advisory_xact_lock_shared", {"int4", "int4"}, "void", "pg_advisory_xact_lock_shared(_pg_advisory_key(arg1, arg2))"},
    {"pg_try_advisory_lock_shared", {"int4", "int4"}, "bool", "pg_try_advisory_lock_shared(_pg_advisory_key(arg1, arg2))"},
    {"pg_try_advisory_xact_lock_shared", {"int4", "int4"}, "bool", "pg_try_advisory_xact_lock_shared(_pg_advisory_key(arg1, arg2))"},
    {"pg_advisory_unlock_shared", {"int4", "int4"}, "bool", "pg_advisory_unlock_shared(_pg_advisory_key(arg1, arg2))"},

    // ---- the functions behind operators, which programs call where their query language has no such operator ----
    {"jsonb_contains", {"jsonb", "jsonb"}, "bool", "arg1 @> arg2"},
    {"jsonb_contained", {"jsonb", "jsonb"}, "bool", "arg1 <@ arg2"},
    {"jsonb_delete", {"jsonb", "text"}, "jsonb", "arg1 - arg2"},
    {"jsonb_delete", {"jsonb", "int4"}, "jsonb", "arg1 - arg2"},
    {"jsonb_delete_path", {"jsonb", "_text"}, "jsonb", "arg1 #- arg2"},
    {"ts_match_vq", {"tsvector", "tsquery"}, "bool", "arg1 @@ arg2"},

    // ---- delays ----
    {"pg_sleep_for", {"interval"}, "void", "pg_sleep(extract(epoch from statement_timestamp() + arg1) - extract(epoch from statement_timestamp()))"},
    {"pg_sleep_until", {"timestamptz"}, "void", "pg_sleep(extract(epoch from arg1) - extract(epoch from clock_timestamp()))"},

    // ---- text search ----
    {"tsvectorin", {"cstring"}, "tsvector", "arg1::tsvector"},
    {"tsvectorout", {"tsvector"}, "cstring", "arg1::text"},
    {"tsqueryin", {"cstring"}, "tsquery", "arg1::pg_catalog.tsquery"},
    {"tsqueryout", {"tsquery"}, "cstring", "arg1::text"},
    {"pg_ts_config_is_visible", {"oid"}, "bool", "(select arg1::regconfig::text = quote_ident(cfgname) from pg_ts_config where oid = arg1)"},
    {"pg_ts_dict_is_visible", {"oid"}, "bool", "(select arg1::regdictionary::text = quote_ident(dictname) from pg_ts_dict where oid = arg1)"},
    {"pg_ts_parser_is_visible", {"oid"}, "bool", "(select true from pg_ts_parser where oid = arg1)"},
    {"pg_ts_template_is_visible", {"oid"}, "bool",
        "(select nspname = any (current_schemas(true)) from pg_ts_template t join pg_namespace n on n.oid = tmplnamespace where t.oid = arg1)"},

    // ---- kinds of objects that are not there: no id is that of one ----
    {"pg_conversion_is_visible", {"oid"}, "bool", "null"},
    {"has_server_privilege", {"text", "text"}, "bool", R"(phantom_raise('42704', 'server "' || arg1 || '" does not exist'))"},
    {"has_server_privilege", {"oid", "text"}, "bool", "has_language_privilege(0::oid, arg2)"},
    {"has_server_privilege", {"name", "text", "text"}, "bool", "has_server_privilege(arg2, arg3)"},
    {"has_server_privilege", {"name", "oid", "text"}, "bool", "has_server_privilege(arg2, arg3)"},
    {"has_server_privilege", {"oid", "text", "text"}, "bool", "has_server_privilege(arg2, arg3)"},
    {"has_server_privilege", {"oid", "oid", "text"}, "bool", "has_server_privilege(arg2, arg3)"},
    {"has_foreign_data_wrapper_privilege", {"text", "text"}, "bool", R"(phantom_raise('42704', 'foreign-data wrapper "' || arg1 || '" does not exist'))"},
    {"has_foreign_data_wrapper_privilege", {"oid", "text"}, "bool", "has_language_privilege(0::oid, arg2)"},
    {"has_foreign_data_wrapper_privilege", {"name", "text", "text"}, "bool", "has_foreign_data_wrapper_privilege(arg2, arg3)"},
    {"has_foreign_data_wrapper_privilege", {"name", "oid", "text"}, "bool", "has_foreign_data_wrapper_privilege(arg2, arg3)"},
    {"has_foreign_data_wrapper_privilege", {"oid", "text", "text"}, "bool", "has_foreign_data_wrapper_privilege(arg2, arg3)"},
    {"has_foreign_data_wrapper_privilege", {"oid", "oid", "text"}, "bool", "has_foreign_data_wrapper_privilege(arg2, arg3)"},

    // ---- the server and the transaction ----
    {"getpgusername", {}, "name", "current_user"},
    {"pg_current_xact_id_if_assigned", {}, "xid8", "txid_current_if_assigned()::text"},
    {"pg_control_system", {}, "record", R"(null::int4 as pg_control_version, null::int4 as catalog_version_no,
        phantom_system_identifier() as system_identifier, null::timestamptz as pg_control_last_modified)"},
    {"pg_timezone_names", {}, "", "* from pg_timezone_names"},
    {"pg_timezone_abbrevs", {}, "", "* from pg_timezone_abbrevs"},
    {"pg_show_all_settings", {}, "", "* from pg_settings"},
    {"pg_show_replication_origin_status", {}, "", "* from pg_replication_origin_status"},
    {"pg_lock_status", {}, "", "* from pg_locks"},
    {"pg_get_replication_slots", {}, "", R"(slot_name, plugin, slot_type, datoid, temporary, active, active_pid, xmin, catalog_xmin, restart_lsn,
        confirmed_flush_lsn, wal_status, safe_wal_size, two_phase from pg_replication_slots)"},
    // There is no JIT compiler and no logging collector, and a deferrable transaction never waits.
    {"pg_jit_available", {}, "bool", "false"},
    {"pg_current_logfile", {}, "text", "null"},
    {"pg_current_logfile", {"text"}, "text", R"(case when arg1 not in ('stderr', 'csvlog', 'jsonlog')
        then phantom_raise('22023', 'log format "' || arg1 || '" is not supported') end)"},
    {"pg_safe_snapshot_blocking_pids", {"int4"}, "_int4", "case when arg1 is not null then '{}'::int4[] end"},
    // PostgreSQL fails in the same way with track_commit_timestamp off, and in a UTF8 database.
    {"pg_xact_commit_timestamp", {"xid"}, "timestamptz", "case when arg1 is not null then phantom_raise('55000', 'could not get commit timestamp data') end"},
    {"pg_xact_commit_timestamp_origin", {"xid"}, "record", "t as timestamp, t::text::oid as roident from pg_xact_commit_timestamp(arg1) t"},
    {"pg_last_committed_xact", {}, "record", "t::text::xid as xid, t as timestamp, t::text::oid as roident from pg_xact_commit_timestamp('3') t"},
    {"to_ascii", {"text"}, "text", "case when arg1 is not null then phantom_raise('0A000', 'encoding conversion from UTF8 to ASCII not supported') end"},

    // ---- event triggers cannot be created, so every call is outside of one ----
    {"pg_event_trigger_ddl_commands", {}, "", R"(e::oid as classid, e::oid as objid, e::int4 as objsubid, e as command_tag, e as object_type,
        e as schema_name, e as object_identity, e::bool as in_extension, e as command
        from phantom_raise('39P03', 'pg_event_trigger_ddl_commands() can only be called in an event trigger function') e where e is null)"},
    {"pg_event_trigger_dropped_objects", {}, "", R"(e::oid as classid, e::oid as objid, e::int4 as objsubid, e::bool as original, e::bool as normal,
        e::bool as is_temporary, e as object_type, e as schema_name, e as object_name, e as object_identity, e::text[] as address_names,
        e::text[] as address_args
        from phantom_raise('39P03', 'pg_event_trigger_dropped_objects() can only be called in a sql_drop event trigger function') e where e is null)"},
    {"pg_event_trigger_table_rewrite_oid", {}, "oid",
        "phantom_raise('39P03', 'pg_event_trigger_table_rewrite_oid() can only be called in a table_rewrite event trigger function')"},
    {"pg_event_trigger_table_rewrite_reason", {}, "int4",
        "phantom_raise('39P03', 'pg_event_trigger_table_rewrite_reason() can only be called in a table_rewrite event trigger function')"},

    // ---- partitions ----
    {"_pg_partition_path", {"regclass"}, "_regclass", R"(array(with recursive up (id, depth) as (
        select oid, 0 from pg_class where oid = arg1 and (relispartition or relkind in ('p', 'I'))
        union all select inhparent, depth + 1 from up join pg_inherits on inhrelid = id) select id::regclass from up order by depth))"},
    {"pg_partition_ancestors", {"regclass"}, "_regclass", "_pg_partition_path(arg1)", "relid"},
    {"pg_partition_root", {"regclass"}, "regclass", "(select ids[cardinality(ids)] from _pg_partition_path(arg1) ids)"},
    {"pg_partition_tree", {"regclass"}, "", R"(id::regclass as relid, (select inhparent::regclass from pg_inherits where inhrelid = id) as parentrelid,
        (select relkind not in ('p', 'I') from pg_class where oid = id) as isleaf, cardinality(ids) - 1 as level from (with recursive down (id, ids) as (
        select oid, array[oid] from pg_class where oid = arg1 and (relispartition or relkind in ('p', 'I'))
        union all select inhrelid, ids || inhrelid from down join pg_inherits on inhparent = id) table down) d order by level, ids)"},

    // ---- statistics of tables; a counter of any other object is 0 ----
    {"_pg_counter", {"oid", "int8"}, "int8", "case when arg1 is not null then coalesce(arg2, 0) end"},
    {"pg_stat_get_numscans", {"oid"}, "int8", R"(_pg_counter(arg1, coalesce((select seq_scan from pg_stat_all_tables where relid = arg1),
        (select idx_scan from pg_stat_all_indexes where indexrelid = arg1))))"},
    {"pg_stat_get_live_tuples", {"oid"}, "int8", "_pg_counter(arg1, (select n_live_tup from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_dead_tuples", {"oid"}, "int8", "_pg_counter(arg1, (select n_dead_tup from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_tuples_inserted", {"oid"}, "int8", "_pg_counter(arg1, (select n_tup_ins from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_tuples_updated", {"oid"}, "int8", "_pg_counter(arg1, (select n_tup_upd from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_tuples_deleted", {"oid"}, "int8", "_pg_counter(arg1, (select n_tup_del from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_tuples_hot_updated", {"oid"}, "int8", "_pg_counter(arg1, (select n_tup_hot_upd from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_mod_since_analyze", {"oid"}, "int8", "_pg_counter(arg1, (select n_mod_since_analyze from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_ins_since_vacuum", {"oid"}, "int8", "_pg_counter(arg1, (select n_ins_since_vacuum from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_vacuum_count", {"oid"}, "int8", "_pg_counter(arg1, (select vacuum_count from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_autovacuum_count", {"oid"}, "int8", "_pg_counter(arg1, (select autovacuum_count from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_analyze_count", {"oid"}, "int8", "_pg_counter(arg1, (select analyze_count from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_autoanalyze_count", {"oid"}, "int8", "_pg_counter(arg1, (select autoanalyze_count from pg_stat_all_tables where relid = arg1))"},
    {"pg_stat_get_last_vacuum_time", {"oid"}, "timestamptz", "(select last_vacuum from pg_stat_all_tables where relid = arg1)"},
    {"pg_stat_get_last_autovacuum_time", {"oid"}, "timestamptz", "(select last_autovacuum from pg_stat_all_tables where relid = arg1)"},
    {"pg_stat_get_last_analyze_time", {"oid"}, "timestamptz", "(select last_analyze from pg_stat_all_tables where relid = arg1)"},
    {"pg_stat_get_last_autoanalyze_time", {"oid"}, "timestamptz", "(select last_autoanalyze from pg_stat_all_tables where relid = arg1)"},

    // ---- what PostgreSQL's subscribers ask; publications have neither column lists nor row filters ----
    {"pg_get_replica_identity_index", {"regclass"}, "regclass",
        "(select indexrelid from pg_index where indrelid = arg1::oid and indisprimary and indimmediate)"},
    {"pg_get_publication_tables", {"text"}, "", R"(c.oid as relid, null::int2vector as attrs, null::text as qual from pg_publication_tables t
        join pg_namespace n on n.nspname = t.schemaname join pg_class c on c.relnamespace = n.oid and c.relname = t.tablename where t.pubname = arg1)"},

    // ---- what monitors ask; no node is a standby of PostgreSQL's kind ----
    {"pg_last_wal_receive_lsn", {}, "pg_lsn", "null"},
    {"pg_last_wal_replay_lsn", {}, "pg_lsn", "null"},
    {"pg_last_xact_replay_timestamp", {}, "timestamptz", "null"},
    {"pg_current_wal_lsn", {}, "pg_lsn", R"(coalesce(phantom.replication_lsn(),
        (select concat(to_hex(wal_bytes >> 32), '/', to_hex(wal_bytes & 4294967295))::pg_lsn from pg_stat_wal)))"},
    {"pg_current_wal_flush_lsn", {}, "pg_lsn", "pg_current_wal_lsn()"},
    {"pg_current_wal_insert_lsn", {}, "pg_lsn", "pg_current_wal_lsn()"},
    {"pg_blocking_pids", {"int4"}, "_int4",
        "case when arg1 is not null then array(select distinct coalesce(blocking_pid, 0) from phantom.blocking where pid = arg1 order by 1) end"},
    {"pg_ls_waldir", {}, "", "* from phantomdb_log_files"},
    {"pg_stat_get_progress_info", {"text"}, "", R"(pid, datid, relid, case phase when 'vacuuming indexes' then 2 else 3 end::int8 as param1,
        heap_blks_total as param2, heap_blks_scanned as param3, heap_blks_vacuumed as param4, index_vacuum_count as param5,
        max_dead_tuples as param6, num_dead_tuples as param7 from pg_stat_progress_vacuum where upper(arg1) = 'VACUUM')"},
};
// clang-format on

}  // namespace phantomdb::sql
