// The routes of docs/reference/http.md, as a program uses them.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { after, test } from "node:test";
import { Client, clusterOptions, endAll, eventually, freeAddress, leaderOf, Phantomd, request, scratch } from "./servers.js";

const server = await new Phantomd({ metrics: "127.0.0.1:0", "http-name": "DB.example.com" }).ready();
const admin = await server.login();
after(endAll);

/** @param {Promise<{status?: number, text: string}>} asked @param {number} status */
async function answers(asked, status, pattern = /^/) {
  const answer = await asked;
  assert.equal(answer.status, status, answer.text);
  assert.match(answer.text, pattern);
}

/** @param {string} count */
const sleepers = (count) =>
  eventually(async () => (await admin.run("select count(*) from pg_stat_activity where wait_event = 'PgSleep'")) === count);

test("probes answer on both addresses, the rest on one", async () => {
  const probes = server.field("metrics").replace("metrics", "");
  for (const url of [server.url, probes]) {
    await answers(request(`${url}health`), 200, /"version":"\d/);
    await answers(request(`${url}ready?write`), 200);
    await answers(request(`${url}metrics`), 200, /^pg_up 1$/m);
    await answers(request(`${url}health`, { method: "HEAD" }), 200, /^$/);
  }
  await answers(request(`${probes}ready`, { headers: { Host: "pod-7" } }), 200);
  await answers(request(probes), 404);
  await answers(request(`${probes}api/login`, { method: "POST" }, "{}"), 404);
  assert.equal(await admin.run("select count(*) from phantom.audit_log where application_name = 'metrics'"), "0");
});

test("a browser at the SQL port is sent to the console", async () => {
  const { headers } = await request(`http://127.0.0.1:${server.field("port")}/`, { headers: { Accept: "text/html" } });
  assert.equal(headers.location, server.url);
});

test("rows, notices and errors are lines of JSON", async () => {
  const [columns, rows, done, last] = await admin.lines(`select 9007199254740993 as n, null::text[] as a, E'"\\n😀' as t`);
  assert.deepEqual(columns.columns[1], { name: "a", type: "text[]" });
  assert.deepEqual(
    [rows.rows, done.done.tag, last],
    [[["9007199254740993", null, '"\n😀']], "SELECT 1", { transaction: "idle" }],
  );
  assert.equal(
    await admin.run("select $1::int + 1, $2::jsonb ->> 'a', $3::text is null, $4::numeric", [1, { a: "b" }, null, 0.25]),
    "2|b|t|0.25",
  );
  await assert.rejects(admin.run("select $1::int", ["x"]), /22P02/);
  await assert.rejects(admin.run("select $1::int", []), /08P01/);
  assert.equal((await admin.lines("select nope", { analyze: true }))[0].error.position, 8);
  assert.match((await admin.lines("select 1", { analyze: true }))[1].rows[0][0], /Actual Rows/);
  assert.match((await admin.lines("drop table if exists nope"))[0].notice.message, /skipping/);
  assert.equal((await admin.run("select generate_series(1, 30000)")).split("\n").length, 30000);
  const cut = await admin.lines("create sequence s; select nextval('s') from generate_series(1, 5000)", { max_rows: 2 });
  assert.deepEqual([cut[2].rows.length, cut[3].done.truncated, await admin.run("select currval('s')")], [2, true, "5000"]);
});

test("a token is a session with its transaction and its role's privileges", async () => {
  await admin.run("create table goods (id int primary key); create role clerk login; grant insert on goods to clerk");
  const clerk = await server.login("clerk");
  assert.deepEqual((await clerk.lines("begin; insert into goods values (1)")).at(-1), { transaction: "open" });
  const second = new Client(server, JSON.parse((await clerk.post("login")).text).token);
  await assert.rejects(second.run("select * from goods"), /42501/);
  await answers(second.post("import?table=mine", Buffer.from("a,b\n1,2\n")), 403);
  await answers(clerk.post("logout"), 200);
  await answers(clerk.post("query", { sql: "commit" }), 401);
  await admin.run("insert into goods values (1); alter role clerk nologin");
  await answers(second.post("login"), 401);
});

test("a session that is idle or terminated gives its locks back unasked", async () => {
  const [idle, ended] = [await server.login(), await server.login()];
  await idle.run("set idle_in_transaction_session_timeout = 50; begin; select pg_advisory_xact_lock(1)");
  const pid = await ended.run("select pg_backend_pid() where pg_try_advisory_lock(2)");
  await admin.run(`select pg_terminate_backend(${pid}); select pg_advisory_xact_lock(1), pg_advisory_xact_lock(2)`);
  for (const client of [idle, ended]) await answers(client.post("query", { sql: "" }), 401);
});

test("a statement is cancelled on request, and when its client goes", async () => {
  const client = await server.login();
  const sql = "select pg_sleep(600)";
  const cancelled = assert.rejects(client.run(sql), /57014/);
  await sleepers("1");
  await answers(client.post("query", { sql }), 409);
  await client.post("cancel");
  await cancelled;
  const leaving = new AbortController();
  const options = { method: "POST", signal: leaving.signal, headers: { ...client.headers, "Content-Type": "application/json" } };
  request(`${server.url}api/query`, options, JSON.stringify({ sql })).catch(() => {});
  await sleepers("1");
  leaving.abort();
  await eventually(() => client.run("select 1"));
});

test("files become tables, whole or not at all; words are completed", async () => {
  const file = Buffer.from("Id;Name\r\n1;Jürgen\r\n2;Zoë\r\n", "latin1");
  await answers(admin.post("import?file=People.csv&preview", file), 200, /"loaded":false/);
  await answers(admin.post("import?file=People.csv", file), 200, /"rows":2/);
  await admin.run("alter table people add check (id < 4)");
  await answers(admin.post("import?table=people", Buffer.from("id,name\n3,a\n4,b\n")), 400, /line 3 of the file/);
  assert.equal(await admin.run("select name from people order by id"), "Jürgen\nZoë");
  await admin.run("create domain birthday as date; create table births (id int, day birthday)");
  await answers(admin.post("import?table=births", Buffer.from("id;day\n1;01.02.2024\n")), 200);
  assert.equal(await admin.run("select day from births"), "2024-02-01");
  for (const _ of ["creates", "appends"]) await answers(admin.post(`import?table=${encodeURIComponent(`a'"\\;b`)}`, file), 200);
  await answers(
    admin.post("complete", { sql: "select '😀', p.na from people p", cursor: 16 }),
    200,
    /"from":14,"words":\[\{"text":"name"/,
  );
});

test("other web pages and malformed requests are refused", async () => {
  const login = (headers = {}) => server.post("login", { user: "postgres" }, headers);
  for (const Host of ["example.org", "127.0.0.1.example.org", "localhost.example.org:80"]) await answers(login({ Host }), 421);
  for (const Origin of ["http://example.org", "http://127.0.0.1:1", "null"]) await answers(login({ Origin }), 403);
  await answers(login({ Host: "localhost:9", Origin: "http://localhost:9" }), 200);
  await answers(login({ "Content-Type": "text/plain" }), 415);
  await answers(login({ Padding: "x".repeat(17_000) }), 431);
  await Promise.all(
    [{ Host: "db.example.com" }, { "X-Forwarded-For": "192.0.2.1" }].map((proxied) => answers(login(proxied), 401, /28P01/)),
  );
  await answers(request(`${server.url}api/query`, { method: "OPTIONS" }), 405);
  await answers(request(`${server.url}assets/nope.js`), 404);
  await answers(new Client(server, "wrong").post("query", { sql: "select 1" }), 401);
  await answers(admin.post("query", { sql: " ".repeat(1 << 20) }), 413);
  for (const body of [[], {}, { sql: 1 }, { sql: "\0" }, { sql: "", max_rows: -1 }, { sql: "", maxRows: 1 }])
    await answers(admin.post("query", body), 400);
  const { headers } = await request(server.url);
  assert.match(String(headers["content-security-policy"]), /default-src 'none'; script-src 'self';.*frame-ancestors 'none'/);
  assert.doesNotMatch(Object.keys(headers).join(), /access-control|cookie/);
});

test("silent connections keep no probe out, and do not last", async () => {
  const open = (/** @type {Phantomd} */ to) =>
    connect(Number(new URL(to.url).port), "127.0.0.1")
      .on("error", () => {})
      .resume();
  const silent = Array.from({ length: 70 }, () => open(server));
  await eventually(async () => (await request(`${server.url}health`)).status === 200);
  assert(silent.some((socket) => !socket.closed));
  for (const socket of silent) socket.destroy();
  await once(open(await new Phantomd({ "login-timeout": "1" }).ready()), "close");
});

test("passwords: tokens end when one is first set, and when it changes", async () => {
  const own = await new Phantomd().ready();
  const trusted = await own.login();
  await trusted.run(
    "create role ada superuser login password 'one'; create role old login password 'x' valid until '2001-01-01'",
  );
  await answers(trusted.post("login"), 401);
  await Promise.all(
    ["ada", "old", "nobody", "postgres"].map((user) => answers(own.post("login", { user, password: "x" }), 401, /28P01/)),
  );
  const ada = await own.login("ada", "one");
  assert.equal(await ada.run("select count(*) from phantom.audit_log where kind = 'login' and outcome = 'failed'"), "4");
  await ada.run("alter role ada password 'two'");
  await answers(ada.post("query", { sql: "" }), 401);
});

test("TLS; beyond loopback it takes that and a password", async () => {
  const tls = { "tls-cert": `${scratch}/cert.pem`, "tls-key": `${scratch}/key.pem` };
  const words = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1";
  execFileSync("openssl", [...words.split(" "), "-out", tls["tls-cert"], "-keyout", tls["tls-key"]], { stdio: "ignore" });
  const [plain, open] = [new Phantomd({ http: "0.0.0.0:0" }), new Phantomd({ http: "0.0.0.0:0", ...tls })];
  assert.deepEqual([await plain.exit, await open.exit], [1, 1]);
  assert.match(plain.log, /there is no certificate/);
  assert.match(open.log, /no role has a password/);
  const strict = await new Phantomd({ ...tls, set: "phantomdb.require_tls=all" }).ready();
  strict.ca = readFileSync(tls["tls-cert"]);
  assert.equal(await (await strict.login()).run("select 1"), "1");
  strict.url = strict.url.replace("https", "http");
  await answers(strict.post("login", { user: "postgres" }), 403, /TLS only/);
  await answers(request(`${strict.url}metrics`), 200, /phantomdb_certificate_expiry/);
});

test("a taken port is an error only if it was asked for", async () => {
  assert.equal(await new Phantomd({ http: new URL(server.url).host }).exit, 1);
  const both = await Promise.all([1, 2].map(() => new Phantomd({ http: undefined }).ready()));
  assert.match(both.map(({ log }) => log).join(), /console port taken/);
  for (const options of [{ http: "" }, { http: undefined, listen: "", "socket-dir": scratch }])
    assert.equal((await new Phantomd(options).ready()).url, "");
});

test("a server that drains is not ready, and still serves", async () => {
  const own = await new Phantomd({ drain: "600" }).ready();
  void own.stop();
  await eventually(() => own.log.includes("event=draining"));
  await answers(request(`${own.url}ready`), 503, /stopping/);
  const [client, watcher] = [await own.login(), await own.login()];
  const ended = assert.rejects(client.run("select pg_sleep(600)"), /57P01/);
  await eventually(() => watcher.run("select 1 from pg_stat_activity where wait_event = 'PgSleep'"));
  assert.equal(await own.stop(), 0);
  await ended;
});

test("a node answers before its cluster is there, and hands over before it stops", async () => {
  const [first, ...rest] = await clusterOptions();
  const http = await freeAddress();
  const early = new Phantomd({ ...first, http });
  await answers(
    eventually(() => request(`http://${http}/health`)),
    200,
  );
  await answers(request(`http://${http}/ready`), 503);
  let nodes = await Promise.all([early, ...rest.map((options) => new Phantomd(options))].map((node) => node.ready()));
  const leader = await leaderOf(nodes);
  assert.equal(await leader.stop(), 0);
  assert.match(leader.log, /leadership handed over.*event=stopping/s);
  nodes = nodes.filter((node) => node !== leader);
  const next = await leaderOf(nodes);
  const url = nodes.find((node) => node !== next)?.url;
  await answers(request(`${url}ready?write`), 503, /leads/);
  await next.stop("SIGKILL");
  await eventually(async () => /nobody leads/.test((await request(`${url}ready`)).text));
  await answers(request(`${url}metrics`), 200, /^phantomdb_cluster_has_leader 0$/m);
});

test("a query runs on all nodes with the caller's privileges, and names the nodes that do not answer", async () => {
  /** Returns each node's rows or SQLSTATE. @param {Client} client @param {string} sql */
  async function onNodes(client, sql, more = {}) {
    const { text } = await client.post("nodes", { sql, ...more });
    const lines = text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    return lines
      .flatMap((line) => ("node" in line ? [`${line.node}:`] : (line.error?.sqlstate ?? line.rows?.flat() ?? [])))
      .join(" ");
  }
  assert.equal(await onNodes(admin, "select $1::int", { parameters: [7] }), "null: 7");
  await answers(server.post("nodes", { sql: "select 1" }), 401);

  const options = await clusterOptions();
  const nodes = await Promise.all(options.map((each) => new Phantomd(each).ready()));
  const leader = await leaderOf(nodes);
  const owner = await leader.login();
  await owner.run(
    "create role clerk login connection limit 1; create table pay (n int); insert into pay values (5); grant select on pay to clerk",
  );
  let clerk = await leader.login("clerk");
  const everywhere = (/** @type {string} */ answer) => `1: ${answer} 2: ${answer} 3: ${answer}`;
  assert.equal(await onNodes(clerk, "select node from phantom.cluster where self"), "1: 1 2: 2 3: 3");
  assert.equal(await onNodes(clerk, "select current_user, n from public.pay", { node: 2 }), "2: clerk 5");
  await owner.run("revoke select on pay from clerk");
  assert.equal(await onNodes(clerk, "select n from public.pay"), everywhere("42501"));
  assert.equal(await onNodes(clerk, "select * from phantom.log"), everywhere("42501"));
  assert.equal(await onNodes(owner, "insert into public.pay values (6) returning n"), everywhere("25006"));
  assert.equal(await onNodes(owner, "alter system set work_mem = '1MB'"), everywhere("0A000"));
  await owner.run(`alter role clerk set log_statement = 'all'; create procedure raise(inout n int) language plpgsql as $$ begin
    perform set_config('default_transaction_read_only', 'off', false); commit; insert into public.pay values (n); end $$`);
  assert.equal(await onNodes(owner, "call public.raise(6)"), everywhere("0A000"));
  await clerk.post("logout");
  clerk = await eventually(() => leader.login("clerk"));
  await onNodes(clerk, "select 'on record'");
  await eventually(() => /event=statement .*select 'on record'.* user=clerk/.test(leader.log));
  assert.match(leader.log, /event="node query failed".* sqlstate=42501 .*table pay.* user=clerk/);
  assert.equal(await onNodes(owner, "select 1; select 2"), everywhere("42601"));
  assert.equal(await onNodes(owner, "select repeat('x', 1 << 20) from generate_series(1, 17)", { node: 1 }), "1: 54000");
  assert.equal((await onNodes(owner, "select repeat('x', 1 << 20) from generate_series(1, 2)")).length >> 20, 6);
  await answers(owner.post("nodes", { sql: "select 1", node: 9 }), 400, /node 9 is not a member/);

  const [busy, frozen] = nodes.filter((node) => node !== leader);
  assert(busy && frozen);
  const [busyNumber, frozenNumber] = [nodes.indexOf(busy) + 1, nodes.indexOf(frozen) + 1];
  const sleeping = onNodes(owner, "select pg_sleep(600)", { node: busyNumber });
  const watcher = await busy.login();
  await eventually(() => watcher.run("select 1 from pg_stat_activity where wait_event = 'PgSleep'"));
  assert.equal(await busy.stop(), 0);
  assert.match(await sleeping, /57P0[13]/);
  frozen.process.kill("SIGSTOP");
  const expected = [1, 2, 3].map((node) => `${node}: ${node === busyNumber || node === frozenNumber ? "57P03" : "1"}`);
  assert.equal(await onNodes(clerk, "select 1"), expected.join(" "));
});
