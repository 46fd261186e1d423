/** Collections of documents. Filters and changes are sent as JSON; the server reads them. */
import pg from 'pg';
import type { Database } from './database.js';
import ddl from './ddl.json';
import { parseExactly } from './decimal.js';
import { changeJson, documentJson, exactJson } from './json.js';

export type Document = Record<string, unknown>;
export type Id = string | number;
export type Stored<T> = T & { _id: Id };
/** `{ age: -1, name: 1 }`, `[['age', -1], ['name', 1]]`, or one path in ascending order. */
export type Order = string | Record<string, 1 | -1> | Iterable<readonly [string, 1 | -1]>;

export interface CollectionOptions {
  /** Reads numbers exactly: those with a fraction as `Decimal`, and integers beyond 2⁵³ as `bigint`. */
  decimals?: boolean;
}

export interface FindOptions {
  sort?: Order;
  /** Only these paths; with 0, all but these. */
  fields?: Record<string, 0 | 1>;
  skip?: number;
  /** Unlike in MongoDB, 0 selects no documents. `Infinity` selects all. */
  limit?: number;
}

export interface UpdateOptions {
  upsert?: boolean;
  /** The conditions for the `$[name]` steps of the change's paths. */
  arrayFilters?: readonly Document[];
}

export interface UpdateOneOptions extends UpdateOptions {
  sort?: Order;
  /** Which version of the document is returned; `'after'` by default. */
  give?: 'before' | 'after';
}

/** Returns an object for each path, because jsonb would reorder the keys of a single object. */
function sortKeys(order: Order): Document[] {
  if (typeof order === 'string') return [{ [order]: 1 }];
  return (Symbol.iterator in order ? [...order] : Object.entries(order)).map((pair) => {
    if (!Array.isArray(pair) || pair.length !== 2) throw new TypeError("write an order as [['age', -1], ['name', 1]]");
    return { [pair[0]]: pair[1] };
  });
}

function withoutUndefined(members: object): Document {
  return Object.fromEntries(Object.entries(members).filter(([, value]) => value !== undefined));
}

function optionsJson({ sort, fields, limit, ...others }: FindOptions & UpdateOneOptions): string {
  return exactJson(
    withoutUndefined({
      ...others,
      sort: sort && sortKeys(sort),
      fields: fields?.constructor === Object ? withoutUndefined(fields) : fields,
      limit: limit === Number.POSITIVE_INFINITY ? undefined : limit,
    }),
  );
}

/** A table with `_id` and `doc jsonb`. Each read or write is one statement, which only `transact` repeats. */
export class Collection<T extends object = Document> {
  readonly #database?: Database;
  readonly #source: pg.Pool | pg.ClientBase;
  readonly #decimals: boolean;

  constructor(
    source: Database | pg.ClientBase,
    readonly name: string,
    options: CollectionOptions = {},
  ) {
    if ('transact' in source) this.#database = source;
    this.#source = 'transact' in source ? source.pool : source;
    this.#decimals = options.decimals ?? false;
  }

