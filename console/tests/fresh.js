// What needs no server: types, lint, and that the committed files are what the sources give.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { buildSync } from "esbuild";
import { endAll, observability, scratch } from "./servers.js";

after(endAll);

const run = (/** @type {string} */ program, /** @type {string[]} */ ...words) =>
  execFileSync(program, words, { stdio: "inherit" });

/** Imports a module of src/lib. @param {string} name */
function library(name) {
  const { outputFiles } = buildSync({ entryPoints: [`src/lib/${name}.ts`], bundle: true, format: "esm", write: false });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0]?.text ?? "")}`);
}

test("the linter passes, and refuses markup made of text", (context) => {
  run("node_modules/.bin/biome", "ci", "--error-on-warnings", ".");
  context.after(() => rmSync("src/markup.ts"));
  writeFileSync("src/markup.ts", "document.body.innerHTML = location.hash;\n");
  assert.match(String(spawnSync("node_modules/.bin/biome", ["lint", "src/markup.ts"]).stderr), /User text stays text/);
});

test("the type checker passes, also over the dashboard as Grafana's schema types it", (context) => {
  context.after(() => rmSync("tests/dashboard.ts"));
  writeFileSync(
    "tests/dashboard.ts",
    `import type { Dashboard } from "@grafana/schema";
    type AsJson<T> = T extends string ? \`\${T}\` : T extends object ? { [Key in keyof T]: AsJson<T[Key]> } : T;
    export const dashboard: AsJson<Dashboard> = ${readFileSync(`${observability}/grafana.json`)};`,
  );
  run("node_modules/.bin/tsc");
});

test("dist is what `npm run build` writes, and within its budget", () => {
  run("node", "build.js", `${scratch}/dist`);
  run("diff", "--recursive", "--brief", "dist", `${scratch}/dist`);
});

test("statements that change every row are known", async () => {
  const { statementsOf, changesAllRows } = await library("sql");
  const sweeping = [
    "select 1; DELETE from t -- where",
    "update t set a = (select 1 where true), b = ' where '",
    "with x as (delete from t returning *) select * from x where true",
    "/* /* */ */ update t set a = E'\\' where'",
  ];
  const harmless = [
    "delete from t where a",
    "select $x$; delete from t $x$",
    "with x as (select 1) select * from t for update",
    'select ";delete"',
    "insert into t values (1) on conflict (a) do update set a = 2",
  ];
  assert.deepEqual(
    [...sweeping, ...harmless].filter((sql) => statementsOf(sql).some(changesAllRows)),
    sweeping,
  );
});

test("parameters are found outside of strings, comments and routines", async () => {
  const { parameterCount, withLiterals } = await library("sql");
  assert.equal(parameterCount("select $2, '$7', $$ $8 $$, a$9 /* $6 */ -- $5"), 2);
  assert.equal(
    parameterCount("prepare p as select $1; create function f(int) returns int begin atomic select 1; select $1; end"),
    0,
  );
  assert.equal(withLiterals("select $1, '$1', $2 /* $1 */", ["it's $2", null]), "select ('it''s $2'), '$1', (null) /* $1 */");
});

test("values are sorted as the server sorts them", async () => {
  const { sortedPlaces } = await library("values");
  const ascending = {
    numeric: ["-Infinity", "-2", "0.10000000000000000001", "0.10000000000000000002", "9", "10", "NaN", null],
    date: ["-infinity", "0100-01-01 BC", "0044-03-15 BC", "0001-01-01", "2024-01-31", "12024-01-01", "infinity"],
    "timestamp with time zone": ["2024-10-27 02:30:00+02", "2024-10-27 02:15:00+01", "2024-10-27 02:15:00.000001+01"],
    interval: ["-1 days +02:00:00", "-00:00:01", "9 days", "10 days 01:00:00", "1 mon", "1 year"],
  };
  for (const [type, values] of Object.entries(ascending))
    assert.deepEqual(sortedPlaces(values.toReversed(), type), [...values.keys()].reverse(), type);
});

test("the histories of nodes are combined, although they sample at different moments", async () => {
  const { combineHistories } = await library("history");
  const point = (/** @type {number} */ node, /** @type {number} */ slot) => ({
    node,
    slot,
    at: slot,
    active: node,
    p99_ms: node,
    disk_free_bytes: node,
  });
  /** @type {Record<string, number>[]} */
  const combined = combineHistories([point(1, 1), point(1, 2), point(1, 3), point(2, 1)]);
  assert.deepEqual(
    combined.map(({ active, p99_ms, disk_free_bytes }) => [active, p99_ms, disk_free_bytes].join()),
    ["3,2,1", "3,2,1", "1,1,1"],
  );
});
