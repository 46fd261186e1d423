import { useState } from "preact/hooks";
import type { Result } from "../../lib/api";
import { copy, exportRows, type Format, formats, toClipboardText } from "../../lib/export";
import { count } from "../../lib/format";
import { editorSession } from "../../lib/login";
import { firstTableOf } from "../../lib/sql";
import { ExportAll } from "../../parts/export";
import { type Source, streamAgain } from "./runner";

/** Shows the buttons that save a result. If rows were omitted, they offer to run `source` again for all of them. */
export function Exports({ result: { columns = [], rows, truncated }, source }: { result: Result; source?: Source }) {
  const [asked, setAsked] = useState<Format>();
  const name = (source && firstTableOf(source.sql)) ?? "rows";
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
          onClick={() => (truncated && source ? setAsked : saveFetched)(format)}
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
          read={(onRows) => streamAgain(source, onRows)}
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
