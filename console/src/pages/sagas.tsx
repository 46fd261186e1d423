import { useState } from "preact/hooks";
import { age, count, moment, plural, visible } from "../lib/format";
import { sumOf } from "../lib/groups";
import { type Action, useAction, useRows } from "../lib/hooks";
import { login } from "../lib/login";
import { useLeaderRows } from "../lib/nodes";
import { link, route } from "../lib/route";
import { literal } from "../lib/sql";
import { indentJson } from "../lib/values";
import { Badge, Card, Choice, Empty, Figures, Pending, Progress, RowButton, Search, type Tone } from "../parts/basics";
import { confirm } from "../parts/dialog";
import { figure, List, time } from "../parts/list";

interface Saga {
  now: number;
  saga: string;
  key: string;
  status: "running" | "undoing" | "done" | "undone";
  step: string | null;
  steps_done: number;
  waits_for: string | null;
  attempts: number;
  next_try: number | null;
  sqlstate: string | null;
  error: string | null;
  reason: string | null;
  started: number;
  changed: number;
  deadline: number | null;
  started_by: string | null;
}

/** The steps of a typed saga have no SQL, and their `undo` only says whether there is one. */
interface Step {
  name: string;
  do?: string;
  undo?: string | boolean;
}

interface Definition {
  saga: string;
  language: string;
  owner: string;
  steps: Step[];
}

const columns = `now(), saga, key, status, step, steps_done, waits_for, attempts, next_try, sqlstate, error, reason, started,
  changed, deadline, started_by`;
const mostRows = 500;
const tones: Record<Saga["status"], Tone | undefined> = { running: "accent", undoing: "warn", done: "good", undone: undefined };

const sagaLink = ({ saga, key }: Saga) => link("sagas", { saga, key });

function Controls({ saga, action }: { saga: Saga; action: Action }) {
  const name = `${saga.saga} ${visible(saga.key)}`;
  async function call(routine: string, done: string, question?: { title: string; text: string; verb: string }) {
    const sql = `select phantom.${routine}(${literal(saga.saga)}, ${literal(saga.key)})`;
    if (question && !(await confirm({ ...question, sql }))) return;
    await action.run(async (session) => {
      const { rows } = await session.result(sql);
      return rows[0]?.[0] === "t" ? done : "There was nothing to do, because the saga has moved on.";
    });
  }
  const retry = () => call("retry_saga", "The saga is being retried.");
  const cancel = () =>
    call("cancel_saga", "The saga is being undone.", {
      title: `Cancel ${name}?`,
      text: "The steps that it has completed are undone in reverse order. It cannot be resumed.",
      verb: "Cancel saga",
    });
  const skip = () =>
    call("skip_undo", "The undo was skipped.", {
      title: `Skip the undo of ${saga.step}?`,
      text: "The effects of this step remain, although the saga will count as undone. Reverse them yourself.",
      verb: "Skip undo",
    });
  const hasFailed = saga.step !== null && saga.attempts > 0;
  return (
    <span class="row end">
      {hasFailed && <RowButton text="Retry" of={name} onClick={retry} />}
      {saga.status === "running" && <RowButton text="Cancel" of={name} onClick={cancel} />}
      {saga.status === "undoing" && hasFailed && <RowButton text="Skip undo" of={`of ${name}`} onClick={skip} />}
    </span>
  );
}

function Situation({ now, waits_for, attempts, next_try, error, sqlstate, reason, step }: Saga) {
  return (
    <>
      {step !== null && error && (
        <p>
          {attempts > 0 && <Badge tone="bad">{plural(attempts, "failure")}</Badge>} {error} <code class="muted">{sqlstate}</code>
        </p>
      )}
      {reason && <p class="muted">Reason for the undo: {reason}</p>}
      {waits_for && (
        <small>
          Waits for {waits_for}
          {waits_for === "the next try" && next_try !== null && `, in ${age(next_try - now)}`}
        </small>
      )}
    </>
  );
}

/** The view counts the steps that are done and not undone, and names the one that is being run or undone. */
function StepState({ saga, step, place }: { saga: Saga; step: Step; place: number }) {
  if (step.name === saga.step)
    return saga.attempts > 0 ? (
      <Badge tone="bad">{saga.status === "undoing" ? "undo failing" : "failing"}</Badge>
    ) : (
      <Badge tone={tones[saga.status]}>{saga.status}</Badge>
    );
  if (place < saga.steps_done) return <Badge tone="good">done</Badge>;
  return <Badge>{saga.status === "running" ? "not begun" : "undone or not run"}</Badge>;
}

