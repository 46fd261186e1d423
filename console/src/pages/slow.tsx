import { useState } from "preact/hooks";
import { contains, duration, moment } from "../lib/format";
import { type NodeRows, type OnNode, useNodeRows, useRowsOn } from "../lib/nodes";
import type { Explained } from "../lib/profile";
import { link, route } from "../lib/route";
import { Badge, Card, Check, Empty, Pending, Search } from "../parts/basics";
import { type Field, figure, filtered, List } from "../parts/list";
import { MissingNodes, NodeChoice, nodeField, ofChosenNode, onNode } from "../parts/nodes";
import { Plan, PlanExports } from "../parts/plan";

/** A condition that leaves out what tools, this one among them, ask of the catalog. */
export const isAboutData = "query !~ 'pg_catalog|phantom(db)?[.]|^set datestyle' and queryid is not null";

export function StatementLink({ id, query }: { id: string | null; query: string }) {
  return id ? (
    <a class="sql" href={link("statements", { id })}>
      {query}
    </a>
  ) : (
    <span class="sql">{query}</span>
  );
}

export interface Run {
  run: number;
  id: string | null;
  at: number;
  query: string;
  usename: string;
  datname: string;
  duration_ms: number;
  lock_wait_ms: number;
  rows: number;
  sqlstate: string | null;
}

export const runsSql =
  "select id as run, queryid::text as id, at, query, usename, datname, duration_ms, lock_wait_ms, rows, sqlstate from phantom.slow_statements";

export const newestFirst = (runs: NodeRows<Run>): NodeRows<Run> => ({
  ...runs,
  rows: runs.rows?.toSorted((a, b) => b.at - a.at),
});

const runLink = ({ run, node }: Run & OnNode) => link("slow", { run: String(run), ...(node !== null && { node: String(node) }) });

export const runFields = (runs: NodeRows<Run>): Field<Run & OnNode>[] => [
  { title: "When", value: (row) => row.at, show: (row) => <a href={runLink(row)}>{moment(row.at)}</a> },
  { title: "Statement", kind: "wide", show: (row) => <StatementLink {...row} /> },
  ...nodeField(runs),
  { title: "User", value: (row) => row.usename },
  figure("Took", (row) => row.duration_ms, duration),
  figure("Waited for locks", (row) => row.lock_wait_ms || null, duration),
  figure("Rows", (row) => row.rows),
  { title: "Outcome", show: ({ sqlstate }) => (sqlstate ? <Badge tone="bad">error {sqlstate}</Badge> : "done") },
];

function SlowRun({ run, node }: { run: string } & OnNode) {
  const loaded = useRowsOn<Run>(node, `${runsSql} where id = $1`, { parameters: [run] });
  const found = { ...loaded, rows: loaded.rows?.map((row) => ({ ...row, node })) };
  const plans = useRowsOn<{ plan: Explained | null; query: string }>(
    node,
    "select plan, query from phantom.slow_statements where id = $1",
    { parameters: [run] },
  );
  const kept = plans.rows?.[0];
  return (
    <>
      <p>
        <a href={link("slow")}>← All slow runs</a>
      </p>
      <Card title={`Slow run${onNode(node)}`}>
        <List of={found} fields={runFields(found)} empty="This run is not among the last 500." />
      </Card>
      {!plans.rows && <Pending of={plans} />}
      {kept && (
        <Card title="Plan of this run" tools={kept.plan && <PlanExports of={kept.plan} name="Slow run" />}>
          <pre>{kept.query}</pre>
          {kept.plan ? <Plan of={kept.plan} /> : <Empty>This kind of statement has no plan.</Empty>}
        </Card>
      )}
    </>
  );
}

function SlowRuns() {
  const [search, setSearch] = useState("");
  const [showsAll, setShowsAll] = useState(false);
  const runs = useNodeRows<Run>(`${runsSql} where ${showsAll || isAboutData} order by run desc`, { everySeconds: 5 });
  return (
    <Card
      title="Slow runs, each with its own plan"
      tools={
        <>
          <NodeChoice of={runs} />
          <Check label="Catalog queries" value={showsAll} onChange={setShowsAll} />
          <Search label="Filter runs" value={search} onChange={setSearch} />
        </>
      }
    >
      <MissingNodes of={runs} />
      <List
        of={filtered(newestFirst(ofChosenNode(runs)), ({ query }) => contains(query, search))}
        fields={runFields(runs)}
        id={(row) => `${row.node} ${row.run}`}
        empty="No matching run took as long as the setting phantomdb.slow_plan."
      />
    </Card>
  );
}

export function Slow() {
  const run = route.value.query.get("run");
  const node = Number(route.value.query.get("node")) || null;
  return run ? <SlowRun key={`${node} ${run}`} run={run} node={node} /> : <SlowRuns />;
}
