import { useState } from "preact/hooks";
import { age, count, duration, plural } from "../../lib/format";
import { useRows } from "../../lib/hooks";
import { Badge, Bar, Empty, Form, type Parent } from "../../parts/basics";
import { Grid } from "../../parts/grid";
import { OperatorState, type Progress, progressSql } from "../../parts/operators";
import { Indented } from "../../parts/profile";
import { isRunning } from "./runner";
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
        <span class="grow" />
        <span class="muted">
          Changes are rolled back.{seconds_left != null && ` A stop lasts ${age(Math.ceil(seconds_left + 1) * 1000)} at most.`}
        </span>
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

function Operators({ pid, operators }: Debugged) {
  const live = useRows<Progress>(progressSql, { parameters: [pid], everySeconds: isRunning.value ? 0.5 : undefined });
  const shown = operators.map((each, i) => ({
    ...each,
    rows: Math.max(each.rows, (isRunning.value && live.rows?.[i]?.rows) || 0),
  }));
  const total = operators.reduce((sum, { own_ms }) => sum + own_ms, 0);
  return (
    <div class="list">
      <table>
        <thead>
          <tr>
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
          {shown.map(({ operator, depth, name, state, rows, removed_rows, loops, expected_rows, own_ms }) => (
            <tr key={operator} class={operator === chosen.value ? "selected" : ""}>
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
                    {operator} {name}
                  </button>
                  {state !== "not begun" && <OperatorState state={state} />}
                </Indented>
              </td>
              <td class="number">
                {count(rows)}
                <small>{loops > 1 ? `in ${count(loops)} loops` : `${count(expected_rows)} expected`}</small>
                {removed_rows > 0 && <small>{count(removed_rows)} dropped</small>}
              </td>
              <td class="number">
                {loops > 0 && duration(own_ms)}
                <small>{loops > 0 && <Bar share={own_ms / total} />}</small>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function RunTo({ operator, columns }: Operator) {
  const [condition, setCondition] = useState("");
  const first = columns?.[0]?.name;
  return (
    <Form
      class="row"
      onSubmit={() => (condition.trim() ? move("debug_run_to($1, $2)", operator, condition) : move("debug_run_to($1)", operator))}
    >
      <input
        class="grow"
        aria-label="Condition"
        placeholder={first ? `Condition, if any: ${first} = …` : "Condition, if any"}
        spellcheck={false}
        value={condition}
        onInput={(event) => setCondition(event.currentTarget.value)}
      />
      <button type="submit" aria-disabled={isRunning.value}>
        {condition.trim() ? "Run to such a row" : "Run to here"}
      </button>
    </Form>
  );
}

function Rows({ state, operators, samples }: Debugged) {
  const shown = operators.find(({ operator }) => operator === chosen.value);
  if (!shown)
    return (
      <Empty>
        {state === "stopped" && "Press Next operator to follow the rows from the tables up to the result. "}Choose an operator to
        see its rows
        {state === "stopped" && " or to run to it"}.
      </Empty>
    );
  const { operator, name, detail, columns, parent, rows } = shown;
  const sample = samples.filter((row) => row.operator === operator);
  return (
    <section class="sample" aria-label="Chosen operator">
      <div class="stack padded">
        <div class="step">
          <strong>
            {operator} {name}
          </strong>{" "}
          {sample.length > 0 && (
            <span class="muted">
              {count(sample.length)} of {plural(rows, "row")}
              {state === "stopped" && " so far"}
            </span>
          )}
          <code>{detail}</code>
        </div>
        {state === "stopped" && columns && <RunTo key={operator} {...shown} />}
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
