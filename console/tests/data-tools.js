// Working with results, rows and tables on a single server. Later steps build on earlier ones.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { after } from "node:test";
import { gzipSync } from "node:zlib";
import { endAll, eventually, Phantomd } from "./servers.js";
import {
  browser,
  button,
  column,
  downloaded,
  field,
  find,
  inspect,
  inspectNarrow,
  logIn,
  open,
  page,
  press,
  run,
  saved,
  sees,
  showTab,
  step,
} from "./tab.js";

const odd = `<marquee>'"/..</marquee>`;
const server = await new Phantomd().ready();
const admin = await server.login();
await admin.run(`${readFileSync("tests/store.sql")}
  create type mood as enum ('calm', 'loud');
  create table gigs (id int primary key, artist_id int references artists, sold_out bool, day date, doors timestamptz, mood mood, rider jsonb);
  insert into gigs values (1, 2, false, '2024-03-24', '2024-03-24 19:00:00.123456+00', 'calm', '{"fee": 12345678901234567890.10}');
  create sequence tickets`);
after(() => browser.close().then(endAll));

/** @param {string[]} names */
async function click(...names) {
  for (const name of names) await button(name).click();
}

step("results are sorted by value, and summarized", async () => {
  await logIn(`${server.url}#/query`);
  await run(
    "select * from (values (9007199254740993, 'b'), (10, null), (9007199254740992, 'a'), (null, 'b'), (9, 'c')) v (n, n);",
  );
  await click("n");
  assert.deepEqual(await column(1), ["9", "10", "9007199254740992", "9007199254740993", "NULL"]);
  await page.locator("th[aria-sort] button").click();
  assert.equal(await downloaded("Exact CSV"), "n,n\n9007199254740993,b\n9007199254740992,a\n10,\n9,c\n,b\n");
  await showTab("Summary");
  assert.deepEqual(await column(4, ".list"), ["9", "a"]);
  assert.deepEqual(await column(7, ".list"), ["–", "b (2 times)"]);
  await run("select * from albums;");
  await inspect("summary");
});

step("a chart has a line for each group", async () => {
  await run(`select date_trunc('month', day)::date as month, country, sum(seconds) from plays p join tracks t on t.id = track_id
    join albums b on b.id = album_id join artists a on a.id = artist_id group by 1, 2;`);
  await showTab("Chart");
  await sees("Sweden", ".u-legend");
  assert.equal(await page.locator(".u-legend .u-series").count(), 7);
  assert.equal(await field("Kind of chart").inputValue(), "Lines");
  await inspect("groups");
  await showTab("Rows");
});

