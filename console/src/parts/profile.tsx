// Pictures of where the time of a statement went.
import { count, duration } from "../lib/format";
import { type Explained, isTimed, type Pair, pairsOf, rowsOf, type Step, stepsOf, sum, timeKinds } from "../lib/profile";
import { Badge, type Parent } from "./basics";
import { type Field, List } from "./list";

const percent = (part: number, whole: number) => `${whole > 0 ? (100 * part) / whole : 0}%`;

const Parts = ({ step, whole }: { step: Step; whole: number }) => (
  <>
    {step.parts.map((part, kind) => (
      <span key={kind} class={`kind-${kind}`} style={{ width: percent(part, whole) }} />
    ))}
  </>
);

/** The own time of a step as a share of `whole`, beside the figure that says the same. */
export const PartsBar = (props: { step: Step; whole: number }) => (
  <span class="bar">
    <Parts {...props} />
  </span>
);

/** "locks 12 ms, reads 3 ms": the kinds of waits that take a twentieth of the step or more. */
export const waitsOf = ({ parts, own }: Step) =>
  timeKinds
    .flatMap(({ name }, kind) => (kind > 0 && (parts[kind] ?? 0) > own / 20 ? [`${name} ${duration(parts[kind])}`] : []))
    .join(", ");

/** A line of a plan's tree. */
export const Indented = ({ depth, children }: Parent & { depth: number }) => (
  <div class={depth ? "step below" : "step"} style={{ marginLeft: `calc(${depth} * var(--indent, 18px))` }}>
    <span class="unseen">Level {depth + 1}: </span>
    {children}
  </div>
);

/** Each step is as wide as its time. Below it lie the steps that feed it and, in colour, what it spent itself. */
export function Flames({ steps }: { steps: Step[] }) {
  const whole = sum(steps.map(({ own }) => own));
  const shown = steps.filter(({ total }) => total > whole / 500);
  const levelPixels = 24;
  const place = (start: number, width: number, depth: number) => ({
    left: percent(start, whole),
    width: percent(width, whole),
    top: `${depth * levelPixels}px`,
  });
  return (
    <figure class="flames">
      <figcaption class="row">
        <strong>Where the time went</strong>
        <span class="grow muted">Colour marks an operator's own time.</span>
        {timeKinds.map(({ name, key }, kind) => {
          const ms = sum(steps.map(({ parts }) => parts[kind] ?? 0));
          if (key === "Own Node Wait Time" && ms === 0) return null;
          return (
            <span key={name}>
              <span class={`swatch kind-${kind}`} /> {name} {duration(ms)}
            </span>
          );
        })}
      </figcaption>
      <div
        role="img"
        aria-label="The steps as a flame graph; the table below has the same figures"
        style={{ height: `${(Math.max(0, ...shown.map(({ depth }) => depth)) + 2) * levelPixels}px` }}
      >
        {shown.map((step, i) => (
          <div key={i} title={`${step.name}: ${duration(step.total)}, itself ${duration(step.own)} ${waitsOf(step)}`}>
            <div class="frame" style={place(step.start, step.total, step.depth)}>
              {step.total > whole / 25 && `${step.name} · ${duration(step.total)}`}
            </div>
            <div class="own" style={place(step.start + step.total - step.own, step.own, step.depth + 1)}>
              <Parts step={step} whole={step.own} />
            </div>
          </div>
        ))}
      </div>
      {sum(steps.map(({ parts }) => parts[3] ?? 0)) > whole / 5 && (
        <small>Other waits: the statement slept, or the machine had no processor free for it.</small>
      )}
    </figure>
  );
}

function verdict(before: number, after: number, [less, more]: string[]): string {
  const factor = Math.max(before, after) / Math.min(before, after);
  if (!(factor >= 1.1 && Number.isFinite(factor))) return "about the same";
  return `${factor < 10 ? factor.toFixed(1) : count(Math.round(factor))} times ${after < before ? less : more}`;
}

/** Two runs, or two plans that were not run, step by step. */
export function Comparison({ before, after }: { before: Explained; after: Explained }) {
  const pairs = pairsOf(stepsOf(before), stepsOf(after));
  const [format, unit] = isTimed(after) ? [duration, "Own time"] : [count, "Own cost"];
  const total = (side: keyof Pair) => sum(pairs.map((pair) => pair[side]?.own ?? 0));
  const whole = Math.max(total("before"), total("after"));
  const sides = ["before", "after"] as const;
  const fields: Field<Pair>[] = [
    {
      title: "Operator",
      kind: "wide",
      show: (pair) => (
        <Indented depth={(pair.after ?? pair.before)?.depth ?? 0}>
          <strong>{(pair.after ?? pair.before)?.name}</strong>
          {!pair.after && <Badge tone="warn">only before</Badge>}
          {!pair.before && <Badge tone="accent">only now</Badge>}
        </Indented>
      ),
    },
    ...sides.map(
      (side): Field<Pair> => ({
        title: `${unit} ${side === "after" ? "now" : side}`,
        kind: "number",
        show: ({ [side]: step }) =>
          step && (
            <>
              {format(step.own)} <PartsBar step={step} whole={whole} />
            </>
          ),
      }),
    ),
    ...sides.map(
      (side): Field<Pair> => ({
        title: `Rows ${side === "after" ? "now" : side}`,
        kind: "number",
        show: ({ [side]: step }) => step && count(rowsOf(step)),
      }),
    ),
  ];
  return (
    <>
      <p class="note" role="status">
        <strong>
          {format(total("before"))} before, {format(total("after"))} now:{" "}
          {verdict(total("before"), total("after"), isTimed(after) ? ["faster", "slower"] : ["cheaper", "more expensive"])}.
        </strong>{" "}
        {pairs.every((pair) => pair.before && pair.after) ? "The operators are the same." : "The plans differ."}
      </p>
      <List of={{ rows: pairs }} fields={fields} empty="" />
    </>
  );
}
