import { useState } from "preact/hooks";
import { type Cell, type Column, parseTime } from "../../lib/api";
import { count, plural, visible } from "../../lib/format";
import { groupBy, sumOf } from "../../lib/groups";
import { isNumeric, isTemporal } from "../../lib/values";
import { Check, Choice, Empty } from "../../parts/basics";
import { Lines, seriesColour } from "../../parts/lines";

type Placed = Column & { place: number };
interface Drawn {
  x: Placed;
  ys: Placed[];
  rows: Cell[][];
  /** The series are groups of one measure, so they share a scale. */
  isSplit?: boolean;
}

const mostBars = 100;
const mostSeries = 10;

function numberIn(row: Cell[], { place, type }: Placed): number | null {
  const cell = row[place];
  const value = cell == null ? Number.NaN : isTemporal(type) ? parseTime(cell) : Number(cell);
  return Number.isFinite(value) ? value : null;
}

const hasRepeats = (rows: Cell[][], ...columns: Placed[]) =>
  new Set(rows.map((row) => JSON.stringify(columns.map(({ place }) => row[place])))).size < rows.length;

/** Makes a series of `y` for each value of `by`, of which the largest are drawn. Values are never added up. */
function split({ x, rows }: Drawn, y: Placed, by: Placed): Drawn & { groups: number } {
  const all = groupBy(rows, (row) => row[by.place])
    .map((group) => ({ value: group[0][by.place], size: sumOf(group, (row) => Math.abs(numberIn(row, y) ?? 0)) }))
    .sort((a, b) => b.size - a.size);
  const values = all.slice(0, mostSeries).map(({ value }) => value);
  const wide = groupBy(rows, (row) => row[x.place]).flatMap((sameX) => {
    const series = values.map((value) => sameX.filter((row) => row[by.place] === value));
    const length = Math.max(...series.map((points) => points.length));
    return Array.from({ length }, (_, i) => [sameX[0][x.place] ?? null, ...series.map((points) => points[i]?.[y.place] ?? null)]);
  });
  const ys = values.map((value, i) => ({ name: visible(value ?? "NULL").slice(0, 40) || "(empty)", type: y.type, place: i + 1 }));
  return { x: { ...x, place: 0 }, ys, rows: wide, isSplit: true, groups: all.length };
}

