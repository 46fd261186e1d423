import { useState } from "preact/hooks";
import { kindOf, type Table, useColumns, useTables } from "../../lib/catalog";
import { bytes, contains } from "../../lib/format";
import { useRows } from "../../lib/hooks";
import { link, route } from "../../lib/route";
import { Pending, Problem, Search, Tabs } from "../../parts/basics";
import { Items } from "../../parts/items";
import { figure, List } from "../../parts/list";
import { editsOf } from "./edits";
import { Import } from "./import";
import { Rows } from "./rows";
import { Structure, type Use, usageSql } from "./structure";

function OneTable({ table, onImport }: { table: Table; onImport(): void }) {
  const [tab, setTab] = useState("Rows");
  const columns = useColumns(table);
  const View = tab === "Rows" ? Rows : Structure;
  return (
    <div class="card fill">
      <header>
        <h2>
          {table.label} <span class="muted">{kindOf(table)}</span>
        </h2>
        <a href={link("schema", { table: table.sql })}>In the diagram</a>
        {table.kind === "r" && (
          <button type="button" onClick={onImport}>
            Import rows
          </button>
        )}
      </header>
      <Tabs names={["Rows", "Structure"]} current={tab} onChange={setTab}>
        {columns.rows ? <View table={table} columns={columns.rows} /> : <Pending of={columns} />}
      </Tabs>
    </div>
  );
}

function AllTables({ tables }: { tables: Table[] }) {
  const { rows, error } = useRows<Use>(usageSql);
  const uses = new Map(rows?.map((use) => [use.oid, use]));
  const of = (name: keyof Use) => (table: Table) => uses.get(table.oid)?.[name] ?? null;
  return (
    <div class="card fill">
      <Problem error={error} />
      <List
        of={{ rows: tables }}
        empty="No tables. Import a file, or create one in the editor."
        fields={[
          {
            title: "Name",
            kind: "wide",
            value: (row) => row.label,
            show: (row) => <a href={link("tables", { table: row.sql })}>{row.label}</a>,
          },
          { title: "Kind", value: kindOf },
          figure("Estimated rows", of("rows")),
          figure("Size", of("size"), bytes),
          figure("Indexes", of("indexes"), bytes),
          figure("Full scans", of("seq_scan")),
          figure("Index scans", of("idx_scan")),
          figure("Rows written", of("written")),
        ]}
      />
    </div>
  );
}

export function Tables() {
  const tables = useTables();
  const [search, setSearch] = useState("");
  const [importing, setImporting] = useState<{ into?: Table }>();
  if (!tables.rows) return <Pending of={tables} />;
  const chosen = tables.rows.find(({ sql }) => sql === route.value.query.get("table"));
  const shown = tables.rows.filter(({ label }) => contains(label, search));
  return (
    <div class="split">
      <div class="card fill side">
        <Search label="Filter tables" value={search} onChange={setSearch} />
        <Items label="Tables">
          <a class="item" href={link("tables")} aria-current={!chosen}>
            All tables
          </a>
          {shown.map((table) => (
            <a
              key={table.oid}
              class="item"
              tabIndex={-1}
              href={link("tables", { table: table.sql })}
              aria-current={table === chosen}
            >
              <span>{table.label}</span> <small>{table.kind !== "r" ? "view" : editsOf(table).size > 0 && "edited"}</small>
            </a>
          ))}
        </Items>
        <button type="button" onClick={() => setImporting({})}>
          Import a file
        </button>
      </div>
      {chosen ? (
        <OneTable key={chosen.oid} table={chosen} onImport={() => setImporting({ into: chosen })} />
      ) : (
        <AllTables tables={shown} />
      )}
      {importing && <Import into={importing.into} onClose={() => setImporting(undefined)} />}
    </div>
  );
}
