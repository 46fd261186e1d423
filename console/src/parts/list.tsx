import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { count, moment } from "../lib/format";
import type { Loaded } from "../lib/hooks";
import { Empty, Pending } from "./basics";

export interface Field<Row> {
  title: string;
  /** What it is sorted by, and shown as unless there is a `show`. */
  value?(row: Row): string | number | null;
  show?(row: Row): ComponentChildren;
  /** A wide field takes the room that the others leave, and wraps. */
  kind?: "number" | "wide";
}

export function figure<Row>(title: string, value: (row: Row) => number | null, format = count): Field<Row> {
  return { title, value, show: (row) => format(value(row)), kind: "number" };
}

export function time<Row>(title: string, value: (row: Row) => number | null): Field<Row> {
  return { title, value, show: (row) => moment(value(row)) };
}

export const filtered = <Row,>(loaded: Loaded<Row>, keeps: (row: Row) => boolean): Loaded<Row> => ({
  ...loaded,
  rows: loaded.rows?.filter(keeps),
});

export interface Order<Column = string> {
  by: Column;
  descends: boolean;
}
export const ariaSort = <Column,>(order: Order<Column> | undefined, name: Column) =>
  order?.by !== name ? undefined : order.descends ? "descending" : "ascending";

const pageRows = 200;

/** Rows of a system view, sorted by a click on a heading. `id` keeps the focus with its row while rows come and go. */
export function List<Row>({
  of,
  fields,
  empty,
  id,
}: {
  of: Loaded<Row>;
  fields: Field<Row>[];
  empty: string;
  id?(row: Row): string | number;
}) {
  const [order, setOrder] = useState<Order>();
  const [limit, setLimit] = useState(pageRows);
  if (!of.rows) return <Pending of={of} />;
  if (of.rows.length === 0) return <Empty>{empty}</Empty>;
  const key = fields.find(({ title }) => title === order?.by)?.value;
  const rows = of.rows.toSorted((a, b) => {
    const [left, right] = [key?.(a) ?? "", key?.(b) ?? ""];
    return (Number(left > right) - Number(left < right)) * (order?.descends ? -1 : 1);
  });
  return (
    <div class="list stacks">
      <table>
        <thead>
          <tr>
            {fields.map(({ title, kind, value }) => (
              <th key={title} scope="col" class={kind} aria-sort={ariaSort(order, title)}>
                {value ? (
                  <button
                    type="button"
                    class="plain"
                    onClick={() => setOrder({ by: title, descends: order?.by === title ? !order.descends : kind === "number" })}
                  >
                    {title}
                  </button>
                ) : (
                  title
                )}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, limit).map((row, i) => (
            <tr key={id?.(row) ?? i}>
              {fields.map((field) => (
                <td key={field.title} class={field.kind} data-title={field.title}>
                  {(field.show ?? field.value)?.(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > limit && (
        <p class="row padded">
          {count(limit)} of {count(rows.length)}{" "}
          <button type="button" onClick={() => setLimit(limit + pageRows)}>
            Show more
          </button>
        </p>
      )}
    </div>
  );
}
