/// @file Defines the functions that convert between an object's address in the catalog and its names, in the notation of
/// inline_functions.hpp. Private to the library.
#pragma once

#include <phantomdb/sql/bind/inline_functions.hpp>

namespace phantomdb::sql {

// clang-format off
inline constexpr inline_function object_functions[] = {
    {"pg_describe_object", {"oid", "oid", "int4"}, "text", R"(case arg1::regclass::text
        when 'pg_class' then coalesce((select concat('column ', attname, ' of ') from pg_attribute where attrelid = arg2 and attnum = arg3), '') ||
            (select case relkind when 'r' then 'table ' when 'p' then 'table ' when 'I' then 'index ' when 'm' then 'materialized view '
                when 'v' then 'view ' when 'i' then 'index ' when 'S' then 'sequence '
                else 'composite type ' end from pg_class where oid = arg2) || arg2::regclass::text
        when 'pg_type' then 'type ' || nullif(format_type(arg2, null), repeat('?', 3))
        when 'pg_proc' then 'function ' || arg2::regprocedure::text
        when 'pg_operator' then 'operator ' || arg2::regoperator::text
        when 'pg_ts_config' then 'text search configuration ' || arg2::regconfig::text
        when 'pg_ts_dict' then 'text search dictionary ' || arg2::regdictionary::text
        when 'pg_namespace' then (select concat('schema ', nspname) from pg_namespace where oid = arg2)
        when 'pg_authid' then (select concat('role ', rolname) from pg_roles where oid = arg2)
        when 'pg_database' then (select concat('database ', datname) from pg_database where oid = arg2)
        when 'pg_extension' then (select concat('extension ', extname) from pg_extension where oid = arg2)
        when 'pg_collation' then (select 'collation ' || quote_ident(collname) from pg_collation where oid = arg2)
        when 'pg_statistic_ext' then (select 'statistics object ' || quote_ident(stxname) from pg_statistic_ext where oid = arg2)
        when 'pg_constraint' then (select concat('constraint ', conname, ' on table ' || nullif(conrelid, 0)::regclass::text) from pg_constraint where oid = arg2)
        when 'pg_trigger' then (select concat('trigger ', tgname, ' on table ', tgrelid::regclass::text) from pg_trigger where oid = arg2)
        when 'pg_policy' then (select concat('policy ', polname, ' on table ', polrelid::regclass::text) from pg_policy where oid = arg2)
        when 'pg_rewrite' then (select concat('rule ', rulename, ' on view ', ev_class::regclass::text) from pg_rewrite where oid = arg2)
        when 'pg_attrdef' then (select concat('default value for column ', attname, ' of table ', adrelid::regclass::text)
            from pg_attrdef d join pg_attribute on attrelid = adrelid and attnum = adnum where d.oid = arg2) end)"},

    // ---- names that do not depend on the search path ----
    {"_pg_schema_name", {"oid"}, "text", "(select case oid when pg_my_temp_schema() then 'pg_temp' else nspname::text end from pg_namespace where oid = arg1)"},
    {"_pg_dotted", {"_text"}, "text", "(select string_agg(quote_ident(part), '.' order by n) from unnest(arg1) with ordinality u (part, n))"},
    {"_pg_relation_names", {"oid"}, "_text", "(select array[_pg_schema_name(relnamespace), relname::text] from pg_class where oid = arg1)"},
    {"_pg_qualified_type", {"oid"}, "text", R"((select case when e.typnamespace = 11 and (format_type(e.oid, null) <> quote_ident(e.typname))
        and format_type(e.oid, null) !~ '[.]' then format_type(e.oid, null) else quote_ident(_pg_schema_name(e.typnamespace)) || '.' || quote_ident(e.typname) end
        || case when e.oid = t.oid then '' else '[]' end
        from pg_type t join pg_type e on e.oid = case when t.typinput = 'array_in'::regproc then t.typelem else t.oid end where t.oid = arg1))"},
    {"_pg_qualified_types", {"_oid"}, "_text", "array(select _pg_qualified_type(id) from unnest(arg1) with ordinality u (id, n) where id <> 0 order by n)"},

