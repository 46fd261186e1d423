import{P as t,g as a,p as o}from"./chunk.BJV7FDBI.js";var i=`pg_catalog.pg_class c join pg_namespace n on n.oid = c.relnamespace and c.relkind in ('r', 'v', 'm')
  and n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'phantom')`;function c(){let e=t(`
  select c.oid, nspname as schema, relname as name, relkind as kind, format('%I.%I', nspname, relname) as sql,
         case nspname when 'public' then '' else nspname || '.' end || relname as label
  from ${i} order by nspname <> 'public', nspname, relname`);return a(()=>({...e,rows:e.rows?.map(n=>({...n,label:o(n.label)}))}),[e])}var m=e=>t(`
  select c.oid, attname as name, quote_ident(attname) as sql, format_type(atttypid, atttypmod) as type, typcategory as category,
         coalesce(attnum = any(k.conkey), false) as is_key, attnotnull as is_required,
         attgenerated <> '' or attidentity = 'a' as is_generated, col_description(c.oid, attnum) as comment,
         case typcategory when 'E' then (select json_agg(enumlabel order by enumsortorder) from pg_enum where enumtypid = t.oid) end as labels,
         case when attidentity <> '' then 'identity' else pg_get_expr(adbin, adrelid) end as initial
  from ${i}
  join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped
  left join pg_type t on t.oid = atttypid
  left join pg_constraint k on k.conrelid = c.oid and k.contype = 'p'
  left join pg_attrdef on adrelid = c.oid and adnum = attnum
  ${e?`where c.oid = ${e.oid}`:""} order by c.oid, attnum`),r=(e,n)=>`(select json_agg(attname order by place)
  from unnest(${n}) with ordinality as key (number, place) join pg_attribute on attrelid = ${e} and attnum = number)`,p=e=>t(`
  select k.oid as id, conrelid as child, confrelid as parent,
         ${r("conrelid","conkey")} as child_columns, ${r("confrelid","confkey")} as parent_columns
  from pg_catalog.pg_constraint k where contype = 'f' and ${e.oid} in (conrelid, confrelid) order by conname`),g=e=>({r:"table",v:"view",m:"materialized view"})[e.kind],u=e=>e.replace(" without time zone","").replace(/(\(\d\))? with time zone/,"tz$1").replace("character varying","varchar").replace("double precision","float8");export{c as a,m as b,p as c,g as d,u as e};
