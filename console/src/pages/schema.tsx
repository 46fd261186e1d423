import { graphlib, layout } from "@dagrejs/dagre";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { shortType, type Table, type TableColumn, useColumns, useTables } from "../lib/catalog";
import { download } from "../lib/export";
import { contains, plural, visible } from "../lib/format";
import { useRows, useSize } from "../lib/hooks";
import { link, route } from "../lib/route";
import { colour, isDark } from "../lib/theme";
import { Empty, Pending, Search } from "../parts/basics";

/** Drawn between the first columns of its two ends. */
interface ForeignKey {
  id: number;
  child: number;
  parent: number;
  child_column: string;
  parent_column: string;
  definition: string;
}
interface Point {
  x: number;
  y: number;
}
interface Box extends Point {
  table: Table;
  columns: TableColumn[];
  width: number;
  height: number;
}

const keysSql = `select k.oid as id, conrelid as child, confrelid as parent, c.attname as child_column, p.attname as parent_column,
    pg_get_constraintdef(k.oid) as definition
  from pg_catalog.pg_constraint k join pg_attribute c on c.attrelid = conrelid and c.attnum = conkey[1]
  join pg_attribute p on p.attrelid = confrelid and p.attnum = confkey[1] where contype = 'f' order by conrelid, c.attnum desc`;

const linePixels = 22;
const headPixels = 32;
const mostTables = 150;

const lineOf = (box: Box, column: string) =>
  box.y + headPixels + (box.columns.findIndex(({ name }) => name === column) + 0.5) * linePixels + 3;

function pathOf(key: ForeignKey, child: Box, parent: Box, between: Point[]): string {
  const [fromY, toY] = [lineOf(child, key.child_column), lineOf(parent, key.parent_column)];
  if (child === parent) return `M${child.x + child.width},${fromY} c40,0 40,${toY - fromY} 0,${toY - fromY}`;
  const goesRight = child.x < parent.x;
  let last = { x: child.x + (goesRight ? child.width : 0), y: fromY };
  let path = `M${last.x},${last.y}`;
  for (const next of [...between, { x: parent.x + (goesRight ? -10 : parent.width + 10), y: toY }]) {
    const middle = (last.x + next.x) / 2;
    path += ` C${middle},${last.y} ${middle},${next.y} ${next.x},${next.y}`;
    last = next;
  }
  return `${path} h${goesRight ? 10 : -10}`;
}

function boxOf(table: Table, all: TableColumn[]): Box {
  const columns = all.filter(({ oid }) => oid === table.oid);
  const characters = Math.max(
    visible(table.label).length,
    ...columns.map(({ name, type }) => visible(name).length + shortType(type).length + 5),
  );
  return { table, columns, x: 0, y: 0, width: characters * 7.3 + 22, height: headPixels + columns.length * linePixels + 8 };
}

/**
 * Tables with foreign keys are laid out as a graph, the others in rows below it. The tables that nothing refers to are spread
 * over `spread` columns, which makes the diagram wider and less tall.
 */
function arrange(tables: Table[], columns: TableColumn[], allKeys: ForeignKey[], spread: number) {
  const boxes = new Map(tables.map((table) => [table.oid, boxOf(table, columns)]));
  const keys = allKeys.flatMap((key) => {
    const [child, parent] = [boxes.get(key.child), boxes.get(key.parent)];
    return child && parent ? [{ key, child, parent }] : [];
  });
  const graph = new graphlib.Graph().setGraph({ rankdir: "LR", ranksep: 64, nodesep: 28, edgesep: 4, marginx: 24, marginy: 24 });
  const linked = new Set(keys.flatMap(({ child, parent }) => [child, parent]));
  for (const box of linked) graph.setNode(String(box.table.oid), box);
  const leaves = [...linked].filter((box) => !keys.some(({ parent }) => parent === box));
  for (const { key, child } of keys)
    graph.setEdge(String(key.child), String(key.parent), { minlen: 1 + (Math.max(0, leaves.indexOf(child)) % spread) });
  if (linked.size > 0) layout(graph);
  for (const box of linked) Object.assign(box, { x: box.x - box.width / 2, y: box.y - box.height / 2 });

  let { width = 0, height = 24 } = graph.graph();
  let next = { x: 24, y: height };
  for (const box of boxes.values()) {
    if (linked.has(box)) continue;
    if (next.x + box.width > Math.max(width, 500 + 500 * spread)) next = { x: 24, y: height };
    Object.assign(box, next);
    next.x += box.width + 24;
    width = Math.max(width, next.x);
    height = Math.max(height, box.y + box.height + 24);
  }
  const arrows = keys.map(({ key, child, parent }) => {
    const points: Point[] = graph.edge(String(key.child), String(key.parent)).points;
    return { key, path: pathOf(key, child, parent, points.length > 3 ? points.slice(1, -1) : []) };
  });
  return { boxes: [...boxes.values()], arrows, width, height };
}

/** Widens the diagram for as long as that makes it fit a usual window better. */
function arrangeToFit(tables: Table[], columns: TableColumn[], keys: ForeignKey[]) {
  const fitOf = ({ width, height }: { width: number; height: number }) => Math.min(1140 / width, 720 / height);
  let best = arrange(tables, columns, keys, 1);
  for (const spread of [2, 3, 5]) {
    if (fitOf(best) >= 0.9) break;
    const wider = arrange(tables, columns, keys, spread);
    if (fitOf(wider) <= fitOf(best)) break;
    best = wider;
  }
  return best;
}

