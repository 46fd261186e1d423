// Subscriptions, replication slots, publications and change feeds.
import { age, bytes, count, moment, plural } from "../lib/format";
import { type Action, useAction, useRows } from "../lib/hooks";
import { login } from "../lib/login";
import { useLeaderRows } from "../lib/nodes";
import { link } from "../lib/route";
import { identifier, literal } from "../lib/sql";
import { Badge, Card, Progress, RowButton, type Tone } from "../parts/basics";
import { confirmAndRun } from "../parts/dialog";
import { figure, List, time } from "../parts/list";

interface Subscription {
  now: number;
  name: string;
  state: string;
  publications: string[];
  tables: number;
  tables_to_copy: number;
  last_commit: number | null;
  rejected: number;
  problem: string | null;
}

interface Rejection extends Record<"subscription" | "relation" | "operation" | "row" | "sqlstate" | "reason", string> {
  committed_at: number;
}

interface Slot {
  slot_name: string;
  database: string;
  active: boolean;
  temporary: boolean;
  wal_status: string;
  safe_wal_size: number | null;
  lag_ms: number | null;
}

interface Feed {
  relation: string;
  keep_changes: string;
  first_position: string;
  changes: number;
}

const tones: Record<string, Tone> = { streaming: "good", starting: "accent", copying: "accent", failing: "bad" };

function SubscriptionControls({
  subscription: { name, state, rejected },
  action,
}: {
  subscription: Subscription;
  action: Action;
}) {
  const alter = `alter subscription ${identifier(name)}`;
  const enable = () =>
    action.run((session) => session.result(`${alter} enable`).then(() => `The subscription ${name} was enabled.`));
  const disable = () =>
    confirmAndRun(
      action,
      {
        title: `Disable ${name}?`,
        text: "No changes arrive until you enable it again. If the publisher has dropped them by then, the tables are copied again.",
        sql: `${alter} disable`,
        verb: "Disable subscription",
      },
      `The subscription ${name} was disabled.`,
    );
  const forget = () =>
    confirmAndRun(
      action,
      {
        title: `Forget the rejected changes of ${name}?`,
        text: "Their list is deleted. The two sides still differ in these rows.",
        sql: `select phantom.forget_rejected_changes(${literal(name)})`,
        verb: "Forget changes",
      },
      "The rejected changes were forgotten.",
    );
  return (
    <span class="row end">
      {rejected > 0 && <RowButton text="Forget rejected" of={`changes of ${name}`} onClick={forget} />}
      <RowButton text={state === "disabled" ? "Enable" : "Disable"} of={name} onClick={state === "disabled" ? enable : disable} />
    </span>
  );
}

function Subscriptions({ action }: { action: Action }) {
  const subscriptions = useRows<Subscription>("select now(), * from phantom.subscriptions order by name", { everySeconds: 2 });
  const rejections = useRows<Rejection>(
    `select subscription, committed_at, schemaname || '.' || tablename as relation, operation,
       coalesce(new_row, old_row)::text as row, sqlstate, reason
     from phantom.rejected_changes order by committed_at desc limit 200`,
    { everySeconds: 10 },
  );
  return (
    <>
      <Card title="Subscriptions">
        <List<Subscription>
          of={subscriptions}
          id={(row) => row.name}
          empty="This database subscribes to no other. CREATE SUBSCRIPTION copies tables from another PhantomDB server."
          fields={[
            { title: "Name", value: (row) => row.name },
            { title: "State", value: (row) => row.state, show: ({ state }) => <Badge tone={tones[state]}>{state}</Badge> },
            {
              title: "Details",
              kind: "wide",
              show: ({ state, problem, publications, tables, tables_to_copy }) => (
                <>
                  {state === "failing" && <p>{problem ?? "Only superusers can see the problem."}</p>}
                  <p class="muted">
                    {plural(tables, "table")} from {publications.join(", ")}
                    {tables_to_copy > 0 && `; ${count(tables_to_copy)} still to copy`}
                  </p>
                </>
              ),
            },
            {
              title: "Newest change received",
              value: (row) => row.last_commit,
              show: ({ now, last_commit }) =>
                last_commit === null ? (
                  "none"
                ) : (
                  <>
                    {age(now - last_commit)} old <small>{moment(last_commit)}</small>
                  </>
                ),
            },
            figure("Rejected", (row) => row.rejected),
            {
              title: "Actions",
              kind: "number",
              show: (row) => login.value?.superuser && <SubscriptionControls subscription={row} action={action} />,
            },
          ]}
        />
      </Card>
      {rejections.rows?.length !== 0 && (
        <Card title="Newest rejected changes">
          <List<Rejection>
            of={rejections}
            empty=""
            fields={[
              time("Committed", (row) => row.committed_at),
              { title: "Subscription", value: (row) => row.subscription },
              { title: "Change", value: (row) => `${row.operation} on ${row.relation}` },
              {
                title: "Reason and row",
                kind: "wide",
                show: ({ reason, sqlstate, row }) => (
                  <>
                    {reason} <code class="muted">{sqlstate}</code>
                    <span class="sql muted" title={row}>
                      {row}
                    </span>
                  </>
                ),
              },
            ]}
          />
        </Card>
      )}
    </>
  );
}

