/// @file Defines information_schema as SQL over pg_catalog, in the notation of system_view.hpp. Private to the library.
///
/// Privileges on tables and columns are too many rows for that: sql/system/information_schema.ipp makes them.
#pragma once

#include <phantomdb/catalog/system_view.hpp>

// clang-format off

#define PHANTOMDB_YES_IF(condition) " varchar = case when " condition " then 'YES' else 'NO' end;"

// A relation `c` in its schema `n`, and whether the session's role has to do with it.
#define PHANTOMDB_RELATION " pg_class c join pg_namespace n on n.oid = c.relnamespace and not pg_is_other_temp_schema(n.oid) "
#define PHANTOMDB_OWNED " pg_has_role(c.relowner, 'usage') "
#define PHANTOMDB_WRITABLE " (" PHANTOMDB_OWNED "or has_table_privilege(c.oid, 'delete, truncate, trigger') or has_any_column_privilege(c.oid, 'insert, update, references')) "
#define PHANTOMDB_USABLE " (" PHANTOMDB_WRITABLE "or has_any_column_privilege(c.oid, 'select')) "
#define PHANTOMDB_COLUMN PHANTOMDB_RELATION "join pg_attribute a on a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped "
#define PHANTOMDB_USABLE_COLUMN " (" PHANTOMDB_OWNED "or has_column_privilege(c.oid, a.attnum, 'select, insert, update, references')) "
#define PHANTOMDB_INSTEAD(bits) PHANTOMDB_YES_IF("exists (select from pg_trigger where tgrelid = c.oid and tgtype & " bits " = " bits ")")
#define PHANTOMDB_UPDATABLE(column) PHANTOMDB_YES_IF("c.relkind in ('r', 'p') and c.oid >= 16384 or " \
    "exists (select from phantomdb_updatable_columns u where u.attrelid = c.oid and u.attnum " column ")")
#define PHANTOMDB_TABLE_NAME "table_* = n.nspname | c.relname;"

// A constraint `k`, a routine `p`, a domain `d`.
#define PHANTOMDB_CONSTRAINT " pg_constraint k join pg_namespace kn on kn.oid = k.connamespace "
#define PHANTOMDB_CONSTRAINT_NAME "constraint_* = kn.nspname | k.conname;"
#define PHANTOMDB_ROUTINE " pg_proc p join pg_namespace pn on pn.oid = p.pronamespace and (pg_has_role(p.proowner, 'usage') or has_function_privilege(p.oid, 'execute')) "
#define PHANTOMDB_SPECIFIC_NAME "specific_* = pn.nspname | concat(left(p.proname, 62 - length(p.oid::text)), '_', p.oid);"
#define PHANTOMDB_ROUTINE_NAMES PHANTOMDB_SPECIFIC_NAME "routine_* = pn.nspname | p.proname;"
#define PHANTOMDB_DOMAIN " pg_type d join pg_namespace dn on dn.oid = d.typnamespace and d.typtype = 'd' and (pg_has_role(d.typowner, 'usage') or has_type_privilege(d.oid, 'usage')) "
#define PHANTOMDB_DOMAIN_NAME "domain_* = dn.nspname | d.typname;"

// A type `t` and a collation `co`, and the runs of columns by which the standard describes them.
#define PHANTOMDB_TYPE_OF(id) " left join pg_type t on t.oid = " id " left join pg_namespace tn on tn.oid = t.typnamespace "
#define PHANTOMDB_COLLATION_OF(id) " left join pg_collation co on co.oid = " id " and co.oid <> 100 left join pg_namespace con on con.oid = co.collnamespace "
#define PHANTOMDB_DATA_TYPE R"(data_type varchar = case when t.typelem <> 0 and t.typlen = -1 then 'ARRAY' )" \
    R"(when tn.nspname <> 'pg_catalog' then 'USER-DEFINED' else format_type(t.oid, null) end;)"
#define PHANTOMDB_LENGTHS(modifier) "character_maximum_length int4 = _pg_char_max_length(t.oid, " modifier ");" \
    "character_octet_length int4 = _pg_char_octet_length(t.oid, " modifier ");"
#define PHANTOMDB_COLLATION "character_set_*; collation_* = con.nspname | co.collname;"
#define PHANTOMDB_PRECISIONS(modifier) "numeric_precision int4 = _pg_numeric_precision(t.oid, " modifier ");" \
    "numeric_precision_radix int4 = _pg_numeric_precision_radix(t.oid, " modifier "); numeric_scale int4 = _pg_numeric_scale(t.oid, " modifier ");" \
    "datetime_precision int4 = _pg_datetime_precision(t.oid, " modifier "); interval_type varchar = _pg_interval_type(t.oid, " modifier ");" \
    "interval_precision int4;"
