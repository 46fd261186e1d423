import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { contains, count, duration } from "../lib/format";
import { groupBy, sumOf } from "../lib/groups";
import { useAction } from "../lib/hooks";
import { type OnNode, useNodeRows } from "../lib/nodes";
import { openInEditor } from "../lib/notebook";
import type { Explained } from "../lib/profile";
import { link, route } from "../lib/route";
import { Advice } from "../parts/advice";
import { Bar, Card, Check, Empty, Figures, Pending, Progress, Search } from "../parts/basics";
import { confirm } from "../parts/dialog";
import { figure, filtered, List } from "../parts/list";
import { MissingNodes, NodeChoice, ofChosenNode, onNode } from "../parts/nodes";
import { Plan, PlanExports } from "../parts/plan";
import { isAboutData, newestFirst, type Run, runFields, runsSql, StatementLink } from "./slow";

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
  const uses = useNodeRows<Statement & { plan: Explained | null }>(
    `select ${columns}, plan from phantom.statements where queryid = $1 order by datname <> current_database(), total_ms desc`,
    options,
  );
  const runs = useNodeRows<Run>(`${runsSql} where queryid = $1 order by run desc limit 20`, options);
  if (!uses.rows) return <Pending of={uses} />;
  const [first] = uses.rows;
  if (!first)
    return (
      <>
        <MissingNodes of={uses} />
        <Empty>There are no statistics for this statement. It may still be running.</Empty>
      </>
    );
  const plan = uses.rows.find((use) => use.plan)?.plan;
  return (
    <>
      <p>
        <a href={link("statements")}>← All statements</a>
      </p>
      <MissingNodes of={uses} />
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
          {(all.length > 1 || use.node !== null) && (
            <h2>
              {use.usename} in {use.datname}
              {onNode(use.node)}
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
        <List of={newestFirst(runs)} fields={runFields(runs)} empty="No run was slow." />
      </Card>
    </>
  );
}

type Combined = Statement & { nodes: string };

/** Adds up the nodes' figures for each statement and role. Percentiles cannot be added, so they are the highest of any node. */
function combine(rows: (Statement & OnNode)[]): Combined[] {
  return groupBy(rows, ({ id, usename }) => JSON.stringify([id, usename]))
    .map((uses) => ({
      ...uses[0],
      nodes: [...new Set(uses.map(({ node }) => node))].join(", "),
      calls: sumOf(uses, (use) => use.calls),
      errors: sumOf(uses, (use) => use.errors),
      rows: sumOf(uses, (use) => use.rows),
      total_ms: sumOf(uses, (use) => use.total_ms),
      p50_ms: Math.max(...uses.map((use) => use.p50_ms)),
      p99_ms: Math.max(...uses.map((use) => use.p99_ms)),
    }))
    .sort((a, b) => b.total_ms - a.total_ms);
}

function AllStatements() {
  const [search, setSearch] = useState("");
  const [showsAll, setShowsAll] = useState(false);
  const statements = useNodeRows<Statement>(
    `select ${columns} from phantom.statements where datname = current_database() and ${showsAll || isAboutData} order by total_ms desc`,
    { everySeconds: 10 },
  );
  const action = useAction();
  const shown = ofChosenNode(statements).rows;
  const rows = shown && combine(shown);
  const total = sumOf(rows ?? [], (row) => row.total_ms);
  const isCluster = !!statements.nodes?.length;
  async function reset() {
    const sql = "select pg_catalog.pg_stat_statements_reset()";
    const text = `This clears the statement statistics, slow runs and index advice of all databases${isCluster ? " on all nodes" : ""}.`;
    if (!(await confirm({ title: "Reset the statistics?", text, sql, verb: "Reset" }))) return;
    await action.run(async (session) => {
      const answers = await session.onNodes(sql);
      const failed = answers.filter(({ error }) => error);
      if (failed.length === answers.length) throw failed[0]?.error;
      return `The statistics were reset${failed.length ? `, except on node ${failed.map(({ node }) => node).join(", ")}` : ""}.`;
    });
  }
  return (
    <>
      <MissingNodes of={statements} />
      <Advice keeps={(advice) => advice.action === "create"} />
      <Progress of={action} />
      <Card
        title="Where the time goes"
        tools={
          <>
            <NodeChoice of={statements} />
            <Check label="Catalog queries" value={showsAll} onChange={setShowsAll} />
            <Search label="Filter statements" value={search} onChange={setSearch} />
            <button type="button" onClick={reset}>
              Reset
            </button>
          </>
        }
      >
        <List<Combined>
          of={filtered({ rows, error: statements.error }, ({ query }) => contains(query, search))}
          empty="No matching statement has run in this database."
          fields={[
            { title: "Statement", kind: "wide", show: (row) => <StatementLink {...row} /> },
            { title: "User", value: (row) => row.usename },
            ...(isCluster ? [{ title: "Nodes", value: (row: Combined) => row.nodes }] : []),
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
        {isCluster && (
          <p class="toolbar muted">For a statement that ran on several nodes, p50 and p99 are those of the slowest.</p>
        )}
      </Card>
      <Advice keeps={(advice) => advice.action === "drop"} />
    </>
  );
}

export function Statements() {
  const id = route.value.query.get("id");
  return id ? <OneStatement key={id} id={id} /> : <AllStatements />;
}
