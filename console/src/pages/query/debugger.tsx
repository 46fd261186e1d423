import { useEffect, useRef, useState } from "preact/hooks";
import { age, count, duration, plural } from "../../lib/format";
import { useRows } from "../../lib/hooks";
import { isRunning } from "../../lib/notebook";
import { Badge, Bar, Empty, Form, type Parent } from "../../parts/basics";
import { Grid } from "../../parts/grid";
import { OperatorState, type Progress, progressSql } from "../../parts/operators";
import { Indented } from "../../parts/profile";
import { problem } from "./runner";
import { chosen, type Debugged, debug, debugged, move, type Operator } from "./stepper";

function Move({ call, title, tone, children }: Parent & { call: string; title: string; tone?: string }) {
  return (
    <button type="button" class={tone} title={title} aria-disabled={isRunning.value} onClick={() => move(call)}>
      {children}
    </button>
  );
}

function Controls({ state, message, query, seconds_left }: Debugged) {
  const isStopped = state === "stopped";
  return (
    <div class="controls">
      <div class="row">
        {isStopped ? (
          <>
            <Move call="debug_next()" tone="primary" title="Run until an operator passes on its first rows">
              Next operator
            </Move>
            <Move call="debug_step()" title="Run until any operator passes on rows. They travel in batches of up to 2,048">
              Next batch
            </Move>
            <Move call="debug_finish()" title="Run to the end, and roll back">
              Finish
            </Move>
            <Move call="debug_abort()" title="End here, and roll back">
              Abort
            </Move>
          </>
        ) : (
          <button type="button" aria-disabled={isRunning.value} onClick={() => debug(query)}>
            Start again
          </button>
        )}
        <small class="grow limit">
          Changes are rolled back.{seconds_left != null && ` A stop lasts up to ${age(Math.ceil(seconds_left + 1) * 1000)}.`}
        </small>
      </div>
      <p role="status">
        {isRunning.value ? (
          <span class="loading">Running…</span>
        ) : (
          <>
            {state === "failed" && <Badge tone="bad">error</Badge>} <strong>{message}</strong>
          </>
        )}
      </p>
    </div>
  );
}

