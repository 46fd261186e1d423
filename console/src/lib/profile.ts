// The JSON of EXPLAIN as a list of steps with their own time, and what is made of such lists: comparisons and speedscope's files.

export interface PlanNode extends Partial<Record<(typeof timeKinds)[number]["key"], number>> {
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
  "Total Rows"?: number;
  "Rows Removed by Filter"?: number;
  "Own File Reads"?: number;
  Plans?: PlanNode[];
}

/** What EXPLAIN (FORMAT JSON) gives. */
export type Explained = [
  { Plan: PlanNode; "Outside Operators"?: Omit<PlanNode, "Node Type">; "Planning Time"?: number; "Execution Time"?: number },
];

export const timeKinds = [
  { key: "Own Processor Time", name: "processor" },
  { key: "Own Lock Wait Time", name: "locks" },
  { key: "Own Read Time", name: "reads" },
  { key: "Own Other Wait Time", name: "other waits" },
  { key: "Own Node Wait Time", name: "other nodes" },
] as const;

/** Figures are times, or else costs. `own` is without the steps below, and `parts` divides it by `timeKinds`. */
export interface Step {
  node: PlanNode;
  name: string;
  depth: number;
  own: number;
  parts: number[];
  total: number;
  /** Where it begins, if the steps below each step are laid side by side. */
  start: number;
}

export const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
export const isTimed = ([explained]: Explained) => explained.Plan["Actual Total Time"] !== undefined;
/** Whether waits are told from work. */
export const isProfiled = ([explained]: Explained) => !!explained["Outside Operators"];

function nameOf(node: PlanNode): string {
  const { "Relation Name": table, "Index Name": index, "Join Type": join, Alias: alias } = node;
  return [
    node.Operation ?? node["Node Type"],
    join && join !== "Inner" && `(${join.toLowerCase()})`,
    table && `on ${table}`,
    table && alias !== table && alias,
    index && `using ${index}`,
  ]
    .filter(Boolean)
    .join(" ");
}

/** The server includes the waits for other nodes in the other waits. */
function timeOfKind(node: PlanNode, key: (typeof timeKinds)[number]["key"]): number {
  return (node[key] ?? 0) - (key === "Own Other Wait Time" ? (node["Own Node Wait Time"] ?? 0) : 0);
}

function stepsFrom(node: PlanNode, weigh: (node: PlanNode) => number, depth: number, start: number): Step[] {
  const children = node.Plans ?? [];
  const below: Step[] = [];
  let end = start;
  for (const child of children) {
    const steps = stepsFrom(child, weigh, depth + 1, end);
    end += steps[0]?.total ?? 0;
    below.push(...steps);
  }
  const parts =
    node["Own Processor Time"] === undefined
      ? [Math.max(0, weigh(node) - sum(children.map(weigh)))]
      : timeKinds.map(({ key }) => timeOfKind(node, key));
  const own = sum(parts);
  return [{ node, name: nameOf(node), depth, own, parts, total: end - start + own, start }, ...below];
}

export function stepsOf(plan: Explained): Step[] {
  const weigh = (node: PlanNode) =>
    isTimed(plan) ? (node["Actual Total Time"] ?? 0) * (node["Actual Loops"] ?? 1) : (node["Total Cost"] ?? 0);
  const steps = stepsFrom(plan[0].Plan, weigh, 0, 0);
  const outside = plan[0]["Outside Operators"];
  if (!outside) return steps;
  return [...steps, ...stepsFrom({ ...outside, "Node Type": "(outside operators)" }, weigh, 0, steps[0]?.total ?? 0)];
}

/** Rows of all loops; of a plan that was not run, the expected ones. */
export const rowsOf = ({ node }: Step) =>
  node["Total Rows"] ??
  (node["Actual Rows"] === undefined ? node["Plan Rows"] : node["Actual Rows"] * (node["Actual Loops"] ?? 1));

export interface Pair {
  before?: Step;
  after?: Step;
}

/** Steps of the same name are paired, as many as keep their order: the longest common subsequence. */
export function pairsOf(before: Step[], after: Step[]): Pair[] {
  const width = after.length + 1;
  const lengths = new Uint32Array((before.length + 1) * width);
  const common = (i: number, j: number) => lengths[i * width + j] ?? 0;
  const isShared = (i: number, j: number) => before[i]?.name === after[j]?.name;
  for (let i = before.length - 1; i >= 0; i--)
    for (let j = after.length - 1; j >= 0; j--)
      lengths[i * width + j] = isShared(i, j) ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
  const pairs: Pair[] = [];
  for (let i = 0, j = 0; i < before.length || j < after.length; ) {
    if (isShared(i, j)) pairs.push({ before: before[i++], after: after[j++] });
    else if (i < before.length && (j === after.length || common(i + 1, j) >= common(i, j + 1)))
      pairs.push({ before: before[i++] });
    else pairs.push({ after: after[j++] });
  }
  return pairs;
}

/** For https://www.speedscope.app: a step is a frame, and each kind of wait one more below it. */
export function toSpeedscope(steps: Step[], name: string): string {
  const frames: { name: string }[] = timeKinds.slice(1).map((kind) => ({ name: kind.name }));
  const [samples, weights]: [number[][], number[]] = [[], []];
  let stack: number[] = [];
  for (const step of steps) {
    stack = [...stack.slice(0, step.depth), frames.push({ name: step.name }) - 1];
    for (const [kind, ms] of step.parts.entries()) {
      if (ms <= 0) continue;
      samples.push(kind === 0 ? stack : [...stack, kind - 1]);
      weights.push(ms);
    }
  }
  return JSON.stringify({
    $schema: "https://www.speedscope.app/file-format-schema.json",
    exporter: "PhantomDB",
    shared: { frames },
    profiles: [{ type: "sampled", name, unit: "milliseconds", startValue: 0, endValue: sum(weights), samples, weights }],
  });
}
