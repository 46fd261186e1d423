import { download } from "../lib/export";
import { count, duration, plural } from "../lib/format";
import { type Explained, isProfiled, isTimed, type PlanNode, type Step, stepsOf, sum, toSpeedscope } from "../lib/profile";
import { Advice } from "./advice";
import { Badge } from "./basics";
import { type Field, List } from "./list";
import { Flames, Indented, PartsBar, waitsOf } from "./profile";

function warningsOf(node: PlanNode): string[] {
  const { "Actual Rows": rows, "Plan Rows": expected, "Rows Removed by Filter": removed = 0 } = node;
  if (rows === undefined) return [];
  const warnings = [];
  if (removed >= 1000 && removed > 9 * rows) warnings.push(`${count(removed)} of ${count(removed + rows)} rows filtered out`);
  if (expected && rows >= 100 && rows >= 10 * expected)
    warnings.push(`${count(Math.round(rows / expected))} times more rows than expected`);
  return warnings;
}

function Operator({ node, name, depth }: Step) {
  const kind = node.Operation ?? node["Node Type"];
  const conditions = Object.entries(node).filter(([key, text]) => /(Cond|Filter|Key)$/.test(key) && typeof text !== "number");
  return (
    <Indented depth={depth}>
      <strong>{kind}</strong>
      {name.slice(kind.length)}
      {warningsOf(node).map((warning) => (
        <Badge key={warning} tone="warn">
          {warning}
        </Badge>
      ))}
      {conditions.map(([key, text]) => (
        <code key={key}>
          {key}: {[text].flat().join(", ")}
        </code>
      ))}
    </Indented>
  );
}

/** Buttons that save a plan for other viewers. */
export function PlanExports({ of: plan, name }: { of: Explained; name: string }) {
  return (
    <>
      <button
        type="button"
        class="small"
        title="Save the plan as JSON, which pev2 and pgAdmin show"
        onClick={() => download("plan.json", JSON.stringify(plan, null, 2))}
      >
        Save for pev2
      </button>
      {isTimed(plan) && (
        <button type="button" class="small" onClick={() => download("plan.speedscope.json", toSpeedscope(stepsOf(plan), name))}>
          Save for speedscope
        </button>
      )}
    </>
  );
}

/** A plan with where its time went, and the advice for the tables that it reads whole. */
export function Plan({ of: plan, onIndexed }: { of: Explained; onIndexed?(): void }) {
  const hasTimes = isTimed(plan);
  const steps = stepsOf(plan);
  const total = sum(steps.map(({ own }) => own));
  const counted = (title: string, key: "Actual Rows" | "Actual Loops" | "Plan Rows"): Field<Step> => ({
    title,
    kind: "number",
    show: ({ node }) => count(node[key]),
  });
  const fields: Field<Step>[] = [
    { title: "Operator", kind: "wide", show: (step) => <Operator {...step} /> },
    {
      title: hasTimes ? "Own time" : "Own cost",
      kind: "number",
      show: (step) => (
        <>
          {hasTimes ? duration(step.own) : count(step.own)} <PartsBar step={step} whole={total} />
          {step.own > total / 100 && <small>{waitsOf(step)}</small>}
          {!!step.node["Own File Reads"] && <small>{plural(step.node["Own File Reads"], "block")} from files</small>}
        </>
      ),
    },
    counted("Expected rows", "Plan Rows"),
    ...(hasTimes ? [counted("Rows", "Actual Rows"), counted("Loops", "Actual Loops")] : []),
  ];
  const scans = steps.map(({ node }) => node).filter((node) => node["Node Type"] === "Seq Scan");
  return (
    <div class="plan">
      <Advice
        onDone={onIndexed}
        keeps={(advice) =>
          advice.action === "create" &&
          scans.some((scan) => scan.Schema === advice.schemaname && scan["Relation Name"] === advice.tablename)
        }
      />
      {isProfiled(plan) && <Flames steps={steps} />}
      <List of={{ rows: steps }} fields={fields} empty="" />
      <p class="padded muted">
        {hasTimes
          ? `Ran in ${duration(plan[0]["Execution Time"])}. Rows are counted for one loop.`
          : "The planner's estimates: the statement was not run."}
      </p>
    </div>
  );
}
