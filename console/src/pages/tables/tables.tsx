import { useState } from "preact/hooks";
import { kindOf, type Table, useColumns, useTables } from "../../lib/catalog";
import { bytes, contains } from "../../lib/format";
import { useRows } from "../../lib/hooks";
import { link, route } from "../../lib/route";
import { identifier } from "../../lib/sql";
import { Pending, Problem, Search, Tabs } from "../../parts/basics";
import { Items } from "../../parts/items";
import { figure, List } from "../../parts/list";
import { editsOf } from "./edits";
import { Import } from "./import";
import { Rows } from "./rows";
import { Structure, type Use, usageSql } from "./structure";
import { CreateTable } from "./table-forms";

function OneTable({ table, tables, onImport }: { table: Table; tables: Table[]; onImport(): void }) {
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
        {columns.rows ? <View table={table} tables={tables} columns={columns.rows} /> : <Pending of={columns} />}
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
        empty="No tables. Create one, or import a file."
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

export default function Tables() {
  const tables = useTables();
  const [search, setSearch] = useState("");
  const [importing, setImporting] = useState<{ into?: Table }>();
  const [isCreating, setCreating] = useState(false);
  if (!tables.rows) return <Pending of={tables} />;
  const wanted = route.value.query.get("table");
  const chosen = tables.rows.find(
    ({ sql, schema, name }) => wanted === sql || wanted === `${identifier(schema)}.${identifier(name)}`,
  );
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
        <div class="row toolbar">
          <button type="button" onClick={() => setCreating(true)}>
            New table
          </button>
          <button type="button" onClick={() => setImporting({})}>
            Import a file
          </button>
        </div>
      </div>
      {chosen ? (
        <OneTable
          key={`${chosen.oid} ${route.value.query}`}
          table={chosen}
          tables={tables.rows}
          onImport={() => setImporting({ into: chosen })}
        />
      ) : (
        <AllTables tables={shown} />
      )}
      {isCreating && <CreateTable tables={tables.rows} onClose={() => setCreating(false)} />}
      {importing && <Import into={importing.into} onClose={() => setImporting(undefined)} />}
    </div>
  );
}
