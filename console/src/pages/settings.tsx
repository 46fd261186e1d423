import { useEffect, useState } from "preact/hooks";
import { bytes, contains } from "../lib/format";
import { changes, type Loaded, useAction } from "../lib/hooks";
import { login, newSession } from "../lib/login";
import { literal } from "../lib/sql";
import { Badge, Card, Check, Choice, Form, Progress, Search } from "../parts/basics";
import { Buttons, Dialog } from "../parts/dialog";
import { filtered, List } from "../parts/list";

interface Setting {
  name: string;
  shown: string;
  unit: string | null;
  category: string;
  short_desc: string;
  extra_desc: string | null;
  context: string;
  vartype: string;
  source: string;
  sourcefile: string | null;
  boot_val: string | null;
  choices: string[] | null;
  pending_restart: boolean;
}

/** Read in a new session each time: the console's own has settings that nobody configured. */
function useSettings(): Loaded<Setting> {
  const [loaded, setLoaded] = useState<Loaded<Setting>>({});
  useEffect(() => {
    const session = newSession("settings");
    session
      .rows<Setting>(`set phantomdb.read_consistency = 'local';
      select *, case source when 'session' then reset_val else pg_catalog.current_setting(name) end as shown,
             pg_catalog.array_to_json(enumvals) as choices
      from pg_catalog.pg_settings where name <> 'application_name'
      order by short_desc like 'Accepted%', context = 'internal', lower(name)`)
      .then(
        (rows) => setLoaded({ rows }),
        (error) => setLoaded({ error }),
      )
      .finally(() => session.close());
  }, [changes.value]);
  return loaded;
}

function defaultOf({ boot_val: value, unit }: Setting): string {
  if (!unit || !(Number(value) > 0)) return value ?? "";
  const unitBytes = { B: 1, kB: 1024, "8kB": 8192, MB: 1 << 20 }[unit];
  return unitBytes ? bytes(Number(value) * unitBytes).replace(" ", "") : `${value}${unit}`;
}

const isConfigured = ({ source }: Setting) => !["default", "session", "override"].includes(source);

/** In SQL, each name of such a list is a value of its own. */
function valueSql(name: string, value: string): string {
  const names = name === "search_path" && value.match(/(?:"[^"]*")+|[^\s,]+/g);
  return names
    ? names.map((each) => literal(each.startsWith('"') ? each.slice(1, -1).replaceAll('""', '"') : each.toLowerCase())).join(", ")
    : literal(value);
}

function Change({ setting, onClose }: { setting: Setting; onClose(): void }) {
  const { name, context, source } = setting;
  const [value, setValue] = useState(setting.shown);
  const action = useAction();
  const choices = setting.vartype === "bool" ? ["on", "off"] : setting.choices;
  const sql = `alter system set ${name} = ${valueSql(name, value)}`;
  const apply = (statement: string) =>
    action.run(async (session) => {
      await session.result(statement);
      await session.result("select pg_catalog.pg_reload_conf()");
      onClose();
      return context === "postmaster" ? `${name} changes at the next start.` : `${name} was saved.`;
    });
  return (
    <Dialog title={name} onClose={onClose}>
      <Form onSubmit={() => apply(sql)}>
        <p>
          {setting.short_desc} {setting.extra_desc}
        </p>
        {choices ? (
          <Choice label="Value" value={value} onChange={setValue} options={choices.map((each) => [each, each])} />
        ) : (
          <input aria-label="Value" value={value} onInput={(event) => setValue(event.currentTarget.value)} />
        )}
        <pre>{sql}</pre>
        {context === "postmaster" && <p class="note warn">The change takes effect when the server restarts.</p>}
        {source === "command line" && <p class="note warn">The server's command line overrides this setting.</p>}
        <Progress of={action} />
        <Buttons onCancel={onClose}>
          <button type="button" onClick={() => apply(`alter system reset ${name}`)}>
            Reset
          </button>
          <button type="submit" class="primary">
            Save
          </button>
        </Buttons>
      </Form>
    </Dialog>
  );
}

export function Settings() {
  const [search, setSearch] = useState("");
  const [onlyChanged, setOnlyChanged] = useState(false);
  const [edited, setEdited] = useState<Setting>();
  const settings = filtered(
    useSettings(),
    (row) =>
      (!onlyChanged || isConfigured(row) || row.pending_restart) &&
      contains(`${row.name} ${row.short_desc} ${row.category}`, search),
  );
  return (
    <Card
      title="Settings of this node"
      tools={
        <>
          <Check label="Changed only" value={onlyChanged} onChange={setOnlyChanged} />
          <Search label="Filter settings" value={search} onChange={setSearch} />
        </>
      }
    >
      <List
        of={settings}
        id={(row) => row.name}
        empty="No settings match."
        fields={[
          {
            title: "Setting",
            kind: "wide",
            value: (row) => row.name,
            show: (row) => (
              <>
                <code>{row.name}</code>
                <small>
                  {row.short_desc} {row.extra_desc}
                </small>
              </>
            ),
          },
          {
            title: "Value",
            show: (row) => (
              <>
                <code title={row.shown}>{row.shown}</code> {row.pending_restart && <Badge tone="warn">restart pending</Badge>}
              </>
            ),
          },
          { title: "Default", show: (row) => <code class="muted">{row.source === "default" ? row.shown : defaultOf(row)}</code> },
          {
            title: "Source",
            value: (row) => row.source,
            show: (row) => isConfigured(row) && <Badge tone="accent">{row.sourcefile?.split("/").at(-1) || row.source}</Badge>,
          },
          { title: "Changes", value: ({ context }) => ({ postmaster: "at a restart", internal: "never" })[context] ?? "at once" },
          {
            title: "Actions",
            show: (row) =>
              row.context !== "internal" && (
                <button
                  type="button"
                  class="small"
                  disabled={!login.value?.superuser}
                  aria-label={`Change ${row.name}`}
                  onClick={() => setEdited(row)}
                >
                  Change
                </button>
              ),
          },
        ]}
      />
      {edited && <Change setting={edited} onClose={() => setEdited(undefined)} />}
    </Card>
  );
}
