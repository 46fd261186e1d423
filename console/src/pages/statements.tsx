import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { contains, count, duration } from "../lib/format";
import { useAction, useRows } from "../lib/hooks";
import { openInEditor } from "../lib/notebook";
import type { Explained } from "../lib/profile";
import { link, route } from "../lib/route";
import { Advice } from "../parts/advice";
import { Bar, Card, Check, Empty, Figures, Pending, Progress, Search } from "../parts/basics";
import { confirmAndRun } from "../parts/dialog";
import { figure, filtered, List } from "../parts/list";
import { Plan, PlanExports } from "../parts/plan";
import { isAboutData, type Run, runFields, runsSql, StatementLink } from "./slow";

interface Statement {
  id: string | null;
  query: string;
  usename: string;
  datname: string;
  calls: number;
  errors: number;
  rows: number;
  total_ms: number;
  p50_ms: number;
  p95_ms: number;
  p99_ms: number;
}

const columns = "queryid::text as id, query, usename, datname, calls, errors, rows, total_ms, p50_ms, p95_ms, p99_ms";

function OneStatement({ id }: { id: string }) {
  const options = { parameters: [id], everySeconds: 10 };
  const uses = useRows<Statement & { plan: Explained | null }>(
    `select ${columns}, plan from phantom.statements where queryid = $1 order by datname <> current_database(), total_ms desc`,
    options,
  );
  const runs = useRows<Run>(`${runsSql} where queryid = $1 order by run desc limit 20`, options);
  if (!uses.rows) return <Pending of={uses} />;
  const [first] = uses.rows;
  if (!first) return <Empty>There are no statistics for this statement. It may still be running.</Empty>;
  const plan = uses.rows.find((use) => use.plan)?.plan;
  return (
    <>
      <p>
        <a href={link("statements")}>← All statements</a>
      </p>
      <Card
        title="Statement"
        tools={
          <button type="button" onClick={() => openInEditor(first.query)}>
            Open in the editor
          </button>
        }
      >
        <pre>{first.query}</pre>
      </Card>
      {uses.rows.map((use, i, all) => (
        <Fragment key={i}>
          {all.length > 1 && (
            <h2>
              {use.usename} in {use.datname}
            </h2>
          )}
          <Figures
            of={{
              Calls: count(use.calls),
              "Total time": duration(use.total_ms),
              p50: duration(use.p50_ms),
              p95: duration(use.p95_ms),
              p99: duration(use.p99_ms),
              Errors: count(use.errors),
            }}
          />
        </Fragment>
      ))}
      <Card title="Plan of the last slow run" tools={plan && <PlanExports of={plan} name="Slow run" />}>
        {plan ? <Plan of={plan} /> : <Empty>No plan is kept. Explain the statement in the editor.</Empty>}
      </Card>
      <Card title="Last slow runs">
        <List of={runs} fields={runFields} empty="No run was slow." />
      </Card>
    </>
  );
}

function AllStatements() {
  const [search, setSearch] = useState("");
  const [showsAll, setShowsAll] = useState(false);
  const statements = useRows<Statement>(
    `select ${columns} from phantom.statements where datname = current_database() and ${showsAll || isAboutData} order by total_ms desc`,
    { everySeconds: 10 },
  );
  const action = useAction();
  const total = statements.rows?.reduce((sum, row) => sum + row.total_ms, 0) ?? 0;
  const reset = () =>
    confirmAndRun(
      action,
      {
        title: "Reset the statistics?",
        text: "This clears the statement statistics, slow runs and index advice of all databases.",
        sql: "select pg_catalog.pg_stat_statements_reset()",
        verb: "Reset",
      },
      "The statistics were reset.",
    );
  return (
    <>
      <Advice keeps={(advice) => advice.action === "create"} />
      <Progress of={action} />
      <Card
        title="Where the time goes"
        tools={
          <>
            <Check label="Catalog queries" value={showsAll} onChange={setShowsAll} />
            <Search label="Filter statements" value={search} onChange={setSearch} />
            <button type="button" onClick={reset}>
              Reset
            </button>
          </>
        }
      >
        <List<Statement>
          of={filtered(statements, ({ query }) => contains(query, search))}
          empty="No matching statement has run in this database."
          fields={[
            { title: "Statement", kind: "wide", show: (row) => <StatementLink {...row} /> },
            { title: "User", value: (row) => row.usename },
            {
              title: "Total time",
              kind: "number",
              value: (row) => row.total_ms,
              show: (row) => (
                <>
                  {duration(row.total_ms)} <Bar share={row.total_ms / total} />
                </>
              ),
            },
            figure("Calls", (row) => row.calls),
            figure("p50", (row) => row.p50_ms, duration),
            figure("p99", (row) => row.p99_ms, duration),
            figure("Rows", (row) => row.rows),
            figure("Errors", (row) => row.errors || null),
          ]}
        />
      </Card>
      <Advice keeps={(advice) => advice.action === "drop"} />
    </>
  );
}

export function Statements() {
  const id = route.value.query.get("id");
  return id ? <OneStatement key={id} id={id} /> : <AllStatements />;
}
