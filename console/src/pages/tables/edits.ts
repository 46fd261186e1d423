// Edits of rows, gathered until they are committed, and the SQL they mean.
import { signal } from "@preact/signals";
import { type Cell, ServerError, type Session } from "../../lib/api";
import type { Table, TableColumn } from "../../lib/catalog";
import { literal } from "../../lib/sql";

export type Values = ReadonlyMap<string, Cell>;

/** `old` is the row as it was read; a new row has none. */
export interface Edit {
  old?: Values;
  changed: Values;
  isDeleted?: boolean;
}

/** By the primary key of the row. */
export type Edits = ReadonlyMap<string, Edit>;

const byTable = signal<Record<number, Edits>>({});

export const editsOf = (table: Table): Edits => byTable.value[table.oid] ?? new Map();
export const hasUnsavedEdits = () => Object.values(byTable.value).some((edits) => edits.size > 0);

export function discardEdits(table: Table) {
  byTable.value = { ...byTable.value, [table.oid]: new Map() };
}

export function setEdit(table: Table, key: string, edit: Edit) {
  const edits = new Map(editsOf(table));
  const changed = new Map([...edit.changed].filter(([name, value]) => edit.old?.get(name) !== value));
  const isVoid = edit.old ? changed.size === 0 && !edit.isDeleted : edit.isDeleted;
  if (isVoid) edits.delete(key);
  else edits.set(key, { ...edit, changed });
  byTable.value = { ...byTable.value, [table.oid]: edits };
}

function stillHas(column: TableColumn, value: Cell): string {
  if (value === null) return `${column.sql} is null`;
  // Some types, json and point among them, have no equality.
  const hasEquality = column.is_key || "BDEINST".includes(column.category);
  return `${column.sql}${hasEquality ? "" : "::text"} = ${literal(value)}`;
}

function statementOf(table: Table, columns: TableColumn[], { old, changed, isDeleted }: Edit): string {
  const written = columns.filter(({ name }) => changed.has(name));
  const newValue = ({ name }: TableColumn) => literal(changed.get(name) ?? null);
  if (!old) {
    if (written.length === 0) return `insert into ${table.sql} default values`;
    return `insert into ${table.sql} (${written.map(({ sql }) => sql).join(", ")})\n  values (${written.map(newValue).join(", ")})`;
  }
  const compared = columns.filter((column) => column.is_key || isDeleted || written.includes(column));
  const condition = compared.map((column) => stillHas(column, old.get(column.name) ?? null)).join(" and ");
  if (isDeleted) return `delete from ${table.sql}\n  where ${condition}`;
  return `update ${table.sql} set ${written.map((column) => `${column.sql} = ${newValue(column)}`).join(", ")}\n  where ${condition}`;
}

export const statementsFor = (table: Table, columns: TableColumn[]) =>
  [...editsOf(table).values()].map((edit) => statementOf(table, columns, edit));

/** All or nothing: each statement has to meet exactly one row. After an error, closing the session rolls back. */
export async function commit(session: Session, statements: string[]) {
  await session.result("begin");
  for (const statement of statements) {
    const { tag } = await session.result(statement);
    if (tag.endsWith(" 1")) continue;
    throw new ServerError({
      message: "Nothing was saved: a row has been changed or deleted since it was read.",
      detail: statement,
      hint: "Discard the changes to see the rows as they are now.",
    });
  }
  await session.result("commit");
}