  /** Creates the collection unless it exists. Documents without an `_id` get one of `idType`, `'text'` by default. */
  async create({ idType = 'text' }: { idType?: 'text' | 'bigint' | 'uuid' } = {}): Promise<void> {
    await this.#transact(async (target) => {
      await target.#define(ddl.create_collection, { id_type: idType });
      await target.find({}, { limit: 0 }); // This fails if the table is not a collection.
    });
  }

  /** Creates an index unless an equal one exists, and returns its name. */
  async createIndex(keys: Order, { unique = false }: { unique?: boolean } = {}): Promise<string> {
    const sort = sortKeys(keys);
    if (sort.length === 0) throw new TypeError('an index needs at least one path');
    return this.#transact(async (target) => {
      await target.#select('doc', 'find', '{}', exactJson({ sort, limit: 0 })); // The server checks the paths.
      return target.#define(ddl.create_index, { keys: sort, unique: Boolean(unique) });
    });
  }

  /** Gives the document's `_id`. */
  async insert(document: T & { _id?: Id }): Promise<Id> {
    return (await this.#select<Id>('to_jsonb(_id)', 'insert', `[${documentJson(document)}]`))[0] as Id;
  }

  /** Inserts all or none. Gives their `_id`s, in order. */
  async insertMany(documents: readonly (T & { _id?: Id })[]): Promise<Id[]> {
    return this.#select('to_jsonb(_id)', 'insert', documentJson(documents));
  }

  /** The document with this `_id`. */
  async get(id: Id | bigint): Promise<Stored<T> | null> {
    return (await this.find({ _id: { $eq: id } }))[0] ?? null;
  }

  /** The documents that match. */
  async find(filter: Document = {}, options: FindOptions = {}): Promise<Stored<T>[]> {
    return this.#select('doc', 'find', exactJson(filter), optionsJson(options));
  }

  /** Returns the first match. */
  async findOne(filter: Document = {}, options: Omit<FindOptions, 'limit'> = {}): Promise<Stored<T> | null> {
    return (await this.find(filter, { ...options, limit: 1 }))[0] ?? null;
  }

  /** Changes all that match. Gives how many matched or were inserted. */
  async update(filter: Document, change: Document | T, options: UpdateOptions = {}): Promise<number> {
    return this.#count('update', exactJson(filter), changeJson(change), optionsJson(options));
  }

  /** Changes the first match, and gives it. */
  async updateOne(filter: Document, change: Document | T, options: UpdateOneOptions = {}): Promise<Stored<T> | null> {
    const one = optionsJson({ ...options, give: options.give ?? 'after', limit: 1 });
    return (await this.#select<Stored<T>>('doc', 'update', exactJson(filter), changeJson(change), one))[0] ?? null;
  }

  /** Deletes all that match. Gives how many. */
  async delete(filter: Document): Promise<number> {
    return this.#count('delete', exactJson(filter));
  }

  /** Deletes the first match, and returns it. */
  async deleteOne(filter: Document, options: { sort?: Order } = {}): Promise<Stored<T> | null> {
    const one = optionsJson({ ...options, give: 'before', limit: 1 });
    return (await this.#select<Stored<T>>('doc', 'delete', exactJson(filter), one))[0] ?? null;
  }

  /** How many documents match. */
  async count(filter: Document = {}): Promise<number> {
    return this.#count('find', exactJson(filter));
  }

  /** The different values at `path`, sorted. Arrays count by their elements. */
  async distinct<V = unknown>(path: string, filter: Document = {}): Promise<V[]> {
    const steps = [{ $match: filter }, { $unwind: `$${path}` }, { $group: { _id: `$${path}` } }, { $sort: { _id: 1 } }];
    return this.#select("doc -> '_id'", 'aggregate', exactJson(steps));
  }

  /** Runs steps such as `$match`, `$group` and `$sort`. */
  async aggregate<R = Document>(steps: readonly Document[]): Promise<R[]> {
    return this.#select('doc', 'aggregate', exactJson(steps));
  }

  async #count(verb: string, ...values: string[]): Promise<number> {
    return Number((await this.#select('count(*)', verb, ...values))[0]);
  }

  async #select<V>(column: string, verb: string, ...values: string[]): Promise<V[]> {
    const places = values.map((_, index) => `$${index + 1}`).join(', ');
    const selected = this.#decimals ? `(${column})::text` : column;
    const text = `select ${selected} as value from phantom.${verb}(${pg.escapeLiteral(this.name)}, ${places})`;
    const { rows } = await this.#source.query(text, values);
    return rows.map(({ value }) => (this.#decimals ? parseExactly(value ?? 'null') : value));
  }

  /** Runs the DDL that a query of ddl.json returns. Returns the object's name. */
  async #define(query: string[], request: Document): Promise<string> {
    const values = [this.name, exactJson(request)];
    const { rows } = await this.#source.query({ text: query.join('\n'), values, rowMode: 'array' });
    const [statement, name] = rows[0] as [string | null, string];
    if (statement) await this.#source.query(statement);
    return name;
  }

  /** Calls `work` in a new transaction, or directly if this collection is on a connection. */
  #transact<V>(work: (target: Collection<T>) => Promise<V>): Promise<V> {
    return this.#database?.transact((tx) => work(new Collection(tx, this.name))) ?? work(this);
  }
}

/** The collection `name` (as SQL writes it), on a database or within a transaction. */
export function collection<T extends object = Document>(
  source: Database | pg.ClientBase,
  name: string,
  options: CollectionOptions = {},
): Collection<T> {
  return new Collection(source, name, options);
}