/** An LSN is a commit time in microseconds, so the difference of two is a duration. */
const slotsSql = `select slot_name, database, active, temporary, wal_status, safe_wal_size,
  case when wal_status <> 'lost' then greatest(pg_current_wal_lsn() - confirmed_flush_lsn, 0) / 1000 end as lag_ms
  from pg_catalog.pg_replication_slots order by slot_name`;

function Slots({ action }: { action: Action }) {
  const slots = useLeaderRows<Slot>(slotsSql, { everySeconds: 3 });
  const drop = (name: string) =>
    confirmAndRun(
      action,
      {
        title: `Drop the slot ${name}?`,
        text: "Its consumer loses the changes that it has not confirmed, and has to be set up again.",
        sql: `select pg_catalog.pg_drop_replication_slot(${literal(name)})`,
        verb: "Drop slot",
      },
      `The slot ${name} was dropped.`,
    );
  return (
    <Card title="Replication slots of all databases">
      <List<Slot>
        of={slots}
        id={(row) => row.slot_name}
        empty="There are no slots. PostgreSQL subscribers and pg_recvlogical create them."
        fields={[
          { title: "Name", value: (row) => row.slot_name },
          { title: "Database", value: (row) => row.database },
          {
            title: "State",
            kind: "wide",
            show: ({ active, temporary, wal_status }) => (
              <>
                <Badge tone={active ? "good" : undefined}>{active ? "in use" : "not in use"}</Badge>{" "}
                {temporary && <Badge>temporary</Badge>}{" "}
                {wal_status === "unreserved" && <Badge tone="warn">over its size limit</Badge>}
                {wal_status === "lost" && <Badge tone="bad">lost: drop it, and set up its consumer again</Badge>}
              </>
            ),
          },
          figure("Behind the newest commit", (row) => row.lag_ms, age),
          figure("Left until it is lost", (row) => row.safe_wal_size, bytes),
          {
            title: "Actions",
            kind: "number",
            show: (row) =>
              !row.active && <RowButton text="Drop" of={`slot ${row.slot_name}`} onClick={() => drop(row.slot_name)} />,
          },
        ]}
      />
    </Card>
  );
}

function Publications() {
  const publications = useRows<{ name: string; operations: string; is_all: boolean; tables: string | null }>(
    `select pubname as name, puballtables as is_all,
       concat_ws(', ', case when pubinsert then 'insert' end, case when pubupdate then 'update' end,
                 case when pubdelete then 'delete' end, case when pubtruncate then 'truncate' end) as operations,
       (select string_agg(schemaname || '.' || tablename, ', ' order by schemaname, tablename)
        from pg_publication_tables t where t.pubname = p.pubname) as tables
     from pg_catalog.pg_publication p order by 1`,
    { everySeconds: 10 },
  );
  return (
    <Card title="Publications">
      <List
        of={publications}
        empty="This database publishes no tables."
        fields={[
          { title: "Name", value: (row) => row.name },
          { title: "Tables", kind: "wide", value: (row) => (row.is_all ? "All tables" : row.tables) },
          { title: "Publishes", value: (row) => row.operations },
        ]}
      />
    </Card>
  );
}

function Feeds() {
  const feeds = useRows<Feed>("select relation::text, keep_changes, first_position, changes from phantom.feeds order by 1", {
    everySeconds: 10,
  });
  return (
    <Card title="Change feeds">
      <List<Feed>
        of={feeds}
        empty="No table that your role can use has a feed. ALTER TABLE … SET (keep_changes = '1 day') turns one on."
        fields={[
          {
            title: "Table",
            kind: "wide",
            value: (row) => row.relation,
            show: ({ relation }) => <a href={link("tables", { table: relation })}>{relation}</a>,
          },
          { title: "Keeps changes for", show: (row) => row.keep_changes },
          { title: "First position", show: (row) => <code>{row.first_position}</code> },
          figure("Estimated changes", (row) => row.changes),
        ]}
      />
    </Card>
  );
}

export default function Replication() {
  const action = useAction();
  return (
    <>
      {!login.value?.superuser && (
        <p class="note">Only superusers can change subscriptions, or see their problems and rejected changes.</p>
      )}
      <Progress of={action} />
      <Subscriptions action={action} />
      <Slots action={action} />
      <Publications />
      <Feeds />
    </>
  );
}
