import { useRef, useState } from "preact/hooks";
import type { Cell, Column, Result } from "../../lib/api";
import { copy, exportRows, type Format, formats, toClipboardText } from "../../lib/export";
import { count, plural } from "../../lib/format";
import { editorSession } from "../../lib/login";
import { firstTableOf } from "../../lib/sql";
import { ExportAll } from "../../parts/export";
import { type Source, streamAgain } from "./runner";

/** Shows the buttons that save a result. If rows were omitted, they offer to run `source` again for all of them. */
export function Exports({ result: { columns = [], rows, truncated, tag }, source }: { result: Result; source?: Source }) {
  const [asked, setAsked] = useState<Format>();
  // A second FETCH would return the next rows of its cursor.
  const repeatable = tag.startsWith("FETCH") ? undefined : source;
  const name = (repeatable && firstTableOf(repeatable.sql)) ?? "rows";
  const expected = useRef<number>(undefined);
  function ask(format: Format) {
    expected.current = Number(tag.split(" ").at(-1)) || undefined;
    setAsked(format);
  }
  /** The rest of a script, or another session, may have changed the rows. The user is told once. */
  async function readAgain(statement: Source, onRows: (columns: Column[], rows: Cell[][]) => void) {
    let found = 0;
    await streamAgain(statement, (names, batch) => {
      found += batch.length;
      onRows(names, batch);
    });
    const before = expected.current ?? found;
    expected.current = undefined;
    if (found !== before)
      throw new Error(
        `Nothing was saved: the statement now returns ${plural(found, "row")} instead of ${count(before)}. Export again to save the current rows.`,
      );
  }
  function saveFetched(format: Format) {
    exportRows(truncated ? `${name.slice(0, 40)}_first_${rows.length}` : name, format, columns, rows);
    setAsked(undefined);
  }
  return (
    <div class="row">
      {formats.map((format) => (
        <button
          key={format.name}
          type="button"
          class="small"
          title={format.purpose}
          onClick={() => (truncated && repeatable ? ask : saveFetched)(format)}
        >
          {format.name}
        </button>
      ))}
      <button type="button" class="small" onClick={() => copy(toClipboardText(columns, rows))}>
        Copy
      </button>
      {asked && source && (
        <ExportAll
          title="Export all rows?"
          name={name}
          format={asked}
          verb="Export all rows"
          read={(onRows) => readAgain(source, onRows)}
          onStop={() => editorSession.cancel()}
          onClose={() => setAsked(undefined)}
        >
          <p>
            Only the first {count(rows.length)} rows were fetched. To export all of them, this statement runs again in a read-only
            transaction, and returns the rows in its own order.
          </p>
          <pre>{source.sql}</pre>
          <p>
            <button type="button" onClick={() => saveFetched(asked)}>
              Export only the first {count(rows.length)}
            </button>
          </p>
        </ExportAll>
      )}
    </div>
  );
}
