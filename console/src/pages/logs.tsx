import { useState } from "preact/hooks";
import { visible } from "../lib/format";
import { useRows } from "../lib/hooks";
import { Badge, Check, Choice, Search, Tabs, type Tone } from "../parts/basics";
import { List, time } from "../parts/list";

interface Filter {
  search: string;
  kind: string;
  showsLogins: boolean;
  everySeconds?: number;
}

interface LogEvent {
  id: number;
  at: number;
  level: string;
  event: string;
  message: string | null;
  fields: Record<string, string> | null;
}

interface AuditEntry
  extends Record<"action" | "outcome" | "usename" | "datname" | "client" | "statement" | "message", string | null> {
  at: number;
}

const tones: Record<string, Tone> = { error: "bad", failed: "bad", warning: "warn", "rolled back": "warn" };

function ServerLog({ search, kind, showsLogins, everySeconds }: Filter) {
  const events = useRows<LogEvent>(
    `select id, at, level, event, message,
       (select json_object_agg(key, value) from jsonb_each_text(fields - 'event' - 'message')) as fields
     from (select * from phantom.log where level ~ $1 and strpos(lower(concat_ws(' ', event, message, fields)), lower($2)) > 0
           and ($3 or event not in ('session started', 'session ended')) order by id desc limit 500) newest order by id desc`,
    { parameters: [kind, search, showsLogins], everySeconds },
  );
  return (
    <List<LogEvent>
      of={events}
      id={(row) => row.id}
      empty="No events match."
      fields={[
        time("When", (row) => row.at),
        { title: "Level", show: ({ level }) => <Badge tone={tones[level]}>{level}</Badge> },
        { title: "Event", value: (row) => row.event },
        {
          title: "Details",
          kind: "wide",
          show: ({ message, fields }) => (
            <>
              {message && <p>{visible(message)}</p>}
              {Object.entries(fields ?? {}).map(([name, value]) => (
                <code key={name}>
                  <span class="muted">{name}=</span>
                  {visible(value)}{" "}
                </code>
              ))}
            </>
          ),
        },
      ]}
    />
  );
}

function AuditLog({ search, kind, showsLogins, everySeconds }: Filter) {
  const entries = useRows<AuditEntry>(
    `select * from phantom.audit_log where kind ~ $1 and strpos(lower(concat_ws(' ', action, outcome, usename, client, statement)), lower($2)) > 0
     and ($3 or $1 = 'login' or kind <> 'login' or outcome <> 'ok') order by at desc limit 500`,
    { parameters: [kind, search, showsLogins], everySeconds: everySeconds && 10 },
  );
  return (
    <List<AuditEntry>
      of={entries}
      empty="No entries match."
      fields={[
        time("When", (row) => row.at),
        { title: "Action", value: (row) => row.action },
        { title: "Outcome", show: ({ outcome }) => <Badge tone={tones[outcome ?? ""]}>{outcome}</Badge> },
        { title: "User", value: (row) => row.usename },
        { title: "Database", value: (row) => row.datname },
        { title: "Client", value: (row) => row.client },
        {
          title: "Statement",
          kind: "wide",
          show: (row) => (
            <>
              <code>{row.statement}</code>
              <small>{row.message}</small>
            </>
          ),
        },
      ]}
    />
  );
}

export function Logs() {
  const [{ tab, kind }, setView] = useState({ tab: "Server log", kind: "" });
  const [search, setSearch] = useState("");
  const [isLive, setLive] = useState(true);
  const [showsLogins, setShowsLogins] = useState(false);
  const Log = tab === "Server log" ? ServerLog : AuditLog;
  const kinds: [string, string][] =
    Log === ServerLog
      ? [
          ["warning|error", "Warnings and errors"],
          ["error", "Errors"],
        ]
      : [
          ["login", "Logins"],
          ["rights", "Privileges"],
          ["definition", "DDL"],
          ["setting", "Settings"],
        ];
  return (
    <div class="card fill">
      <Tabs
        names={["Server log", "Audit log"]}
        current={tab}
        onChange={(name) => setView({ tab: name, kind: "" })}
        tools={
          <>
            <Check label="Successful logins" value={showsLogins} onChange={setShowsLogins} />
            <Check label="Live" value={isLive} onChange={setLive} />
            <Choice
              label="Kind"
              value={kind}
              onChange={(value) => setView({ tab, kind: value })}
              options={[["", "Everything"], ...kinds]}
            />
            <Search label="Filter the log" value={search} onChange={setSearch} />
          </>
        }
      >
        <Log showsLogins={showsLogins} search={search} kind={kind} everySeconds={isLive ? 3 : undefined} />
      </Tabs>
    </div>
  );
}
