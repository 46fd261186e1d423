/// @file Defines what pg_catalog computes from its own tables, in the notation of system_view.hpp. Private to the library.
#pragma once

#include <phantomdb/catalog/system_view.hpp>

namespace phantomdb::sql {

// clang-format off
inline constexpr system_view catalog_views[] = {
    // ---- columns that are constant, or follow from the rest of their row ----
    {1247, "pg_type", R"(typsubscript regproc = 0; typmodin regproc = 0; typmodout regproc = 0;
        typreceive regproc = coalesce(to_regproc(case typtype when 'd' then 'domain_' else left(typinput::text, -2) end || 'recv')::oid, 0);
        typsend regproc = coalesce(to_regproc(left(typoutput::text, -3) || 'send')::oid, 0);
        typanalyze regproc = 0; typalign char = case typlen when 1 then 'c' when 2 then 's' when 8 then 'd' else 'i' end;
        typstorage char = case when typlen < 0 then 'x' else 'p' end; typdefaultbin text = typdefault)"},
    {1262, "pg_database", "datfrozenxid xid = '0'; datminmxid xid = '0'"},
    {2606, "pg_constraint", "conpfeqop _oid; conppeqop _oid; conffeqop _oid; confdelsetcols _int2; conexclop _oid"},
    {2616, "pg_opclass", "opcowner oid = 10; opcfamily oid = oid; opcintype oid = 0; opckeytype oid = 0"},
    {2618, "pg_rewrite", "ev_qual text = '<>'; ev_action text = phantom_view_tree(ev_class)"},

    // ---- views ----
    {2612, "pg_language", R"(oid oid = id; lanname = word; lanowner oid = 10; lanispl bool = id = 13563; lanpltrusted bool = id in (14, 13563);
        lanplcallfoid oid = 0; laninline oid = 0; lanvalidator oid = 0; lanacl _text)",
        "(values (12, 'internal'), (13, 'c'), (14, 'sql'), (13563, 'plpgsql') union all "
        "select * from (values (9011, 'onnx'), (9012, 'trees')) m "
        "where exists (select from pg_proc where prolang in (9011, 9012))) l (id, word)"},
    {2753, "pg_opfamily", "oid oid = oid; opfmethod oid = opcmethod; opfname = opcname; opfnamespace oid = opcnamespace; opfowner oid = opcowner", "pg_opclass"},
    // pg_dump writes the privileges of system objects where they differ from these.
    {3394, "pg_init_privs", "objoid oid = id; classoid oid = class; objsubid int4 = 0; privtype char = 'i'; initprivs _text = acl", R"(
        (select oid, 1259, relacl from pg_class union all select oid, 2615, nspacl from pg_namespace where nspname <> 'public') o (id, class, acl)
        where id < 16384 and acl is not null)"},
    {1214, "pg_shdepend", R"(dbid oid = d.oid; classid oid = class; objid oid = id; objsubid int4 = 0; refclassid oid = 1260;
        refobjid oid = r.who; deptype char = case when class = 3256 then 'r' when r.who = holder then 'o' else 'a' end)", R"(
        (select 1259, oid, relowner, relacl from pg_class where relkind in ('r', 'p', 'v', 'S')
         union all select 2615, oid, nspowner, nspacl from pg_namespace
         union all select 1247, oid, typowner, typacl from pg_type where typtype in ('d', 'e')
             or typrelid in (select oid from pg_class where relkind = 'c')
         union all select 1255, oid, proowner, proacl from pg_proc
         union all select distinct 3256, oid, unnest(polroles), null::text[] from pg_policy) o (class, id, holder, acl)
        cross join lateral (select holder union select grantee from aclexplode(acl)) r (who)
        join pg_database d on d.datname = current_database() where id >= 16384 and r.who >= 16384)"},
    {3429, "pg_statistic_ext_data", R"(stxoid oid = e.oid; stxdinherit bool = s.inherited; stxdndistinct text = s.n_distinct;
        stxddependencies text = s.dependencies; stxdmcv text = s.most_common_vals; stxdexpr _text)",
        R"(pg_statistic_ext e join pg_namespace n on n.oid = e.stxnamespace
        join pg_stats_ext s on s.statistics_schemaname = n.nspname and s.statistics_name = e.stxname)"},
    {12008, "pg_views", "schemaname = nspname; viewname = relname; viewowner = pg_get_userbyid(relowner); definition text = pg_get_viewdef(c.oid)",
        "pg_class c join pg_namespace n on n.oid = relnamespace where relkind = 'v' and c.oid >= 16384"},
    {12302, "pg_policies", R"(schemaname = nspname; tablename = relname; policyname = polname;
        permissive text = case when polpermissive then 'PERMISSIVE' else 'RESTRICTIVE' end;
        roles _name = case when polroles[1] = 0 then array['public'::name] else array(select rolname from pg_roles r where r.oid = any (polroles) order by 1) end;
        cmd text = case polcmd when 'r' then 'SELECT' when 'a' then 'INSERT' when 'w' then 'UPDATE' when 'd' then 'DELETE' else 'ALL' end;
        qual text = pg_get_expr(polqual, polrelid); with_check text = pg_get_expr(polwithcheck, polrelid))",
        "pg_policy join pg_class c on c.oid = polrelid join pg_namespace n on n.oid = relnamespace"},
    {12210, "pg_shadow", R"(usename = u.usename; usesysid oid = u.usesysid; usecreatedb bool = u.usecreatedb; usesuper bool = u.usesuper;
        userepl bool = u.userepl; usebypassrls bool = u.usebypassrls; passwd text = a.rolpassword; valuntil timestamptz = u.valuntil;
        useconfig _text = u.useconfig)", "pg_user u join pg_authid a on a.oid = u.usesysid"},
    {12211, "pg_group", "groname = rolname; grosysid oid = r.oid; grolist _oid = array(select member from pg_auth_members where roleid = r.oid)",
        "pg_roles r where not rolcanlogin"},
    {12212, "pg_available_extension_versions", R"(name = e.name; version text = default_version; installed bool = installed_version is not null;
        superuser bool = true; trusted bool = true; relocatable bool = e.name <> 'plpgsql';
        schema = case when e.name = 'plpgsql' then 'pg_catalog' end; requires _name; comment text = e.comment)", "pg_available_extensions e"},
    {12307, "pg_stat_replication", R"(pid int4; usesysid oid; usename; application_name text = concat('node ', c.node); client_addr inet; client_hostname text;
        client_port int4; backend_start timestamptz; backend_xmin xid; state text = 'streaming'; sent_lsn pg_lsn; write_lsn pg_lsn; flush_lsn pg_lsn;
        replay_lsn pg_lsn; write_lag interval; flush_lag interval; replay_lag interval; sync_priority int4;
        sync_state text = case c.role when 'learner' then 'async' else 'quorum' end; reply_time timestamptz)",
        "phantom.cluster c where c.reachable and not c.self and c.position is not null"},
    {12213, "pg_stat_archiver", R"(archived_count int8 = a.copies; last_archived_wal text = a.file; last_archived_time timestamptz = a.copied;
        failed_count int8 = a.failures; last_failed_wal text; last_failed_time timestamptz = a.failed; stats_reset timestamptz = w.stats_reset)",
        "phantom.archive a, pg_stat_wal w"},
    {12244, "pg_stat_gssapi", "pid int4 = a.pid; gss_authenticated bool = false; principal text; encrypted bool = false",
        "pg_stat_activity a where a.client_port is not null"},
    {12214, "pg_stat_database_conflicts", R"(datid oid = d.oid; datname = d.datname; confl_tablespace int8 = 0; confl_lock int8 = 0;
        confl_snapshot int8 = 0; confl_bufferpin int8 = 0; confl_deadlock int8 = 0)", "pg_database d"},
};
// clang-format on

}  // namespace phantomdb::sql
