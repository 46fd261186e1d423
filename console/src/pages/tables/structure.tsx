import { useState } from "preact/hooks";
import type { Table, TableColumn } from "../../lib/catalog";
import { bytes, count, withoutReordering } from "../../lib/format";
import { useAction, useRows } from "../../lib/hooks";
import { go } from "../../lib/route";
import { Advice } from "../../parts/advice";
import { Badge, Card, Figures, Progress, RowButton } from "../../parts/basics";
import { confirm, confirmAndRun } from "../../parts/dialog";
import { figure, List } from "../../parts/list";
import { editsOf } from "./edits";
import { AddColumn, AddIndex, ChangeColumn, RenameTable } from "./table-forms";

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

export function Structure({ table, tables, columns }: { table: Table; tables: Table[]; columns: TableColumn[] }) {
  const parameters = [table.oid];
  const use = useRows<Use>(`${usageSql} where relid = $1`, { parameters }).rows?.[0];
  const parts = useRows<Definition>(partsSql, { parameters });
  const [owner] =
    useRows<{ name: string; is_own: boolean }>(
      "select pg_get_userbyid(relowner) as name, pg_has_role(relowner, 'usage') as is_own from pg_catalog.pg_class where oid = $1",
      { parameters },
    ).rows ?? [];
  const [dialog, setDialog] = useState<"column" | "index" | "rename" | TableColumn>();
  const action = useAction();
  const hasEdits = editsOf(table).size > 0;
  const canAlter = table.kind === "r" && !!owner?.is_own && !hasEdits;
  const form = { table, onClose: () => setDialog(undefined) };
  const dropColumn = ({ name, sql }: TableColumn) =>
    confirmAndRun(
      action,
      {
        title: `Drop the column ${name}?`,
        text: "Its values are deleted from all rows, along with the indexes and constraints that use it.",
        sql: `alter table ${table.sql} drop column ${sql}`,
        verb: "Drop column",
      },
      `The column ${name} was dropped.`,
    );
  async function dropTable() {
    const sql = `drop table ${table.sql}`;
    if (
      !(await confirm({
        title: `Drop ${table.label}?`,
        text: "The table and all its rows are deleted.",
        sql,
        verb: "Drop table",
      }))
    )
      return;
    await action.run(async (session) => {
      await session.result(sql);
      go("tables");
      return `The table ${table.label} was dropped.`;
    });
  }
  const buttons = {
    "Add a column…": () => setDialog("column"),
    "Add an index…": () => setDialog("index"),
    "Rename…": () => setDialog("rename"),
    "Drop…": dropTable,
  };
  return (
    <div class="stack padded">
      {canAlter && (
        <div class="row">
          {Object.entries(buttons).map(([text, onClick]) => (
            <button key={text} type="button" onClick={onClick}>
              {text}
            </button>
          ))}
        </div>
      )}
      {table.kind === "r" && owner?.is_own === false && (
        <p class="note">Only its owner, {owner.name}, can change this table's structure.</p>
      )}
      {hasEdits && <p class="note">Commit or discard your edits of rows before you change the structure.</p>}
      <Progress of={action} />
      {dialog === "column" && <AddColumn {...form} tables={tables} />}
      {dialog === "index" && <AddIndex {...form} columns={columns} />}
      {dialog === "rename" && <RenameTable {...form} />}
      {typeof dialog === "object" && <ChangeColumn {...form} column={dialog} />}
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
            {
              title: "Actions",
              kind: "number",
              show: (column) =>
                canAlter && (
                  <span class="row end">
                    <RowButton text="Change" of={column.name} onClick={() => setDialog(column)} />
                    <RowButton text="Drop" of={column.name} onClick={() => dropColumn(column)} />
                  </span>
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
            { title: "Definition", kind: "wide", show: (row) => <code>{withoutReordering(row.definition)}</code> },
            figure("Scans", (row) => row.scans),
          ]}
        />
      </Card>
    </div>
  );
}
