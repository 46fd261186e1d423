import{x as n}from"./chunk.TCKMZJ27.js";var t=`pg_catalog.pg_class c join pg_namespace n on n.oid = c.relnamespace and c.relkind in ('r', 'v', 'm')
  and n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'phantom')`,i=()=>n(`
  select c.oid, nspname as schema, relname as name, relkind as kind, format('%I.%I', nspname, relname) as sql,
         case nspname when 'public' then '' else nspname || '.' end || relname as label
  from ${t} order by nspname <> 'public', nspname, relname`),o=e=>n(`
  select c.oid, attname as name, quote_ident(attname) as sql, format_type(atttypid, atttypmod) as type, typcategory as category,
         coalesce(attnum = any(k.conkey), false) as is_key, attnotnull as is_required,
         attgenerated <> '' or attidentity = 'a' as is_generated, col_description(c.oid, attnum) as comment,
         case when attidentity <> '' then 'identity' else pg_get_expr(adbin, adrelid) end as initial
  from ${t}
  join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped
  left join pg_type t on t.oid = atttypid
  left join pg_constraint k on k.conrelid = c.oid and k.contype = 'p'
  left join pg_attrdef on adrelid = c.oid and adnum = attnum
  ${e?`where c.oid = ${e.oid}`:""} order by c.oid, attnum`),r=e=>({r:"table",v:"view",m:"materialized view"})[e.kind],s=e=>e.replace(" without time zone","").replace(/(\(\d\))? with time zone/,"tz$1").replace("character varying","varchar").replace("double precision","float8");export{i as a,o as b,r as c,s as d};
