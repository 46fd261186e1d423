import { useState } from "preact/hooks";
import { age, bytes, count, duration, moment } from "../lib/format";
import { useRows } from "../lib/hooks";
import { Card, Choice, Empty, Figures, Pending, Problem } from "../parts/basics";
import { Dialog } from "../parts/dialog";
import { Lines } from "../parts/lines";
import { figure, List } from "../parts/list";
import { FiringAlerts } from "./alerts";
import { StatementLink } from "./slow";

/** Each line is a column of phantom.history. */
const charts: { title: string; lines: Record<string, string>; format?: typeof count }[] = [
  { title: "Statements per second", lines: { statements_per_second: "statements", errors_per_second: "errors" } },
  { title: "Statement latency", lines: { p99_ms: "p99", p95_ms: "p95", p50_ms: "p50" }, format: duration },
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
  { title: "Free on disk", lines: { disk_free_bytes: "free" }, format: bytes },
  { title: "Memory", lines: { memory_bytes: "in use" }, format: bytes },
];

type Point = { at: number } & Record<string, number | null>;

/** At most 360 points, each the highest of its interval, so that no peak is averaged away. */
const historySql = `select max(at) as at, ${charts
  .flatMap(({ lines }) => Object.keys(lines))
  .map((name) => `max(${name}) as ${name}`)
  .join(", ")}
  from phantom.history where at > now() - $1::int * interval '1 minute'
  group by floor(extract(epoch from at) * 6 / $1::int) order by 1`;

const factsSql = `select now(), pg_postmaster_start_time() as started, pg_database_size(current_database()) as size,
  (select count(*) from pg_catalog.pg_stat_activity) as sessions, current_setting('max_connections') as allowed`;

interface Sampled {
  id: string;
  query: string;
  seconds: number;
  waiting: number;
  slow: number;
}

function Minute({ at, onClose }: { at: number; onClose(): void }) {
  const statements = useRows<Sampled>(
    `select queryid::text as id, min(query) as query, sum(sampled) as seconds, count(wait_event) as waiting, sum(1 - sampled) as slow
     from (select at, queryid, query, wait_event, 1 as sampled from phantom.samples
           union all select at, queryid, query, null, 0 from phantom.slow_statements) seen
     where at between to_timestamp($1) and to_timestamp($2) group by queryid order by seconds desc, slow desc limit 20`,
    { parameters: [at / 1000 - 35, at / 1000 + 25] },
  );
  return (
    <Dialog title={`The minute around ${moment(at)}`} onClose={onClose}>
      <List<Sampled>
        of={statements}
        empty="No statement was seen running. Sessions are sampled once a second, and samples are kept for an hour."
        fields={[
          { title: "Statement", kind: "wide", show: (row) => <StatementLink {...row} /> },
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
  const history = useRows<Point>(historySql, { parameters: [minutes], everySeconds: 10 });
  const { rows: [facts] = [], error } = useRows<{
    now: number;
    started: number;
    size: number;
    sessions: number;
    allowed: string;
  }>(factsSql, { everySeconds: 10 });
  const points = history.rows ?? [];
  const latest = points.at(-1);
  const peakOf = (column = "") => points.reduce((peak, point) => ((point[column] ?? 0) > (peak[column] ?? 0) ? point : peak)).at;
  return (
    <>
      <FiringAlerts />
      <Problem error={error} />
      <Figures
        of={{
          "Statements per second": count(latest?.statements_per_second),
          "p99 latency": duration(latest?.p99_ms),
          Sessions: facts ? `${facts.sessions} of ${facts.allowed}` : "–",
          "This database": bytes(facts?.size),
          "Free on disk": bytes(latest?.disk_free_bytes),
          Uptime: age(facts && facts.now - facts.started),
        }}
      />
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
        <span class="muted">Click a chart for the statements of that minute.</span>
      </div>
      {!history.rows ? (
        <Pending of={history} />
      ) : points.length < 2 ? (
        <Empty>The server has just started. Charts begin after 20 seconds.</Empty>
      ) : (
        <div class="columns">
          {charts.map(({ title, lines, format }) => (
            <Card
              key={title}
              title={title}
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