    // ---- An identity is an array of the type, the schema, the name, the full text, the list of names and that of arguments. ----
    {"_pg_global_object", {"text", "text"}, "_text", "array[arg1, null, quote_ident(arg2), quote_ident(arg2), array[arg2]::text]"},
    {"_pg_schema_object", {"text", "oid", "text"}, "_text", R"(array[arg1, arg2::regnamespace::text, quote_ident(arg3),
        quote_ident(_pg_schema_name(arg2)) || '.' || quote_ident(arg3), array[_pg_schema_name(arg2), arg3]::text])"},
    {"_pg_table_part", {"text", "oid", "text", "oid"}, "_text", R"((select array[arg1, arg4::regnamespace::text, null,
        quote_ident(arg3) || ' on ' || _pg_dotted(parts), (parts || arg3)::text] from _pg_relation_names(arg2) parts))"},
    {"_pg_relation_kind", {"char"}, "text", R"(case arg1 when 'r' then 'table' when 'p' then 'table' when 'v' then 'view' when 'm' then 'materialized view'
        when 'S' then 'sequence' when 'c' then 'composite type' else 'index' end)"},
    {"_pg_object_identity", {"oid", "oid", "int4"}, "_text", R"sql(case (select relname from pg_class where oid = arg1)
        when 'pg_class' then (select case when arg3 = 0 then _pg_schema_object(_pg_relation_kind(relkind), relnamespace, relname) else
            (select array[_pg_relation_kind(relkind) || ' column', relnamespace::regnamespace::text, quote_ident(relname),
                _pg_dotted(parts || attname::text), (parts || attname::text)::text]
            from pg_attribute, _pg_relation_names(arg2) parts where attrelid = arg2 and attnum = arg3) end from pg_class where oid = arg2)
        when 'pg_type' then (select array['type', typnamespace::regnamespace::text, quote_ident(typname), full_name, array[full_name]::text]
            from pg_type, _pg_qualified_type(arg2) full_name where oid = arg2)
        when 'pg_proc' then (select array[case prokind when 'a' then 'aggregate' when 'p' then 'procedure' else 'function' end, head[2], null,
            head[4] || '(' || array_to_string(inputs, ',') || ')', head[5], inputs::text] from (select prokind,
            _pg_schema_object('', pronamespace, proname) as head, _pg_qualified_types(proargtypes) as inputs from pg_proc where oid = arg2) p)
        when 'pg_operator' then (select array['operator', head[2], null, concat(head[2], '.', oprname, '(', case oprleft when 0 then 'NONE,' end,
            array_to_string(inputs, ','), ')'), head[5], inputs::text] from (select oprname, oprleft, _pg_schema_object('', oprnamespace, oprname) as head,
            _pg_qualified_types(array[oprleft, oprright]) as inputs from pg_operator where oid = arg2) o)
        when 'pg_cast' then (select array['cast', null, null, '(' || array_to_string(ends, ' AS ') || ')', ends[1:1]::text, ends[2:2]::text]
            from (select _pg_qualified_types(array[castsource, casttarget]) as ends from pg_cast where oid = arg2) c)
        when 'pg_constraint' then (select case when conrelid <> 0 then _pg_table_part('table constraint', conrelid, conname, connamespace) else
            (select array['domain constraint', connamespace::regnamespace::text, null, quote_ident(conname) || ' on ' || full_name,
                array[full_name]::text, array[conname]::text] from _pg_qualified_type(contypid) full_name) end from pg_constraint where oid = arg2)
        when 'pg_attrdef' then (select array['default value', null, null, 'for ' || _pg_dotted(parts), parts::text]
            from (select _pg_relation_names(adrelid) || attname::text as parts
            from pg_attrdef d join pg_attribute on attrelid = adrelid and attnum = adnum where d.oid = arg2) d)
        when 'pg_largeobject' then (select array['large object', null, null, oid::text, array[oid]::text] from pg_largeobject_metadata where oid = arg2)
        when 'pg_trigger' then (select _pg_table_part('trigger', tgrelid, tgname, null) from pg_trigger where oid = arg2)
        when 'pg_policy' then (select _pg_table_part('policy', polrelid, polname, null) from pg_policy where oid = arg2)
        when 'pg_rewrite' then (select _pg_table_part('rule', ev_class, rulename, null) from pg_rewrite where oid = arg2)
        when 'pg_collation' then (select _pg_schema_object('collation', collnamespace, collname) from pg_collation where oid = arg2)
        when 'pg_statistic_ext' then (select _pg_schema_object('statistics object', stxnamespace, stxname) from pg_statistic_ext where oid = arg2)
        when 'pg_ts_config' then (select _pg_schema_object('text search configuration', cfgnamespace, cfgname) from pg_ts_config where oid = arg2)
        when 'pg_ts_dict' then (select _pg_schema_object('text search dictionary', dictnamespace, dictname) from pg_ts_dict where oid = arg2)
        when 'pg_ts_parser' then (select _pg_schema_object('text search parser', prsnamespace, prsname) from pg_ts_parser where oid = arg2)
        when 'pg_ts_template' then (select _pg_schema_object('text search template', tmplnamespace, tmplname) from pg_ts_template where oid = arg2)
        when 'pg_namespace' then (select _pg_global_object('schema', nspname) from pg_namespace where oid = arg2)
        when 'pg_authid' then (select _pg_global_object('role', rolname) from pg_roles where oid = arg2)
        when 'pg_database' then (select _pg_global_object('database', datname) from pg_database where oid = arg2)
        when 'pg_extension' then (select _pg_global_object('extension', extname) from pg_extension where oid = arg2)
        when 'pg_language' then (select _pg_global_object('language', lanname) from pg_language where oid = arg2)
        when 'pg_tablespace' then (select _pg_global_object('tablespace', spcname) from pg_tablespace where oid = arg2)
        when 'pg_am' then (select _pg_global_object('access method', amname) from pg_am where oid = arg2)
        when 'pg_publication' then (select _pg_global_object('publication', pubname) from pg_publication where oid = arg2)
        else phantom_raise('0A000', 'identifying an object of ' || arg1::regclass::text || ' is not supported')::text[] end)sql"},
    // This is the type of an object that does not exist.
    {"_pg_object_class", {"oid"}, "text", R"((select case relname when 'pg_class' then 'relation' when 'pg_proc' then 'routine' when 'pg_attrdef' then 'default value'
        when 'pg_largeobject' then 'large object' when 'pg_rewrite' then 'rule' when 'pg_statistic_ext' then 'statistics object' when 'pg_namespace' then 'schema'
        when 'pg_authid' then 'role' when 'pg_am' then 'access method' when 'pg_ts_config' then 'text search configuration'
        when 'pg_ts_dict' then 'text search dictionary' else replace(substr(relname, 4), 'ts_', 'text search ') end from pg_class where oid = arg1))"},
    {"pg_identify_object", {"oid", "oid", "int4"}, "record", R"(coalesce(o[1], _pg_object_class(arg1)) as type, o[2] as schema, o[3] as name, o[4] as identity
        from _pg_object_identity(arg1, arg2, arg3) o)"},
    {"pg_identify_object_as_address", {"oid", "oid", "int4"}, "record", R"(coalesce(o[1], _pg_object_class(arg1)) as type, o[5]::text[] as object_names,
        case when o is not null then coalesce(o[6], '{}')::text[] end as object_args from _pg_object_identity(arg1, arg2, arg3) o)"},

    // ---- An address is an array of the catalog's ID, the object's ID and perhaps a column number. ----
    {"_pg_parent_relation", {"_text"}, "oid", "_pg_dotted(trim_array(arg1, 1))::regclass"},
    {"_pg_object_address", {"text", "_text", "_text", "text"}, "_oid", R"sql(case
        when arg1 in ('table', 'index', 'view', 'materialized view', 'sequence') then (select array[1259, case _pg_relation_kind(relkind) when arg1 then oid
            else phantom_raise('42809', concat('"', relname, '" is not ', case arg1 when 'index' then 'an ' else 'a ' end, arg1))::oid end]
            from pg_class where oid = _pg_dotted(arg2)::regclass)
        when arg1 = 'table column' then coalesce((select array[1259, attrelid, attnum] from pg_attribute where attrelid = _pg_parent_relation(arg2) and attname = arg4),
            phantom_raise('42703', concat('column "', arg4, '" of relation "', array_to_string(trim_array(arg2, 1), '.'), '" does not exist'))::oid[])
        when arg1 in ('function', 'procedure', 'aggregate') then (select array[1255, case when (prokind = 'p') = (arg1 = 'procedure')
            and (prokind = 'a' or arg1 <> 'aggregate') then oid else phantom_raise('42809', concat(oid::regprocedure, ' is not a ', arg1))::oid end]
            from pg_proc where oid = (_pg_dotted(arg2) || '(' || array_to_string(arg3, ',') || ')')::regprocedure)
        when arg1 in ('type', 'cast', 'domain constraint', 'large object') and cardinality(arg2) <> 1
            then phantom_raise('22023', 'name list length must be exactly 1')::oid[]
        else case arg1
        when 'type' then array[1247, arg4::regtype::oid]
        when 'schema' then array[2615, _pg_dotted(arg2)::regnamespace::oid]
        when 'role' then array[1260, _pg_dotted(arg2)::regrole::oid]
        when 'text search configuration' then array[3602, _pg_dotted(arg2)::regconfig::oid]
        when 'text search dictionary' then array[3600, _pg_dotted(arg2)::regdictionary::oid]
        when 'cast' then (select array[2605, oid] from pg_cast where castsource = arg4::regtype and casttarget = arg3[1]::regtype)
        when 'table constraint' then (select array[2606, oid] from pg_constraint where conrelid = _pg_parent_relation(arg2) and conname = arg4)
        when 'domain constraint' then (select array[2606, oid] from pg_constraint where contypid = arg4::regtype and conname = arg3[1])
        when 'default value' then (select array[2604, d.oid] from pg_attrdef d join pg_attribute on attrelid = adrelid and attnum = adnum
            where adrelid = _pg_parent_relation(arg2) and attname = arg4)
        when 'trigger' then (select array[2620, oid] from pg_trigger where tgrelid = _pg_parent_relation(arg2) and tgname = arg4)
        when 'policy' then (select array[3256, oid] from pg_policy where polrelid = _pg_parent_relation(arg2) and polname = arg4)
        when 'rule' then (select array[2618, oid] from pg_rewrite where ev_class = _pg_parent_relation(arg2) and rulename = arg4)
        when 'large object' then (select array[2613, oid] from pg_largeobject_metadata where oid::text = arg4)
        when 'database' then (select array[1262, oid] from pg_database where array[datname::text] = arg2)
        when 'extension' then (select array[3079, oid] from pg_extension where array[extname::text] = arg2)
        when 'language' then (select array[2612, oid] from pg_language where array[lanname::text] = arg2)
        when 'tablespace' then (select array[1213, oid] from pg_tablespace where array[spcname::text] = arg2)
        when 'access method' then (select array[2601, oid] from pg_am where array[amname::text] = arg2)
        when 'publication' then (select array[6104, oid] from pg_publication where array[pubname::text] = arg2)
        else phantom_raise('0A000', 'object type "' || arg1 || '" is not supported')::oid[] end end)sql"},
    {"pg_get_object_address", {"text", "_text", "_text"}, "record", R"(a[1] as classid, a[2] as objid, coalesce(a[3], 0)::int4 as objsubid
        from (select coalesce(_pg_object_address(arg1, arg2, arg3, arg2[cardinality(arg2)]),
            phantom_raise(case arg1 when 'database' then '3D000' else '42704' end, arg1 || ' "' || array_to_string(arg2, '.') || '" does not exist')::oid[]) as a) o)"},
};
// clang-format on

}  // namespace phantomdb::sql
