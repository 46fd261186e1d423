import { count, duration } from "../lib/format";
import { Advice } from "./advice";
import { Badge, Bar } from "./basics";
import { type Field, List } from "./list";

interface PlanNode {
  "Node Type": string;
  "Join Type"?: string;
  Operation?: string;
  Schema?: string;
  "Relation Name"?: string;
  Alias?: string;
  "Index Name"?: string;
  "Total Cost"?: number;
  "Plan Rows"?: number;
  "Actual Total Time"?: number;
  "Actual Rows"?: number;
  "Actual Loops"?: number;
  "Rows Removed by Filter"?: number;
  Plans?: PlanNode[];
}

/** What EXPLAIN (FORMAT JSON) gives. */
export type Explained = [{ Plan: PlanNode; "Planning Time"?: number; "Execution Time"?: number }];

/** `own` is time, or else cost, without that of the steps below. */
interface Step {
  node: PlanNode;
  depth: number;
  own: number;
}

function stepsOf(node: PlanNode, weigh: (node: PlanNode) => number, depth = 0): Step[] {
  const below = node.Plans ?? [];
  const own = Math.max(
    0,
    below.reduce((rest, child) => rest - weigh(child), weigh(node)),
  );
  return [{ node, depth, own }, ...below.flatMap((child) => stepsOf(child, weigh, depth + 1))];
}

function warningsOf(node: PlanNode): string[] {
  const { "Actual Rows": rows, "Plan Rows": expected, "Rows Removed by Filter": removed = 0 } = node;
  if (rows === undefined) return [];
  const warnings = [];
  if (removed >= 1000 && removed > 9 * rows) warnings.push(`${count(removed)} of ${count(removed + rows)} rows thrown away`);
  if (expected && rows >= 100 && rows >= 10 * expected)
    warnings.push(`${count(Math.round(rows / expected))} times more rows than expected`);
  return warnings;
}

function Operator({ node, depth }: Step) {
  const { "Relation Name": table, "Index Name": index, "Join Type": join, Alias: alias } = node;
  const conditions = Object.entries(node).filter(([name, text]) => /(Cond|Filter|Key)$/.test(name) && typeof text !== "number");
  return (
    <div class={depth ? "step below" : "step"} style={{ marginLeft: `${depth * 18}px` }}>
      <span class="unseen">Level {depth + 1}: </span>
      <strong>{node.Operation ?? node["Node Type"]}</strong>
      {join && join !== "Inner" && ` (${join.toLowerCase()})`}
      {table && ` on ${table}${alias && alias !== table ? ` ${alias}` : ""}`}
      {index && ` using ${index}`}
      {warningsOf(node).map((warning) => (
        <Badge key={warning} tone="warn">
          {warning}
        </Badge>
      ))}
      {conditions.map(([name, text]) => (
        <code key={name}>
          {name}: {[text].flat().join(", ")}
        </code>
      ))}
    </div>
  );
}

/** A plan with where its time went, and the advice for the tables that it reads whole. */
export function Plan({ of: [explained], onIndexed }: { of: Explained; onIndexed?(): void }) {
  const isTimed = explained.Plan["Actual Total Time"] !== undefined;
  const steps = stepsOf(explained.Plan, (node) =>
    isTimed ? (node["Actual Total Time"] ?? 0) * (node["Actual Loops"] ?? 1) : (node["Total Cost"] ?? 0),
  );
  const total = steps.reduce((sum, { own }) => sum + own, 0);
  const counted = (title: string, key: "Actual Rows" | "Actual Loops" | "Plan Rows"): Field<Step> => ({
    title,
    kind: "number",
    show: ({ node }) => count(node[key]),
  });
  const fields: Field<Step>[] = [
    { title: "Step", kind: "wide", show: (step) => <Operator {...step} /> },
    {
      title: isTimed ? "Own time" : "Own cost",
      kind: "number",
      show: ({ own }) => (
        <>
          {isTimed ? duration(own) : count(own)} <Bar share={own / total} />
        </>
      ),
    },
    counted("Expected rows", "Plan Rows"),
    ...(isTimed ? [counted("Rows", "Actual Rows"), counted("Loops", "Actual Loops")] : []),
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
      <List of={{ rows: steps }} fields={fields} empty="" />
      <p class="padded muted">
        {isTimed
          ? `Ran in ${duration(explained["Execution Time"])}. Rows are counted for one loop.`
          : "The planner's estimates: the statement was not run."}
      </p>
    </div>
  );
}
