// Combines the rows of phantom.history of several nodes into one series.
import { groupBy } from "./groups";

/** A slot is an interval of time that is the same on all nodes. The other members are columns of the view. */
export type Point = { at: number; slot: number } & Record<string, number | null>;

function combine(column: string, values: number[]): number | null {
  if (values.length === 0) return null;
  if (column === "at" || column === "slot" || column.endsWith("_ms")) return Math.max(...values);
  return column === "disk_free_bytes" ? Math.min(...values) : values.reduce((sum, value) => sum + value);
}

/**
 * Rates and counts are added up, latencies are the highest and free disk space is the lowest of any node. Nodes take their
 * samples at different moments, so a node without a point in a slot counts with that of the slot before.
 */
export function combineHistories(points: Point[]): Point[] {
  const latest = new Map<unknown, Point>();
  const slots = groupBy(
    points.toSorted((a, b) => a.slot - b.slot),
    ({ slot }) => slot,
  );
  return slots.map((inSlot) => {
    for (const point of inSlot) latest.set(point.node, point);
    const recent = [...latest.values()].filter(({ slot }) => slot >= inSlot[0].slot - 1);
    const valuesOf = (column: string) => recent.flatMap((point) => point[column] ?? []);
    return Object.fromEntries(Object.keys(inSlot[0]).map((column) => [column, combine(column, valuesOf(column))])) as Point;
  });
}
