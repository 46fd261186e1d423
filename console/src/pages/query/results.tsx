import { useState } from "preact/hooks";
import type { Outcome, Result } from "../../lib/api";
import { copy, download, toCsv, toJson } from "../../lib/export";
import { count, duration, plural } from "../../lib/format";
import { Badge, Choice, Empty, Problem, Tabs } from "../../parts/basics";
import { Grid } from "../../parts/grid";
import { Plan } from "../../parts/plan";
import { Chart } from "./chart";
import { explain, explanation, isRunning, outcome, problem, tab } from "./runner";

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
          <strong>All since the last COMMIT was rolled back.</strong>
        </p>
      )}
    </div>
  );
}

function Summary({ columns = [], rows, truncated, tag, microseconds }: Result) {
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
      <button type="button" class="small" onClick={() => download("rows.csv", toCsv(columns, rows))}>
        CSV
      </button>
      <button type="button" class="small" onClick={() => download("rows.json", toJson(columns, rows))}>
        JSON
      </button>
      <button type="button" class="small" onClick={() => copy(toCsv(columns, rows, "\t"))}>
        Copy
      </button>
    </>
  );
}

function Panel({ result }: { result?: Result }) {
  const explained = explanation.value;
  if (isRunning.value) return <p class="empty loading">Running…</p>;
  if (tab.value === "Plan") {
    if (!explained)
      return <Empty>Explain shows the plan. Profile also runs the statement, measures each step, and rolls back.</Empty>;
    return <Plan of={explained.plan} onIndexed={() => explain(explained.sql, explained.analyzes)} />;
  }
  if (!outcome.value) return problem.value ? null : <Empty>Results appear here.</Empty>;
  if (tab.value === "Messages") return <Messages {...outcome.value} />;
  if (!result?.columns) return <Empty>The statement returned no rows.</Empty>;
  if (tab.value === "Chart") return <Chart columns={result.columns} rows={result.rows} />;
  if (result.tag === "EXPLAIN") return <pre>{result.rows.join("\n")}</pre>;
  return <Grid label="Result" columns={result.columns} rows={result.rows} />;
}

export function Results() {
  const results = outcome.value?.results.filter(({ columns }) => columns) ?? [];
  const notices = outcome.value?.notices.length ?? 0;
  const [place, setPlace] = useState(results.length - 1);
  const result = results[place];
  const tools = result && tab.value !== "Plan" && (
    <>
      {notices > 0 && <Badge tone="accent">{plural(notices, "message")}</Badge>}
      {results.length > 1 && (
        <Choice
          label="Result"
          value={String(place)}
          onChange={(value) => setPlace(Number(value))}
          options={results.map((_, i) => [String(i), `Result ${i + 1} of ${results.length}`])}
        />
      )}
      <Summary {...result} />
    </>
  );
  return (
    <div class="card fill">
      <Tabs
        names={["Rows", "Chart", "Plan", "Messages"]}
        current={tab.value}
        onChange={(name) => {
          tab.value = name;
        }}
        tools={tools}
      >
        <Problem error={problem.value} />
        <Panel key={place} result={result} />
      </Tabs>
    </div>
  );
}
