import { moment } from "../lib/format";
import { useRows } from "../lib/hooks";
import { Badge, Card, Pending } from "../parts/basics";
import { List } from "../parts/list";

interface Alert {
  name: string;
  severity: string;
  since: number;
  summary: string;
  advice: string;
}

/** PhantomDBNoLeader is "No leader". */
const inWords = (name: string) => name.replace("PhantomDB", "").replace(/\B[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

export function FiringAlerts() {
  const alerts = useRows<Alert>("select * from phantom.alerts order by severity, since", { everySeconds: 5 });
  if (!alerts.rows) return <Pending of={alerts} />;
  if (alerts.rows.length === 0)
    return (
      <p class="note good">
        <strong>All is well.</strong> No alerts are firing.
      </p>
    );
  return (
    <>
      {alerts.rows.map(({ name, severity, since, summary, advice }) => (
        <div key={name} class={`note ${severity === "critical" ? "bad" : "warn"}`}>
          <p>
            <strong>{inWords(name)}:</strong> {summary}
          </p>
          <p>{advice}</p>
          <small>
            {severity}, since {moment(since)}
          </small>
        </div>
      ))}
    </>
  );
}

export function Alerts() {
  const watched = useRows<{ name: string; severity: string; fires: boolean }>(
    `select labels->>'name' as name, labels->>'severity' as severity, value > 0 as fires
     from phantom.metrics where family = 'phantomdb_alert' order by 3 desc, 2, 1`,
    { everySeconds: 10 },
  );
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
