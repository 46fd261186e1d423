// The pages about a cluster, its shards, sagas, replication and roles. Later steps build on earlier ones.
import assert from "node:assert/strict";
import { after } from "node:test";
import { clusterOptions, endAll, eventually, leaderOf, Phantomd } from "./servers.js";
import { browser, button, column, field, inspect, inspectNarrow, logIn, open, page, press, run, sees, step } from "./tab.js";

const markup = `<marquee>'"&amp;</marquee>`;
const [quoted, literal] = [`"${markup.replace('"', '""')}"`, `'${markup.replace("'", "''")}'`];
const options = await clusterOptions();
const [publisher, ...nodes] = await Promise.all([
  new Phantomd().ready(),
  ...options.map((each, i) => new Phantomd({ ...each, place: `eu/${"abc"[i]}` }).ready()),
]);
const leader = await leaderOf(nodes);
const [follower, doomed] = nodes.filter((node) => node !== leader);
assert(follower && doomed);
const numberOf = (/** @type {Phantomd} */ node) => nodes.indexOf(node) + 1;
const [admin, source] = [await leader.login(), await publisher.login()];
after(() => browser.close().then(endAll));

await source.run(`create table prices (id int primary key, price int); insert into prices values (1, 5), (2, -5);
  create publication shop for table prices`);
await admin.run(`create table customers (id int primary key, name text);
  create table orders (customer int references customers, n int, total numeric, primary key (customer, n));
  create table prices (id int primary key, price int check (price > 0)) with (keep_changes = '1 day');
  create table gates (name text primary key); create table outbox (item text);
  insert into customers select n, 'Customer ' || n from generate_series(1, 600) n;
  insert into orders select 1 + n % 600, n, n % 70 from generate_series(1, 3000) n;
  select phantom.set_goal('copies', '2'), phantom.set_goal('survive', 'zone');
  create publication everything for table prices`);
await admin.run("select phantom.split('customers', n) from generate_series(100, 500, 100) n");
// A step or an undo fails, and is retried much later, until its gate exists.
const passing = (/** @type {string} */ gate) => `select 1 / count(*) as passed from gates where name = $1->>'${gate}'`;
await admin.run(`select phantom.define_saga('order', jsonb_build_array(
    phantom.saga_step('reserve', $$insert into outbox values ($3)$$, $$${passing("release")}$$),
    phantom.saga_step('pay', $$${passing("pay")}$$, ''), phantom.saga_step('ship', 'select 1')),
    '{"first_pause": "1 hour", "longest_pause": "1 hour", "undo_on": ["23"]}');
  insert into gates values ('open');
  select phantom.start_saga('order', state::jsonb, key) from (values ('order 17', '{"pay": "open"}'), (${literal}, '{"pay": "bank"}'),
    ('order 19', '{"pay": "never", "release": "open"}'), ('order 20', '{"pay": "never", "release": "never"}')) v (key, state)`);
await admin.run(
  `create subscription from_eu connection 'postgresql://postgres@127.0.0.1:${publisher.field("port")}/postgres' publication shop`,
);
await admin.run("select pg_create_logical_replication_slot('audit', 'pgoutput')");

const row = (/** @type {string} */ text) => page.getByRole("row").filter({ hasText: text }).first();
/** @param {string} name */
async function inspectBoth(name) {
  await inspect(name);
  await inspectNarrow(name);
}

step("sagas are retried, cancelled and skipped", async () => {
  await logIn(`${leader.url}#/sagas`);
  const statusOf = (/** @type {string} */ key) => admin.run("select status from phantom.sagas where key = $1", [key]);
  for (const key of ["order 19", "order 20"]) {
    await button(`Cancel order ${key}`).click();
    await sees("undone in reverse order", "dialog");
    assert.equal(await statusOf(key), "running");
    await button("Cancel saga").click();
    await eventually(async () => (await statusOf(key)) !== "running");
  }
  await button("Skip undo of order order 20").waitFor();
  await inspectBoth("sagas");
  await button("Skip undo of order order 20").click();
  await button("Skip undo").click();
  await eventually(async () => (await statusOf("order 20")) === "undone");
  await page.getByRole("link", { name: markup }).click();
  await sees('"pay": "bank"');
  await sees("not begun");
  assert.deepEqual(await column(2, "[aria-label=Steps]"), ["done", "failing", "not begun"]);
  await inspectBoth("saga");
  await admin.run("insert into gates values ('bank')");
  await button(`Retry order ${markup}`).click();
  await eventually(async () => (await statusOf(markup)) === "done");
});