/** Colours are attributes, so that the exported picture needs no style sheet. */
function TableBox({
  box: { table, columns, x, y, width, height },
  keys,
  isChosen,
}: {
  box: Box;
  keys: ForeignKey[];
  isChosen: boolean;
}) {
  const [text, muted, accent] = ["text", "muted", "accent"].map(colour);
  const own = keys.filter(({ child }) => child === table.oid);
  return (
    <a href={link("schema", { table: table.sql })}>
      <title>{visible([table.label, ...own.map((key) => key.definition)].join("; "))}</title>
      <g transform={`translate(${x} ${y})`}>
        <rect
          width={width}
          height={height}
          rx={6}
          fill={colour("surface")}
          stroke={isChosen ? accent : colour("edge")}
          stroke-width={isChosen ? 3 : 1}
        />
        <rect x={1} y={1} width={width - 2} height={headPixels - 2} rx={5} fill={colour("accent-soft")} />
        <text x={10} y={20} fill={text} font-weight="bold">
          {visible(table.label)}
        </text>
        {columns.map(({ name, type, is_key }, i) => (
          <g key={name} transform={`translate(0 ${headPixels + i * linePixels + 18})`}>
            <text x={10} fill={accent} font-size={10}>
              {is_key ? "PK" : own.some((key) => key.child_column === name) && "FK"}
            </text>
            <text x={30} fill={text}>
              {visible(name)}
            </text>
            <text x={width - 10} fill={muted} text-anchor="end">
              {visible(shortType(type))}
            </text>
          </g>
        ))}
      </g>
    </a>
  );
}

function Diagram({ tables, columns, keys }: { tables: Table[]; columns: TableColumn[]; keys: ForeignKey[] }) {
  const [search, setSearch] = useState("");
  const [zoom, setZoom] = useState<number>();
  const frame = useSize();
  const picture = useRef<SVGSVGElement>(null);
  const chosen = tables.find(({ sql }) => sql === route.value.query.get("table"));
  const wanted = useMemo(() => {
    const near = keys.flatMap(({ child, parent }) => (child === chosen?.oid || parent === chosen?.oid ? [child, parent] : []));
    const byColumn = new Set(columns.filter(({ name }) => contains(name, search)).map(({ oid }) => oid));
    if (chosen) return tables.filter((table) => table === chosen || near.includes(table.oid));
    return tables.filter(({ kind, label, oid }) => kind === "r" && (contains(label, search) || byColumn.has(oid)));
  }, [tables, columns, keys, chosen, search]);
  const { boxes, arrows, width, height } = useMemo(
    () => arrangeToFit(wanted.slice(0, mostTables), columns, keys),
    [wanted, columns, keys],
  );
  // Scroll bars would shrink the frame, so the fitted diagram stays a little smaller than it.
  const scale = zoom ?? Math.max(0.02, Math.min(1.1, (frame.width - 2) / width, (frame.height - 2) / height));
  useLayoutEffect(() => setZoom(undefined), [chosen?.oid, search]);
  const stroke = colour("muted");
  return (
    <div class="card fill">
      <header>
        <h2>
          {chosen
            ? `${chosen.label} and its neighbours`
            : `${plural(boxes.length, "table")}, ${plural(arrows.length, "foreign key")}`}
        </h2>
        {chosen ? (
          <>
            <a href={link("tables", { table: chosen.sql })}>Its rows</a>
            <a href={link("schema")}>All tables</a>
          </>
        ) : (
          <Search label="Table or column" value={search} onChange={setSearch} />
        )}
        <button type="button" aria-label="Zoom out" onClick={() => setZoom(scale / 1.25)}>
          −
        </button>
        <button type="button" aria-label="Zoom in" onClick={() => setZoom(scale * 1.25)}>
          +
        </button>
        <button type="button" disabled={zoom === undefined} onClick={() => setZoom(undefined)}>
          Fit
        </button>
        <button
          type="button"
          disabled={boxes.length === 0}
          onClick={() => picture.current && download("schema.svg", new XMLSerializer().serializeToString(picture.current))}
        >
          Export SVG
        </button>
      </header>
      {wanted.length > mostTables && (
        <p class="note warn">
          These are the first {mostTables} of {wanted.length} tables. Search for others.
        </p>
      )}
      <div class="diagram" ref={frame.ref}>
        {boxes.length === 0 ? (
          <Empty>There is no table to show.</Empty>
        ) : (
          <svg
            key={isDark.value}
            ref={picture}
            viewBox={`0 0 ${width} ${height}`}
            width={width * scale}
            height={height * scale}
            font-family={colour("mono")}
            font-size={12}
          >
            <title>Tables and foreign keys</title>
            <marker id="arrow" viewBox="0 0 8 8" refX={8} refY={4} markerWidth={6} markerHeight={6} orient="auto">
              <path d="M0,0 8,4 0,8" fill={stroke} />
            </marker>
            {arrows.map(({ key, path }) => (
              <path key={key.id} d={path} fill="none" stroke={stroke} stroke-width={1.4} marker-end="url(#arrow)">
                <title>{visible(key.definition)}</title>
              </path>
            ))}
            {boxes.map((box) => (
              <TableBox key={box.table.oid} box={box} keys={keys} isChosen={box.table === chosen} />
            ))}
          </svg>
        )}
      </div>
    </div>
  );
}

export default function Schema() {
  const [tables, columns, keys] = [useTables(), useColumns(), useRows<ForeignKey>(keysSql)];
  if (!tables.rows || !columns.rows || !keys.rows) return <Pending of={{ error: tables.error ?? columns.error ?? keys.error }} />;
  return <Diagram tables={tables.rows} columns={columns.rows} keys={keys.rows} />;
}
