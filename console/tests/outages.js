// The outage banner and the stop checks, with mocked system views: a real cluster does not stay in most of these states.
import assert from "node:assert/strict";
import { after } from "node:test";
import { browser, button, inspect, inspectNarrow, logIn, page, sees, step } from "./tab.js";

after(() => browser.close());

const url = "http://127.0.0.1:8432/";
const banner = "[aria-label=Outage]";
const reason = "Raft group 1 would have no caught-up majority without this node.";
const healthy = {
  down: /** @type {number[]} */ ([]),
  alerts: /** @type {Record<string, string>} */ ({}),
  groupState: "ready",
  hasUnavailableShard: false,
  failingView: "",
};
let cluster = healthy;
const nodes = [1, 2, 3];

/** @param {string} sql @returns {object[]} */
function rowsOf(sql) {
  const { down, alerts, groupState } = cluster;
  if (sql.includes("phantom.cluster order by") || sql === "select 1 from phantom.cluster")
    return nodes.map((node) => ({
      node,
      role: node === 1 && down.length < 2 ? "leader" : "follower",
      self: node === 1,
      reachable: !down.includes(node),
      clients: `127.0.0.${node}:5432`,
      address: `127.0.0.${node}:7000`,
      locality: "",
    }));
  if (sql.includes("phantom.stop_checks"))
    return nodes.map((node) => ({ node, can_stop: !down.length || down.includes(node), reason }));
  if (sql.includes("phantom.groups"))
    return ["root", groupState].map((state, raft_group) => ({ raft_group, state, leader: 1, nodes, voters: nodes }));
  if (sql.includes("phantom.alerts"))
    return Object.entries(alerts).map(([name, summary]) => ({
      name: `PhantomDB${name}`,
      summary,
      severity: "warning",
      since: 1,
    }));
  if (sql.includes("stated and not met") && down.length) return [{ goal: "copies", problem: "Replicas are missing." }];
  return sql.includes("phantom.shards where") && cluster.hasUnavailableShard ? [{ shard: 1 }] : [];
}

/** Returns the lines of the response to a query. @param {string} sql @returns {object[]} */
function linesOf(sql) {
  if (cluster.failingView && sql.includes(cluster.failingView)) return [{ error: { message: "the view cannot be read" } }];
  const rows = rowsOf(sql);
  const columns = Object.keys(rows[0] ?? {}).map((name) => ({ name, type: "json" }));
  return [{ columns }, { rows: rows.map((row) => Object.values(row).map((value) => JSON.stringify(value))) }, { done: {} }];
}

await page.route("**/*", (route) => {
  const path = new URL(route.request().url()).pathname;
  if (!path.startsWith("/api/")) return route.fulfill({ path: path === "/" ? "dist/index.html" : `dist${path}` });
  if (path === "/api/login") return route.fulfill({ json: { token: "mock", user: "postgres", database: "postgres" } });
  const { sql = "" } = route.request().postDataJSON();
  const lines =
    path === "/api/nodes"
      ? nodes.flatMap((node) => [
          { node },
          ...(cluster.down.includes(node) ? [{ error: { message: "no answer" } }] : linesOf(sql)),
        ])
      : linesOf(sql);
  return route.fulfill({ body: lines.map((line) => JSON.stringify(line)).join("\n") });
});
await logIn(`${url}#/alerts`);

/** @param {string} name @param {Partial<typeof healthy>} state */
async function show(name, state) {
  cluster = { ...healthy, ...state };
  await page.goto(`${url}?${performance.now()}#/${name}`);
}

const warnings = () => page.locator(".note:is(.warn, .bad)").count();
const deadNode = {
  down: [3],
  groupState: "lacks copies",
  alerts: {
    NodeBehind: "Node 3 cannot be reached.",
    GoalNotMet: "The goal copies = 3 is not met. Replicas are missing.",
    GroupLacksReplicas: "Raft group 1 lacks replicas.",
  },
};

step("a healthy cluster has no warning", async () => {
  await show("overview", {});
  await sees("All is well.");
  assert.equal(await warnings(), 0);
});

step("a dead node has one banner, and each list of nodes says which can be stopped", async () => {
  for (const name of ["overview", "cluster", "shards"]) {
    await show(name, deadNode);
    await sees("Node 3 is unreachable. All data is available.", banner);
    await sees(reason);
    assert.deepEqual(await page.locator("[data-title='Can be stopped'] .badge").allInnerTexts(), ["no", "no", "yes"]);
    assert.equal(await warnings(), 1);
    await inspect(`outage-${name}`);
    await inspectNarrow(`outage-${name}`);
  }
});

step("the dialogs that remove and drain a node repeat the check", async () => {
  for (const [name, verb] of Object.entries({ cluster: "Remove", shards: "Drain" })) {
    await show(name, deadNode);
    await button(`${verb} node 2`).click();
    await sees(reason, "dialog");
  }
});

step("unrelated alerts keep their own banners", async () => {
  const alerts = {
    NodeBehind: "Node 2 lacks 20000 entries.",
    GoalNotMet: "The goal shard_size = 4GB is not met.",
    ClockSkew: "The clock is off.",
  };
  await show("alerts", { ...deadNode, alerts });
  await sees("Clock skew:");
  assert.equal(await warnings(), 4);
});

step("unavailable data is reported with its cause", async () => {
  /** @type {[Partial<typeof healthy>, string][]} */
  const cases = [
    [{ down: [2, 3] }, "Nodes 2 and 3 are unreachable."],
    [{ down: [3], groupState: "unreachable" }, "Raft group 1 is without a leader."],
    [{ down: [3], hasUnavailableShard: true }, "Node 3 is unreachable."],
    [{ groupState: "rebuilding" }, "Raft group 1 is being rebuilt."],
    [{ groupState: "lost" }, "Raft group 1 is lost"],
  ];
  for (const [state, cause] of cases) {
    await show("cluster", state);
    await sees(cause, banner);
    await sees("Not all data is available.", banner);
    assert.equal(await warnings(), 1);
  }
});

step("a check that fails is shown as unknown", async () => {
  await show("alerts", { ...deadNode, failingView: "phantom.groups" });
  await sees("could not be checked", banner);
  await show("cluster", { failingView: "phantom.stop_checks" });
  await sees("unknown the view cannot be read");
});
