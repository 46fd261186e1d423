import { useRef, useState } from "preact/hooks";
import { type Cell, type Column, ServerError, type Session } from "../../lib/api";
import type { Table } from "../../lib/catalog";
import { plural } from "../../lib/format";
import { useAction } from "../../lib/hooks";
import { go } from "../../lib/route";
import { Form, Progress } from "../../parts/basics";
import { Buttons, Dialog } from "../../parts/dialog";
import { Grid } from "../../parts/grid";
import { choicesIn, type ImportChoice, readOptions, withOption } from "./import-options";

interface Layout {
  table: string;
  create: string;
  summary: string;
  rows: number;
  columns: Column[];
  first_rows: Cell[][];
  notes: string[];
  /** A workbook, an archive or a SQLite database can make several. */
  tables: { table: string; rows: number }[];
}
interface Request {
  file?: File;
  table: string;
  options: string;
}

async function upload(session: Session, { file, table, options }: Request, more: Record<string, string>): Promise<Layout> {
  if (!file) throw new Error("Choose a file.");
  if (file.size > 256 << 20) throw new Error("The console takes files up to 256 MB. Import this one with phantomsql.");
  const query = new URLSearchParams({ file: file.name, table, ...more });
  for (const [name, value] of readOptions(options)) query.append(name, value);
  return JSON.parse(await session.send(`import?${query}`, file));
}

/** Nothing is loaded before the user has seen how the file is read. */
export function Import({ into, onClose }: { into?: Table; onClose(): void }) {
  const [request, setRequest] = useState<Request>({ table: into?.name ?? "", options: "" });
  const [seen, setSeen] = useState<{ request: Request; layout: Layout }>();
  const action = useAction();
  const layout = seen?.request === request ? seen.layout : undefined;
  const schema = into?.schema ?? "";
  const preview = (next: Request) =>
    action.run(async (session) => {
      setRequest(next);
      setSeen({ request: next, layout: await upload(session, next, { schema, preview: "" }) });
      return "";
    });
  const load = () =>
    action.run(async (session) => {
      const { table, tables, rows } = await upload(session, request, { schema });
      const [target] = await session.rows<{ name: string }>(
        "select relnamespace::regnamespace::text || '.' || pg_catalog.quote_ident(relname) as name from pg_catalog.pg_class where oid = $1::text::regclass",
        [table],
      );
      onClose();
      go("tables", tables.length > 1 ? undefined : { table: target?.name ?? table });
      return `${plural(rows, "row")} imported.`;
    });
  const refusal = action.error instanceof ServerError ? action.error.fields : undefined;
  const offered = choicesIn(layout ? layout.notes : [refusal?.hint ?? ""]);
  const asksForChoice = !layout && offered.length > 0;
  // Once a sheet is chosen, the server no longer lists the others.
  const sheets = useRef<{ file?: File; choices: ImportChoice[] }>({ choices: [] });
  const offeredSheets = offered.filter(({ name }) => name === "sheet");
  if (layout && sheets.current.file !== request.file) sheets.current = { file: request.file, choices: offeredSheets };
  const choices = layout && offeredSheets.length === 0 ? [...sheets.current.choices, ...offered] : offered;
  const choiceButtons = choices.length > 0 && (
    <div class="row choices">
      {choices.map(({ text, name, value }) => (
        <button
          key={text}
          type="button"
          disabled={action.isBusy}
          onClick={() => preview({ ...request, options: withOption(request.options, name, value) })}
        >
          {text}
        </button>
      ))}
    </div>
  );
  function cancel() {
    action.cancel();
    onClose();
  }
  return (
    <Dialog title={into ? `Import into ${into.label}` : "Import a file"} onClose={cancel}>
      <Form onSubmit={() => (layout ? load() : preview(request))}>
        <label>
          File <input type="file" required onChange={(event) => preview({ ...request, file: event.currentTarget.files?.[0] })} />
        </label>
        <p class="muted">CSV, JSON, Excel (xlsx), Parquet or SQLite, also compressed as gz, zst or zip.</p>
        <div class="row">
          {!into && (
            <label class="grow">
              Table{" "}
              <input
                placeholder={
                  layout && layout.tables.length > 1 ? "one table for each part" : (layout?.table ?? "named after the file")
                }
                value={request.table}
                onInput={(event) => setRequest({ ...request, table: event.currentTarget.value })}
              />
            </label>
          )}
          <label class="grow">
            Options{" "}
            <input
              placeholder="none, or such as dates=dmy skip=2"
              value={request.options}
              onInput={(event) => setRequest({ ...request, options: event.currentTarget.value })}
            />
          </label>
        </div>
        {layout && (
          <>
            <p>
              <strong>{layout.summary}</strong>
            </p>
            {layout.notes.length > 0 && (
              <div class="note warn">
                {layout.notes.map((note) => (
                  <p key={note}>{note}</p>
                ))}
              </div>
            )}
            {choiceButtons}
            {layout.tables.length > 1 && (
              <p>{layout.tables.map(({ table, rows }) => `${table}: ${plural(rows, "row")}`).join(", ")}</p>
            )}
            <div class="card">
              <Grid label="First rows" columns={layout.columns} rows={layout.first_rows} />
            </div>
            {layout.create ? (
              <pre>{layout.create}</pre>
            ) : (
              <p class="note">The table {layout.table} exists. The rows are added to it.</p>
            )}
          </>
        )}
        {asksForChoice ? (
          <>
            <p class="note warn" role="status">
              <strong>{refusal?.message}.</strong> Choose what to import:
            </p>
            {choiceButtons}
          </>
        ) : (
          <Progress of={action} />
        )}
        <Buttons onCancel={cancel}>
          <button type="submit" class="primary" disabled={action.isBusy}>
            {layout ? `Import ${plural(layout.rows, "row")}` : "Preview"}
          </button>
        </Buttons>
      </Form>
    </Dialog>
  );
}
