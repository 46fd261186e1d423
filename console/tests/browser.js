// One visit to the console, as a person would make it. Later steps build on earlier ones.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after } from "node:test";
import { endAll, eventually, leaderOf, Phantomd, scratch, startCluster } from "./servers.js";
import {
  browser,
  button,
  downloaded,
  field,
  find,
  inspect,
  inspectNarrow,
  open,
  page,
  press,
  run,
  sees,
  settled,
  showTab,
  step,
  tabTo,
} from "./tab.js";

const markup = "<marquee>&amp;</marquee>";
const server = await new Phantomd().ready();
await (await server.login()).run(`${readFileSync("tests/store.sql")}
  create table "${markup}" ("${markup}" text primary key);
  insert into "${markup}" values (E'${markup}\\n\\x01\\u202e');
  create role "${markup}" login password 'x'; grant select, update on artists to "${markup}";
  alter role postgres password 'secret'; select pg_stat_statements_reset()`);
const admin = await server.login("postgres", "secret");
after(() => browser.close().then(endAll));

step("by keyboard alone: log in, type with completion, run, chart", async () => {
  await page.goto(server.url);
  await page.keyboard.type("wrong\n");
  await sees("password authentication failed");
  await inspect("login", 1);
  await page.keyboard.type("secret\n");
  await sees("Overview", "h1");
  await find("Query");
  await field("SQL").waitFor();
  await page.keyboard.insertText("select name, count(*) as albums\nfrom albums b join ");
  await page.keyboard.type("ar");
  await sees("artists on", ".cm-tooltip [aria-selected]");
  await inspect("completion");
  await press("Tab", "Enter");
  await page.keyboard.insertText("group by 1 order by 2 desc;");
  await press("Control+Enter");
  await tabTo(page.getByRole("grid"));
  await inspect("query");
  await press("ArrowDown", "Enter");
  await sees("The Night Ferries", "dialog");
  await press("Escape");
  await tabTo(page.getByRole("tab", { name: "Rows" }));
  await press("ArrowRight");
  await sees("Nadia Holm", ".bars");
  await inspect("bars");
});

