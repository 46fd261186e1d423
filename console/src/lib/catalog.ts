// Tables and columns of the current database.
import { useRows } from "./hooks";

/** `label` is for people; `sql` is quoted and has the schema. */
export interface Table {
  oid: number;
  schema: string;
  name: string;
  label: string;
  sql: string;
  kind: "r" | "v" | "m";
}
export interface TableColumn {
  oid: number;
  name: string;
  sql: string;
  type: string;
  category: string;
  is_key: boolean;
  is_required: boolean;
  is_generated: boolean;
  initial: string | null;
  comment: string | null;
}

const ofUsers = `pg_catalog.pg_class c join pg_namespace n on n.oid = c.relnamespace and c.relkind in ('r', 'v', 'm')
  and n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'phantom')`;

export const useTables = () =>
  useRows<Table>(`
  select c.oid, nspname as schema, relname as name, relkind as kind, format('%I.%I', nspname, relname) as sql,
         case nspname when 'public' then '' else nspname || '.' end || relname as label
  from ${ofUsers} order by nspname <> 'public', nspname, relname`);

/** Of one table, or of all. */
export const useColumns = (table?: Table) =>
  useRows<TableColumn>(`
  select c.oid, attname as name, quote_ident(attname) as sql, format_type(atttypid, atttypmod) as type, typcategory as category,
         coalesce(attnum = any(k.conkey), false) as is_key, attnotnull as is_required,
         attgenerated <> '' or attidentity = 'a' as is_generated, col_description(c.oid, attnum) as comment,
         case when attidentity <> '' then 'identity' else pg_get_expr(adbin, adrelid) end as initial
  from ${ofUsers}
  join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped
  left join pg_type t on t.oid = atttypid
  left join pg_constraint k on k.conrelid = c.oid and k.contype = 'p'
  left join pg_attrdef on adrelid = c.oid and adnum = attnum
  ${table ? `where c.oid = ${table.oid}` : ""} order by c.oid, attnum`);

export const kindOf = (table: Table) => ({ r: "table", v: "view", m: "materialized view" })[table.kind];

export const shortType = (type: string) =>
  type
    .replace(" without time zone", "")
    .replace(/(\(\d\))? with time zone/, "tz$1")
    .replace("character varying", "varchar")
    .replace("double precision", "float8");
