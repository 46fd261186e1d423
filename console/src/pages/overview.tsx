import { useState } from "preact/hooks";
import { age, bytes, count, duration, moment } from "../lib/format";
import { sumOf } from "../lib/groups";
import { combineHistories, type Point } from "../lib/history";
import { useRows } from "../lib/hooks";
import { isNoNodeQuery, type OnNode, useNodeRows } from "../lib/nodes";
import { Badge, Card, Choice, Empty, Figures, Pending, Problem } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Lines } from "../parts/lines";
import { figure, List } from "../parts/list";
import { MissingNodes, NodeChoice, nodeField, ofChosenNode } from "../parts/nodes";
import { useCanStopField } from "../parts/stop-checks";
import { FiringAlerts } from "./alerts";
import { StatementLink } from "./slow";

/** Each line is a column of phantom.history. `across` names how the nodes are combined, where they are not added up. */
const charts: { title: string; across?: string; lines: Record<string, string>; format?: typeof count }[] = [
  { title: "Statements per second", lines: { statements_per_second: "statements", errors_per_second: "errors" } },
  {
    title: "Statement latency",
    across: "slowest node",
    lines: { p99_ms: "p99", p95_ms: "p95", p50_ms: "p50" },
    format: duration,
  },
  {
    title: "Transactions, and what they wait for",
    lines: {
      active: "active",
      waiting_lock: "lock",
      waiting_io: "disk",
      waiting_cluster: "cluster",
      idle_in_transaction: "client",
    },
  },
  { title: "Rows per second", lines: { rows_read_per_second: "read", rows_written_per_second: "written" } },
  { title: "Free on disk", across: "fullest node", lines: { disk_free_bytes: "free" }, format: bytes },
  { title: "Memory", lines: { memory_bytes: "in use" }, format: bytes },
];

/** At most 360 points, each the highest of its interval, so that no peak is averaged away. */
const historySql = `select floor(extract(epoch from at) / $2::int) as slot, max(at) as at, ${charts
  .flatMap(({ lines }) => Object.keys(lines))
  .map((name) => `max(${name}) as ${name}`)
  .join(", ")}
  from phantom.history where at > now() - $1::int * interval '1 minute'
  group by 1 order by 1`;

interface Facts {
  now: number;
  started: number;
  sessions: number;
  allowed: number;
  role: string | null;
}

const factsSql = `select now(), pg_postmaster_start_time() as started, (select role from phantom.cluster where self),
  (select count(*) from pg_catalog.pg_stat_activity where ${isNoNodeQuery}) as sessions,
  current_setting('max_connections')::int as allowed`;

function Nodes({ nodes, facts, history }: { nodes: number[]; facts: (Facts & OnNode)[]; history: (Point & OnNode)[] }) {
  const canStop = useCanStopField();
  const rows = nodes.map((node) => ({
    node,
    facts: facts.find((row) => row.node === node),
    latest: history.findLast((point) => point.node === node),
  }));
  return (
    <Card title="By node">
      <List<(typeof rows)[number]>
        of={{ rows }}
        empty=""
        fields={[
          { title: "Node", value: (row) => row.node },
          { title: "Role", show: (row) => row.facts?.role ?? <Badge tone="bad">no answer</Badge> },
          figure("Statements per second", (row) => row.latest?.statements_per_second ?? null),
          figure("p99 latency", (row) => row.latest?.p99_ms ?? null, duration),
          figure("Sessions", (row) => row.facts?.sessions ?? null),
          figure("Memory", (row) => row.latest?.memory_bytes ?? null, bytes),
          figure("Free on disk", (row) => row.latest?.disk_free_bytes ?? null, bytes),
          figure("Uptime", ({ facts }) => (facts ? facts.now - facts.started : null), age),
          canStop,
        ]}
      />
    </Card>
  );
}

interface Sampled {
  id: string;
  query: string;
  seconds: number;
  waiting: number;
  slow: number;
}

