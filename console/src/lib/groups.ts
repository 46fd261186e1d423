/** Returns the groups in the order of their first rows. */
export function groupBy<Row>(rows: Row[], keyOf: (row: Row) => unknown): [Row, ...Row[]][] {
  const groups = new Map<unknown, [Row, ...Row[]]>();
  for (const row of rows) {
    const group = groups.get(keyOf(row));
    if (group) group.push(row);
    else groups.set(keyOf(row), [row]);
  }
  return [...groups.values()];
}

export const sumOf = <Row>(rows: Row[], figure: (row: Row) => number | null) =>
  rows.reduce((sum, row) => sum + (figure(row) ?? 0), 0);
