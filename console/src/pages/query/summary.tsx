import { useMemo } from "preact/hooks";
import type { Cell, Column } from "../../lib/api";
import { shortType } from "../../lib/catalog";
import { count, plural, visible } from "../../lib/format";
import { isNumeric, sortedPlaces } from "../../lib/values";
import { Bar } from "../../parts/basics";
import { figure, List } from "../../parts/list";

const sixDigits = new Intl.NumberFormat("en", {
  maximumSignificantDigits: 6,
  maximumFractionDigits: 0,
  roundingPriority: "morePrecision",
});

/** Values count as equal if their text is equal. */
function summarize({ name, type }: Column, cells: Cell[]) {
  const frequencies = new Map<string, number>();
  for (const cell of cells) if (cell !== null) frequencies.set(cell, (frequencies.get(cell) ?? 0) + 1);
  const distinct = [...frequencies.keys()];
  const order = sortedPlaces(distinct, type);
  let [present, sum, commonest, most] = [0, 0, "", 0];
  for (const [value, times] of frequencies) {
    present += times;
    sum += Number(value) * times;
    if (times > most) [commonest, most] = [value, times];
  }
  const text = (value?: string) =>
    value === undefined ? "–" : type === "boolean" ? String(value === "t") : visible(value.slice(0, 100)) || "(empty)";
  return {
    name,
    type,
    nulls: cells.length - present,
    distinct: distinct.length,
    least: text(distinct[order[0] ?? -1]),
    greatest: text(distinct[order.at(-1) ?? -1]),
    mean: isNumeric(type) && present > 0 ? sum / present : null,
    commonest: most > 1 ? `${text(commonest)} (${count(most)} times)` : "–",
  };
}

/** Shows a line of figures for each column of a result. */
export function ColumnSummary({ columns, rows, isPartial }: { columns: Column[]; rows: Cell[][]; isPartial: boolean }) {
  const summaries = useMemo(
    () =>
      columns.map((column, i) =>
        summarize(
          column,
          rows.map((row) => row[i] ?? null),
        ),
      ),
    [columns, rows],
  );
  return (
    <div>
      {isPartial && <p class="padded muted">These figures cover only the {plural(rows.length, "row")} that were fetched.</p>}
      <List<(typeof summaries)[number]>
        of={{ rows: summaries }}
        empty="The result has no columns."
        fields={[
          {
            title: "Column",
            show: ({ name, type }) => (
              <>
                {visible(name)} <small>{shortType(type)}</small>
              </>
            ),
          },
          {
            title: "NULLs",
            kind: "number",
            show: ({ nulls }) => (
              <>
                {count(nulls)} <Bar share={nulls / rows.length} />
              </>
            ),
          },
          figure("Distinct", (row) => row.distinct),
          { title: "Minimum", show: (row) => row.least },
          { title: "Maximum", show: (row) => row.greatest },
          { title: "Mean", kind: "number", show: ({ mean }) => (mean === null ? "–" : sixDigits.format(mean)) },
          { title: "Most common", kind: "wide", show: (row) => row.commonest },
        ]}
      />
    </div>
  );
}