function Minute({ at, onClose }: { at: number; onClose(): void }) {
  const statements = useNodeRows<Sampled>(
    `select queryid::text as id, min(query) as query, sum(sampled) as seconds, count(wait_event) as waiting, sum(1 - sampled) as slow
     from (select at, queryid, query, wait_event, 1 as sampled from phantom.samples
           union all select at, queryid, query, null, 0 from phantom.slow_statements) seen
     where at between to_timestamp($1) and to_timestamp($2) group by queryid order by seconds desc, slow desc limit 20`,
    { parameters: [at / 1000 - 35, at / 1000 + 25] },
  );
  return (
    <Dialog title={`The minute around ${moment(at)}`} onClose={onClose}>
      <MissingNodes of={statements} />
      <List<Sampled & OnNode>
        of={{ ...statements, rows: ofChosenNode(statements).rows?.toSorted((a, b) => b.seconds - a.seconds) }}
        empty="No statement was seen running. Sessions are sampled once a second, and samples are kept for an hour."
        fields={[
          { title: "Statement", kind: "wide", show: (row) => <StatementLink {...row} /> },
          ...nodeField(statements),
          figure("Seconds", (row) => row.seconds),
          figure("Waiting", (row) => row.waiting),
          figure("Slow runs", (row) => row.slow),
        ]}
      />
      <div class="row end">
        <button type="button" onClick={onClose}>
          Close
        </button>
      </div>
    </Dialog>
  );
}

export default function Overview() {
  const [minutes, setMinutes] = useState("60");
  const [picked, setPicked] = useState<number>();
  const slotSeconds = Math.max(10, Number(minutes) / 6);
  const history = useNodeRows<Point>(historySql, { parameters: [minutes, slotSeconds], everySeconds: 10 });
  const allFacts = useNodeRows<Facts>(factsSql, { everySeconds: 10 });
  const size = useRows<{ size: number }>("select pg_catalog.pg_database_size(current_database()) as size", { everySeconds: 10 });
  const facts = ofChosenNode(allFacts).rows ?? [];
  const isCombined = facts.length > 1;
  const points = combineHistories(ofChosenNode(history).rows ?? []);
  const latest = points.at(-1);
  const peakOf = (column = "") => points.reduce((peak, point) => ((point[column] ?? 0) > (peak[column] ?? 0) ? point : peak)).at;
  return (
    <>
      <FiringAlerts />
      <Problem error={allFacts.error} />
      <Figures
        of={{
          "Statements per second": count(latest?.statements_per_second),
          [isCombined ? "Highest p99 latency" : "p99 latency"]: duration(latest?.p99_ms),
          Sessions: facts.length ? `${sumOf(facts, (row) => row.sessions)} of ${sumOf(facts, (row) => row.allowed)}` : "–",
          "This database": size.error ? "unavailable" : bytes(size.rows?.[0]?.size),
          [isCombined ? "Least free on disk" : "Free on disk"]: bytes(latest?.disk_free_bytes),
          [isCombined ? "Shortest uptime" : "Uptime"]: age(
            facts.length ? Math.min(...facts.map((row) => row.now - row.started)) : null,
          ),
        }}
      />
      {!!allFacts.nodes?.length && <Nodes nodes={allFacts.nodes} facts={allFacts.rows ?? []} history={history.rows ?? []} />}
      <div class="row">
        <Choice
          label="Time shown"
          value={minutes}
          onChange={setMinutes}
          options={[
            ["15", "Last 15 minutes"],
            ["60", "Last hour"],
            ["360", "Last 6 hours"],
            ["1440", "Last day"],
          ]}
        />
        <NodeChoice of={allFacts} />
        <span class="muted">Click a chart for the statements of that minute.</span>
      </div>
      {!history.rows ? (
        <Pending of={history} />
      ) : points.length < 2 ? (
        <Empty>The server has just started. Charts begin after 20 seconds.</Empty>
      ) : (
        <div class="columns">
          {charts.map(({ title, across = "all nodes", lines, format }) => (
            <Card
              key={title}
              title={isCombined ? `${title}: ${across}` : title}
              tools={
                format !== bytes && (
                  <button type="button" class="small" onClick={() => setPicked(peakOf(Object.keys(lines)[0]))}>
                    At the peak
                  </button>
                )
              }
            >
              <Lines
                x={points.map(({ at }) => at)}
                format={format}
                onPick={setPicked}
                series={Object.entries(lines).map(([column, name]) => ({
                  name,
                  values: points.map((point) => point[column] ?? null),
                }))}
              />
            </Card>
          ))}
        </div>
      )}
      {picked && <Minute at={picked} onClose={() => setPicked(undefined)} />}
    </>
  );
}