#define PHANTOMDB_NO_SIZES "character_maximum_length int4; character_octet_length int4; character_set_*; collation_*; numeric_precision int4;" \
    "numeric_precision_radix int4; numeric_scale int4; datetime_precision int4; interval_type varchar; interval_precision int4;"
#define PHANTOMDB_UDT(number) "udt_* = tn.nspname | t.typname; scope_*; maximum_cardinality int4; dtd_identifier = " number ";"

// The rights `g` of a list that the session's role has given or got.
#define PHANTOMDB_GRANTS(list, kind, owner) " cross join aclexplode(coalesce(" list ", acldefault(" kind ", " owner "))) g " \
    "where (g.grantee = 0 or pg_has_role(g.grantee, 'usage') or pg_has_role(g.grantor, 'usage')) "
#define PHANTOMDB_GRANT(object, owner) "grantor = pg_get_userbyid(g.grantor); grantee = case g.grantee when 0 then 'PUBLIC' else pg_get_userbyid(g.grantee) end;" \
    object "privilege_type varchar = g.privilege_type; is_grantable" PHANTOMDB_YES_IF("g.is_grantable or g.grantee = " owner)
#define PHANTOMDB_ROLE_GRANT(object) "grantor = grantor; grantee = grantee;" object "privilege_type varchar = privilege_type; is_grantable varchar = is_grantable"
#define PHANTOMDB_OF_OWN_ROLES " where grantee <> 'PUBLIC' or pg_has_role(grantor, 'usage')"

// What the objects of one system table use of another's, each once.
#define PHANTOMDB_USES(user, used, column) " join (select distinct objid, refobjid, " column " as attnum from pg_depend where classid = '" user "'::regclass " \
    "and refclassid = '" used "'::regclass and deptype = 'n') u "
#define PHANTOMDB_VIEW " join pg_rewrite w on w.oid = u.objid join pg_class v on v.oid = w.ev_class and v.oid <> u.refobjid join pg_namespace vn on vn.oid = v.relnamespace "

// Everything that has a type.
#define PHANTOMDB_TYPED_PARTS "(select n.nspname, c.relname, case c.relkind when 'c' then 'USER-DEFINED TYPE' else 'TABLE' end, a.attnum::int, a.atttypid from" \
    PHANTOMDB_COLUMN "where c.relkind = 'c' or c.relkind in ('r', 'p', 'v') and" PHANTOMDB_USABLE_COLUMN \
    "union all select dn.nspname, d.typname, 'DOMAIN', 1, d.typbasetype from" PHANTOMDB_DOMAIN \
    "union all select pn.nspname, concat(p.proname, '_', p.oid)::name, 'ROUTINE', x.i::int - 1, x.id from" PHANTOMDB_ROUTINE \
    "cross join unnest(p.prorettype || coalesce(p.proallargtypes, p.proargtypes::oid[])) with ordinality x (id, i)) o (home, word, kind, place, id) "

#define PHANTOMDB_ACTION(letter) " varchar = case " letter " when 'c' then 'CASCADE' when 'n' then 'SET NULL' when 'd' then 'SET DEFAULT' when 'r' then 'RESTRICT' else 'NO ACTION' end;"
#define PHANTOMDB_NOT_NULL_NAME "concat(n.oid, '_', c.oid, '_', a.attnum, '_not_null')::name"

