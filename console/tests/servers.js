// Servers of the tests' own, on free loopback ports. They end with this process, however that ends.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

export const scratch = mkdtempSync(`${tmpdir()}/phantomdb-console-`);
export const observability = process.env.OBSERVABILITY ?? "../deploy/observability";
/** @type {Program[]} */
const programs = [];

export async function endAll() {
  await Promise.all(programs.map((program) => program.stop("SIGKILL")));
  rmSync(scratch, { recursive: true });
}

/**
 * Tries until `attempt` gives something true without throwing.
 * @template T
 * @param {() => T | Promise<T>} attempt
 */
export async function eventually(attempt) {
  for (const deadline = Date.now() + 90_000; ; await sleep(100)) {
    try {
      const result = await attempt();
      assert(result, `never true: ${attempt}`);
      return result;
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
  }
}

/** Below the ports that the system gives to clients. @returns {Promise<string>} */
export async function freeAddress() {
  const port = 10_000 + Math.floor(Math.random() * 22_000);
  const probe = createServer().listen(port, "127.0.0.1");
  return once(probe, "listening").then(() => once(probe.close(), "close").then(() => `127.0.0.1:${port}`), freeAddress);
}

/** @param {string} url @param {https.RequestOptions} options @param {string | Buffer} [body] */
export async function request(url, options = {}, body = undefined) {
  const sent = (url.startsWith("https") ? https : http).request(url, { agent: false, ...options }).end(body);
  /** @type {http.IncomingMessage} */
  const response = (await once(sent, "response"))[0];
  return { status: response.statusCode, headers: response.headers, text: await text(response) };
}

export class Program {
  log = "";

  /** @param {string[]} command */
  constructor(...command) {
    this.process = spawn("setpriv", ["--pdeathsig", "KILL", ...command], { stdio: ["ignore", "ignore", "pipe"] });
    this.process.stderr.on("data", (piece) => {
      this.log += piece;
    });
    this.exit = once(this.process, "close").then(([status]) => status);
    programs.push(this);
  }

  /** @param {NodeJS.Signals} signal */
  stop(signal = "SIGTERM") {
    this.process.kill(signal);
    return this.exit;
  }
}

export class Phantomd extends Program {
  url = "";
  /** @type {Buffer | undefined} */
  ca;

  /** @param {Record<string, string | undefined>} options of the command line; undefined leaves one out */
  constructor(options = {}) {
    const all = { data: `${scratch}/${programs.length}`, listen: "127.0.0.1:0", http: "127.0.0.1:0", ...options };
    const words = Object.entries(all).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
    super(process.env.PHANTOMD ?? "phantomd", "--set", "fsync=off", ...words);
  }

  /** A field of the log's `ready` line. @param {string} name */
  field(name) {
    return this.log.match(new RegExp(`event=ready.* ${name}="?([^\\s"]+)`))?.[1] ?? "";
  }

  async ready() {
    await eventually(() => /event=(ready|failed).*\n/.test(this.log));
    assert.match(this.log, /event=ready/);
    this.url = this.field("console");
    return this;
  }

  /** @param {string} route @param {object} body @param {Record<string, string>} headers */
  post(route, body, headers = {}) {
    const type = Buffer.isBuffer(body) ? "application/octet-stream" : "application/json";
    const options = { method: "POST", ca: this.ca, headers: { "Content-Type": type, ...headers } };
    return request(`${this.url}api/${route}`, options, Buffer.isBuffer(body) ? body : JSON.stringify(body));
  }

  async login(user = "postgres", password = "", application_name = "shop") {
    const answer = await this.post("login", { user, password, application_name });
    assert.equal(answer.status, 200, answer.text);
    return new Client(this, JSON.parse(answer.text).token);
  }
}

export class Client {
  /** @param {Phantomd} server @param {string} token */
  constructor(server, token) {
    this.server = server;
    this.headers = { Authorization: `Bearer ${token}` };
  }

  /** @param {string} route @param {object} body */
  post(route, body = {}) {
    return this.server.post(route, body, this.headers);
  }

  /** @param {string} sql */
  async lines(sql, more = {}) {
    return (await this.post("query", { sql, ...more })).text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  }

  /** Rows as psql -At prints them. Throws the error's SQLSTATE and message. @param {string} sql @param {unknown[]} [parameters] */
  async run(sql, parameters) {
    const lines = await this.lines(sql, { parameters });
    for (const { error } of lines) if (error) throw new Error(`${error.sqlstate} ${error.message}`);
    return lines
      .flatMap(({ rows }) => rows ?? [])
      .map((row) => row.join("|"))
      .join("\n");
  }
}

/** Options for three nodes that a busy machine does not drive into elections. */
export async function clusterOptions() {
  const peers = `1=${await freeAddress()},2=${await freeAddress()},3=${await freeAddress()}`;
  const shared = { peers, set: "phantomdb.election_timeout=1500", metrics: "127.0.0.1:0" };
  return Promise.all(["1", "2", "3"].map(async (id) => ({ ...shared, "node-id": id, listen: await freeAddress() })));
}

export const startCluster = async () => Promise.all((await clusterOptions()).map((options) => new Phantomd(options).ready()));

/** @param {Phantomd[]} nodes */
export const leaderOf = (nodes) =>
  eventually(async () => {
    const answers = await Promise.all(nodes.map((node) => request(`${node.url}ready?write`)));
    return nodes[answers.findIndex(({ status }) => status === 200)];
  });
