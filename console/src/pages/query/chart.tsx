import { useState } from "preact/hooks";
import { type Cell, type Column, isNumeric, isTemporal, parseTime } from "../../lib/api";
import { count, plural, visible } from "../../lib/format";
import { Check, Choice, Empty } from "../../parts/basics";
import { Lines, seriesColour } from "../../parts/lines";

type Placed = Column & { place: number };
interface Drawn {
  x: Placed;
  ys: Placed[];
  rows: Cell[][];
}

const mostBars = 100;

function numberIn(row: Cell[], { place, type }: Placed): number | null {
  const cell = row[place];
  const value = cell == null ? Number.NaN : isTemporal(type) ? parseTime(cell) : Number(cell);
  return Number.isFinite(value) ? value : null;
}

/** Each column has a scale of its own: a count beside a sum of money has no common one. */
function Bars({ x, ys, rows }: Drawn) {
  const shown = rows.slice(0, mostBars);
  const scales = ys.map((y) => {
    const values = shown.map((row) => numberIn(row, y) ?? 0);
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

function Curves({ x, ys, rows, asPoints }: Drawn & { asPoints: boolean }) {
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

/** Numbers over time or over a number are lines, or points where the axis has a value twice. Over anything else they are bars. */
export function Chart({ columns, rows }: { columns: Column[]; rows: Cell[][] }) {
  const all = columns.map((column, place) => ({ ...column, place }));
  const [chosen, setChosen] = useState<{ x?: number; kind?: string }>({});
  const [toggled, setToggled] = useState<Record<number, boolean>>({});
  const x = all[chosen.x ?? -1] ?? all.find(({ type }) => isTemporal(type)) ?? all.find(({ type }) => !isNumeric(type)) ?? all[0];
  const numbers = all.filter(({ type }) => isNumeric(type));
  if (!x || numbers.length === 0 || all.length < 2 || rows.length === 0)
    return <Empty>A chart needs rows with a column of numbers, and another column for the axis.</Empty>;
  const candidates = numbers.filter((column) => column !== x);
  const measures = candidates.filter(({ name }) => !/(^|_)id$/.test(name));
  const ys = candidates.filter((y) => toggled[y.place] ?? (measures.length ? measures : candidates).slice(0, 4).includes(y));
  const isContinuous = isTemporal(x.type) || isNumeric(x.type);
  const repeats = new Set(rows.map((row) => row[x.place])).size < rows.length;
  const kind = isContinuous ? (chosen.kind ?? (repeats ? "Points" : "Lines")) : "Bars";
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
        {candidates.map((y) => (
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
      </div>
      {kind === "Bars" ? <Bars x={x} ys={ys} rows={rows} /> : <Curves x={x} ys={ys} rows={rows} asPoints={kind === "Points"} />}
    </div>
  );
}