namespace phantomdb::sql {

inline constexpr system_view information_views[] = {
    // ---- the database ----
    {13120, "information_schema_catalog_name", "catalog_name = datname", "pg_database where datname = current_database()"},
    // Without the schema of PhantomDB's own functions: programs that drop all that is the user's ask here.
    {13101, "schemata", "catalog_name = current_database(); schema_name = nspname; schema_owner = pg_get_userbyid(nspowner); default_character_set_*; sql_path varchar",
        "pg_namespace where nspname <> 'phantom' and not pg_is_other_temp_schema(oid) and (pg_has_role(nspowner, 'usage') or has_schema_privilege(oid, 'create, usage'))"},
    {13121, "character_sets", R"(character_set_catalog; character_set_schema; character_set_name = 'UTF8'; character_repertoire = 'UCS';
        form_of_use = 'UTF8'; default_collate_catalog = datname; default_collate_schema; default_collate_name)",
        "pg_database where datname = current_database()"},
    {13122, "collations", "collation_* = nspname | collname; pad_attribute varchar = 'NO PAD'",
        "pg_collation join pg_namespace n on n.oid = collnamespace"},
    {13123, "collation_character_set_applicability", "collation_* = nspname | collname; character_set_catalog; character_set_schema; character_set_name = 'UTF8'",
        "pg_collation join pg_namespace n on n.oid = collnamespace"},
    {13124, "sql_implementation_info", R"(implementation_info_id varchar = id; implementation_info_name varchar = word; integer_value int4;
        character_value varchar = said; comments varchar)",
        "(values ('17', 'DBMS NAME', 'PostgreSQL'), ('18', 'DBMS VERSION', current_setting('server_version'))) i (id, word, said)"},
    {13125, "sql_sizing", "sizing_id int4 = id; sizing_name varchar = concat('MAXIMUM ', word, ' LENGTH'); supported_value int4 = 63; comments varchar",
        "(values (30, 'COLUMN NAME'), (32, 'SCHEMA NAME'), (34, 'CATALOG NAME'), (35, 'TABLE NAME'), (10005, 'IDENTIFIER')) s (id, word)"},

    // ---- relations ----
    {13102, "tables", PHANTOMDB_TABLE_NAME R"(
        table_type varchar = case when c.relpersistence = 't' then 'LOCAL TEMPORARY' when c.relkind = 'v' then 'VIEW' else 'BASE TABLE' end;
        self_referencing_column_name; reference_generation varchar; user_defined_type_*;
        is_insertable_into)" PHANTOMDB_UPDATABLE("> 0") "is_typed varchar = 'NO'; commit_action varchar",
        PHANTOMDB_RELATION "where c.relkind in ('r', 'p', 'v') and n.nspname <> 'phantom' and" PHANTOMDB_USABLE},
    {13103, "columns", PHANTOMDB_TABLE_NAME R"(column_name = a.attname; ordinal_position int4 = a.attnum;
        column_default varchar = case when a.attgenerated = '' then pg_get_expr(f.adbin, f.adrelid) end;
        is_nullable)" PHANTOMDB_YES_IF("not a.attnotnull and d.typnotnull is not true") PHANTOMDB_DATA_TYPE
        PHANTOMDB_LENGTHS("coalesce(d.typtypmod, a.atttypmod)") PHANTOMDB_PRECISIONS("coalesce(d.typtypmod, a.atttypmod)")
        PHANTOMDB_COLLATION PHANTOMDB_DOMAIN_NAME PHANTOMDB_UDT("a.attnum")
        "is_self_referencing varchar = 'NO'; is_identity" PHANTOMDB_YES_IF("a.attidentity <> ''") R"(
        identity_generation varchar = case a.attidentity when 'a' then 'ALWAYS' when 'd' then 'BY DEFAULT' end;
        identity_start varchar = s.seqstart; identity_increment varchar = s.seqincrement; identity_maximum varchar = s.seqmax;
        identity_minimum varchar = s.seqmin; identity_cycle)" PHANTOMDB_YES_IF("s.seqcycle") R"(
        is_generated varchar = case when a.attgenerated = '' then 'NEVER' else 'ALWAYS' end;
        generation_expression varchar = case when a.attgenerated <> '' then pg_get_expr(f.adbin, f.adrelid) end;
        is_updatable)" PHANTOMDB_UPDATABLE("= a.attnum"),
        PHANTOMDB_COLUMN R"(left join pg_attrdef f on f.adrelid = a.attrelid and f.adnum = a.attnum
        left join pg_type d on d.oid = a.atttypid and d.typtype = 'd' left join pg_namespace dn on dn.oid = d.typnamespace
        left join phantomdb_identity_columns i on i.attrelid = a.attrelid and i.attnum = a.attnum left join pg_sequence s on s.seqrelid = i.seqrelid)"
        PHANTOMDB_TYPE_OF("coalesce(d.typbasetype, a.atttypid)") PHANTOMDB_COLLATION_OF("a.attcollation")
        "where c.relkind in ('r', 'p', 'v') and n.nspname <> 'phantom' and" PHANTOMDB_USABLE_COLUMN "order by c.oid, a.attnum"},
    {13108, "views", PHANTOMDB_TABLE_NAME "view_definition varchar = case when" PHANTOMDB_OWNED R"(then pg_get_viewdef(c.oid) end;
        check_option varchar = coalesce(upper(substring(c.reloptions::text from 'check_option.([a-z]+)')), 'NONE');
        is_updatable)" PHANTOMDB_UPDATABLE("> 0") "is_insertable_into" PHANTOMDB_UPDATABLE("> 0") 
        "is_trigger_updatable" PHANTOMDB_INSTEAD("81") "is_trigger_deletable" PHANTOMDB_INSTEAD("73") "is_trigger_insertable_into" PHANTOMDB_INSTEAD("69"),
        PHANTOMDB_RELATION "where c.relkind = 'v' and n.nspname <> 'phantom' and" PHANTOMDB_USABLE},
    {13109, "sequences", R"(sequence_* = n.nspname | c.relname; data_type varchar = format_type(seqtypid, null);
        numeric_precision int4 = _pg_numeric_precision(seqtypid, -1); numeric_precision_radix int4 = 2; numeric_scale int4 = 0;
        start_value varchar = seqstart; minimum_value varchar = seqmin; maximum_value varchar = seqmax; increment varchar = seqincrement;
        cycle_option)" PHANTOMDB_YES_IF("seqcycle"),
        PHANTOMDB_RELATION "join pg_sequence on seqrelid = c.oid where c.oid not in (select seqrelid from phantomdb_identity_columns) and ("
        PHANTOMDB_OWNED "or has_sequence_privilege(seqrelid, 'select, update, usage'))"},

    // ---- constraints ----
    {13104, "table_constraints", "constraint_* = home | word; table_* = home | relation;" R"(
        constraint_type varchar = case kind when 'p' then 'PRIMARY KEY' when 'u' then 'UNIQUE' when 'f' then 'FOREIGN KEY' else 'CHECK' end;
        is_deferrable)" PHANTOMDB_YES_IF("may_wait") "initially_deferred" PHANTOMDB_YES_IF("waits") R"(enforced varchar = 'YES';
        nulls_distinct varchar = case when kind <> 'u' then null when nulls_equal then 'NO' else 'YES' end)",
        "(select n.nspname, k.conname, c.relname, k.contype, k.condeferrable, k.condeferred, i.indnullsnotdistinct from" PHANTOMDB_RELATION
        "join pg_constraint k on k.conrelid = c.oid left join pg_index i on i.indexrelid = k.conindid where k.contype not in ('t', 'x') and" PHANTOMDB_WRITABLE
        "union all select n.nspname, " PHANTOMDB_NOT_NULL_NAME ", c.relname, 'c', false, false, false from" PHANTOMDB_COLUMN
        "where a.attnotnull and c.relkind in ('r', 'p') and" PHANTOMDB_WRITABLE ") k (home, word, relation, kind, may_wait, waits, nulls_equal)"},
    {13110, "check_constraints", "constraint_* = home | word; check_clause varchar = clause",
        "(select kn.nspname, k.conname, substr(pg_get_constraintdef(k.oid), 7) from" PHANTOMDB_CONSTRAINT R"(left join pg_class c on c.oid = k.conrelid
        left join pg_type d on d.oid = k.contypid where k.contype = 'c' and pg_has_role(coalesce(c.relowner, d.typowner), 'usage')
        union all select n.nspname, )" PHANTOMDB_NOT_NULL_NAME ", concat(a.attname, ' IS NOT NULL') from" PHANTOMDB_COLUMN
        "where a.attnotnull and c.relkind in ('r', 'p') and" PHANTOMDB_OWNED ") k (home, word, clause)"},
    {13105, "key_column_usage", "constraint_* = n.nspname | k.conname;" PHANTOMDB_TABLE_NAME R"(column_name = a.attname;
        ordinal_position int4 = array_position(k.conkey, a.attnum);
        position_in_unique_constraint int4 = array_position(i.indkey::int2[], k.confkey[array_position(k.conkey, a.attnum)]) + 1)",
        PHANTOMDB_COLUMN R"(join pg_constraint k on k.conrelid = c.oid and a.attnum = any (k.conkey) left join pg_index i on i.indexrelid = k.conindid
        where k.contype in ('p', 'u', 'f') and)" PHANTOMDB_USABLE_COLUMN "order by c.oid, k.conname, ordinal_position"},
    {13106, "constraint_column_usage", PHANTOMDB_TABLE_NAME "column_name = a.attname;" PHANTOMDB_CONSTRAINT_NAME,
        PHANTOMDB_COLUMN "," PHANTOMDB_CONSTRAINT R"(where c.oid = case k.contype when 'f' then k.confrelid else k.conrelid end
        and k.contype <> 'x' and a.attnum = any (coalesce(k.confkey, k.conkey)) and)" PHANTOMDB_OWNED},
    {13126, "constraint_table_usage", PHANTOMDB_TABLE_NAME PHANTOMDB_CONSTRAINT_NAME, PHANTOMDB_RELATION "," PHANTOMDB_CONSTRAINT
        "where k.contype in ('p', 'u', 'f') and c.oid = case k.contype when 'f' then k.confrelid else k.conrelid end and" PHANTOMDB_OWNED},
    {13107, "referential_constraints", PHANTOMDB_CONSTRAINT_NAME R"(unique_constraint_* = un.nspname | u.conname;
        match_option varchar = case k.confmatchtype when 'f' then 'FULL' else 'NONE' end;
        update_rule)" PHANTOMDB_ACTION("k.confupdtype") "delete_rule" PHANTOMDB_ACTION("k.confdeltype"),
        PHANTOMDB_CONSTRAINT R"(join pg_class c on c.oid = k.conrelid left join pg_constraint u on u.conindid = k.conindid and u.contype in ('p', 'u')
        left join pg_namespace un on un.oid = u.connamespace where k.contype = 'f' and)" PHANTOMDB_WRITABLE},

    // ---- types ----
    {13117, "domains", PHANTOMDB_DOMAIN_NAME PHANTOMDB_DATA_TYPE PHANTOMDB_LENGTHS("d.typtypmod") PHANTOMDB_COLLATION
        PHANTOMDB_PRECISIONS("d.typtypmod") "domain_default varchar = pg_get_expr(d.typdefaultbin, 0);" PHANTOMDB_UDT("1"),
        PHANTOMDB_DOMAIN PHANTOMDB_TYPE_OF("d.typbasetype") PHANTOMDB_COLLATION_OF("d.typcollation")},
    {13118, "domain_constraints", PHANTOMDB_CONSTRAINT_NAME PHANTOMDB_DOMAIN_NAME "is_deferrable varchar = 'NO'; initially_deferred varchar = 'NO'",
        PHANTOMDB_DOMAIN "," PHANTOMDB_CONSTRAINT "where k.contypid = d.oid"},
    {13127, "user_defined_types", R"(user_defined_type_* = n.nspname | c.relname; user_defined_type_category varchar = 'STRUCTURED';
        is_instantiable varchar = 'YES'; is_final varchar; ordering_form varchar; ordering_category varchar; ordering_routine_*;
        reference_type varchar; data_type varchar;)" PHANTOMDB_NO_SIZES "source_dtd_identifier; ref_dtd_identifier",
        PHANTOMDB_RELATION "where c.relkind = 'c' and (" PHANTOMDB_OWNED "or has_type_privilege(c.reltype, 'usage'))"},
    {13128, "attributes", R"(udt_* = n.nspname | c.relname; attribute_name = a.attname; ordinal_position int4 = a.attnum; attribute_default varchar;
        is_nullable)" PHANTOMDB_YES_IF("not t.typnotnull") PHANTOMDB_DATA_TYPE PHANTOMDB_LENGTHS("a.atttypmod") PHANTOMDB_COLLATION
        PHANTOMDB_PRECISIONS("a.atttypmod") "attribute_" PHANTOMDB_UDT("a.attnum") "is_derived_reference_attribute varchar = 'NO'",
        PHANTOMDB_COLUMN PHANTOMDB_TYPE_OF("a.atttypid") PHANTOMDB_COLLATION_OF("a.attcollation")
        "where c.relkind = 'c' and (" PHANTOMDB_OWNED "or has_type_privilege(c.reltype, 'usage'))"},
    {13129, "data_type_privileges", "object_* = home | word; object_type varchar = kind; dtd_identifier = place", PHANTOMDB_TYPED_PARTS},
    {13130, "element_types", "object_* = home | word; object_type varchar = kind; collection_type_identifier = place;" PHANTOMDB_DATA_TYPE
        PHANTOMDB_NO_SIZES "domain_default varchar;" PHANTOMDB_UDT("concat('a', place)"),
        PHANTOMDB_TYPED_PARTS "join pg_type whole on whole.oid = id and whole.typelem <> 0 and whole.typlen = -1" PHANTOMDB_TYPE_OF("whole.typelem")},

    // ---- routines and triggers ----
    {13111, "routines", PHANTOMDB_ROUTINE_NAMES "routine_type varchar = case p.prokind when 'f' then 'FUNCTION' when 'p' then 'PROCEDURE' end;"
        "module_*; udt_*;" PHANTOMDB_DATA_TYPE PHANTOMDB_NO_SIZES "type_" PHANTOMDB_UDT("case when p.prokind <> 'p' then 0 end") R"(
        routine_body varchar = case l.lanname when 'sql' then 'SQL' else 'EXTERNAL' end;
        routine_definition varchar = case when pg_has_role(p.proowner, 'usage') then p.prosrc end; external_name varchar;
        external_language varchar = upper(l.lanname); parameter_style varchar = 'GENERAL'; is_deterministic)" PHANTOMDB_YES_IF("p.provolatile = 'i'") R"(
        sql_data_access varchar = 'MODIFIES'; is_null_call varchar = case when p.prokind = 'p' then null when p.proisstrict then 'YES' else 'NO' end;
        sql_path varchar; schema_level_routine varchar = 'YES'; max_dynamic_result_sets int4 = 0; is_user_defined_cast varchar;
        is_implicitly_invocable varchar; security_type varchar = case when p.prosecdef then 'DEFINER' else 'INVOKER' end; to_sql_specific_*;
        as_locator varchar = 'NO'; created timestamptz; last_altered timestamptz; new_savepoint_level varchar; is_udt_dependent varchar = 'NO';
        result_cast_from_data_type varchar; result_cast_as_locator varchar; result_cast_char_max_length int4; result_cast_char_octet_length int4;
        result_cast_char_set_*; result_cast_collation_*; result_cast_numeric_precision int4; result_cast_numeric_precision_radix int4;
        result_cast_numeric_scale int4; result_cast_datetime_precision int4; result_cast_interval_type varchar; result_cast_interval_precision int4;
        result_cast_type_udt_*; result_cast_scope_*; result_cast_maximum_cardinality int4; result_cast_dtd_identifier)",
        PHANTOMDB_ROUTINE "left join pg_language l on l.oid = p.prolang" PHANTOMDB_TYPE_OF("p.prorettype and p.prokind <> 'p'") "where pn.nspname <> 'phantom'"},
    {13131, "parameters", PHANTOMDB_SPECIFIC_NAME R"(ordinal_position int4 = x.i;
        parameter_mode varchar = case p.proargmodes[x.i] when 'o' then 'OUT' when 't' then 'OUT' when 'b' then 'INOUT' else 'IN' end;
        is_result varchar = 'NO'; as_locator varchar = 'NO'; parameter_name = nullif(p.proargnames[x.i], '');)"
        PHANTOMDB_DATA_TYPE PHANTOMDB_NO_SIZES PHANTOMDB_UDT("x.i")
        "parameter_default varchar = case when pg_has_role(p.proowner, 'usage') then pg_get_function_arg_default(p.oid, x.i::int) end",
        PHANTOMDB_ROUTINE "cross join unnest(coalesce(p.proallargtypes, p.proargtypes::oid[])) with ordinality x (id, i)" PHANTOMDB_TYPE_OF("x.id")
        "where pn.nspname <> 'phantom'"},
    // tgtype: 1 for each row, 2 before, 64 instead of; the other bits are events.
    {13112, "triggers", R"(trigger_* = n.nspname | g.tgname; event_manipulation varchar = e.word; event_object_catalog = current_database();
        event_object_schema = n.nspname; event_object_table = c.relname;
        action_order int4 = row_number() over (partition by c.oid, e.word, g.tgtype & 67 order by g.tgname);
        action_condition varchar = substring(pg_get_triggerdef(g.oid) from ' WHEN [(](.*)[)] EXECUTE FUNCTION ');
        action_statement varchar = substring(pg_get_triggerdef(g.oid) from 'EXECUTE FUNCTION .*');
        action_orientation varchar = case g.tgtype & 1 when 1 then 'ROW' else 'STATEMENT' end;
        action_timing varchar = case g.tgtype & 66 when 2 then 'BEFORE' when 64 then 'INSTEAD OF' else 'AFTER' end;
        action_reference_old_table = g.tgoldtable; action_reference_new_table = g.tgnewtable; action_reference_old_row; action_reference_new_row;
        created timestamptz)", PHANTOMDB_RELATION R"(join pg_trigger g on g.tgrelid = c.oid and not g.tgisinternal
        join (values (4, 'INSERT'), (8, 'DELETE'), (16, 'UPDATE')) e (mask, word) on g.tgtype & e.mask <> 0 where)" PHANTOMDB_WRITABLE},
    {13132, "triggered_update_columns", R"(trigger_* = n.nspname | g.tgname; event_object_catalog = current_database();
        event_object_schema = n.nspname; event_object_table = c.relname; event_object_column = a.attname)",
        PHANTOMDB_COLUMN "join pg_trigger g on g.tgrelid = c.oid and a.attnum = any (g.tgattr) where" PHANTOMDB_WRITABLE},

    // ---- what uses what ----
    {13140, "column_domain_usage", PHANTOMDB_DOMAIN_NAME PHANTOMDB_TABLE_NAME "column_name = a.attname",
        PHANTOMDB_COLUMN "," PHANTOMDB_DOMAIN "where d.oid = a.atttypid and c.relkind in ('r', 'p', 'v') and pg_has_role(d.typowner, 'usage')"},
    {13141, "column_udt_usage", "udt_* = tn.nspname | t.typname;" PHANTOMDB_TABLE_NAME "column_name = a.attname",
        PHANTOMDB_COLUMN "left join pg_type d on d.oid = a.atttypid and d.typtype = 'd'" PHANTOMDB_TYPE_OF("coalesce(d.typbasetype, a.atttypid)")
        "where c.relkind in ('r', 'p', 'v') and pg_has_role(t.typowner, 'usage')"},
    {13142, "domain_udt_usage", "udt_* = tn.nspname | t.typname;" PHANTOMDB_DOMAIN_NAME,
        PHANTOMDB_DOMAIN PHANTOMDB_TYPE_OF("d.typbasetype") "where pg_has_role(t.typowner, 'usage')"},
    {13143, "column_column_usage", PHANTOMDB_TABLE_NAME "column_name = a.attname; dependent_column = g.attname",
        PHANTOMDB_COLUMN PHANTOMDB_USES("pg_attrdef", "pg_class", "refobjsubid") R"(on u.refobjid = c.oid and u.attnum = a.attnum
        join pg_attrdef f on f.oid = u.objid join pg_attribute g on g.attrelid = f.adrelid and g.attnum = f.adnum where)" PHANTOMDB_OWNED},
    {13144, "view_table_usage", "view_* = vn.nspname | v.relname;" PHANTOMDB_TABLE_NAME,
        PHANTOMDB_RELATION PHANTOMDB_USES("pg_rewrite", "pg_class", "0") "on u.refobjid = c.oid" PHANTOMDB_VIEW "where c.relkind <> 'S' and" PHANTOMDB_OWNED},
    {13145, "view_column_usage", "view_* = vn.nspname | v.relname;" PHANTOMDB_TABLE_NAME "column_name = a.attname",
        PHANTOMDB_COLUMN PHANTOMDB_USES("pg_rewrite", "pg_class", "refobjsubid") "on u.refobjid = c.oid and u.attnum = a.attnum" PHANTOMDB_VIEW "where" PHANTOMDB_OWNED},
    {13146, "view_routine_usage", "table_* = vn.nspname | v.relname;" PHANTOMDB_SPECIFIC_NAME,
        PHANTOMDB_ROUTINE PHANTOMDB_USES("pg_rewrite", "pg_proc", "0") "on u.refobjid = p.oid" PHANTOMDB_VIEW},
    {13147, "check_constraint_routine_usage", PHANTOMDB_CONSTRAINT_NAME PHANTOMDB_SPECIFIC_NAME,
        PHANTOMDB_ROUTINE PHANTOMDB_USES("pg_constraint", "pg_proc", "0") "on u.refobjid = p.oid," PHANTOMDB_CONSTRAINT "where k.oid = u.objid"},
    {13148, "routine_table_usage", PHANTOMDB_ROUTINE_NAMES PHANTOMDB_TABLE_NAME, PHANTOMDB_ROUTINE PHANTOMDB_USES("pg_proc", "pg_class", "0")
        "on u.objid = p.oid," PHANTOMDB_RELATION "where c.oid = u.refobjid and c.relkind <> 'S' and" PHANTOMDB_OWNED},
    {13149, "routine_sequence_usage", PHANTOMDB_ROUTINE_NAMES "sequence_* = n.nspname | c.relname", PHANTOMDB_ROUTINE PHANTOMDB_USES("pg_proc", "pg_class", "0")
        "on u.objid = p.oid," PHANTOMDB_RELATION "where c.oid = u.refobjid and c.relkind = 'S' and" PHANTOMDB_OWNED},
    {13150, "routine_column_usage", PHANTOMDB_ROUTINE_NAMES PHANTOMDB_TABLE_NAME "column_name = a.attname", PHANTOMDB_ROUTINE
        PHANTOMDB_USES("pg_proc", "pg_class", "refobjsubid") "on u.objid = p.oid," PHANTOMDB_COLUMN "where c.oid = u.refobjid and a.attnum = u.attnum and" PHANTOMDB_OWNED},
    {13151, "routine_routine_usage", PHANTOMDB_SPECIFIC_NAME "routine_* = n.nspname | concat(q.proname, '_', q.oid)", PHANTOMDB_ROUTINE
        PHANTOMDB_USES("pg_proc", "pg_proc", "0") "on u.objid = p.oid join pg_proc q on q.oid = u.refobjid join pg_namespace n on n.oid = q.pronamespace"},

    // ---- roles and privileges ----
    {13160, "applicable_roles", "grantee = pg_get_userbyid(member); role_name = pg_get_userbyid(roleid); is_grantable" PHANTOMDB_YES_IF("admin_option"), R"(
        (select member, roleid, admin_option from pg_auth_members
         union all select datdba, 'pg_database_owner'::regrole::oid, false from pg_database where datname = current_database()) m where pg_has_role(member, 'usage'))"},
    {13161, "administrable_role_authorizations", "grantee = grantee; role_name = role_name; is_grantable varchar = is_grantable",
        "information_schema.applicable_roles where is_grantable = 'YES'"},
    {13162, "routine_privileges", PHANTOMDB_GRANT(PHANTOMDB_ROUTINE_NAMES, "p.proowner"), PHANTOMDB_ROUTINE PHANTOMDB_GRANTS("p.proacl", "'f'", "p.proowner")},
    {13163, "udt_privileges", PHANTOMDB_GRANT("udt_* = nspname | typname;", "typowner"),
        "(select g.grantor, g.grantee, g.is_grantable, 'TYPE USAGE' as privilege_type, nspname, typname, typowner from pg_type "
        "join pg_namespace n on n.oid = typnamespace and typtype = 'c'" PHANTOMDB_GRANTS("typacl", "'T'", "typowner") ") g"},
    {13164, "usage_privileges", PHANTOMDB_GRANT("object_* = nspname | word; object_type varchar = kind;", "holder"), R"(
        (select typnamespace, typname, 'DOMAIN', typowner, typacl, 'T'::"char" from pg_type where typtype = 'd'
         union all select relnamespace, relname, 'SEQUENCE', relowner, relacl, 's' from pg_class where relkind = 'S' and relacl is not null) o (home, word, kind, holder, acl, letter)
        join pg_namespace n on n.oid = home)" PHANTOMDB_GRANTS("acl", "letter", "holder") "and g.privilege_type = 'USAGE'"},
    {13165, "role_column_grants", PHANTOMDB_ROLE_GRANT("table_* = table_schema | table_name; column_name = column_name;"),
        "information_schema.column_privileges" PHANTOMDB_OF_OWN_ROLES},
    {13166, "role_routine_grants", PHANTOMDB_ROLE_GRANT("specific_* = specific_schema | specific_name; routine_* = routine_schema | routine_name;"),
        "information_schema.routine_privileges" PHANTOMDB_OF_OWN_ROLES},
    {13167, "role_udt_grants", PHANTOMDB_ROLE_GRANT("udt_* = udt_schema | udt_name;"), "information_schema.udt_privileges" PHANTOMDB_OF_OWN_ROLES},
    {13168, "role_usage_grants", PHANTOMDB_ROLE_GRANT("object_* = object_schema | object_name; object_type varchar = object_type;"),
        "information_schema.usage_privileges" PHANTOMDB_OF_OWN_ROLES},
};

}  // namespace phantomdb::sql

