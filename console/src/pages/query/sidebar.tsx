import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { shortType, type Table, useColumns, useTables } from "../../lib/catalog";
import { contains } from "../../lib/format";
import { openInEditor, pastStatements, savedStatements } from "../../lib/notebook";
import { Empty, Pending, Search, Tabs } from "../../parts/basics";
import { Items } from "../../parts/items";
import { editor } from "./editor";

function insert(text: string) {
  editor.dispatch(editor.state.replaceSelection(text));
  editor.focus();
}

function Columns({ table }: { table: Table }) {
  const { rows = [] } = useColumns(table);
  return (
    <div class="nested">
      {rows.map(({ name, sql, type, is_key }) => (
        <button key={name} type="button" class="item" tabIndex={-1} onClick={() => insert(sql)}>
          <span>{name}</span>{" "}
          <small>
            {is_key && "key · "}
            {shortType(type)}
          </small>
        </button>
      ))}
      <button type="button" class="item" tabIndex={-1} onClick={() => openInEditor(`select * from ${table.sql} limit 100`)}>
        <code class="muted">select * …</code>
      </button>
    </div>
  );
}

function Branch({ table, isFirst }: { table: Table; isFirst: boolean }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button
        type="button"
        class="item"
        tabIndex={isFirst ? 0 : -1}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
        onKeyDown={({ key }) => setOpen({ ArrowRight: true, ArrowLeft: false }[key] ?? isOpen)}
      >
        <span>{table.label}</span> {table.kind !== "r" && <small>view</small>}
      </button>
      {isOpen && <Columns table={table} />}
    </>
  );
}

export function Sidebar() {
  const [tab, setTab] = useState("Tables");
  const [search, setSearch] = useState("");
  const tables = useTables();
  const forget = (name: string) => savedStatements.set(savedStatements.get().filter((each) => each.name !== name));
  const lists: Record<string, () => VNode[] | undefined> = {
    Tables: () =>
      tables.rows
        ?.filter(({ label }) => contains(label, search))
        .map((table, i) => <Branch key={table.oid} table={table} isFirst={i === 0} />),
    History: () =>
      pastStatements
        .get()
        .filter((sql) => contains(sql, search))
        .map((sql, i) => (
          <button key={sql} type="button" class="item" tabIndex={i ? -1 : 0} title={sql} onClick={() => openInEditor(sql)}>
            <code class="sql">{sql}</code>
          </button>
        )),
    Saved: () =>
      savedStatements
        .get()
        .filter(({ name, sql }) => contains(name + sql, search))
        .map(({ name, sql }) => (
          <div key={name} class="row end">
            <button type="button" class="item" title={sql} onClick={() => openInEditor(sql)}>
              <span>{name}</span>
            </button>
            <button type="button" class="small" aria-label={`Delete ${name}`} onClick={() => forget(name)}>
              ×
            </button>
          </div>
        )),
  };
  const items = lists[tab]?.();
  return (
    <div class="card fill side">
      <Tabs names={["Tables", "History", "Saved"]} current={tab} onChange={setTab}>
        <Search label="Filter" value={search} onChange={setSearch} />
        {!items ? (
          <Pending of={tables} />
        ) : items.length === 0 ? (
          <Empty>Nothing here.</Empty>
        ) : (
          <Items label={tab}>{items}</Items>
        )}
        {tab === "History" && !!items?.length && (
          <button type="button" onClick={() => pastStatements.set([])}>
            Clear the history
          </button>
        )}
      </Tabs>
    </div>
  );
}
