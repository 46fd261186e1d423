import { useState } from "preact/hooks";
import { contains, duration, moment } from "../lib/format";
import { useRows } from "../lib/hooks";
import type { Explained } from "../lib/profile";
import { link, route } from "../lib/route";
import { Badge, Card, Check, Empty, Pending, Search } from "../parts/basics";
import { type Field, figure, filtered, List } from "../parts/list";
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

export const runFields: Field<Run>[] = [
  { title: "When", value: (row) => row.at, show: ({ at, run }) => <a href={link("slow", { run: String(run) })}>{moment(at)}</a> },
  { title: "Statement", kind: "wide", show: (row) => <StatementLink {...row} /> },
  { title: "User", value: (row) => row.usename },
  figure("Took", (row) => row.duration_ms, duration),
  figure("Waited for locks", (row) => row.lock_wait_ms || null, duration),
  figure("Rows", (row) => row.rows),
  { title: "Outcome", show: ({ sqlstate }) => (sqlstate ? <Badge tone="bad">error {sqlstate}</Badge> : "done") },
];

function SlowRun({ run }: { run: string }) {
  const found = useRows<Run>(`${runsSql} where id = $1`, { parameters: [run] });
  const plans = useRows<{ plan: Explained | null; query: string }>(
    "select plan, query from phantom.slow_statements where id = $1",
    { parameters: [run] },
  );
  const kept = plans.rows?.[0];
  return (
    <>
      <p>
        <a href={link("slow")}>← All slow runs</a>
      </p>
      <Card title="Slow run">
        <List of={found} fields={runFields} empty="This run is not among the last 500." />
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
  const runs = useRows<Run>(`${runsSql} where ${showsAll || isAboutData} order by run desc`, { everySeconds: 5 });
  return (
    <Card
      title="Slow runs, each with its own plan"
      tools={
        <>
          <Check label="Catalog queries" value={showsAll} onChange={setShowsAll} />
          <Search label="Filter runs" value={search} onChange={setSearch} />
        </>
      }
    >
      <List
        of={filtered(runs, ({ query }) => contains(query, search))}
        fields={runFields}
        id={(row) => row.run}
        empty="No matching run took as long as the setting phantomdb.slow_plan."
      />
    </Card>
  );
}

export function Slow() {
  const run = route.value.query.get("run");
  return run ? <SlowRun key={run} run={run} /> : <SlowRuns />;
}