step("a failing subscription raises an alert that leads to its page", async () => {
  await eventually(() => admin.run("select 1 from phantom.subscriptions where state = 'streaming' and rejected > 0"));
  await source.run("update prices set price = 6 where id = 1");
  await eventually(() => admin.run("select 1 from prices where price = 6"));
  await source.run(
    "create table extras (id int primary key); insert into extras values (1); alter publication shop add table extras",
  );
  await eventually(() => admin.run("select 1 from phantom.subscriptions where state = 'failing'"));
  await open("Alerts");
  await sees('Subscription "from_eu" of database "postgres" is failing.');
  await page.getByRole("link", { name: "Open the subscriptions and slots" }).click();
  await row("from_eu").getByText("extras").waitFor();
  await row("from_eu")
    .getByText(/\d s old/)
    .waitFor();
  await sees("violates check constraint");
  await row("audit").getByText("not in use").waitFor();
  await sees("public.prices", "[aria-label='Change feeds']");
  await inspectBoth("replication");
  await button("Disable from_eu").click();
  await button("Disable subscription").click();
  await button("Enable from_eu").waitFor();
  assert.equal(await admin.run("select count(*) from phantom.alerts where name ~ 'Subscription'"), "0");
  await button("Drop slot audit").click();
  await button("Drop slot").click();
  await sees("There are no slots");
});

step("a role is created, gets and loses privileges, and is dropped", async () => {
  await open("Roles");
  await button("New role").click();
  await field("Name").fill(markup);
  await field("Password").fill("it's \\secret");
  await field("Creates databases").check();
  await sees("login createdb password '***'", "dialog pre");
  await inspectBoth("new-role");
  await button("Create role").click();
  await button("Add to a role…").click();
  await field("Role").selectOption("pg_signal_backend");
  await button("Grant role").click();
  await button("Grant…").click();
  await field("Object").selectOption("table public.orders");
  await field("select").check();
  await button("Grant privileges").click();
  await row("public.orders").getByText("granted").waitFor();
  await inspectBoth("role");
  const has = () =>
    admin.run("select has_table_privilege($1, 'orders', 'select'), pg_has_role($1, 'pg_signal_backend', 'usage')", [markup]);
  assert.equal(await has(), "t|t");
  await leader.login(markup, "it's \\secret");
  for (const name of ["Revoke on public.orders", "Revoke privileges"]) await button(name).click();
  await sees("The privileges were revoked");
  for (const name of [`Revoke pg_signal_backend from ${markup}`, "Revoke role"]) await button(name).click();
  await sees("It is a member of no role");
  assert.equal(await has(), "f|f");
  await admin.run("create role temporary_staff");
  await page.getByRole("link", { name: "All roles" }).click();
  await page.reload();
  await sees("temporary_staff");
  await inspectBoth("roles");
  await page.getByRole("link", { name: "temporary_staff" }).click();
  for (const name of ["Drop…", "Drop role"]) await button(name).click();
  await sees("The role temporary_staff was dropped");
});

step("statements and sessions of all nodes are shown, and a session ends on its own node", async () => {
  const other = await follower.login("postgres", "", "reports");
  for (const client of [admin, other, other]) await client.run("select max(total) from orders");
  await open("Statements");
  await field("Filter statements").fill("max(total)");
  await sees([leader, follower].map(numberOf).sort().join(", "), ".list");
  assert.deepEqual(await column(5, ".list"), ["3"]);
  await inspect("cluster-statements");
  await field("Node").selectOption(String(numberOf(follower)));
  await eventually(async () => (await column(5, ".list"))[0] === "2");
  await field("Node").selectOption("0");
  const name = `${await other.run("select pg_backend_pid()")} on node ${numberOf(follower)}`;
  const sleeping = assert.rejects(other.run("select pg_sleep(600)"), /57P01/);
  await open("Sessions");
  await button(`Look inside session ${name}`).waitFor();
  await inspectBoth("cluster-sessions");
  for (const text of [`End session ${name}`, "End session"]) await button(text).click();
  await sleeping;
});

step("a profile names the waits for other nodes", async () => {
  await eventually(() =>
    admin.run("select 1 from phantom.shards join phantom.groups using (raft_group) where leader <> $1 and rows > 100", [
      numberOf(leader),
    ]),
  );
  await open("Query");
  // On a busy machine, an answer may arrive before the statement has begun to wait for it.
  await eventually(async () => {
    await run("select count(*), sum(total) from orders join customers on id = customer;", "Shift+Alt+Enter");
    return /other nodes/.test(await page.locator(".flames figcaption").innerText());
  });
  await inspect("cluster-profile");
});

