import { useState } from "preact/hooks";
import type { Result } from "../../lib/api";
import { type Table, type TableColumn, useForeignKeys } from "../../lib/catalog";
import { formats } from "../../lib/export";
import { count, plural } from "../../lib/format";
import { changes, useSession } from "../../lib/hooks";
import { openInEditor } from "../../lib/notebook";
import { Empty, Form, LabeledChoice, Pending } from "../../parts/basics";
import { ExportAll } from "../../parts/export";
import { Grid } from "../../parts/grid";
import type { Order } from "../../parts/list";
import { EditCell, NewRow, Review } from "./edit-dialogs";
import { discardEdits, type Edit, editsOf, setEdit } from "./edits";
import { conditionInRoute, linkAlong, type Reference, referencesOf } from "./references";
import { useResult } from "./result";

const pageRows = 200;

function selectSql(table: Table, columns: TableColumn[], filter: string, order?: Order<number>): string {
  const first = columns.filter((_, i) => i === order?.by).map(({ sql }) => (order?.descends ? `${sql} desc` : sql));
  const keys = [...first, ...columns.filter((column) => column.is_key).map(({ sql }) => sql)].join(", ");
  return [
    `select ${columns.map(({ sql }) => sql).join(", ")}`,
    `from ${table.sql}`,
    filter && `where ${filter}`,
    keys && `order by ${keys}`,
  ]
    .filter(Boolean)
    .join("\n");
}

/** New rows, then those that were read, each with its key and with what was done to it. */
function linesOf(table: Table, columns: TableColumn[], result?: Result): [string, Edit][] {
  const edits = editsOf(table);
  const stored = (result?.rows ?? []).slice(0, pageRows).map((row): [string, Edit] => {
    const key = JSON.stringify(row.filter((_, i) => columns[i]?.is_key));
    return [key, edits.get(key) ?? { old: new Map(columns.map(({ name }, i) => [name, row[i] ?? null])), changed: new Map() }];
  });
  return [...[...edits].filter(([, edit]) => !edit.old), ...stored];
}

function ExportTable({ table, sql, onClose }: { table: Table; sql: string; onClose(): void }) {
  const session = useSession("export");
  const [name, setName] = useState("CSV");
  const format = formats.find((each) => each.name === name);
  if (!format) return null;
  return (
    <ExportAll
      title={`Export ${table.label}`}
      name={table.name}
      format={format}
      verb="Export all rows"
      read={(onRows) => session.stream(sql, [], onRows)}
      onStop={() => session.cancel()}
      onClose={onClose}
    >
      <LabeledChoice label="Format" value={name} onChange={setName} options={formats.map((each) => [each.name, each.name])} />
      <p class="muted">{format.purpose}. The file has all committed rows of this query:</p>
      <pre>{sql}</pre>
    </ExportAll>
  );
}

