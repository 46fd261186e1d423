import { useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { count, moment } from "../lib/format";
import { useSize } from "../lib/hooks";
import { colour, isDark } from "../lib/theme";

export interface Series {
  name: string;
  values: (number | null)[];
}

interface Props {
  /** Ascending; milliseconds unless there is an `xName`. */
  x: number[];
  xName?: string;
  series: Series[];
  height?: number;
  asPoints?: boolean;
  /** The series are peers, and each may lack some values of x. */
  areGroups?: boolean;
  format?(value: number | null): string;
  onPick?(x: number): void;
}

export const seriesColour = (index: number) => `series-${index % 10}`;
const dashes = [[], [7, 3], [2, 3], [10, 3, 2, 3], [4, 6]];

function timeTicks(_: uPlot, ticks: number[], _axis: number, _space: number, stepMs: number): string[] {
  const spansDays = stepMs * ticks.length > 86_400_000;
  if (stepMs >= 86_400_000) return ticks.map((tick) => moment(tick).slice(0, 10));
  return ticks.map((tick) => moment(tick).slice(spansDays ? 5 : 11, stepMs < 60_000 ? 19 : 16));
}

function optionsOf({ xName, series, height = 170, asPoints, areGroups, format = count }: Props, width: number): uPlot.Options {
  const today = moment(Date.now()).slice(0, 10);
  const axis = {
    stroke: colour("muted"),
    grid: { stroke: colour("line"), width: 1 },
    ticks: { show: false },
    font: `12px ${colour("sans")}`,
  };
  // While the pointer is elsewhere, the legend shows the last point.
  const legend =
    (show: (value: number | null) => string): uPlot.Series.Value =>
    (plot, value, which, index) =>
      show(index === null ? (plot.data[which]?.at(-1) ?? null) : value);
  return {
    width,
    height,
    ms: 1,
    padding: [10, 42, 0, 0],
    cursor: { y: false, drag: { x: false, y: false } },
    scales: { x: { time: !xName }, y: { range: (_, least, most) => [Math.min(0, least * 1.1), most > 0 ? most * 1.1 : 4] } },
    axes: [
      { ...axis, size: 28, space: 90, ...(!xName && { values: timeTicks }) },
      { ...axis, size: 76, values: (_, ticks) => ticks.map((tick) => format(tick)) },
    ],
    series: [
      {
        label: xName ?? "at",
        value: legend(xName ? count : (at) => moment(at).replace(" 00:00:00", "").replace(`${today} `, "")),
      },
      ...series.map(({ name }, i) => {
        const stroke = colour(seriesColour(i));
        const line = {
          dash: dashes[i % dashes.length],
          spanGaps: areGroups,
          fill: i === 0 && !areGroups ? `${stroke}18` : undefined,
        };
        return {
          label: name,
          stroke,
          width: 2,
          value: legend(format),
          ...(asPoints ? { paths: () => null, points: { show: true } } : line),
        };
      }),
    ],
  };
}

export function Lines(props: Props) {
  const { ref, width } = useSize();
  const plot = useRef<uPlot | undefined>(undefined);
  const names = props.series.map(({ name }) => name).join(", ");
  const data: uPlot.AlignedData = [props.x, ...props.series.map(({ values }) => values)];
  useEffect(() => {
    if (!ref.current || width === 0) return;
    const chart = new uPlot(optionsOf(props, width), data, ref.current);
    chart.over.addEventListener("click", () => {
      const x = chart.data[0][chart.cursor.idx ?? -1];
      if (x !== undefined) props.onPick?.(x);
    });
    plot.current = chart;
    return () => chart.destroy();
  }, [width, names, props.xName, props.asPoints, isDark.value]);
  useEffect(() => plot.current?.setData(data));
  return (
    <figure class="lines" aria-label={`Chart of ${names}`}>
      <div ref={ref} />
    </figure>
  );
}
