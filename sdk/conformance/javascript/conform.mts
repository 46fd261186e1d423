/** The runner of the JavaScript SDK: conform.mjs pg|sequelize. See ../README.md. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import {
  collection,
  connect,
  type Database,
  Decimal,
  type Isolation,
  kind,
  type TransactOptions,
  watch,
} from 'phantomdb';
import { optionsFromUrl, transact } from 'phantomdb/sequelize';
import { Sequelize, type Transaction } from 'sequelize';
import { type Hunt, hunt } from './hunt.mjs';

interface Request extends Hunt {
  op: keyof typeof operations;
  url: string;
  size: number;
  clients: string[][];
  times: number;
  deadline: number;
  isolation: Isolation | null;
  read_only: boolean;
  id: string;
  to: string;
  sql: string;
  parameters: string[];
  documents: string;
  name: string;
  since: string | null;
  arguments: unknown[];
  options: { sort?: [string, number][] };
  within: 'commit' | 'throw' | null;
}

type Execute = (sql: string) => Promise<unknown[]>;
type Keep = () => Promise<Execute>;

let db: Database;
let orm: Sequelize;
const viaOrm = process.argv[2] === 'sequelize';
const thrown = () => Object.assign(new Error('thrown by work'), { code: 'ECONNRESET', syscall: 'read' });

const camelCase = (name: string) => name.replace(/_(.)/, (_, letter) => letter.toUpperCase());

/** Converts an object such as `{"#decimal": "1.10"}` to the value that it stands for. */
function tagged(_: string, value: Record<string, string> | null): unknown {
  if (value?.['#instant']) return new Date(value['#instant']);
  if (value?.['#decimal']) return new Decimal(value['#decimal']);
  if (value?.['#float']) return Number(value['#float']);
  return value?.['#uuid'] ?? value;
}

function answer(result: Promise<unknown>): Promise<object> {
  return result.then(
    (value) => ({ value }),
    (error) => {
      const { code, constraint, hint, message, transactionId } = error.original ?? error;
      return { error: { kind: kind(error), message, sqlstate: code, constraint, hint, transaction_id: transactionId } };
    },
  );
}

async function executeInOrm(sql: string, transaction: Transaction): Promise<unknown[]> {
  if (!sql.startsWith('on commit ')) return (await orm.query(sql, { transaction }))[0];
  transaction.afterCommit(async () => void (await orm.query(sql.slice('on commit '.length))));
  return [];
}

/** `keep` gives a handle for later. Sequelize's is a nested transaction, which it does not end by itself. */
function run(work: (execute: Execute, keep: Keep) => unknown, options: TransactOptions): Promise<unknown> {
  const inOrm = (tx: Transaction) => (sql: string) => executeInOrm(sql, tx);
  const inDriver = (tx: pg.PoolClient) => async (sql: string) => (await tx.query(sql)).rows;
  const nest = (transaction: Transaction) => () => orm.transaction({ transaction }).then(inOrm);
  if (viaOrm) return transact(orm, (tx) => work(inOrm(tx), nest(tx)), options);
  return db.transact((tx) => work(inDriver(tx), async () => inDriver(tx)), options);
}

async function once(statements: string[], request: Request): Promise<object> {
  const caller = new AbortController();
  let attempts = 0;
  let kept: Execute | undefined;
  const work = async (execute: Execute, keep: Keep) => {
    attempts++;
    let value: unknown;
    for (const statement of statements) {
      if (statement === 'throw') throw thrown();
      else if (statement === 'cancel') await new Promise(() => caller.abort());
      else if (statement === 'sleep') await sleep(300);
      else if (statement.startsWith('stale ') && kept) await kept(statement.slice(6)).catch(() => {});
      else if (statement.startsWith('stale ')) kept = await keep();
      else if (statement.startsWith('try ')) await execute(statement.slice(4)).catch(() => {});
      else if (statement.startsWith('select')) value = Object.values((await execute(statement))[0] as object)[0];
      else await execute(statement);
    }
    return value;
  };
  const options = {
    deadline: request.deadline * 1000,
    isolation: request.isolation ?? undefined,
    readOnly: request.read_only,
    signal: caller.signal,
  };
  return { ...(await answer(run(work, options))), attempts };
}

const operations = {
  async connect({ url, size }: Request) {
    void (viaOrm ? orm : db)?.close();
    if (viaOrm) orm = new Sequelize({ ...optionsFromUrl(url), pool: { max: size }, logging: false });
    else db = connect(url, { max: size });
  },
  transact(request: Request) {
    const client = async (statements: string[]) => {
      const results = [];
      while (results.length < request.times) results.push(await once(statements, request));
      return results;
    };
    return Promise.all(request.clients.map(client));
  },
  hunt,
  outcome: ({ id }: Request) => db.outcome(id),
  async health({ deadline }: Request) {
    const health = await db.health({ deadline: deadline * 1000 });
    return { ...health, nodes: health.nodes.length };
  },
  async watch({ name, since, times }: Request) {
    const feed = await watch(db, name, { since: since ?? undefined });
    const changes: unknown[] = [];
    for await (const change of times > 0 ? feed : []) {
      if (changes.push([change.table, change.operation, change.before, change.after, change.document]) === times) break;
    }
    return { changes, position: feed.position };
  },
  execute: async ({ sql, parameters }: Request) => (await db.execute(sql, parameters)).rowCount,
  select: async ({ sql, parameters }: Request) => (await db.query(sql, parameters)).map((row) => Object.values(row)[0]),
  async copy({ name, id, to }: Request) {
    const target = collection(db, name, { decimals: true });
    return target.insert({ ...(await target.get(id)), _id: to });
  },
  documents(request: Request) {
    const method = camelCase(request.documents);
    const named = Object.entries(request.options).map(([name, value]) => [camelCase(name), value]);
    const options = {
      ...Object.fromEntries(named),
      sort: request.options.sort && Object.fromEntries(request.options.sort),
    };
    const work = async (source: Database | pg.PoolClient) => {
      const target = collection(source, request.name);
      const value = await Reflect.get(target, method).call(target, ...request.arguments, options);
      if (request.within === 'throw') throw thrown();
      return value;
    };
    return request.within ? db.transact(work) : work(db);
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  const request: Request = JSON.parse(line, tagged);
  console.log(JSON.stringify(await answer(operations[request.op](request))));
}
