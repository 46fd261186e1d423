// Tables and columns of the current database.
import { useMemo } from "preact/hooks";
import { visible } from "./format";
import { type Loaded, useRows } from "./hooks";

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
  /** The labels of an enum. */
  labels: string[] | null;
  is_key: boolean;
  is_required: boolean;
  is_generated: boolean;
  initial: string | null;
  comment: string | null;
}

const ofUsers = `pg_catalog.pg_class c join pg_namespace n on n.oid = c.relnamespace and c.relkind in ('r', 'v', 'm')
  and n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'phantom')`;

export function useTables(): Loaded<Table> {
  const loaded = useRows<Table>(`
  select c.oid, nspname as schema, relname as name, relkind as kind, format('%I.%I', nspname, relname) as sql,
         case nspname when 'public' then '' else nspname || '.' end || relname as label
  from ${ofUsers} order by nspname <> 'public', nspname, relname`);
  return useMemo(() => ({ ...loaded, rows: loaded.rows?.map((table) => ({ ...table, label: visible(table.label) })) }), [loaded]);
}

/** Of one table, or of all. */
export const useColumns = (table?: Table) =>
  useRows<TableColumn>(`
  select c.oid, attname as name, quote_ident(attname) as sql, format_type(atttypid, atttypmod) as type, typcategory as category,
         coalesce(attnum = any(k.conkey), false) as is_key, attnotnull as is_required,
         attgenerated <> '' or attidentity = 'a' as is_generated, col_description(c.oid, attnum) as comment,
         case typcategory when 'E' then (select json_agg(enumlabel order by enumsortorder) from pg_enum where enumtypid = t.oid) end as labels,
         case when attidentity <> '' then 'identity' else pg_get_expr(adbin, adrelid) end as initial
  from ${ofUsers}
  join pg_attribute on attrelid = c.oid and attnum > 0 and not attisdropped
  left join pg_type t on t.oid = atttypid
  left join pg_constraint k on k.conrelid = c.oid and k.contype = 'p'
  left join pg_attrdef on adrelid = c.oid and adnum = attnum
  ${table ? `where c.oid = ${table.oid}` : ""} order by c.oid, attnum`);

/** The names in `child_columns` and `parent_columns` correspond by position. */
export interface ForeignKey {
  id: number;
  child: number;
  parent: number;
  child_columns: string[];
  parent_columns: string[];
}

const keyColumns = (table: string, numbers: string) => `(select json_agg(attname order by place)
  from unnest(${numbers}) with ordinality as key (number, place) join pg_attribute on attrelid = ${table} and attnum = number)`;

/** Returns the foreign keys from and to a table. */
export const useForeignKeys = (table: Table) =>
  useRows<ForeignKey>(`
  select k.oid as id, conrelid as child, confrelid as parent,
         ${keyColumns("conrelid", "conkey")} as child_columns, ${keyColumns("confrelid", "confkey")} as parent_columns
  from pg_catalog.pg_constraint k where contype = 'f' and ${table.oid} in (conrelid, confrelid) order by conname`);

export const kindOf = (table: Table) => ({ r: "table", v: "view", m: "materialized view" })[table.kind];

export const shortType = (type: string) =>
  type
    .replace(" without time zone", "")
    .replace(/(\(\d\))? with time zone/, "tz$1")
    .replace("character varying", "varchar")
    .replace("double precision", "float8");