step("lines, many rows, exports", async () => {
  await run("select day, avg(seconds) as seconds from plays group by day;");
  await page.locator("canvas").waitFor();
  await inspect("lines");
  await showTab("Rows");
  await run("select 'row ' || n from generate_series(1, 12000) n;");
  await sees("the first 10,000 of 12,000");
  await page.getByRole("grid").press("Control+End");
  await sees("row 10000");
  await run(`select 9007199254740993 as n, 'a,"b' as n, '' as e, null as z;`);
  assert.equal(await downloaded("Exact CSV"), 'n,n,e,z\n9007199254740993,"a,""b","",\n');
  assert.match(await downloaded("JSON"), /"n": 9007199254740993, "n_2": "a,\\"b", "e": "", "z": null/);
  await run(`select '=SUM(1,2)' as "=a", '+1+2' as b, '@home' as c, ' -1' as d, -5 as n, 'Köln;=1' as e;`);
  await sees("@home");
  assert.equal(await downloaded("CSV"), `\ufeff'=a,b,c,d,n,e\n"'=SUM(1,2)",'+1+2,'@home,' -1,-5,"Köln;'=1"\n`);
  assert.equal(await downloaded("Exact CSV"), '=a,b,c,d,n,e\n"=SUM(1,2)",+1+2,@home, -1,-5,Köln;=1\n');
});

step("errors, transactions, a question before all rows change, stopping", async () => {
  await run("begin; update artists set country = null;");
  await button("Run it").click();
  await sees("A transaction has been open");
  await run(`select '😀', '${markup}'::int;`);
  await sees(markup, "[role=alert]");
  await inspect("error", 1);
  await button("Roll back").click();
  await settled();
  await run("update artists set country = null;", "Shift+Alt+Enter");
  await sees("Ran in");
  assert.equal(await admin.run("select count(country) from artists"), "5");
  const sleeping = run("select pg_sleep(600);");
  await eventually(() => admin.run("select 1 from pg_stat_activity where wait_event = 'PgSleep'"));
  await button("Stop").click();
  await sleeping;
  await sees("57014");
  await run("begin;");
  await admin.run("select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'console editor'");
  await button("Commit").click();
  await sees("Its transaction was rolled back");
});

step("a slow statement brings its plan, and after the index button the next plan uses the index", async () => {
  const sql = "select t.title, p.seconds from plays p join tracks t on t.id = p.track_id where p.day = '2024-02-14';";
  await admin.run("set phantomdb.slow_plan = 0");
  for (const each of [sql, sql, `select * from "${markup}"`, "reset phantomdb.slow_plan"]) await admin.run(each);
  await open("Slow runs");
  await sees(markup);
  await inspect("slow");
  await page.getByRole("row", { name: "t.title" }).getByRole("link").first().click();
  await sees("rows filtered out");
  await open("Statements");
  await sees(markup);
  await inspect("statements");
  await page.getByRole("link", { name: "t.title" }).click();
  await sees("Plan of the last slow run");
  await button("Create index").waitFor();
  await inspect("statement");
  await admin.run("select pg_stat_statements_reset()"); // Profile alone has to bring the advice
  await open("Query");
  await run(sql, "Shift+Alt+Enter");
  await button("Create index").waitFor();
  await inspect("plan");
  await button("Create index").click();
  await sees(/using plays_day/);
  await field("Compare with").selectOption({ index: 1 });
  await sees("The plans differ");
  await sees("only before");
  await inspect("comparison");
  assert.match(await downloaded("Save for pev2"), /"Index Name": "plays_day/);
  const { shared, profiles } = JSON.parse(await downloaded("Save for speedscope"));
  assert(
    profiles[0].samples.some((/** @type {number[]} */ stack) => /using plays_day/.test(shared.frames[stack.at(-1) ?? 0].name)),
  );
});

step("step through a join, to a row, and look into another session", async () => {
  await run(
    `select t.title, count(*), min(m.*::text) from plays p join tracks t on t.id = p.track_id, "${markup}" m group by 1;`,
  );
  await button("Debug").click();
  await button("Next operator").click();
  await sees("▶ here");
  await button("Seq Scan on plays p").click();
  await field("Condition").fill("nope = 1");
  await press("Enter");
  await sees("This operator has p.track_id", "[role=alert]");
  await field("Condition").fill("track_id = 499");
  await press("Enter");
  await sees("the condition holds for row 498");
  await sees("499", ".grid");
  await inspect("debugger");
  await page.setViewportSize({ width: 1360, height: 640 });
  const isHeadingOnTop = await page.locator(".debugger > .list").evaluate((list) => {
    list.scrollTop = list.scrollHeight;
    const { x, y, height } = list.getBoundingClientRect();
    return list.scrollHeight > height && document.elementFromPoint(x + 100, y + 10)?.tagName === "TH";
  });
  assert(isHeadingOnTop);
  await page.screenshot({ path: "screenshots/debugger-scrolled.png", caret: "initial" });
  await inspectNarrow("debugger");

  const pid = await admin.run("select pid from pg_stat_activity where application_name like 'debugger of%'");
  await open("Sessions");
  await button(`Look inside session ${pid}`).click();
  await sees("Seq Scan on plays p", "dialog");
  await inspect("inside");
  await press("Escape");
  await open("Query");
  await button("Finish").click();
  await sees("Finished: SELECT 500");
  await button("Project").click();
  await sees(markup, ".grid");
});

step("see the progress of an index build", async () => {
  const [writer, builder] = [await server.login("postgres", "secret"), await server.login("postgres", "secret")];
  await writer.run("create table numbers as select generate_series(1, 3000) as n");
  await writer.run("begin; delete from numbers where n = 1");
  const building = builder.run("create index concurrently on numbers (n)");
  await open("Sessions");
  await sees("writing the index: 2,049 of 3,000 rows");
  await inspect("progress");
  await writer.run("commit");
  await building;
  await writer.run("drop table numbers");
});

step("find a blocker and end it", async () => {
  const [blocker, waiter] = [await server.login(markup, "x", markup), await server.login("postgres", "secret")];
  const pid = await blocker.run("select pg_backend_pid()");
  await blocker.run(`begin; update artists set country = '${markup}' where id = 1`);
  const waiting = waiter.run("update artists set active = false where id = 1");
  await open("Sessions");
  await sees(`Session ${pid} of ${markup}`);
  await inspect("sessions");
  await tabTo(button(`End session ${pid}`));
  await press("Enter", "Tab", "Enter");
  await sees("No session is waiting");
  await waiting;
});

step("edits are shown as SQL and commit together, or not at all", async () => {
  await open("Tables");
  await inspect("tables");
  await find(markup);
  await sees(`${markup}↵␁\\u202e`, ".grid");
  await find("artists");
  await tabTo(field("Rows of artists"));
  await press("ArrowRight", "Enter");
  await page.keyboard.type("O'\\\n");
  await button("Add row").click();
  await field("name text").fill(markup);
  await press("Enter");
  await inspect("rows");
  await button("Review 2 changes").click();
  await sees("where id = '1' and name = 'Nadia Holm'");
  await admin.run("update artists set name = 'meanwhile' where id = 1");
  await button("Commit").click();
  await sees("Nothing was saved");
  await inspect("review", 1);
  await admin.run("update artists set name = 'Nadia Holm' where id = 1");
  await button("Commit").click();
  await sees("2 changes committed");
  assert.equal(await admin.run("select name from artists where id in (1, 7) order by id"), `O'\\\n${markup}`);
  await field("where").fill("id = 7");
  await press("Enter");
  await sees("Rows 1 to 1.");
  for (const name of ["Delete row", "Review 1 change", "Commit"]) await button(name).click();
  await sees("No rows.");
  await showTab("Structure");
  await sees("referred to by");
  await inspect("structure");
});

step("import a file, see the schema", async () => {
  await button("Import a file").click();
  const buffer = Buffer.from(
    `City;Day;Fee\r\nKöln;24.03.2024;1.200,50\r\n${markup.replace(";", "")};01.04.2024;980,00\r\n`,
    "latin1",
  );
  await field("File").setInputFiles({ name: "Concerts.csv", mimeType: "text/csv", buffer });
  await sees("Köln");
  await inspect("import");
  await button("Import 2 rows").click();
  await field("Rows of concerts").getByText("1200.50").waitFor();
  await open("Schema");
  await sees(markup);
  await inspect("schema");
  assert.match(await downloaded("Export SVG"), /^<svg xmlns.*&lt;marquee&gt;/s);
  await page.locator(".diagram text").getByText("albums").click();
  await sees("albums and its neighbours");
  assert.equal(await page.locator(".diagram a").count(), 3);
});

step("back up, check, change a setting, read the logs", async () => {
  await open("Backups");
  await field("File on the server's machine").fill(`${scratch}/<marquee>.phantom`);
  await press("Enter");
  await sees("written and verified");
  await sees(`${scratch}/<marquee>.phantom`);
  await inspect("backups");
  await admin.run("insert into artists values (100, 'Ahead of the sequence')");
  await open("Checks");
  await button("Check now").click();
  await sees("No problems");
  await inspect("checks");
  await open("Settings");
  await field("Filter settings").fill("timeout");
  await button("Change lock_timeout").click();
  await field("Value").fill("7min");
  await press("Enter");
  await sees("7min", ".list");
  await inspect("settings");
  await open("Logs");
  await sees(markup);
  await inspect("logs");
  await inspectNarrow("logs");
  await showTab("Audit log");
  await field("Filter the log").fill("alter system");
  await sees("lock_timeout");
  await inspect("audit");
});

step("the overview, a reload, the theme, a role without privileges", async () => {
  await open("Overview");
  await eventually(() => admin.run("select 1 from phantom.history offset 1"));
  await page.reload();
  await page.locator("canvas").first().waitFor();
  await inspect("overview");
  await button("At the peak").click();
  await inspect("peak");
  await press("Escape");
  await button("Dark theme").click();
  await page.locator("html[data-theme=dark]").waitFor();
  await button("Dark theme").click();
  await admin.run("create database other");
  await page.reload();
  await Promise.all([page.waitForEvent("load"), field("Database").selectOption("other")]);
  await open("Tables");
  await sees("No tables.");
  await button("Log out").click();
  await field("User").fill(markup);
  await field("Password").fill("x");
  await press("Enter");
  await page.locator(".items").getByText("plays").click();
  await sees("permission denied for table plays");
  await admin.run(`alter role "${markup}" password 'y'`);
  await sees("Your session has ended");
});

step("a cluster: hand over, and go on looking while nobody leads", async () => {
  const nodes = await startCluster();
  const leader = await leaderOf(nodes);
  await page.goto(`http://127.0.0.1:${leader.field("port")}/#/cluster`);
  await button("Log in").click();
  await sees("3 of 3");
  await inspect("cluster");
  await button(/^Make leader/).click();
  await button("Transfer leadership").click();
  await sees("Only the leader knows");
  await Promise.all(nodes.filter((node) => node !== leader).map((node) => node.stop("SIGKILL")));
  await sees("Writes fail until a majority");
  await open("Alerts");
  await sees("No leader:");
  await sees(/Nodes \d and \d are unreachable\. Not all data is available\./);
  await inspect("alerts");
});
