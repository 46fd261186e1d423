import { copy } from "../lib/export";
import { count, plural } from "../lib/format";
import { useAction, useRows } from "../lib/hooks";
import { Progress } from "./basics";
import { confirmAndRun } from "./dialog";

interface IndexAdvice {
  action: "create" | "drop";
  schemaname: string;
  tablename: string;
  ddl: string;
  reason: string;
  statements: number;
  cost_before: number | null;
  cost_after: number | null;
}

/** Rows of phantom.index_advice, each with its button. Nothing where there are none. */
export function Advice({ keeps, onDone }: { keeps(advice: IndexAdvice): boolean; onDone?(): void }) {
  const { rows = [] } = useRows<IndexAdvice>("select * from phantom.index_advice order by action, total_ms desc");
  const action = useAction();
  const create = ({ ddl, tablename }: IndexAdvice) =>
    action.run(async (session) => {
      await session.result(ddl);
      onDone?.();
      return `The index on ${tablename} was created.`;
    });
  const drop = ({ ddl }: IndexAdvice) =>
    confirmAndRun(
      action,
      {
        title: "Drop this index?",
        text: "Index usage is counted only on this node, and only since it started.",
        sql: ddl,
        verb: "Drop index",
      },
      "The index was dropped.",
    );
  return (
    <>
      {rows.filter(keeps).map((advice) => (
        <div key={advice.ddl} class="note advice row">
          <div class="grow">
            <code>{advice.ddl}</code>
            <p>{advice.reason}</p>
            {advice.action === "create" && (
              <p class="muted">
                Helps {plural(advice.statements, "statement")}; the planner's cost falls from {count(advice.cost_before)} to{" "}
                {count(advice.cost_after)}. Writes to {advice.tablename} block while the index is built.
              </p>
            )}
          </div>
          <button type="button" onClick={() => copy(advice.ddl)}>
            Copy
          </button>
          {advice.action === "create" ? (
            <button type="button" class="primary" disabled={action.isBusy} onClick={() => create(advice)}>
              Create index
            </button>
          ) : (
            <button type="button" disabled={action.isBusy} onClick={() => drop(advice)}>
              Drop index
            </button>
          )}
        </div>
      ))}
      <Progress of={action} />
    </>
  );
}
