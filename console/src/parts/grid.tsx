// biome-ignore-all lint/a11y/noNoninteractiveElementToInteractiveRole: a table with the role grid is ARIA's pattern for this
import { useId, useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { Cell, Column } from "../lib/api";
import { shortType } from "../lib/catalog";
import { copy } from "../lib/export";
import { visible } from "../lib/format";
import { useSize } from "../lib/hooks";
import { indentJson, isNumeric } from "../lib/values";
import { Dialog } from "./dialog";
import { ariaSort, type Order } from "./list";

// As in styles/parts.css.
const rowPixels = 28;
const headPixels = 44;
const characterPixels = 7.9;

interface Props {
  label: string;
  columns: Column[];
  /** A missing cell stands for the column's default. */
  rows: (Cell | undefined)[][];
  /** What stands before each row, where they are not counted from 1. */
  numbers?: number[];
  order?: Order<number>;
  onSort?(column: number): void;
  onSelect?(row: number, column: number): void;
  /** Returns the address of the row that a cell refers to. */
  linkOf?(row: number, column: number): string | undefined;
  /** Enter or a double click. Without it, the whole value is shown. */
  onOpen?(row: number, column: number): void;
  markOf?(row: number, column: number): "changed" | "deleted" | undefined;
}

function widthsOf(columns: Column[], rows: Props["rows"], lastNumber = rows.length): number[] {
  const sample = [...rows.slice(0, 100), ...rows.slice(-100)];
  const characters = columns.map(({ name, type }, i) =>
    Math.max(7, name.length + 2, shortType(type).length, ...sample.map((row) => row[i]?.length ?? 0)),
  );
  return [String(lastNumber).length + 1, ...characters].map((n) => Math.min(n, 48) * characterPixels + 24);
}

function Value({ cell, type, mark }: { cell: Cell | undefined; type: string; mark?: string }) {
  const word = type === "boolean" ? { t: "true", f: "false" }[cell ?? ""] : undefined;
  const text = cell == null ? <i>{cell === null ? "NULL" : "default"}</i> : (word ?? visible(cell.slice(0, 300)));
  if (!mark) return <>{text}</>;
  return mark === "deleted" ? <del>{text}</del> : <ins>{text}</ins>;
}

/** Selecting a cell may scroll the grid, which would move a link away before the click ends. */
const keepInPlace = (event: MouseEvent) => event.stopPropagation();

/** Rows of a result. Only those in sight are elements; arrow keys walk the cells. */
export function Grid({ label, columns, rows, numbers, order, onSort, onSelect, onOpen, markOf, linkOf }: Props) {
  const id = useId();
  const { ref, height } = useSize();
  const [top, setTop] = useState(0);
  const [[lastRow, column], setPlace] = useState<[number, number]>([0, 0]);
  const row = Math.max(0, Math.min(lastRow, rows.length - 1));
  useLayoutEffect(() => onSelect?.(row, column), [row, column]);
  const [isOpen, setOpen] = useState(false);
  const widths = useMemo(() => widthsOf(columns, rows, numbers?.at(-1)), [columns, rows]);
  const edge = (place: number) => widths.slice(0, place + 1).reduce((sum, width) => sum + width);
  const inSight = Math.ceil(height / rowPixels);
  const first = Math.max(0, Math.min(Math.floor(top / rowPixels), rows.length) - 10);
  const last = Math.min(rows.length, first + inSight + 20);
  const value = rows[row]?.[column];
  const open = () => (onOpen ? onOpen(row, column) : setOpen(true));

  function moveTo(wantedRow: number, wantedColumn: number) {
    const clamp = (n: number, least: number, most: number) => Math.min(Math.max(n, least), most);
    const [y, x] = [clamp(wantedRow, 0, rows.length - 1), clamp(wantedColumn, 0, columns.length - 1)];
    setPlace([y, x]);
    const box = ref.current;
    box?.scrollTo(
      clamp(box.scrollLeft, edge(x + 1) - box.clientWidth, x && edge(x)),
      clamp(box.scrollTop, (y + 1) * rowPixels + headPixels - box.clientHeight, y * rowPixels),
    );
  }

  function onKeyDown(event: KeyboardEvent) {
    if (event.target !== event.currentTarget || row >= rows.length) return;
    const control = event.ctrlKey || event.metaKey;
    const act = {
      ArrowUp: () => moveTo(row - 1, column),
      ArrowDown: () => moveTo(row + 1, column),
      ArrowLeft: () => moveTo(row, column - 1),
      ArrowRight: () => moveTo(row, column + 1),
      PageUp: () => moveTo(row - inSight + 2, column),
      PageDown: () => moveTo(row + inSight - 2, column),
      Home: () => moveTo(control ? 0 : row, 0),
      End: () => moveTo(control ? rows.length : row, columns.length),
      Enter: open,
      c: control && getSelection()?.isCollapsed ? () => copy(value ?? "") : undefined,
    }[event.key];
    if (act) event.preventDefault();
    act?.();
  }

  return (
    <div class="grid" ref={ref} onScroll={(event) => setTop(event.currentTarget.scrollTop)}>
      <div style={{ paddingTop: `${first * rowPixels}px`, height: `${rows.length * rowPixels + headPixels}px` }}>
        <table
          role="grid"
          aria-label={label}
          aria-rowcount={rows.length + 1}
          tabIndex={0}
          style={{ width: `${edge(columns.length)}px` }}
          aria-activedescendant={row >= first && row < last ? `${id}-${row}-${column}` : undefined}
          onKeyDown={onKeyDown}
        >
          <colgroup>
            {widths.map((width, x) => (
              <col key={x} style={{ width: `${width}px` }} />
            ))}
          </colgroup>
          <thead>
            <tr aria-rowindex={1}>
              <th scope="col">
                <span class="unseen">Row</span>
              </th>
              {columns.map(({ name, type }, x) => (
                <th key={x} scope="col" class={isNumeric(type) ? "number" : ""} aria-sort={ariaSort(order, x)}>
                  {onSort ? (
                    <button type="button" class="plain" onClick={() => onSort(x)}>
                      {visible(name)}
                    </button>
                  ) : (
                    visible(name)
                  )}
                  <small>{shortType(type)}</small>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {Array.from({ length: last - first }, (_, i) => first + i).map((y) => (
              <tr key={y} aria-rowindex={y + 2} class={onSelect && y === row ? "selected" : ""}>
                <th scope="row">{numbers?.[y] ?? y + 1}</th>
                {columns.map(({ type }, x) => (
                  <td
                    key={x}
                    id={`${id}-${y}-${x}`}
                    class={isNumeric(type) ? "number" : ""}
                    data-current={y === row && x === column}
                    onMouseDown={() => moveTo(y, x)}
                    onDblClick={open}
                  >
                    <Value type={type} cell={rows[y]?.[x]} mark={markOf?.(y, x)} />
                    {linkOf?.(y, x) && (
                      <a
                        class="reference"
                        href={linkOf(y, x)}
                        tabIndex={-1}
                        title="Open the row that this refers to"
                        onMouseDown={keepInPlace}
                      >
                        →
                      </a>
                    )}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {isOpen && (
        <Dialog title={`${columns[column]?.name}, row ${row + 1}`} onClose={() => setOpen(false)}>
          <pre>{value == null ? <i>NULL</i> : columns[column]?.type === "jsonb" ? indentJson(value) : value}</pre>
          <div class="row end">
            <button type="button" onClick={() => copy(value ?? "")}>
              Copy
            </button>
            <button type="button" onClick={() => setOpen(false)}>
              Close
            </button>
          </div>
        </Dialog>
      )}
    </div>
  );
}
