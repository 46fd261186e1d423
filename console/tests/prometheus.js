// deploy/observability, with promtool and a Prometheus that scrapes three nodes.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { endAll, eventually, freeAddress, leaderOf, observability, Program, request, scratch, startCluster } from "./servers.js";

const read = (/** @type {string} */ name) => readFileSync(`${observability}/${name}`, "utf8");
const distinct = (/** @type {string} */ text, /** @type {RegExp} */ pattern) => [...new Set(text.match(pattern))].sort();
const promtool = (/** @type {string} */ words, input = "") =>
  execFileSync("promtool", words.split(" "), { cwd: observability, input, stdio: ["pipe", "inherit", "inherit"] });

const nodes = await startCluster();
const address = await freeAddress();
cpSync(observability, `${scratch}/setup`, { recursive: true });
const targets = JSON.stringify(nodes.map((node) => new URL(node.field("metrics")).host));
writeFileSync(
  `${scratch}/setup/prometheus.yml`,
  read("prometheus.yml")
    .replace(/targets: .*/, `targets: ${targets}`)
    .replaceAll("15s", "2s"),
);
new Program(
  "prometheus",
  `--config.file=${scratch}/setup/prometheus.yml`,
  `--storage.tsdb.path=${scratch}/series`,
  `--web.listen-address=${address}`,
);
const leader = await leaderOf(nodes);
const client = await leader.login();
await client.run(`create table "odd ""name"" \\\n" (id int); create table t (id int)`);
// The leader itself is the publisher, and has no such publication.
await client.run(
  `create subscription broken connection 'postgresql://postgres@127.0.0.1:${leader.field("port")}/postgres' publication nope`,
);
after(endAll);

/** @param {string} query @returns {Promise<unknown[]>} */
async function series(query) {
  const answer = await request(`http://${address}/api/v1/query?${new URLSearchParams({ query })}`);
  assert.equal(answer.status, 200, answer.text);
  return JSON.parse(answer.text).data.result;
}

test("each rule fires and rests as its test says", () => {
  promtool("check config prometheus.yml");
  promtool("test rules phantomdb.rules.test.yml");
  assert.deepEqual(
    distinct(read("phantomdb.rules.test.yml"), /PhantomDB\w+/g),
    distinct(read("phantomdb.rules.yml"), /PhantomDB\w+/g),
  );
});

test("the rules are the server's own alerts, over metrics that it has", async () => {
  const { text } = await request(leader.field("metrics"));
  const rules = read("phantomdb.rules.yml");
  assert.deepEqual(distinct(rules, /PhantomDB\w+/g), distinct(`${text} PhantomDBDown`, /PhantomDB\w+/g));
  const used = distinct(rules.replace(/description: .*/g, ""), /(?<![:\w])(phantomdb|pg)_\w+/g);
  // This cluster has no certificate and no broken link.
  assert.deepEqual(
    used.filter((name) => !text.includes(`\n${name}`)),
    ["phantomdb_certificate_expiry_timestamp_seconds", "phantomdb_cluster_relayed_link"],
  );
  // promtool dislikes the names that postgres_exporter has chosen.
  promtool("check metrics", text.replace(/^(# \w+ )?pg_.*\n/gm, ""));
});

test("every query of the dashboard has rows", async () => {
  await eventually(async () => {
    await client.run("insert into t values (1); select * from t");
    return (await series("count_over_time(pg_up[1m]) >= 2")).length === 3;
  });
  assert.equal((await series(`pg_stat_user_tables_seq_scan{relname=${JSON.stringify('odd "name" \\\n')}}`)).length, 3);
  for (const { targets: queries = [] } of JSON.parse(read("grafana.json")).panels) {
    for (const { expr } of queries) {
      const query = expr.replaceAll("$job", "phantomdb").replaceAll("$instance", ".+").replaceAll("$__rate_interval", "1m");
      await eventually(async () => (await series(query)).length > 0 || assert.fail(query));
    }
  }
});

test("a failing subscription raises an alert on the leader alone", async () => {
  await eventually(
    async () => (await series('phantomdb_subscription_failing{datname="postgres", subname="broken"} == 1')).length === 3,
  );
  await eventually(async () => (await series('ALERTS{alertname="PhantomDBSubscriptionFails"}')).length === 1);
  assert.equal((await series('phantomdb_alert{name="PhantomDBSubscriptionFails"} == 1')).length, 1);
  await client.run("alter subscription broken disable");
  assert.equal(await client.run("select sum(value) from phantom.metrics where name ~ 'subscription_(failing|enabled)'"), "0");
});

test("a node that is lost raises alerts", async () => {
  await nodes.find((node) => node !== leader)?.stop("SIGKILL");
  for (const name of ["Down", "NodeBehind"])
    await eventually(async () => (await series(`ALERTS{alertname="PhantomDB${name}"}`)).length === 1);
  assert.doesNotMatch((await request(`http://${address}/api/v1/rules`)).text, /"health":"err"/);
});
