/** `transact` for Sequelize 6, on its `postgres` dialect. */
import pg from 'pg';
import type { Options, QueryOptions, Sequelize, Transaction, TransactionOptions } from 'sequelize';
import { LeaderClient } from './client.js';
import { type LeaderConfig, parseUrl } from './hosts.js';
import * as retry from './retry.js';

/** pg, with a client that takes `host: 'db1,db2:5433'` and finds the leader among them. */
export const dialectModule: object = { ...pg, Client: LeaderClient };

/** Options for `new Sequelize(…)`, with `dialectModule`. Sequelize cannot read a URL with several hosts itself. */
export function optionsFromUrl(url: string): Options {
  const { host, port, user, password, database, connect_timeout, ...dialectOptions } = parseUrl(url);
  if (connect_timeout) dialectOptions.connectionTimeoutMillis = Number(connect_timeout) * 1000;
  // Sequelize passes only a fixed list of `dialectOptions` to the client, and these two are not on it.
  const { target_session_attrs, load_balance_hosts } = dialectOptions;
  class Client extends LeaderClient {
    constructor(config: LeaderConfig = {}) {
      super({ ...config, target_session_attrs, load_balance_hosts });
    }
  }
  return {
    dialect: 'postgres',
    dialectModule: { ...dialectModule, Client },
    host,
    port,
    username: user,
    password: password as string,
    database,
    dialectOptions,
  };
}

/**
 * As `Database.transact`, over a managed transaction; `sequelize` has to use `dialectModule`.
 * The `afterCommit` hooks of the attempt that committed run once, also if the answer to COMMIT was lost.
 */
export async function transact<T>(
  sequelize: Sequelize,
  work: retry.Work<Transaction, T>,
  options: retry.TransactOptions = {},
): Promise<T> {
  // Sequelize itself would run the hooks after a COMMIT that failed, too.
  const workAndHooks = async (transaction: Transaction) => {
    const hooks: (() => unknown)[] = [];
    transaction.afterCommit = (hook) => {
      hooks.push(() => hook.call(transaction, transaction));
    };
    try {
      return { hooks, value: await work(transaction) };
    } finally {
      finishSavepoints(transaction);
    }
  };
  const { hooks, value } = await retry.transact(new SequelizeBackend(sequelize), workAndHooks, options);
  for (const hook of hooks) await hook();
  return value;
}

type Nesting = Transaction & { savepoints?: Nesting[]; finished?: string };

/** Sequelize refuses queries in a finished transaction, but would run those of its nested ones after ROLLBACK. */
function finishSavepoints(transaction: Nesting): void {
  for (const nested of transaction.savepoints ?? []) {
    nested.finished ??= 'rollback';
    finishSavepoints(nested);
  }
}

type AttemptOptions = TransactionOptions & { phantomdbAttach?: (tx: Transaction) => void };
const hooked = new WeakSet<Sequelize>();

class SequelizeBackend implements retry.Backend<Transaction> {
  constructor(private readonly sequelize: Sequelize) {
    if (hooked.has(sequelize)) return;
    hooked.add(sequelize);
    // Only a hook sees the connection before BEGIN, where a silent server would keep it from the pool for good.
    sequelize.addHook('beforeQuery', (options: QueryOptions) => {
      if (options.transaction) (options as AttemptOptions).phantomdbAttach?.(options.transaction);
    });
  }

  async attempt<T>(work: retry.Work<Transaction, T>, run: retry.Run<T>): Promise<void> {
    const options: AttemptOptions = {
      phantomdbAttach: (tx) => {
        if (run.phase === 'connecting') run.attach(this.clientOf(tx));
      },
    };
    try {
      await this.sequelize.transaction(options, (tx) => run.perform(this.clientOf(tx), '', () => work(tx)));
    } finally {
      run.detach();
    }
  }

  clientOf(tx: Transaction): pg.Client {
    const { connection } = tx as Transaction & { connection: unknown };
    if (connection instanceof LeaderClient) return connection;
    throw new TypeError("transact needs a Sequelize with the dialectModule of 'phantomdb/sequelize'");
  }

  drain(): void {
    const connections = this.sequelize.connectionManager;
    const { pool } = connections as unknown as { pool: { available: number; waiting: number } };
    for (let idle = pool.available - pool.waiting; idle > 0; idle--) {
      connections
        .getConnection({ type: 'write' })
        .then((connection) => connections.destroyConnection(connection))
        .catch(() => {});
    }
  }
}
