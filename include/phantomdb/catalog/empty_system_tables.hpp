/// @file Defines the system tables that list what PhantomDB does not have. Clients ask them all the same. Private to the library.
#pragma once

#include <phantomdb/catalog/system_view.hpp>

namespace phantomdb::sql {

// clang-format off
inline constexpr system_view empty_catalog_tables[] = {
    {2602, "pg_amop", R"(oid oid; amopfamily oid; amoplefttype oid; amoprighttype oid; amopstrategy int2; amoppurpose char; amopopr oid;
        amopmethod oid; amopsortfamily oid)"},
    {2603, "pg_amproc", R"(oid oid; amprocfamily oid; amproclefttype oid; amprocrighttype oid; amprocnum int2; amproc regproc)"},
    {2607, "pg_conversion", R"(oid oid; conname; connamespace oid; conowner oid; conforencoding int4; contoencoding int4; conproc regproc;
        condefault bool)"},
    {3576, "pg_transform", R"(oid oid; trftype oid; trflang oid; trffromsql regproc; trftosql regproc)"},
    {3466, "pg_event_trigger", R"(oid oid; evtname; evtevent; evtowner oid; evtfoid oid; evtenabled char; evttags _text)"},
    {2328, "pg_foreign_data_wrapper", R"(oid oid; fdwname; fdwowner oid; fdwhandler oid; fdwvalidator oid; fdwacl _text;
        fdwoptions _text)"},
    {1418, "pg_user_mapping", R"(oid oid; umuser oid; umserver oid; umoptions _text)"},
    {12300, "pg_user_mappings", R"(umid oid; srvid oid; srvname; umuser oid; usename; umoptions _text)"},
    {6243, "pg_parameter_acl", R"(oid oid; parname text; paracl _text)"},
    {3596, "pg_seclabel", R"(objoid oid; classoid oid; objsubid int4; provider text; label text)"},
    {3592, "pg_shseclabel", R"(objoid oid; classoid oid; provider text; label text)"},
    {12301, "pg_seclabels", R"(objoid oid; classoid oid; objsubid int4; objtype text; objnamespace oid; objname text; provider text;
        label text)"},
    {12303, "pg_rules", R"(schemaname; tablename; rulename; definition text)"},
    {6102, "pg_subscription_rel", R"(srsubid oid; srrelid oid; srsubstate char; srsublsn pg_lsn)"},
    {12308, "pg_stat_subscription", R"(subid oid; subname; pid int4; relid oid; received_lsn pg_lsn; last_msg_send_time timestamptz;
        last_msg_receipt_time timestamptz; latest_end_lsn pg_lsn; latest_end_time timestamptz)"},
    {12309, "pg_stat_wal_receiver", R"(pid int4; status text; receive_start_lsn pg_lsn; receive_start_tli int4; written_lsn pg_lsn;
        flushed_lsn pg_lsn; received_tli int4; last_msg_send_time timestamptz; last_msg_receipt_time timestamptz; latest_end_lsn pg_lsn;
        latest_end_time timestamptz; slot_name text; sender_host text; sender_port int4; conninfo text)"},
    {12243, "pg_stat_xact_user_functions", R"(funcid oid; schemaname; funcname; calls int8; total_time float8; self_time float8)"},
    {12310, "pg_stat_user_functions", R"(funcid oid; schemaname; funcname; calls int8; total_time float8; self_time float8)"},
};

inline constexpr system_view empty_information_tables[] = {
    {13300, "column_options", R"(table_catalog; table_schema; table_name; column_name; option_name; option_value varchar)"},
    {13301, "foreign_data_wrapper_options", R"(foreign_data_wrapper_catalog; foreign_data_wrapper_name; option_name;
        option_value varchar)"},
    {13302, "foreign_data_wrappers", R"(foreign_data_wrapper_catalog; foreign_data_wrapper_name; authorization_identifier;
        library_name varchar; foreign_data_wrapper_language varchar)"},
    {13303, "foreign_server_options", R"(foreign_server_catalog; foreign_server_name; option_name; option_value varchar)"},
    {13304, "foreign_servers", R"(foreign_server_catalog; foreign_server_name; foreign_data_wrapper_catalog; foreign_data_wrapper_name;
        foreign_server_type varchar; foreign_server_version varchar; authorization_identifier)"},
    {13305, "foreign_table_options", R"(foreign_table_catalog; foreign_table_schema; foreign_table_name; option_name;
        option_value varchar)"},
    {13306, "foreign_tables", R"(foreign_table_catalog; foreign_table_schema; foreign_table_name; foreign_server_catalog;
        foreign_server_name)"},
    {13307, "user_mapping_options", R"(authorization_identifier; foreign_server_catalog; foreign_server_name; option_name;
        option_value varchar)"},
    {13308, "user_mappings", R"(authorization_identifier; foreign_server_catalog; foreign_server_name)"},
    {13309, "transforms", R"(udt_catalog; udt_schema; udt_name; specific_catalog; specific_schema; specific_name; group_name;
        transform_type varchar)"},
    {13310, "sql_features", R"(feature_id varchar; feature_name varchar; sub_feature_id varchar; sub_feature_name varchar;
        is_supported varchar; is_verified_by varchar; comments varchar)"},
    {13311, "sql_parts", R"(feature_id varchar; feature_name varchar; is_supported varchar; is_verified_by varchar; comments varchar)"},
};
// clang-format on

}  // namespace phantomdb::sql