step("a killed node is reported, with the shards that lack replicas", async () => {
  await eventually(() => admin.run("select 1 from phantom.shards where $1 = any(nodes)", [numberOf(doomed)]));
  await doomed.stop("SIGKILL");
  await open("Overview");
  await sees(`Node ${numberOf(doomed)} is unreachable. All data is available.`);
  await sees("no answer");
  await page.getByRole("link", { name: "Open the shards and goals" }).first().waitFor();
  await eventually(
    async () => (await page.locator(".note", { hasText: /unreachable|reached|missing|lacks? replicas/ }).count()) === 1,
  );
  await inspectBoth("cluster-overview");
  await page.getByRole("link", { name: "Open the shards and goals" }).first().click();
  await sees("lacks copies");
  await sees(await admin.run("select advice from phantom.goals where goal = 'copies'"));
  await inspectBoth("shards");
  await button(`Drain node ${numberOf(doomed)}`).click();
  await button("Drain node").click();
  await button(`Undrain node ${numberOf(doomed)}`).click();
  await sees("is back in service");
  await button("Change survive").click();
  assert.equal(await field("Value").inputValue(), "zone");
  assert(await button("Set goal").isDisabled());
  await button("Cancel").click();
  await button("Change replace_after").click();
  await field("Value").fill("1h");
  await press("Enter");
  await row("replace_after").getByText("1h", { exact: true }).waitFor();
  await open("Cluster");
  await sees("The node receives shards");
  await inspectBoth("sharded-cluster");
});

step("a role without privileges is told so, also about other nodes", async () => {
  await admin.run(`alter role ${quoted} password 'x'`);
  await logIn(`${follower.url}#/sessions`, markup, "x");
  await sees("<insufficient privilege>");
  await open("Sagas");
  await sees("No sagas match");
  await open("Replication");
  await sees("Only superusers can change subscriptions");
  await open("Roles");
  await sees("Your role cannot create or change other roles");
  await page.setViewportSize({ width: 420, height: 860 });
  await button("Menu: Roles").click();
  await page.screenshot({ path: "screenshots/menu-narrow.png", caret: "initial" });
  await open("Shards");
  await sees("(hidden)");
  await button("Menu: Shards").waitFor();
});

step("Raft groups are shown with their leaders, replicas and shards", async () => {
  const members = await Promise.all((await clusterOptions()).map((each) => new Phantomd(each).ready()));
  const root = await leaderOf(members);
  const client = await root.login();
  await client.run("select phantom.set_goal('groups', '3')");
  await eventually(() => client.run("select 1 from phantom.groups where state = 'ready' having count(*) = 3"));
  await client.run("create table hashed (id int primary key)");
  await page.setViewportSize({ width: 1280, height: 860 });
  await logIn(`${root.url}#/cluster`);
  const cells = (/** @type {number} */ number) => column(number, "[aria-label='Raft groups']");
  await eventually(async () => (await cells(2)).join() === "root,ready,ready,ready");
  assert.deepEqual(await cells(1), ["root", "1", "2", "3"]);
  for (const name of await cells(3)) assert.match(name, /^Node [123]$/);
  const canStop = async () => (await page.locator("[data-title='Can be stopped'] .badge").allInnerTexts()).join();
  await eventually(async () => (await canStop()) === "yes,yes,yes");
  await inspectBoth("raft-groups");
  await page.getByRole("link", { name: "Their shards" }).click();
  await sees(/hashes 0 to \d+/);
  assert.deepEqual(await column(4, "[aria-label='Shards, in key order']"), ["1", "2", "3"]);
  const killed = members.find((node) => node !== root);
  await killed?.stop("SIGKILL");
  await open("Cluster");
  await eventually(async () => (await cells(2)).join() === "root,lacks copies,lacks copies,lacks copies");
  for (const replicas of await cells(4)) assert.match(replicas, /unreachable/);
  await eventually(async () => (await canStop()) === members.map((node) => (node === killed ? "yes" : "no")).join());
  await button(`Remove node ${members.findIndex((node) => node !== root && node !== killed) + 1}`).click();
  await sees(/be stopped now\? no \w+/, "dialog");
  await button("Cancel").click();
});
