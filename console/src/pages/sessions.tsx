import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { age, contains, count } from "../lib/format";
import { groupBy } from "../lib/groups";
import { type Action, useAction, useRows } from "../lib/hooks";
import { isNoNodeQuery, type OnNode, useNodeRows } from "../lib/nodes";
import { Badge, Card, Check, Empty, Pending, Progress, Search } from "../parts/basics";
import { confirm } from "../parts/dialog";
import { figure, filtered, List } from "../parts/list";
import { MissingNodes, NodeChoice, nodeField, ofChosenNode, onNode } from "../parts/nodes";
import { RunningPlan } from "../parts/operators";

interface Activity extends OnNode {
  now: number;
  pid: number;
  usename: string;
  datname: string;
  application_name: string;
  client_addr: string | null;
  state: string | null;
  wait_event_type: string | null;
  query: string | null;
  xact_start: number | null;
  state_change: number | null;
  activity: string | null;
  done: number | null;
  total: number | null;
}

/** A transaction of typed C++ code has no pid, and neither has one that another node runs. */
interface Wait extends OnNode {
  now: number;
  pid: number | null;
  usename: string | null;
  query: string | null;
  waiting_since: number;
  lock: string;
  blocking_pid: number | null;
  blocking_usename: string | null;
  blocking_state: string | null;
  blocking_query: string | null;
  blocking_xact_start: number | null;
}

interface Branch {
  wait: Wait;
  behind: Branch[];
}

/** Each waiter once, as near to the blocker as it can be: in a queue, everybody waits for all who are ahead. */
function waitersOf(blocker: number | null, waits: Wait[], seen = new Set([blocker])): Branch[] {
  const direct = waits.filter(({ pid, blocking_pid }) => blocking_pid === blocker && !seen.has(pid) && seen.add(pid));
  return direct.map((wait) => ({ wait, behind: waitersOf(wait.pid, waits, seen) }));
}

function nameOf(node: number | null, pid: number | null, user: string | null): string {
  if (pid !== null) return `Session ${pid} of ${user}${onNode(node)}`;
  return node === null ? "The embedding program" : "A transaction of another node, or of an embedding program";
}

/** The session whose statement is looked into. */
const watched = signal<OnNode & { pid: number }>();
const watch = (session?: OnNode & { pid: number }) => {
  watched.value = session;
};

/** Each node numbers its own sessions, so a pid means nothing without its node. */
function Controls({ node, pid, isActive, action }: OnNode & { pid: number | null; isActive: boolean; action: Action }) {
  if (pid === null) return null;
  const name = `${pid}${onNode(node)}`;
  const signalWith = (sql: string, done: string) =>
    action.run(async (session) => {
      const [answer] = await session.rowsOn<{ found: boolean }>(node, `${sql} as found`);
      return answer?.found ? done : `Session ${name} has already ended.`;
    });
  const cancel = () =>
    signalWith(`select pg_catalog.pg_cancel_backend(${pid})`, `The statement of session ${name} was cancelled.`);
  async function end() {
    const sql = `select pg_catalog.pg_terminate_backend(${pid})`;
    const text = "Its transaction is rolled back, and its client loses the connection.";
    if (await confirm({ title: `End session ${name}?`, text, sql, verb: "End session" }))
      await signalWith(sql, `Session ${name} was ended.`);
  }
  return (
    <span class="row end">
      {isActive && (
        <button type="button" class="small" aria-label={`Look inside session ${name}`} onClick={() => watch({ node, pid })}>
          Look inside
        </button>
      )}
      {isActive && (
        <button type="button" class="small" aria-label={`Cancel the statement of session ${name}`} onClick={cancel}>
          Cancel
        </button>
      )}
      <button type="button" class="small" aria-label={`End session ${name}`} onClick={end}>
        End
      </button>
    </span>
  );
}

function Waiters({ branches, action }: { branches: Branch[]; action: Action }) {
  if (branches.length === 0) return null;
  return (
    <ul>
      {branches.map(({ wait, behind }) => (
        <li key={wait.pid}>
          <div class="row">
            <Badge tone="warn">waiting</Badge>
            <strong>{nameOf(wait.node, wait.pid, wait.usename)}</strong>
            <span class="grow muted">
              {age(wait.now - wait.waiting_since)} for {wait.lock}
            </span>
            <Controls node={wait.node} pid={wait.pid} isActive action={action} />
          </div>
          <span class="sql">{wait.query}</span>
          <Waiters branches={behind} action={action} />
        </li>
      ))}
    </ul>
  );
}