function OneSaga({ name, sagaKey }: { name: string; sagaKey: string }) {
  const loaded = useLeaderRows<Saga & { state: string }>(
    `select ${columns}, state::text from phantom.sagas where saga = $1 and key = $2`,
    {
      parameters: [name, sagaKey],
      everySeconds: 2,
    },
  );
  const definition = useRows<Definition>("select steps from phantom.saga_definitions where saga = $1", { parameters: [name] });
  const action = useAction();
  const saga = loaded.rows?.[0];
  const back = (
    <p>
      <a href={link("sagas")}>← All sagas</a>
    </p>
  );
  if (!saga)
    return (
      <>
        {back}
        {loaded.rows ? (
          <Empty>This saga does not exist, has been forgotten, or belongs to another role.</Empty>
        ) : (
          <Pending of={loaded} />
        )}
      </>
    );
  const steps = definition.rows && (definition.rows[0]?.steps ?? []).map((step, place) => ({ step, place }));
  return (
    <>
      {back}
      <Progress of={action} />
      <Card
        title={`${saga.saga}: ${visible(saga.key)}`}
        tools={
          <>
            <Badge tone={tones[saga.status]}>{saga.status}</Badge>
            <Controls saga={saga} action={action} />
          </>
        }
      >
        <div class="stack padded">
          <Situation {...saga} />
          <p class="muted">
            Started {moment(saga.started)} by {saga.started_by ?? "a program"}. Last changed {moment(saga.changed)}.
            {saga.deadline !== null && ` The deadline is ${moment(saga.deadline)}.`}
          </p>
        </div>
      </Card>
      <Card title="Steps">
        <List
          of={{ rows: steps, error: definition.error }}
          empty="Your role may not see the definition of this saga."
          fields={[
            { title: "Step", show: ({ step, place }) => `${place + 1}. ${step.name}` },
            { title: "State", show: (row) => <StepState saga={saga} {...row} /> },
            {
              title: "Statements",
              kind: "wide",
              show: ({ step }) => (
                <>
                  {step.do === undefined ? <span class="muted">A C++ function</span> : <code>{step.do}</code>}
                  {typeof step.undo === "string" && step.undo && (
                    <p class="muted">
                      Undo: <code>{step.undo}</code>
                    </p>
                  )}
                </>
              ),
            },
          ]}
        />
      </Card>
      <Card title="State">
        <pre>{indentJson(saga.state)}</pre>
      </Card>
    </>
  );
}

function AllSagas() {
  const [search, setSearch] = useState("");
  const [status, setStatus] = useState("");
  const action = useAction();
  const counts = useRows<{ saga: string; status: string; sagas: number; failing: number }>(
    "select saga, status, count(*) as sagas, count(*) filter (where step is not null and attempts > 0) as failing from phantom.sagas group by 1, 2",
    { everySeconds: 3 },
  );
  const sagas = useLeaderRows<Saga>(
    `select ${columns} from phantom.sagas where status ~ $1 and strpos(lower(saga || ' ' || key), lower($2)) > 0
     order by step is null, step is not null and attempts > 0 desc, changed desc limit ${mostRows}`,
    { parameters: [status, search.trim()], everySeconds: 3 },
  );
  const definitions = useRows<Definition>("select * from phantom.saga_definitions order by saga", { everySeconds: 10 });
  const total = (wanted: string, name?: string) =>
    sumOf(counts.rows ?? [], (row) => (row.status === wanted && (name === undefined || row.saga === name) ? row.sagas : 0));
  const statuses = Object.keys(tones);
  const titled = (word: string) => word.replace(/^./, (letter) => letter.toUpperCase());
  return (
    <>
      {counts.rows && (
        <Figures
          of={{
            ...Object.fromEntries(statuses.map((each) => [titled(each), count(total(each))])),
            "With a failing step": count(sumOf(counts.rows, (row) => row.failing)),
          }}
        />
      )}
      {!login.value?.superuser && <p class="note">Your role sees only the sagas that it owns or has started.</p>}
      <Progress of={action} />
      <Card
        title="Sagas of this database"
        tools={
          <>
            <Choice
              label="Status"
              value={status}
              onChange={setStatus}
              options={[
                ["", "Any status"],
                ["running|undoing", "Unfinished"],
                ...statuses.map((each): [string, string] => [`^${each}$`, titled(each)]),
              ]}
            />
            <Search label="Filter by name or key" value={search} onChange={setSearch} />
          </>
        }
      >
        <List<Saga>
          of={sagas}
          id={sagaLink}
          empty="No sagas match."
          fields={[
            {
              title: "Saga",
              value: (row) => `${row.saga} ${row.key}`,
              show: (row) => (
                <>
                  <a href={sagaLink(row)}>{visible(row.key)}</a>
                  <small>{row.saga}</small>
                </>
              ),
            },
            { title: "Status", value: (row) => row.status, show: (row) => <Badge tone={tones[row.status]}>{row.status}</Badge> },
            { title: "Step", value: (row) => row.step },
            { title: "Details", kind: "wide", show: Situation },
            time("Changed", (row) => row.changed),
            { title: "Actions", kind: "number", show: (row) => <Controls saga={row} action={action} /> },
          ]}
        />
        {sagas.rows?.length === mostRows && (
          <p class="toolbar muted">
            These are the first {mostRows}, beginning with the failing and unfinished ones. Filter to find others.
          </p>
        )}
      </Card>
      <Card title="Definitions">
        <List<Definition>
          of={definitions}
          empty="There is none that your role may start. Define a saga with phantom.define_saga."
          fields={[
            { title: "Saga", value: (row) => row.saga },
            { title: "Steps", kind: "wide", show: ({ steps }) => steps.map((step) => step.name).join(" → ") },
            { title: "Language", value: (row) => row.language.toUpperCase() },
            { title: "Owner", value: (row) => row.owner },
            ...statuses.map((each) => figure<Definition>(titled(each), (row) => total(each, row.saga))),
          ]}
        />
      </Card>
    </>
  );
}

export default function Sagas() {
  const [name, key] = ["saga", "key"].map((part) => route.value.query.get(part));
  return name && key ? <OneSaga key={`${name} ${key}`} name={name} sagaKey={key} /> : <AllSagas />;
}
