import { signal } from "@preact/signals";
import { duration, moment, plural } from "../lib/format";
import { useAction } from "../lib/hooks";
import { Badge, Card, Progress } from "../parts/basics";
import { List } from "../parts/list";

interface Finding {
  isProblem: boolean;
  text: string;
}

const lastCheck = signal<{ at: number; tookMs: number; problems: number; findings: Finding[] }>();

function remedyFor({ isProblem, text }: Finding): string {
  if (!isProblem) return text.includes("sequence") ? "Move the sequence past the column's highest value with setval." : "";
  if (text.startsWith("index")) return "Drop the index and create it again.";
  return "Restore a backup, or export the readable rows with COPY. Check the disk for faults.";
}

export function Checks() {
  const action = useAction();
  const check = () =>
    action.run(async (session) => {
      const at = Date.now();
      lastCheck.value = undefined;
      const { results, notices, error } = await session.run("select object, problem from pg_catalog.phantomdb_check()");
      if (error) throw error;
      const problems = results.flatMap(({ rows }) => rows).map((row) => ({ isProblem: true, text: row.join(": ") }));
      const notes = notices.map(({ message }) => ({ isProblem: false, text: message }));
      lastCheck.value = { at, tookMs: Date.now() - at, problems: problems.length, findings: [...problems, ...notes] };
      return `The check found ${plural(problems.length, "problem")}.`;
    });
  const last = lastCheck.value;
  return (
    <>
      <Card
        title="Check all data"
        tools={
          <button type="button" class="primary" disabled={action.isBusy} onClick={check}>
            Check now
          </button>
        }
      >
        <p class="padded">
          Reads the WAL and every page, row and index entry, and verifies constraints and sequences. The check uses one snapshot
          and does not block clients. It requires a superuser.
        </p>
        <Progress of={action} />
      </Card>
      {last && (
        <p class={`note ${last.problems ? "bad" : "good"}`}>
          <strong>{last.problems ? plural(last.problems, "problem") : "No problems"}.</strong> Checked at {moment(last.at)}, in{" "}
          {duration(last.tookMs)}.
        </p>
      )}
      {!!last?.findings.length && (
        <Card title="Findings">
          <List
            of={{ rows: last.findings }}
            empty=""
            fields={[
              {
                title: "Kind",
                show: ({ isProblem }) => <Badge tone={isProblem ? "bad" : "warn"}>{isProblem ? "problem" : "note"}</Badge>,
              },
              {
                title: "Finding, and what to do",
                kind: "wide",
                show: (finding) => (
                  <>
                    {finding.text}
                    <small>{remedyFor(finding)}</small>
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