function LockWaits({ action }: { action: Action }) {
  const loaded = useNodeRows<Wait>("select now(), * from phantom.blocking order by waiting_since", { everySeconds: 2 });
  if (!loaded.rows) return <Pending of={loaded} />;
  if (loaded.rows.length === 0) return <Empty>No session is waiting for a lock.</Empty>;
  return (
    <>
      {groupBy(loaded.rows, ({ node }) => node).map((waits) => (
        <Blockers key={waits[0].node} waits={waits} action={action} />
      ))}
    </>
  );
}

/** Shows the waits of one node. */
function Blockers({ waits, action }: { waits: Wait[]; action: Action }) {
  const blockers = [...new Map(waits.map((wait) => [wait.blocking_pid, wait])).values()];
  const roots = blockers.filter(({ blocking_pid }) => blocking_pid === null || !waits.some(({ pid }) => pid === blocking_pid));
  // In a deadlock that is not yet broken, everybody waits.
  return (
    <ul class="blockers">
      {(roots.length ? roots : blockers).map((root) => (
        <li key={root.blocking_pid}>
          <div class="row">
            <Badge tone="bad">blocking</Badge>
            <strong>{nameOf(root.node, root.blocking_pid, root.blocking_usename)}</strong>
            <span class="grow muted">
              {root.blocking_state}
              {root.blocking_xact_start && `, started ${age(root.now - root.blocking_xact_start)} ago`}
            </span>
            <Controls node={root.node} pid={root.blocking_pid} isActive={root.blocking_state === "active"} action={action} />
          </div>
          <span class="sql">{root.blocking_query}</span>
          <Waiters branches={waitersOf(root.blocking_pid, waits)} action={action} />
        </li>
      ))}
    </ul>
  );
}

const progressOf = ({ activity, done, total }: Activity) =>
  `${activity}: ${count(done)}${total ? ` of ${count(total)}` : ""} rows`;

function State({ state, wait_event_type: wait }: Activity) {
  if (state === "active") return <Badge tone={wait ? "warn" : "good"}>{wait ? `waiting: ${wait}` : state}</Badge>;
  return <Badge tone={state?.startsWith("idle in") ? "warn" : undefined}>{state ?? "hidden"}</Badge>;
}

export function Sessions() {
  const action = useAction();
  const [search, setSearch] = useState("");
  const [showsIdle, setShowsIdle] = useState(true);
  const sessions = useNodeRows<Activity>(
    `select now(), a.*, activity, done, total from pg_catalog.pg_stat_activity a left join phantom.progress using (pid)
      where pid <> pg_backend_pid() and ${isNoNodeQuery} order by pid`,
    { everySeconds: 2 },
  );
  // This session asks the nodes, and ending it would end the login.
  const [own] =
    useRows<OnNode & { pid: number }>("select pg_backend_pid() as pid, (select node from phantom.cluster where self)").rows ?? [];
  const shown = filtered(
    ofChosenNode(sessions),
    (row) =>
      (row.pid !== own?.pid || row.node !== own.node) &&
      (showsIdle || row.state !== "idle") &&
      contains([row.pid, row.usename, row.datname, row.application_name, row.query].join(" "), search),
  );
  return (
    <>
      <Progress of={action} />
      <MissingNodes of={sessions} />
      {watched.value && <RunningPlan {...watched.value} onClose={() => watch()} />}
      <Card title="Lock waits">
        <LockWaits action={action} />
      </Card>
      <Card
        title="Other sessions"
        tools={
          <>
            <NodeChoice of={sessions} />
            <Check label="Idle sessions" value={showsIdle} onChange={setShowsIdle} />
            <Search label="Filter sessions" value={search} onChange={setSearch} />
          </>
        }
      >
        <List<Activity>
          of={shown}
          id={(row) => `${row.node} ${row.pid}`}
          empty="No sessions match."
          fields={[
            ...nodeField(sessions),
            { title: "Session", value: (row) => row.pid },
            {
              title: "User",
              value: (row) => row.usename,
              show: (row) => (
                <>
                  {row.usename} <span class="muted">in {row.datname}</span>
                  <small>{[row.application_name, row.client_addr].filter(Boolean).join(" at ")}</small>
                </>
              ),
            },
            {
              title: "State",
              value: (row) => row.state,
              show: (row) => (
                <>
                  <State {...row} />
                  {row.state_change && <small>for {age(row.now - row.state_change)}</small>}
                  {row.activity && <small>{progressOf(row)}</small>}
                </>
              ),
            },
            figure("Transaction", (row) => row.xact_start && row.now - row.xact_start, age),
            {
              title: "Last statement",
              kind: "wide",
              show: ({ query }) => (
                <span class="sql" title={query ?? ""}>
                  {query}
                </span>
              ),
            },
            {
              title: "Actions",
              kind: "number",
              show: (row) => <Controls node={row.node} pid={row.pid} isActive={row.state === "active"} action={action} />,
            },
          ]}
        />
      </Card>
    </>
  );
}