export function Rows({ table, tables, columns }: { table: Table; tables: Table[]; columns: TableColumn[] }) {
  const firstFilter = conditionInRoute(columns);
  const [view, setView] = useState<{ filter: string; order?: Order<number>; offset: number }>({ filter: firstFilter, offset: 0 });
  const [selected, setSelected] = useState(0);
  const [dialog, setDialog] = useState<"new" | "review" | "export" | TableColumn>();
  const { outgoing, incoming } = referencesOf(table, tables, useForeignKeys(table).rows ?? []);
  const { filter, order, offset } = view;
  const sql = selectSql(table, columns, filter, order);
  const { result, error } = useResult(`${sql}\nlimit ${pageRows + 1} offset ${offset}`);
  const lines = linesOf(table, columns, result);
  const cells = lines.map(([, { old, changed }]) => columns.map(({ name }) => (changed.has(name) ? changed : old)?.get(name)));
  const [key = "", edit] = lines[selected] ?? [];
  const isEditable = table.kind === "r" && columns.some((column) => column.is_key);
  const pending = editsOf(table).size;
  const fetched = result?.rows.length ?? 0;
  const close = () => setDialog(undefined);

  function show(change: Partial<typeof view>) {
    setView({ ...view, offset: 0, ...change });
  }
  const linkFrom = (row: number, reference: Reference) =>
    linkAlong(reference, (name) => cells[row]?.[columns.findIndex((column) => column.name === name)]);
  function linkOf(row: number, column: number) {
    const reference = outgoing.find(({ from }) => from.includes(columns[column]?.name ?? ""));
    return reference && linkFrom(row, reference);
  }
  const related = [
    ...outgoing.map((reference) => ({
      href: linkFrom(selected, reference),
      text: `${reference.from.join(", ")} → ${reference.table.label}`,
    })),
    ...incoming.map((reference) => ({
      href: linkFrom(selected, reference),
      text: `← ${reference.table.label} (${reference.to.join(", ")})`,
    })),
  ].filter(({ href }) => href);
  function markOf(row: number, column: number) {
    const line = lines[row]?.[1];
    if (line?.isDeleted) return "deleted";
    return !line?.old || line.changed.has(columns[column]?.name ?? "") ? "changed" : undefined;
  }

  return (
    <>
      <Form
        class="row padded"
        onSubmit={(field) => {
          show({ filter: field("filter").trim() });
          changes.value++;
        }}
      >
        <label class="row grow">
          <code>where</code>
          <input
            class="grow mono"
            name="filter"
            defaultValue={firstFilter}
            autocomplete="off"
            placeholder={`a condition, such as ${columns[0]?.sql} is not null`}
          />
        </label>
        <button type="submit">Show</button>
        {table.kind === "r" && (
          <button type="button" onClick={() => setDialog("new")}>
            Add row
          </button>
        )}
        {isEditable && (
          <button
            type="button"
            disabled={!edit}
            onClick={() => edit && setEdit(table, key, { ...edit, isDeleted: !edit.isDeleted })}
          >
            {edit?.isDeleted ? "Keep row" : "Delete row"}
          </button>
        )}
      </Form>
      {!result?.columns ? (
        <Pending of={{ error }} />
      ) : lines.length === 0 ? (
        <Empty>No rows.</Empty>
      ) : (
        <Grid
          label={`Rows of ${table.label}`}
          columns={result.columns}
          rows={cells}
          order={order}
          markOf={markOf}
          linkOf={linkOf}
          onSelect={setSelected}
          onSort={(by) => show({ order: { by, descends: order?.by === by && !order.descends } })}
          onOpen={isEditable ? (_, column) => setDialog(columns[column]) : undefined}
        />
      )}
      {related.length > 0 && (
        <p class="row toolbar related">
          <span class="muted">Related to row {selected + 1}:</span>
          {related.map(({ href, text }) => (
            <a key={text} href={href}>
              {text}
            </a>
          ))}
        </p>
      )}
      <div class="row toolbar">
        <button type="button" disabled={offset === 0} onClick={() => show({ offset: offset - pageRows })}>
          Previous
        </button>
        <button type="button" disabled={fetched <= pageRows} onClick={() => show({ offset: offset + pageRows })}>
          Next
        </button>
        <span class="grow muted">
          {fetched > 0 && `Rows ${count(offset + 1)} to ${count(offset + Math.min(fetched, pageRows))}. `}
          {isEditable ? "Enter or a double click edits a cell." : "Editing needs a primary key."}
        </span>
        <button type="button" onClick={() => setDialog("export")}>
          Export…
        </button>
        {pending === 0 ? (
          <button type="button" onClick={() => openInEditor(sql)}>
            Open in the editor
          </button>
        ) : (
          <>
            <button type="button" onClick={() => discardEdits(table)}>
              Discard
            </button>
            <button type="button" class="primary" onClick={() => setDialog("review")}>
              Review {plural(pending, "change")}
            </button>
          </>
        )}
      </div>
      {dialog === "new" && (
        <NewRow
          columns={columns}
          references={outgoing}
          onClose={close}
          onAdd={(changed) => setEdit(table, `new ${performance.now()}`, { changed })}
        />
      )}
      {dialog === "export" && <ExportTable table={table} sql={sql} onClose={close} />}
      {dialog === "review" && <Review table={table} columns={columns} onClose={close} />}
      {typeof dialog === "object" && edit && (
        <EditCell
          column={dialog}
          references={outgoing}
          value={cells[selected]?.[columns.indexOf(dialog)]}
          onClose={close}
          onChange={(values) => setEdit(table, key, { ...edit, changed: new Map([...edit.changed, ...values]) })}
        />
      )}
    </>
  );
}
