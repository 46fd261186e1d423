// What needs no server: types, lint, and that the committed files are what the sources give.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { transformSync } from "esbuild";
import { endAll, observability, scratch } from "./servers.js";

after(endAll);

const run = (/** @type {string} */ program, /** @type {string[]} */ ...words) =>
  execFileSync(program, words, { stdio: "inherit" });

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
  const { code } = transformSync(readFileSync("src/lib/sql.ts"), { loader: "ts" });
  const { statementsOf, changesAllRows } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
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
