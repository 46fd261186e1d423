import { useState } from "preact/hooks";
import { copy } from "../lib/export";
import { bytes, moment } from "../lib/format";
import { useAction, useRows } from "../lib/hooks";
import { literal } from "../lib/sql";
import { Card, Check, Form, Progress } from "../parts/basics";
import { figure, List, time } from "../parts/list";

interface Backup {
  file: string;
  kind: string;
  bytes: number;
  finished: number;
}

const restoreCommand = (file: string) => `phantomd --restore '${file.replaceAll("'", "'\\''")}' --data NEW_DIRECTORY`;

export function Backups() {
  const backups = useRows<Backup>("select * from phantom.backups order by finished desc");
  const action = useAction();
  const [typed, setTyped] = useState<string>();
  const [isIncremental, setIncremental] = useState(false);
  const last = backups.rows?.[0]?.file;
  const folder = last?.replace(/[^/]*$/, "");
  const file = typed ?? (folder ? `${folder}${moment(Date.now()).replace(/\D/g, "-")}.phantom` : "");
  const backUp = () =>
    action.run(async (session) => {
      const files = isIncremental && last ? [file, last] : [file];
      const [written] = await session.rows<{ size: number }>(
        `select pg_catalog.phantomdb_backup(${files.map(literal).join(", ")}) as size`,
      );
      setTyped(undefined);
      return `The backup was written and verified: ${bytes(written?.size)}.`;
    });
  return (
    <>
      <Card title="New backup">
        <Form class="stack padded" onSubmit={backUp}>
          <p>Writes a snapshot of all databases and roles to one file, without blocking clients. Requires a superuser.</p>
          <div class="row bottom">
            <label class="grow">
              File on the server's machine{" "}
              <input
                required
                placeholder="/backups/monday.phantom"
                value={file}
                onInput={(event) => setTyped(event.currentTarget.value)}
              />
            </label>
            <button type="submit" class="primary" disabled={action.isBusy}>
              Back up now
            </button>
          </div>
          {last && (
            <Check
              label="Incremental: only the changes since the last backup. A restore also needs that backup."
              value={isIncremental}
              onChange={setIncremental}
            />
          )}
        </Form>
        <Progress of={action} />
      </Card>
      <Card title="Backups taken">
        <List<Backup>
          of={backups}
          empty="No backup has been taken yet."
          fields={[
            time("Finished", (row) => row.finished),
            { title: "File", kind: "wide", show: (row) => <code>{row.file}</code> },
            { title: "Kind", value: (row) => row.kind },
            figure("Size", (row) => row.bytes, bytes),
            {
              title: "Restore",
              show: (row) => (
                <button type="button" class="small" onClick={() => copy(restoreCommand(row.file))}>
                  Copy the command
                </button>
              ),
            },
          ]}
        />
      </Card>
    </>
  );
}
