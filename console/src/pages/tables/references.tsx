// Following foreign keys, and picking their values.
import { useState } from "preact/hooks";
import type { Cell } from "../../lib/api";
import { type ForeignKey, type Table, type TableColumn, useColumns } from "../../lib/catalog";
import { visible } from "../../lib/format";
import { link, route } from "../../lib/route";
import { literal } from "../../lib/sql";
import { Pending, Search } from "../../parts/basics";
import { Buttons, Dialog } from "../../parts/dialog";
import { List } from "../../parts/list";
import type { Values } from "./edits";
import { useResult } from "./result";

/** A foreign key as seen from one of its tables: the columns `from` here equal the columns `to` of `table`. */
export interface Reference {
  table: Table;
  from: string[];
  to: string[];
}

export function referencesOf({ oid }: Table, tables: Table[], keys: ForeignKey[]) {
  const leadingTo = (other: number, from: string[], to: string[]): Reference[] =>
    tables.filter((table) => table.oid === other).map((table) => ({ table, from, to }));
  return {
    outgoing: keys.flatMap((key) => (key.child === oid ? leadingTo(key.parent, key.child_columns, key.parent_columns) : [])),
    incoming: keys.flatMap((key) => (key.parent === oid ? leadingTo(key.child, key.parent_columns, key.child_columns) : [])),
  };
}

/** Returns the address of the rows at the other end, or nothing if a column of the key is NULL. */
export function linkAlong({ table, from, to }: Reference, cellOf: (column: string) => Cell | undefined): string | undefined {
  const values = from.map(cellOf);
  if (values.some((value) => value == null)) return undefined;
  return link("tables", { table: table.sql, ...Object.fromEntries(to.map((name, i) => [`=${name}`, values[i] ?? ""])) });
}

/** Returns the condition for the address that `linkAlong` makes. An address has only column names and values, never SQL. */
export function conditionInRoute(columns: TableColumn[]): string {
  const { query } = route.value;
  const matched = columns.filter(({ name }) => query.has(`=${name}`));
  return matched.map(({ name, sql }) => `${sql} = ${literal(query.get(`=${name}`))}`).join(" and ");
}

const mostCandidates = 50;

interface PickerProps {
  reference: Reference;
  onPick(values: Values): void;
}

function Candidates({ reference: { table, from, to }, columns, onPick }: PickerProps & { columns: TableColumn[] }) {
  const [search, setSearch] = useState("");
  const keys = to.flatMap((name) => columns.filter((column) => column.name === name));
  const textsFirst = columns.toSorted((a, b) => Number(b.category === "S") - Number(a.category === "S"));
  const shown = [...keys, ...textsFirst.filter((column) => !keys.includes(column)).slice(0, 3)];
  const list = (some: TableColumn[]) => some.map(({ sql }) => sql).join(", ");
  const { result, error } = useResult(
    `select ${list(shown)} from ${table.sql} where ${keys.map(({ sql }) => `${sql} is not null`).join(" and ")}
     and pg_catalog.strpos(pg_catalog.lower(pg_catalog.concat_ws(' ', ${list(shown)})), pg_catalog.lower($1)) > 0
     order by ${list(keys)} limit ${mostCandidates}`,
    [search.trim()],
  );
  return (
    <>
      <Search label="Search the rows" value={search} onChange={setSearch} />
      <div class="card candidates">
        <List<Cell[]>
          of={{ rows: result?.rows, error }}
          empty="No rows match."
          fields={[
            ...shown.map(({ name }, i) => ({ title: name, show: (row: Cell[]) => visible(row[i]?.slice(0, 60) ?? "") })),
            {
              title: "Actions",
              kind: "number",
              show: (row) => (
                <button
                  type="button"
                  class="small"
                  aria-label={`Pick ${row.slice(0, keys.length).join(", ")}`}
                  onClick={() => onPick(new Map(from.map((name, i) => [name, row[i] ?? null])))}
                >
                  Pick
                </button>
              ),
            },
          ]}
        />
      </div>
      {result?.rows.length === mostCandidates && <p class="muted">These are the first {mostCandidates}. Search for others.</p>}
    </>
  );
}

/** Lets the user choose a row of the referenced table. `onPick` gets the values of all columns of the foreign key. */
export function Picker({ onClose, ...props }: PickerProps & { onClose(): void }) {
  const columns = useColumns(props.reference.table);
  return (
    <Dialog title={`Pick a row of ${props.reference.table.label}`} onClose={onClose}>
      {columns.rows ? <Candidates {...props} columns={columns.rows} /> : <Pending of={columns} />}
      <Buttons onCancel={onClose} />
    </Dialog>
  );
}
