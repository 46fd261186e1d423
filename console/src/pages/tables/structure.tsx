import type { Table, TableColumn } from "../../lib/catalog";
import { bytes, count } from "../../lib/format";
import { useRows } from "../../lib/hooks";
import { Advice } from "../../parts/advice";
import { Badge, Card, Figures } from "../../parts/basics";
import { figure, List } from "../../parts/list";

export interface Use {
  oid: number;
  rows: number;
  size: number;
  indexes: number;
  seq_scan: number;
  idx_scan: number | null;
  written: number;
}

export const usageSql = `select relid as oid, n_live_tup as rows, pg_table_size(relid) as size, pg_indexes_size(relid) as indexes,
  seq_scan, idx_scan, n_tup_ins + n_tup_upd + n_tup_del as written from pg_catalog.pg_stat_user_tables`;

interface Definition {
  kind: string;
  name: string;
  definition: string;
  scans: number | null;
}

const partsSql = `select 'index' as kind, indexrelname::text as name, pg_get_indexdef(indexrelid) as definition, idx_scan as scans
  from pg_catalog.pg_stat_user_indexes where relid = $1
  union all select 'constraint', conname, pg_get_constraintdef(oid), null from pg_constraint where conrelid = $1
  union all select 'referred to by', conrelid::regclass::text, pg_get_constraintdef(oid), null from pg_constraint where confrelid = $1
  union all select 'trigger', tgname, pg_get_triggerdef(oid), null from pg_trigger where tgrelid = $1 and not tgisinternal
  union all select 'query', relname, pg_get_viewdef(oid), null from pg_class where oid = $1 and relkind <> 'r'`;

export function Structure({ table, columns }: { table: Table; columns: TableColumn[] }) {
  const parameters = [table.oid];
  const use = useRows<Use>(`${usageSql} where relid = $1`, { parameters }).rows?.[0];
  const parts = useRows<Definition>(partsSql, { parameters });
  return (
    <div class="stack padded">
      {use && (
        <Figures
          of={{
            "Estimated rows": count(use.rows),
            Size: bytes(use.size),
            Indexes: bytes(use.indexes),
            "Full scans": count(use.seq_scan),
            "Index scans": count(use.idx_scan),
            "Rows written": count(use.written),
          }}
        />
      )}
      <Advice keeps={(advice) => advice.schemaname === table.schema && advice.tablename === table.name} />
      <Card title="Columns">
        <List
          of={{ rows: columns }}
          empty="It has no columns."
          fields={[
            {
              title: "Name",
              show: ({ name, is_key }) => (
                <>
                  {name} {is_key && <Badge tone="accent">key</Badge>}
                </>
              ),
            },
            {
              title: "Type",
              show: ({ type, is_required }) => (
                <code>
                  {type}
                  {is_required && " not null"}
                </code>
              ),
            },
            {
              title: "Default, comment",
              kind: "wide",
              show: ({ initial, comment }) => (
                <>
                  <code>{initial}</code>
                  <small>{comment}</small>
                </>
              ),
            },
          ]}
        />
      </Card>
      <Card title="Definitions">
        <List<Definition>
          of={parts}
          empty="It has no keys, indexes or triggers."
          fields={[
            { title: "Kind", value: (row) => row.kind },
            { title: "Name", value: (row) => row.name },
            { title: "Definition", kind: "wide", show: (row) => <code>{row.definition}</code> },
            figure("Scans", (row) => row.scans),
          ]}
        />
      </Card>
    </div>
  );
}
