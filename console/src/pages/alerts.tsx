import { moment } from "../lib/format";
import { groupBy } from "../lib/groups";
import { useNodeRows } from "../lib/nodes";
import { explainsAlert, useOutage } from "../lib/outage";
import { link } from "../lib/route";
import { Badge, Card, Pending } from "../parts/basics";
import { List } from "../parts/list";
import { MissingNodes } from "../parts/nodes";
import { OutageBanner } from "../parts/outage";

interface Alert {
  name: string;
  severity: string;
  since: number;
  summary: string;
  advice: string;
}

/** PhantomDBNoLeader is "No leader". */
const inWords = (name: string) => name.replace("PhantomDB", "").replace(/\B[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

/** These pages show more about the alerts whose names begin so. */
const relatedPages = [
  { names: /^PhantomDBSaga/, page: "sagas", text: "Open the sagas" },
  { names: /^PhantomDB(Subscription|Slot)/, page: "replication", text: "Open the subscriptions and slots" },
  { names: /^PhantomDBGoal/, page: "shards", text: "Open the shards and goals" },
  {
    names: /^PhantomDB(NoLeader|NodeBehind|Group|CommitUndecided|LinkDown|ClockSkew)/,
    page: "cluster",
    text: "Open the cluster",
  },
  { names: /^PhantomDB(LongLockWait|IdleTransaction|ManyConnections)/, page: "sessions", text: "Open the sessions" },
  { names: /^PhantomDBNoRecentBackup/, page: "backups", text: "Open the backups" },
];

function RelatedPage({ name }: { name: string }) {
  const related = relatedPages.find(({ names }) => names.test(name));
  return related ? <a href={link(related.page)}>{related.text}</a> : null;
}

/** An alert that several nodes raise in the same words is shown once. Those that an outage explains go into its banner. */
export function FiringAlerts() {
  const alerts = useNodeRows<Alert>("select * from phantom.alerts order by severity, since", { everySeconds: 5 });
  const { outage, error } = useOutage();
  if (!alerts.rows || (outage === undefined && !error)) return <Pending of={alerts} />;
  const bySeverity = alerts.rows.toSorted((a, b) => a.severity.localeCompare(b.severity));
  const distinct = groupBy(bySeverity, ({ name, summary }) => name + summary);
  const explained = outage ? distinct.filter(([alert]) => explainsAlert(outage, alert)) : [];
  const unrelated = distinct.filter((raised) => !explained.includes(raised));
  const failures = alerts.failures?.filter(({ node }) => node === null || !outage?.unreachableNodes.includes(node));
  return (
    <>
      <OutageBanner outage={outage}>
        {failures?.length !== alerts.failures?.length && <p>This page leaves out the figures of unreachable nodes.</p>}
        {explained.map(([{ name, summary, since, advice }]) => (
          <p key={name + summary}>
            {inWords(name)}: {summary} <RelatedPage name={name} />{" "}
            <small>
              Since {moment(since)}. {advice}
            </small>
          </p>
        ))}
      </OutageBanner>
      <MissingNodes of={{ failures }} />
      {!outage && alerts.rows.length === 0 && !alerts.failures?.length && (
        <p class="note good">
          <strong>All is well.</strong> No alerts are firing.
        </p>
      )}
      {unrelated.map((raised) => {
        const [{ name, severity, since, summary, advice, node }] = raised;
        return (
          <div key={name + node} class={`note ${severity === "critical" ? "bad" : "warn"}`}>
            <p>
              <strong>{inWords(name)}:</strong> {summary}
            </p>
            <p>
              {advice} <RelatedPage name={name} />
            </p>
            <small>
              {severity}, since {moment(since)}
              {node !== null && `, raised by node ${raised.map((each) => each.node).join(", ")}`}
            </small>
          </div>
        );
      })}
    </>
  );
}

export function Alerts() {
  const loaded = useNodeRows<{ name: string; severity: string; fires: boolean }>(
    `select labels->>'name' as name, labels->>'severity' as severity, value > 0 as fires
     from phantom.metrics where family = 'phantomdb_alert' order by 2, 1`,
    { everySeconds: 10 },
  );
  const firingFirst = loaded.rows?.toSorted((a, b) => Number(b.fires) - Number(a.fires));
  const watched = { ...loaded, rows: firingFirst && groupBy(firingFirst, ({ name }) => name).map(([first]) => first) };
  return (
    <>
      <FiringAlerts />
      <Card title="Alert rules">
        <List
          of={watched}
          empty="There are no alert rules."
          fields={[
            { title: "State", show: ({ fires }) => <Badge tone={fires ? "bad" : "good"}>{fires ? "firing" : "inactive"}</Badge> },
            { title: "Alert", value: ({ name }) => inWords(name) },
            { title: "Severity", value: (row) => row.severity },
            { title: "Name in Prometheus and in the log", kind: "wide", show: ({ name }) => <code>{name}</code> },
          ]}
        />
      </Card>
    </>
  );
}
