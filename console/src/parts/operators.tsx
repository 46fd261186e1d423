// The operators of a statement that is under way, as phantom.running_plans and phantom.debug_operators list them.
import { useRef } from "preact/hooks";
import { count } from "../lib/format";
import { type OnNode, useRowsOn } from "../lib/nodes";
import { Badge, Empty, Pending, type Tone } from "./basics";
import { Dialog } from "./dialog";
import { figure, List } from "./list";
import { onNode } from "./nodes";
import { Indented } from "./profile";

export interface Progress {
  operator: number;
  parent: number | null;
  depth: number;
  name: string;
  detail: string | null;
  state: string;
  expected_rows: number;
  rows: number;
  removed_rows: number;
  loops: number;
}

export const progressSql = "select * from phantom.running_plans where pid = $1 order by operator";

const tones: Record<string, Tone> = { working: "accent", stopped: "accent", failed: "bad", done: "good" };
export const OperatorState = ({ state }: { state: string }) => (
  <Badge tone={tones[state]}>{state === "stopped" ? "▶ here" : state}</Badge>
);

/** The statement that another session runs now, without stopping it. */
export function RunningPlan({ pid, node, onClose }: OnNode & { pid: number; onClose(): void }) {
  const loaded = useRowsOn<Progress & { query: string }>(
    node,
    `select p.*, a.query from phantom.running_plans p join pg_catalog.pg_stat_activity a using (pid) where pid = $1 order by operator`,
    { parameters: [pid], everySeconds: 0.5 },
  );
  const last = useRef<typeof loaded.rows>(undefined);
  if (loaded.rows?.length) last.current = loaded.rows;
  return (
    <Dialog title={`Inside session ${pid}${onNode(node)}`} onClose={onClose}>
      {!loaded.rows && <Pending of={loaded} />}
      {loaded.rows && !last.current && <Empty>The session is not running a statement that has a plan.</Empty>}
      {last.current && (
        <>
          <span class="sql">{last.current[0]?.query}</span>
          <List<Progress>
            of={{ rows: last.current }}
            empty=""
            fields={[
              {
                title: "Operator",
                kind: "wide",
                show: ({ depth, name, detail }) => (
                  <Indented depth={depth}>
                    <strong>{name}</strong>
                    <code>{detail}</code>
                  </Indented>
                ),
              },
              { title: "State", show: OperatorState },
              {
                title: "Rows so far",
                kind: "number",
                show: ({ rows, removed_rows, loops }) => (
                  <>
                    {count(rows)}
                    {removed_rows > 0 && <small>{count(removed_rows)} filtered out</small>}
                    {loops > 1 && <small>in {count(loops)} loops</small>}
                  </>
                ),
              },
              { ...figure<Progress>("Expected", (row) => row.expected_rows), value: undefined },
            ]}
          />
        </>
      )}
      <div class="row">
        <span class="grow muted">
          {last.current &&
            (loaded.rows?.length ? "Live. The statement is still running." : "The statement has ended. This is its last sample.")}
        </span>
        <button type="button" onClick={onClose}>
          Close
        </button>
      </div>
    </Dialog>
  );
}
