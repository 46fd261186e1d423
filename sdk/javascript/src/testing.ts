/**
 * Runs a test over many seeds, against a `phantomd --faults` of its own.
 *
 *     await forSeeds(200, async (world) => {
 *       await world.query('create table accounts (id int primary key, money int); insert into accounts values (1, 100)');
 *       await world.run(pay, pay); // side by side, under faults; each is called with a Database
 *       assert.deepEqual(await world.query('select money from accounts'), [{ money: 80 }]);
 *     });
 *
 * The server is the program that the variable PHANTOMD names, or else `phantomd` in PATH. PHANTOMDB_SEED runs that seed
 * alone; PHANTOMDB_SEEDS replaces the count.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, truncateSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';
import { connect, type Database } from './database.js';
import { kind } from './errors.js';

export type Fault = 'late_answer' | 'dropped_connection' | 'conflict' | 'lost_answer';
export type Scenario = (world: World) => unknown;
export interface ServerOptions {
  /** Only these; all by default. */
  faults?: Fault[];
}

const STORY_LINES = 80;

const quote = (word: string) => (/^[\w+=/.,:-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** Workers of test runners have command lines that nobody can type. */
function ownCommand(): string {
  const script = process.env.npm_lifecycle_event;
  if (script && script !== 'npx') return `npm run ${quote(script)}`;
  if (process.env.VITEST) return 'npx vitest run';
  if (process.env.JEST_WORKER_ID) return 'npx jest';
  return process.argv.map(quote).join(' ');
}

/** A run has gone wrong. The message has what the server saw, and the command that runs this seed again. */
export class Failure extends Error {
  override readonly name = 'Failure';

  constructor(
    readonly seed: number,
    cause: unknown,
    story: string,
  ) {
    const lines = story.trimEnd().split('\n').slice(-STORY_LINES).join('\n  ');
    super(`seed ${seed}: ${cause}\n  ${lines}\nReplay it: PHANTOMDB_SEED=${seed} ${ownCommand()}`, { cause });
  }
}

async function withClient(url: string, use: (client: pg.Client) => Promise<unknown>): Promise<void> {
  const client = new pg.Client(url);
  client.on('error', () => {}); // its next query rejects
  await client.connect();
  try {
    await use(client);
  } finally {
    await client.end();
  }
}

/** One run: an empty database. */
export class World {
  /** Reaches the database without faults. */
  readonly url: string;
  #clients = 0;

  /** See `forSeeds`. */
  constructor(
    readonly seed: number,
    private readonly baseUrl: string,
    private readonly client: pg.Client,
  ) {
    this.url = `${baseUrl}off`;
  }

  /** Runs SQL without faults, and gives the rows of its last statement. */
  async query<Row extends pg.QueryResultRow = pg.QueryResultRow>(sql: string, values?: unknown[]): Promise<Row[]> {
    return [await this.client.query<Row>(sql, values)].flat().at(-1)?.rows ?? [];
  }

  /** The URL of one more client that meets faults: for an ORM, or another process. */
  clientUrl(): string {
    return `${this.baseUrl}${this.seed}.${++this.#clients}`;
  }

  /**
   * Calls the clients side by side, each with a database of its own that meets faults, and waits for all.
   * Gives for each the error that it gave up with, if faults cause such errors. Rejects with any other.
   */
  async run(...clients: ((db: Database) => unknown)[]): Promise<unknown[]> {
    const results = await Promise.allSettled(
      clients.map(async (client) => {
        const db = connect(this.clientUrl());
        try {
          await client(db);
        } finally {
          void db.close(); // would wait for ever for a connection that the client has kept
        }
      }),
    );
    return results.map((result) => {
      if (result.status === 'fulfilled') return undefined;
      if (['conflict', 'unavailable', 'unknown_outcome'].includes(kind(result.reason))) return result.reason;
      throw result.reason;
    });
  }
}

function seedsOf(count: number): number[] {
  const { PHANTOMDB_SEED: replayed, PHANTOMDB_SEEDS: more } = process.env;
  const seeds = replayed ? [Number(replayed)] : Array.from({ length: Number(more || count) }, (_, index) => index + 1);
  if (seeds[0] === undefined || !Number.isSafeInteger(seeds[0]) || seeds[0] < 0)
    throw new RangeError('a test needs at least one seed, and seeds are whole numbers');
  return seeds;
}

/** A `phantomd --faults` on a free port and a temporary directory. Tests may share one, one at a time. */
export class Server {
  #runs = 0;

  private constructor(
    private readonly folder: string,
    private readonly child: ChildProcess,
    private readonly ended: Promise<unknown>,
  ) {}

  /** It ends with `close`, or with this process. */
  static async start({ faults }: ServerOptions = {}): Promise<Server> {
    if (faults?.length === 0) throw new RangeError('name at least one fault');
    const folder = mkdtempSync(join(tmpdir(), 'phantomdb-faults-'));
    const options = [`--data=${folder}/data`, `--port-file=${folder}/port`, '--faults=0', '--stop-at-eof'];
    options.push('--listen=127.0.0.1:0', '--http', '', '--set=fsync=off', '--log-level=error');
    if (faults) options.push(`--fault-kinds=${faults}`);
    const child = spawn(process.env.PHANTOMD || 'phantomd', options, { stdio: ['pipe', 'ignore', 'pipe'] });
    let complaint = '';
    let hasEnded = false;
    child.stderr.on('data', (text) => (complaint += text));
    child.on('error', (error) => (complaint += `${error.message}: put it in PATH, or name it in PHANTOMD`));
    const ended = new Promise((resolve) => child.on('close', resolve)).then(() => (hasEnded = true));
    const server = new Server(folder, child, ended);
    for (const deadline = Date.now() + 60_000; !existsSync(join(folder, 'port')); await sleep(5)) {
      if (!hasEnded && Date.now() < deadline) continue;
      await server.close();
      throw new Error(`phantomd does not start: ${complaint}`);
    }
    for (const handle of server.#handles()) handle.unref(); // or a forgotten `close` would keep Node alive
    return server;
  }

  /** Calls `scenario` for the seeds 1 to `count`. The first run that throws rejects with a `Failure`. */
  async forSeeds(count: number, scenario: Scenario): Promise<void> {
    const seeds = seedsOf(count);
    const story = join(this.folder, 'data', 'phantomdb.faults');
    await withClient(`${this.#baseUrl('postgres')}off`, async (keeper) => {
      for (const seed of seeds) {
        const name = `run_${++this.#runs}`;
        const baseUrl = this.#baseUrl(name);
        await keeper.query(`create database ${name}`);
        truncateSync(story);
        try {
          await withClient(`${baseUrl}off`, async (client) => scenario(new World(seed, baseUrl, client)));
        } catch (error) {
          throw new Failure(seed, error, readFileSync(story, 'utf8'));
        }
        await keeper.query(`drop database ${name} with (force)`);
      }
    });
  }

  async close(): Promise<void> {
    for (const handle of this.#handles()) handle.ref(); // Node is to wait for the end
    if (this.child.pid !== undefined) this.child.kill('SIGKILL');
    await this.ended;
    rmSync(this.folder, { recursive: true, force: true });
  }

  #handles(): (ChildProcess | Socket)[] {
    return [this.child, this.child.stdin as Socket, this.child.stderr as Socket];
  }

  #baseUrl(database: string): string {
    const port = Number(readFileSync(join(this.folder, 'port'), 'utf8'));
    return `postgresql://postgres@127.0.0.1:${port}/${database}?sslmode=disable&options=-c%20phantomdb.faults%3D`;
  }
}

/** `Server.forSeeds` on a server of its own. */
export async function forSeeds(count: number, scenario: Scenario, options: ServerOptions = {}): Promise<void> {
  const server = await Server.start(options);
  try {
    await server.forSeeds(count, scenario);
  } finally {
    await server.close();
  }
}