/** Each measure has a scale of its own: a count beside a sum of money has no common one. */
function Bars({ x, ys, rows, isSplit }: Drawn) {
  const shown = rows.slice(0, mostBars);
  const scales = ys.map((y) => {
    const values = shown.flatMap((row) => (isSplit ? ys : [y]).map((each) => numberIn(row, each) ?? 0));
    const least = Math.min(0, ...values);
    return { y, least, percent: 100 / (Math.max(0, ...values) - least || 1) };
  });
  return (
    <table class="bars" aria-label="Bar chart">
      {rows.length > mostBars && (
        <caption class="muted">
          The first {mostBars} of {count(rows.length)} rows
        </caption>
      )}
      <thead>
        <tr>
          <th scope="col">{x.name}</th>
          {ys.map((y) => (
            <th key={y.place} scope="col">
              {y.name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {shown.map((row, i) => (
          <tr key={i}>
            <th scope="row">{visible(row[x.place] ?? "NULL")}</th>
            {scales.map(({ y, least, percent }, series) => {
              const value = numberIn(row, y) ?? 0;
              const style = {
                marginLeft: `${(Math.min(value, 0) - least) * percent}%`,
                width: `${Math.abs(value) * percent}%`,
                background: `var(--${seriesColour(series)})`,
              };
              return (
                <td key={y.place} title={row[y.place] ?? ""}>
                  <div>
                    <span style={style} />
                    {count(numberIn(row, y))}
                  </div>
                </td>
              );
            })}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Curves({ x, ys, rows, isSplit, asPoints }: Drawn & { asPoints: boolean }) {
  const points = rows
    .flatMap((row) => {
      const at = numberIn(row, x);
      return at === null ? [] : [{ at, row }];
    })
    .sort((a, b) => a.at - b.at);
  return (
    <>
      <Lines
        x={points.map(({ at }) => at)}
        xName={isTemporal(x.type) ? undefined : x.name}
        height={300}
        asPoints={asPoints}
        areGroups={isSplit}
        series={ys.map((y) => ({ name: y.name, values: points.map(({ row }) => numberIn(row, y)) }))}
      />
      {points.length < rows.length && (
        <p class="padded muted">
          Omitted because the axis value cannot be plotted: {plural(rows.length - points.length, "row")}.
        </p>
      )}
    </>
  );
}

/** In `select month, country, sum(total) … group by 1, 2`, the axis is the first column, whatever its type. */
function usualAxis(all: Placed[], rows: Cell[][]): Placed | undefined {
  const [first, second] = all;
  const isGroupedByTwo =
    first && second && all.length > 2 && !isNumeric(second.type) && hasRepeats(rows, first) && !hasRepeats(rows, first, second);
  return (
    all.find(({ type }) => isTemporal(type)) ?? (isGroupedByTwo ? first : (all.find(({ type }) => !isNumeric(type)) ?? first))
  );
}

/**
 * Numbers over time or over a number are lines, or points where the axis has a value twice. Over anything else they are bars.
 * If another column tells the rows with the same value on the axis apart, each of its values becomes a series.
 */
export function Chart({ columns, rows }: { columns: Column[]; rows: Cell[][] }) {
  const all = columns.map((column, place) => ({ ...column, place }));
  const [chosen, setChosen] = useState<{ x?: number; kind?: string; by?: number; y?: number }>({});
  const [toggled, setToggled] = useState<Record<number, boolean>>({});
  const x = all[chosen.x ?? -1] ?? usualAxis(all, rows);
  const numbers = all.filter(({ type }) => isNumeric(type));
  if (!x || numbers.length === 0 || all.length < 2 || rows.length === 0)
    return <Empty>A chart needs rows with a column of numbers, and another column for the axis.</Empty>;
  const others = all.filter((column) => column !== x);
  const isId = ({ name }: Placed) => /(^|_)id$/.test(name);
  const repeats = hasRepeats(rows, x);
  const isCategory = (column: Placed) =>
    (!isNumeric(column.type) || isId(column)) &&
    hasRepeats(rows, column) &&
    !hasRepeats(rows, x, column) &&
    numbers.some((y) => y !== x && y !== column);
  const by = chosen.by === undefined ? (repeats ? others.find(isCategory) : undefined) : all[chosen.by];
  const candidates = numbers.filter((column) => column !== x && column !== by);
  const measures = candidates.filter((column) => !isId(column));
  const ys = candidates.filter((y) => toggled[y.place] ?? (measures.length ? measures : candidates).slice(0, 4).includes(y));
  const measure = candidates.find(({ place }) => place === chosen.y) ?? measures[0] ?? candidates[0];
  const grouped = by && measure && split({ x, ys, rows }, measure, by);
  const drawn = grouped ?? { x, ys, rows };
  const isContinuous = isTemporal(x.type) || isNumeric(x.type);
  const kind = isContinuous ? (chosen.kind ?? (hasRepeats(drawn.rows, drawn.x) ? "Points" : "Lines")) : "Bars";
  return (
    <div>
      <div class="row padded">
        {isContinuous && (
          <Choice
            label="Kind of chart"
            value={kind}
            onChange={(value) => setChosen({ ...chosen, kind: value })}
            options={["Lines", "Points", "Bars"].map((name) => [name, name])}
          />
        )}
        {grouped && (
          <Choice
            label="Measure"
            value={String(measure.place)}
            onChange={(value) => setChosen({ ...chosen, y: Number(value) })}
            options={candidates.map(({ name, place }) => [String(place), name])}
          />
        )}
        {!grouped &&
          candidates.map((y) => (
            <Check
              key={y.place}
              label={y.name}
              value={ys.includes(y)}
              onChange={(isOn) => setToggled({ ...toggled, [y.place]: isOn })}
            />
          ))}
        <Choice
          label="Axis"
          value={String(x.place)}
          onChange={(value) => setChosen({ x: Number(value) })}
          options={all.map(({ name, place }) => [String(place), `by ${name}`])}
        />
        {repeats && all.length > 2 && (
          <Choice
            label="Series"
            value={String(by?.place ?? -1)}
            onChange={(value) => setChosen({ ...chosen, by: Number(value) })}
            options={[
              ["-1", "not split"],
              ...others.map(({ name, place }): [string, string] => [String(place), `for each ${name}`]),
            ]}
          />
        )}
        {grouped && grouped.groups > mostSeries && (
          <span class="muted">
            The {mostSeries} largest of {count(grouped.groups)} are drawn.
          </span>
        )}
      </div>
      {kind === "Bars" ? <Bars {...drawn} /> : <Curves {...drawn} asPoints={kind === "Points"} />}
    </div>
  );
}
