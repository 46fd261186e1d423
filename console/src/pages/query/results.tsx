import { useMemo, useState } from "preact/hooks";
import type { Outcome, Result } from "../../lib/api";
import { count, duration, plural } from "../../lib/format";
import { isRunning } from "../../lib/notebook";
import { sortedPlaces } from "../../lib/values";
import { Badge, Choice, Empty, Problem, Tabs } from "../../parts/basics";
import { Grid } from "../../parts/grid";
import type { Order } from "../../parts/list";
import { Plan, PlanExports } from "../../parts/plan";
import { Comparison } from "../../parts/profile";
import { Chart } from "./chart";
import { Debugger } from "./debugger";
import { Exports } from "./exports";
import { comparedWith, type Explanation, explain, explanation, explanations, outcome, problem, tab } from "./runner";
import { ColumnSummary } from "./summary";

function Messages({ results, notices, error, transaction }: Outcome) {
  return (
    <div class="stack padded">
      {notices.map(({ level, message, detail, hint }, i) => (
        <p key={i}>
          <Badge tone={level === "warning" ? "warn" : undefined}>{level}</Badge> {message} {detail} {hint}
        </p>
      ))}
      {results.map(({ tag, microseconds }, i) => (
        <p key={i}>
          <code>{tag || "Nothing to run"}</code> <span class="muted">{duration(microseconds / 1000)}</span>
        </p>
      ))}
      {error && results.length > 0 && transaction === "idle" && (
        <p>
          <strong>All changes since the last COMMIT were rolled back.</strong>
        </p>
      )}
    </div>
  );
}

function RowCount({ rows, truncated, tag, microseconds }: Result) {
  const total = Number(tag.split(" ").at(-1));
  return (
    <>
      {truncated && (
        <Badge tone="warn">
          the first {count(rows.length)} of {total ? count(total) : "more"}
        </Badge>
      )}
      <span class="muted" role="status">
        {!truncated && `${plural(rows.length, "row")} `}in {duration(microseconds / 1000)}
      </span>
    </>
  );
}

function PlanTools({ number, plan, sql, analyzes }: Explanation) {
  const earlier = explanations.value.filter((each) => each.number < number && each.analyzes === analyzes);
  const titleOf = (each: Explanation) =>
    [
      analyzes ? `Run ${each.number}, ${duration(each.plan[0]["Execution Time"])}` : `Plan ${each.number}`,
      each.sql === sql ? "same text" : `${each.sql.slice(0, 24)}…`,
    ].join(": ");
  return (
    <>
      {earlier.length > 0 && (
        <Choice
          label="Compare with"
          value={String(comparedWith.value?.number ?? "")}
          onChange={(value) => {
            comparedWith.value = earlier.find((each) => String(each.number) === value);
          }}
          options={[
            ["", comparedWith.value ? "No comparison" : "Compare with…"],
            ...earlier.map((each): [string, string] => [String(each.number), titleOf(each)]),
          ]}
        />
      )}
      <PlanExports of={plan} name={sql} />
    </>
  );
}

function sorted(result: Result, { by, descends }: Order<number>): Result {
  const cells = result.rows.map((row) => row[by] ?? null);
  return {
    ...result,
    rows: sortedPlaces(cells, result.columns?.[by]?.type ?? "", descends).map((place) => result.rows[place] ?? []),
  };
}

function Panel({ result, order, onSort }: { result?: Result; order?: Order<number>; onSort(column: number): void }) {
  const explained = explanation.value;
  if (tab.value === "Debugger") return <Debugger />;
  if (isRunning.value) return <p class="empty loading">Running…</p>;
  if (tab.value === "Plan") {
    if (!explained)
      return <Empty>Explain shows the plan. Profile also runs the statement, measures each step, and rolls back.</Empty>;
    if (comparedWith.value)
      return (
        <div class="plan">
          <Comparison before={comparedWith.value.plan} after={explained.plan} />
        </div>
      );
    return <Plan of={explained.plan} onIndexed={() => explain(explained.sql, explained.analyzes)} />;
  }
  if (!outcome.value) return problem.value ? null : <Empty>Results appear here.</Empty>;
  if (tab.value === "Messages") return <Messages {...outcome.value} />;
  if (!result?.columns) return <Empty>The statement returned no rows.</Empty>;
  if (tab.value === "Chart") return <Chart columns={result.columns} rows={result.rows} />;
  if (tab.value === "Summary") return <ColumnSummary columns={result.columns} rows={result.rows} isPartial={result.truncated} />;
  if (result.tag === "EXPLAIN") return <pre>{result.rows.join("\n")}</pre>;
  return (
    <>
      {order && result.truncated && <p class="note warn">Only the fetched rows are sorted. Add ORDER BY to sort all of them.</p>}
      <Grid label="Result" columns={result.columns} rows={result.rows} order={order} onSort={onSort} />
    </>
  );
}

export function Results() {
  const results = outcome.value?.results.filter(({ columns }) => columns) ?? [];
  const notices = outcome.value?.notices.length ?? 0;
  const [place, setPlace] = useState(results.length - 1);
  const [order, setOrder] = useState<Order<number>>();
  const fetched = results[place];
  const result = useMemo(() => (fetched && order ? sorted(fetched, order) : fetched), [fetched, order]);
  const source = fetched && outcome.value?.sources?.[outcome.value.results.indexOf(fetched)];
  // A third click on a heading restores the order of the statement.
  const sort = (by: number) =>
    setOrder(order?.by !== by ? { by, descends: false } : order.descends ? undefined : { by, descends: true });
  const tools = result && tab.value !== "Plan" && tab.value !== "Debugger" && (
    <>
      {notices > 0 && <Badge tone="accent">{plural(notices, "message")}</Badge>}
      {results.length > 1 && (
        <Choice
          label="Result"
          value={String(place)}
          onChange={(value) => {
            setPlace(Number(value));
            setOrder(undefined);
          }}
          options={results.map((_, i) => [String(i), `Result ${i + 1} of ${results.length}`])}
        />
      )}
      <RowCount {...result} />
      <Exports result={result} source={source} />
    </>
  );
  return (
    <div class="card fill">
      <Tabs
        names={["Rows", "Chart", "Summary", "Plan", "Debugger", "Messages"]}
        current={tab.value}
        onChange={(name) => {
          tab.value = name;
        }}
        tools={tab.value === "Plan" && explanation.value ? <PlanTools {...explanation.value} /> : tools}
      >
        <Problem error={problem.value} />
        <Panel key={place} result={result} order={order} onSort={sort} />
      </Tabs>
    </div>
  );
}