#undef PHANTOMDB_YES_IF
#undef PHANTOMDB_RELATION
#undef PHANTOMDB_OWNED
#undef PHANTOMDB_WRITABLE
#undef PHANTOMDB_USABLE
#undef PHANTOMDB_COLUMN
#undef PHANTOMDB_USABLE_COLUMN
#undef PHANTOMDB_UPDATABLE
#undef PHANTOMDB_TABLE_NAME
#undef PHANTOMDB_CONSTRAINT
#undef PHANTOMDB_CONSTRAINT_NAME
#undef PHANTOMDB_ROUTINE
#undef PHANTOMDB_SPECIFIC_NAME
#undef PHANTOMDB_ROUTINE_NAMES
#undef PHANTOMDB_DOMAIN
#undef PHANTOMDB_DOMAIN_NAME
#undef PHANTOMDB_TYPE_OF
#undef PHANTOMDB_COLLATION_OF
#undef PHANTOMDB_DATA_TYPE
#undef PHANTOMDB_LENGTHS
#undef PHANTOMDB_COLLATION
#undef PHANTOMDB_PRECISIONS
#undef PHANTOMDB_NO_SIZES
#undef PHANTOMDB_UDT
#undef PHANTOMDB_GRANTS
#undef PHANTOMDB_GRANT
#undef PHANTOMDB_ROLE_GRANT
#undef PHANTOMDB_OF_OWN_ROLES
#undef PHANTOMDB_USES
#undef PHANTOMDB_VIEW
#undef PHANTOMDB_TYPED_PARTS
#undef PHANTOMDB_ACTION
#undef PHANTOMDB_NOT_NULL_NAME