function Operators({ pid, operators, state: whole }: Debugged) {
  const live = useRows<Progress>(progressSql, { parameters: [pid], everySeconds: isRunning.value ? 0.5 : undefined });
  const shown = operators.map((each, i) => ({
    ...each,
    rows: Math.max(each.rows, (isRunning.value && live.rows?.[i]?.rows) || 0),
  }));
  const line = useRef<HTMLTableRowElement>(null);
  useEffect(() => {
    line.current?.scrollIntoView({ block: "nearest" });
  }, [chosen.value]);
  const total = operators.reduce((sum, { own_ms }) => sum + own_ms, 0);
  return (
    <div class="list">
      <table>
        <thead>
          <tr>
            <th scope="col">No.</th>
            <th scope="col" class="wide">
              Operator <span class="muted">(rows flow upwards)</span>
            </th>
            <th scope="col" class="number">
              Rows out
            </th>
            <th scope="col" class="number">
              Own time
            </th>
          </tr>
        </thead>
        <tbody>
          {shown.map(({ operator, depth, name, state, rows, loops, own_ms }) => (
            <tr
              key={operator}
              class={operator === chosen.value ? "selected" : ""}
              ref={operator === chosen.value ? line : undefined}
            >
              <td class="muted number">{operator}</td>
              <td class="wide">
                <Indented depth={depth}>
                  <button
                    type="button"
                    class="plain"
                    aria-pressed={operator === chosen.value}
                    onClick={() => {
                      chosen.value = operator;
                    }}
                  >
                    {name}
                  </button>
                  {(state === whole || (state === "done" && whole === "stopped")) && <OperatorState state={state} />}
                </Indented>
              </td>
              <td class="number">{(loops > 0 || rows > 0) && count(rows)}</td>
              <td class="number">
                {loops > 0 && (
                  <>
                    {duration(own_ms)} <Bar share={own_ms / total} />
                  </>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** An operator that has passed on all its rows is reached by starting the statement again. */
function RunTo({ operator, columns, restarts }: Operator & { restarts?: string }) {
  const [condition, setCondition] = useState("");
  const first = columns?.[0]?.name;
  async function runTo() {
    if (isRunning.value) return;
    if (restarts) await debug(restarts, true);
    if (restarts && problem.value) return;
    await (condition.trim() ? move("debug_run_to($1, $2)", operator, condition) : move("debug_run_to($1)", operator));
  }
  return (
    <Form class="row" onSubmit={runTo}>
      <input
        class="grow"
        aria-label="Condition"
        placeholder={first ? `Optional: ${first} = …` : "Optional condition"}
        spellcheck={false}
        value={condition}
        onInput={(event) => setCondition(event.currentTarget.value)}
      />
      <button type="submit" aria-disabled={isRunning.value} title={restarts && "Starts the statement again"}>
        {restarts ? "Rerun" : "Run"} to {condition.trim() ? "such a row" : "here"}
      </button>
    </Form>
  );
}

/** What an operator does, by a word of its name. */
const purposes: [RegExp, string][] = [
  [/Seq Scan/, "Reads the whole table."],
  [/Index Scan/, "Finds rows through an index."],
  [/Index Only Scan/, "Reads the columns from an index, without the rows of the table."],
  [/Hash .*Join/, "Builds a hash table from its second input, and probes it with each row of the first."],
  [/Nested Loop/, "Scans its second input for each row of the first."],
  [/GroupAggregate/, "Reads input that is in the order of its groups, and passes on the groups that are complete."],
  [/Aggregate/, "Reads all its input, then passes on a row for each group."],
  [/Incremental Sort/, "Reads input that is in the order of the first keys, and sorts a few runs of it at a time."],
  [/Sort/, "Reads all its input, then passes it on in order."],
  [/Project/, "Computes the columns of the result."],
];

function Rows({ query, state, operators, samples }: Debugged) {
  const shown = operators.find(({ operator }) => operator === chosen.value);
  if (!shown)
    return (
      <Empty>
        {state === "stopped" && "Press Next operator to follow the rows from the tables up to the result. "}Choose an operator to
        see its rows or to run to it.
      </Empty>
    );
  const { operator, name, detail, columns, parent, rows, removed_rows, expected_rows, loops } = shown;
  const sample = samples.filter((row) => row.operator === operator);
  const isOver = state !== "stopped" || shown.state === "done";
  return (
    <section class="sample" aria-label="Chosen operator">
      <div class="stack padded">
        <div class="step">
          <strong>{name}</strong>
          <small>{purposes.find(([pattern]) => pattern.test(name.split(/ (on|using) /)[0] ?? ""))?.[1]}</small>
          <code>{detail}</code>
          <p>
            {plural(rows, "row")}
            {loops > 1 && ` in ${count(loops)} loops`}
            {!isOver && " so far"}, {count(expected_rows)} expected{loops > 1 && " in each"}
            {sample.length > 0 && sample.length < rows && `, ${sample.length} shown`}.
            {removed_rows > 0 && (
              <Badge tone={removed_rows > 9 * rows ? "warn" : undefined}>{count(removed_rows)} filtered out</Badge>
            )}
          </p>
        </div>
        {columns && <RunTo key={operator} {...shown} restarts={isOver ? query : undefined} />}
      </div>
      {!columns && <Empty>Operator {parent} looks these rows up one by one. They are among the columns of its rows.</Empty>}
      {columns && sample.length === 0 && (
        <Empty>
          No rows{state === "stopped" && " yet"}.
          {columns.length > 0 && ` Columns: ${columns.map((column) => column.name).join(", ")}.`}
        </Empty>
      )}
      {columns?.length === 0 && sample.length > 0 && <Empty>No operator above needs a column of these rows.</Empty>}
      {!!columns?.length && sample.length > 0 && (
        <Grid
          key={`${operator} ${sample[0]?.number}`}
          label={`Rows of operator ${operator}`}
          columns={columns}
          rows={sample.map(({ cells }) => columns.map((column) => cells[column.name] ?? null))}
          numbers={sample.map(({ number }) => number)}
        />
      )}
    </section>
  );
}

export function Debugger() {
  const now = debugged.value;
  if (!now && isRunning.value) return <p class="empty loading">Starting…</p>;
  if (!now) return <Empty>Debug runs the statement at the cursor one operator at a time, shows its rows, and rolls back.</Empty>;
  return (
    <div class="debugger">
      <Controls {...now} />
      <Operators {...now} />
      <Rows {...now} />
    </div>
  );
}
