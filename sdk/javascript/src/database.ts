/** `connect`, and what it gives. */
import pg from 'pg';
import { LeaderClient } from './client.js';
import { parseUrl } from './hosts.js';
import {
  type Backend,
  type Limits,
  type Outcome,
  outcome,
  type Run,
  type TransactOptions,
  transact,
  type Work,
} from './retry.js';

/** A member of the cluster. */
export interface ClusterNode {
  id: number;
  role: 'leader' | 'follower' | 'learner';
  /** Where clients reach it. */
  address: string | null;
  reachable: boolean | null;
  /** Entries of the log that it lacks. */
  lag: number | null;
}

/** What `health` saw. A single server has no nodes and no leader. */
export interface Health {
  ok: boolean;
  leader: number | null;
  nodes: ClusterNode[];
  connections: number;
  idle: number;
  milliseconds: number;
  error?: unknown;
}

const NODES =
  'select node::float8 as id, role, clients as address, reachable, lag::float8 from phantom.cluster order by 1';

/** Stands in for `query`, whose forms with a callback or a cursor give no promise. */
function refuse(query: Partial<pg.Submittable>, ...rest: unknown[]): Promise<never> {
  const error = new Error('the transaction is over: work has returned or failed');
  if (query.submit || typeof rest.at(-1) === 'function') throw error;
  return Promise.reject(error);
}

/** Gives `work` a handle that ends with it: what is left of a failed `Promise.all` would write after ROLLBACK. */
async function lend<T>(client: pg.PoolClient, work: Work<pg.PoolClient, T>): Promise<T> {
  let isOver = false;
  const query = (...values: unknown[]) => Reflect.apply(isOver ? refuse : client.query, client, values);
  try {
    return await work(new Proxy(client, { get: (_, name) => (name === 'query' ? query : Reflect.get(client, name)) }));
  } finally {
    isOver = true;
  }
}

class PoolBackend implements Backend<pg.PoolClient> {
  constructor(private readonly pool: pg.Pool) {}

  async attempt<T>(work: Work<pg.PoolClient, T>, run: Run<T>): Promise<void> {
    const client = await this.pool.connect();
    let broken = false;
    try {
      await run.perform(this.clientOf(client), 'begin; ', () => lend(client, work));
      await client.query('commit');
    } catch (error) {
      await client.query('rollback').catch(() => {
        broken = true;
      });
      throw error;
    } finally {
      run.detach();
      client.release(broken);
    }
  }

  clientOf(tx: pg.PoolClient): pg.Client {
    return tx as pg.PoolClient & pg.Client;
  }

  drain(): void {
    for (let idle = this.pool.idleCount - this.pool.waitingCount; idle > 0; idle--) {
      this.pool.connect((_error, client) => client?.release(true));
    }
  }
}

/** A pool of connections to whichever node leads. */
export class Database {
  readonly pool: pg.Pool;
  readonly #backend: PoolBackend;

  /** See `connect`. */
  constructor(url: string, options: pg.PoolConfig = {}) {
    const defaults = { idleTimeoutMillis: 600_000, maxLifetimeSeconds: 3600, allowExitOnIdle: true };
    this.pool = new pg.Pool({ ...defaults, ...parseUrl(url), ...options, Client: LeaderClient });
    this.pool.on('error', () => {}); // an idle connection broke, and the pool has dropped it
    this.#backend = new PoolBackend(this.pool);
  }

  /**
   * Calls `work` in a transaction, commits at most once, and gives what `work` gave.
   *
   * `work` runs again after a conflict or a lost server. Rejects with `DeadlineExceeded`, `OutcomeUnknown`,
   * `TransactionEnded`, or, after a rollback, with what `work` or COMMIT threw.
   */
  transact<T>(work: Work<pg.PoolClient, T>, options: TransactOptions = {}): Promise<T> {
    return transact(this.#backend, work, options);
  }

  /**
   * Runs SQL in a transaction of its own, with the retries and errors of `transact`. Returns pg's result, which has
   * `rowCount` and `rows`. Text without `values` may hold several statements, and the result is then the last one's.
   */
  async execute<R extends pg.QueryResultRow = pg.QueryResultRow>(
    text: string,
    values: readonly unknown[] = [],
    options: TransactOptions = {},
  ): Promise<pg.QueryResult<R>> {
    const results = await this.transact((tx) => tx.query<R>(text, values as unknown[]), options);
    return Array.isArray(results) ? results.at(-1) : results;
  }

  /** Runs SQL as `execute` does, and returns the rows. */
  async query<R extends pg.QueryResultRow = pg.QueryResultRow>(
    text: string,
    values: readonly unknown[] = [],
    options: TransactOptions = {},
  ): Promise<R[]> {
    return (await this.execute<R>(text, values, options)).rows;
  }

  /** What became of a transaction. Servers remember for a day; after that it is `'unknown'`. */
  outcome(transactionId: string, limits: Limits = {}): Promise<Outcome> {
    return outcome(this.#backend, transactionId, limits);
  }

  /** Asks a server who is in the cluster, for five seconds by default. Never rejects: see `error`. */
  async health({ deadline = 5000, signal }: Limits = {}): Promise<Health> {
    const started = performance.now();
    const seen = await this.transact((tx) => tx.query<ClusterNode>(NODES), { deadline, signal, readOnly: true }).then(
      ({ rows }) => ({ ok: true, nodes: rows, leader: rows.find((node) => node.role === 'leader')?.id ?? null }),
      (error: unknown) => ({ ok: false, nodes: [], leader: null, error }),
    );
    const { totalCount: connections, idleCount: idle } = this.pool;
    return { ...seen, connections, idle, milliseconds: performance.now() - started };
  }

  /** Waits for the connections in use, and closes all. */
  close(): Promise<void> {
    return this.pool.end();
  }
}

/** Makes a pool for `postgresql://user@host1,host2,host3/database`. It connects when it is first used. */
export function connect(url: string, options: pg.PoolConfig = {}): Database {
  return new Database(url, options);
}
