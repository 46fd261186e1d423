import { useState } from "preact/hooks";
import { kindOf, useTables } from "../lib/catalog";
import { contains } from "../lib/format";
import { useRows } from "../lib/hooks";
import { openInEditor, savedStatements } from "../lib/notebook";
import { go } from "../lib/route";
import { isAboutData } from "../pages/slow";
import { Empty } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { pages } from "./pages";

/** Ctrl-K: pages, tables and statements by a part of their name. */
export function Finder({ onClose }: { onClose(): void }) {
  const [search, setSearch] = useState("");
  const [place, setPlace] = useState(0);
  const tables = useTables().rows ?? [];
  const statements =
    useRows<{ id: string; query: string }>(
      `select queryid::text as id, query from phantom.statements where ${isAboutData} order by total_ms desc limit 500`,
    ).rows ?? [];
  const hits = [
    ...pages.map(({ id, title }) => ({ text: title, kind: "page", open: () => go(id) })),
    ...tables.map((table) => ({ text: table.label, kind: kindOf(table), open: () => go("tables", { table: table.sql }) })),
    ...savedStatements.get().map(({ name, sql }) => ({ text: name, kind: "saved", open: () => openInEditor(sql) })),
    ...statements.map(({ id, query }) => ({ text: query, kind: "statement", open: () => go("statements", { id }) })),
  ]
    .filter(({ text }) => contains(text, search))
    .slice(0, pages.length);
  function choose(index: number) {
    onClose();
    hits[index]?.open();
  }
  function onKeyDown(event: KeyboardEvent) {
    if (hits.length === 0 || !["Enter", "ArrowDown", "ArrowUp"].includes(event.key)) return;
    event.preventDefault();
    if (event.key === "Enter") choose(place);
    else setPlace((place + (event.key === "ArrowDown" ? 1 : hits.length - 1)) % hits.length);
  }
  return (
    <Dialog title="Find a page, table or statement" onClose={onClose}>
      <input
        role="combobox"
        aria-label="Name"
        aria-expanded="true"
        aria-controls="hits"
        aria-activedescendant={hits[place] && `hit-${place}`}
        value={search}
        onKeyDown={onKeyDown}
        onInput={(event) => {
          setSearch(event.currentTarget.value);
          setPlace(0);
        }}
      />
      <div role="listbox" id="hits" aria-label="Matches">
        {hits.map(({ text, kind }, i) => (
          <button
            key={i}
            type="button"
            class="item"
            role="option"
            id={`hit-${i}`}
            tabIndex={-1}
            aria-selected={i === place}
            onClick={() => choose(i)}
          >
            <span>{text}</span> <small>{kind}</small>
          </button>
        ))}
      </div>
      {hits.length === 0 && <Empty>No matches.</Empty>}
    </Dialog>
  );
}