step("arrays are exported as arrays, and a cut result as a whole", async () => {
  await run(
    `select array[[1, 2], [3, null]] as n, array['a,"b\\', 'NULL', null, '', '{x}'] as t, '{}'::int[] as e, array[true] as b, array['{"a": 1}'::jsonb] as j;`,
  );
  assert.deepEqual(JSON.parse(await downloaded("JSON")), [
    {
      n: [
        [1, 2],
        [3, null],
      ],
      t: ['a,"b\\', "NULL", null, "", "{x}"],
      e: [],
      b: [true],
      j: [{ a: 1 }],
    },
  ]);
  await run(String.raw`select 1 as n, E'a;=1;+SUM(2)\n=3\n- item (new); -4' as t;`);
  await sees("item (new)", ".grid");
  assert.equal(await downloaded("CSV"), `\ufeffn,t\n1,"a;'=1;'+SUM(2)\n'=3\n- item (new); -4"\n`);
  await run("select id, '=ö' as formula from public.plays order by id;");
  await click("CSV");
  const { name, text } = await saved("Export all rows");
  assert.equal(name, "plays.csv");
  assert.equal(text, `\ufeffid,formula\n${Array.from({ length: 12_000 }, (_, i) => `${i + 1},'=ö\n`).join("")}`);
  await run("update plays set seconds = seconds + 1 where true returning id;");
  const total = await admin.run("select sum(seconds) from plays");
  await click("JSON", "Export all rows");
  await sees("read-only transaction", "[role=alert]");
  await inspect("export", 1);
  assert.equal((await saved("Export only the first 10,000")).name, "rows_first_10000.json");
  assert.equal(await admin.run("select sum(seconds) from plays"), total);
});

step("an export does not pass other rows off as all rows", async () => {
  await run("create temp table staged as select id from plays; select * from staged; delete from staged where id > 100;");
  await showTab("Rows");
  await click("CSV", "Export all rows");
  await sees("Nothing was saved: the statement now returns 100 rows instead of 12,000", "[role=alert]");
  assert.equal((await saved("Export all rows")).text.trim().split("\n").length, 101);
  // A second FETCH would return the next rows.
  await run("declare pages cursor with hold for select id from plays; fetch 11000 from pages;");
  await sees("the first 10,000 of 11,000");
  assert.equal((await saved("CSV")).name, "rows_first_10000.csv");
});

step("a privilege is revoked whoever granted it, and access to all tables is named", async () => {
  await admin.run(`create role manager; create role intern in role pg_write_all_data; grant select on gigs to manager with grant option;
    set role manager; grant select on gigs to intern; reset role`);
  await page.goto(`${server.url}#/roles?role=intern`);
  await sees("Through pg_write_all_data, this role may write all tables");
  await sees("granted by manager");
  await click("Revoke on public.gigs", "Revoke privileges");
  await sees("The privileges were revoked");
  assert.equal(await admin.run("select has_table_privilege('intern', 'gigs', 'select')"), "f");
  await open("Query");
});

step("each tab has its own text, values and result", async () => {
  await run("select 'first tab' as t;");
  await click("New tab");
  await sees("Results appear here");
  await page.keyboard.insertText("select name, $2::text is null as n, '$3' from artists where id = $1 or name = $1::text");
  assert.equal(await page.locator(".parameters fieldset").count(), 2);
  await field("NULL").last().check();
  await field("$1").fill("3");
  await press("Enter");
  await sees("Kofi Mensah Trio", ".grid");
  assert.deepEqual(await column(2), ["true"]);
  await inspect("tabs");
  await inspectNarrow("tabs");
  await click("1: query");
  await sees("first tab", ".grid");
  await page.reload();
  await click("2: artists");
  await sees("from artists", ".editor");
  await click("Close tab");
  await sees("first tab", ".editor");
});

step("cells have editors for their types, and foreign keys are picked and followed", async () => {
  await find("gigs");
  const edit = (/** @type {number} */ place) =>
    page.locator(`.grid td:nth-of-type(${place})`).dblclick({ position: { x: 4, y: 4 } });
  await sees("artist_id → artists");
  await edit(2);
  await click("Pick from artists…");
  await field("Search the rows").fill("ghana");
  await button("Pick 1").waitFor({ state: "detached" });
  await inspect("picker");
  await click("Pick 3");
  await edit(3);
  await field("Value").selectOption("true");
  await click("Set");
  await edit(4);
  await field("Value, picker").fill("2025-01-31");
  await click("Set");
  await edit(5); // A value that is only looked at keeps its microseconds.
  await click("Set");
  await edit(7);
  const indented = '{\n  "fee": 12345678901234567890.10\n}';
  assert.equal(await field("Value").inputValue(), indented);
  await field("Value").fill(indented.replace("}", ', "crew": [4'));
  await sees("This is not valid JSON");
  assert(await button("Set").isDisabled());
  await inspect("json");
  await field("Value").fill(indented.replace("}", ', "crew": [4]}'));
  await press("Control+Enter");
  await click("Add row");
  await field("id integer").fill("2");
  await field("mood public.mood").selectOption("loud");
  await inspect("new-row");
  await inspectNarrow("new-row");
  await click("Add", "Review 2 changes", "Commit");
  await sees("2 changes committed");
  assert.equal(
    await admin.run("select artist_id, sold_out, day, extract(microseconds from doors), mood, rider from gigs order by id"),
    '3|t|2025-01-31|123456|calm|{"fee": 12345678901234567890.10, "crew": [4]}\n||||loud|',
  );
  await page.locator(".grid .reference").click();
  await sees("Kofi Mensah Trio", ".grid");
  assert.deepEqual(await column(1), ["3"]);
  await inspect("related");
  await inspectNarrow("related");
  await page.getByRole("link", { name: "← albums (artist_id)" }).click();
  await sees("Album 16", ".grid");
  assert.deepEqual([...new Set(await column(2))].length, 1);
  // An address has values, never SQL.
  await page.goto(
    `${server.url}#/tables?${new URLSearchParams({ table: "public.artists", "=name": "' or nextval('tickets') > 0 --" })}`,
  );
  await sees("No rows.");
  assert.equal(await admin.run("select nextval('tickets')"), "1");
});

step("a table is created, altered, exported and dropped", async () => {
  await click("New table");
  await field("Table name").fill(odd);
  await click("Add a column");
  await field("Name").last().fill(odd);
  await field("Type").last().fill("int");
  await field("Refers to").last().selectOption("artists");
  await inspect("new-table");
  await inspectNarrow("new-table");
  await click("Create table");
  await sees(odd, "h2");
  await showTab("Structure");
  await sees("REFERENCES");
  await click("Add a column…");
  await field("Name").fill("note");
  await field("Default (SQL)").fill("'12345'");
  await click("Add column", "Rename…");
  await field("Table name").fill("../Köln \u202e");
  await click("Rename table");
  await sees("is now called");
  await admin.run('insert into "../Köln \u202e" default values');
  await click("Export…");
  await field("Format").selectOption("Exact CSV");
  assert.deepEqual(await saved("Export all rows"), { name: "Köln.csv", text: `id,"${odd.replace('"', '""')}",note\n1,,12345\n` });
  await showTab("Structure");
  await click("Change note");
  await field("Type").fill("varchar(3)");
  await field("Default (SQL)").fill("");
  await click("Change column");
  await sees("value too long", "[role=alert]");
  await field("Type").fill("int");
  await field("Conversion (SQL)").fill("note::int");
  await field("Name").fill("amount");
  await click("Change column", "Add an index…");
  await field("amount").check();
  await click("Add index");
  await sees("(amount)", ".list");
  await inspect("altered");
  await click("Drop amount", "Drop column");
  await sees("The column amount was dropped");
  await click("Drop…", "Drop table");
  await eventually(async () => (await admin.run("select count(*) from pg_tables where tablename ~ 'Köln'")) === "0");
});

step("an ambiguous file offers its readings, also when it is compressed", async () => {
  await click("Import a file");
  const buffer = gzipSync("day;item\n01/02/2024;tea\n03/04/2024;cake\n");
  await field("File").setInputFiles({ name: "sales.csv.gz", mimeType: "application/gzip", buffer });
  await button(/^Month first/).waitFor();
  await inspect("readings");
  await button(/^Day first/).click();
  await click("Import 2 rows");
  await sees("2024-04-03", ".grid");
});

step("a workbook offers its sheets", async () => {
  const sheets = `{"Rooms": [["room"], ["Attic"]], "Ada's notes": [["note"], ["Tune the piano"], ["Buy strings"]]}`;
  const script = `import sys; from sample_files import *; sys.stdout.buffer.write(zipped(workbook_parts(${sheets})))`;
  // The module expects a build folder as its argument, which writing a workbook does not use.
  const buffer = execFileSync("python3", ["-c", script, "."], { cwd: process.env.SAMPLE_FILES ?? "../tests/phantomsql" });
  await click("Import a file");
  await field("File").setInputFiles({ name: "venue.xlsx", mimeType: "application/octet-stream", buffer });
  await click("Use Ada's notes");
  await sees("Tune the piano", "dialog");
  await click("All sheets");
  await sees("rooms: 1 row");
  await inspect("workbook");
  await click("Import 3 rows");
  await sees("3 rows imported");
  assert.equal(await admin.run("table rooms"), "Attic");
});

step("the diagram fits its window, and the cluster's pages work on a single server", async () => {
  await admin.run(
    Array.from(
      { length: 9 },
      (_, i) => `create table part_${i} (id int primary key, album int references albums, a text, b text)`,
    ).join(";"),
  );
  await open("Schema");
  const fits = () =>
    page.locator(".diagram").evaluate((box) => box.scrollWidth <= box.clientWidth && box.scrollHeight <= box.clientHeight);
  await sees("part_8");
  await inspect("fitted");
  assert(await fits());
  await click("Zoom in");
  assert(!(await fits()));
  await click("Fit");
  assert(await fits());
  for (const [title, text] of Object.entries({
    Shards: "this is a single server",
    Sagas: "No sagas match",
    Replication: "There are no slots",
    Roles: "Superuser",
  })) {
    await open(title);
    await sees(text);
    assert.equal(await page.locator("[role=alert]").count(), 0);
  }
});
