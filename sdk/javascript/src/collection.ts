/** Collections of documents. Filters and changes are sent as JSON; the server reads them. */
import pg from 'pg';
import type { Database } from './database.js';
import { documentJson, exactJson } from './json.js';

export type Document = Record<string, unknown>;
export type Id = string | number;
export type Stored<T> = T & { _id: Id };
type Order = Record<string, 1 | -1>;

export interface FindOptions {
  /** `{ age: -1, name: 1 }` */
  sort?: Order;
  /** Only these paths; with 0, all but these. */
  fields?: Record<string, 0 | 1>;
  skip?: number;
  limit?: number;
}

export interface UpdateOneOptions {
  sort?: Order;
  upsert?: boolean;
  /** Which version of the document is returned; `'after'` by default. */
  give?: 'before' | 'after';
}

function optionsJson({ sort, ...others }: FindOptions & UpdateOneOptions): string {
  // An array, because jsonb would reorder the keys.
  return JSON.stringify({ ...others, sort: sort && Object.entries(sort).map(([path, way]) => ({ [path]: way })) });
}

/** A table with `_id` and `doc jsonb`. Each method is one statement, which only `transact` repeats. */
export class Collection<T extends object = Document> {
  readonly #source: pg.Pool | pg.ClientBase;

  constructor(
    source: Database | pg.ClientBase,
    readonly name: string,
  ) {
    this.#source = 'query' in source ? source : source.pool;
  }

  /** Gives the document's `_id`. */
  async insert(document: T & { _id?: Id }): Promise<Id> {
    return (await this.insertMany([document]))[0] as Id;
  }

  /** Inserts all or none. Gives their `_id`s, in order. */
  async insertMany(documents: readonly (T & { _id?: Id })[]): Promise<Id[]> {
    return this.#select('to_jsonb(_id)', 'insert', documentJson(documents));
  }

  /** The document with this `_id`. */
  async get(id: Id): Promise<Stored<T> | null> {
    return (await this.find({ _id: { $eq: id } }))[0] ?? null;
  }

  /** The documents that match. */
  async find(filter: Document = {}, options: FindOptions = {}): Promise<Stored<T>[]> {
    return this.#select('doc', 'find', exactJson(filter), optionsJson(options));
  }

  /** Changes all that match. Gives how many matched or were inserted. */
  async update(filter: Document, change: Document | T, options: { upsert?: boolean } = {}): Promise<number> {
    return this.#count('update', exactJson(filter), exactJson(change), optionsJson(options));
  }

  /** Changes the first match, and gives it. */
  async updateOne(filter: Document, change: Document | T, options: UpdateOneOptions = {}): Promise<Stored<T> | null> {
    const one = optionsJson({ ...options, give: options.give ?? 'after', limit: 1 });
    return (await this.#select<Stored<T>>('doc', 'update', exactJson(filter), exactJson(change), one))[0] ?? null;
  }

  /** Deletes all that match. Gives how many. */
  async delete(filter: Document): Promise<number> {
    return this.#count('delete', exactJson(filter));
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
    const text = `select ${column} as value from phantom.${verb}(${pg.escapeLiteral(this.name)}, ${places})`;
    return (await this.#source.query<{ value: V }>(text, values)).rows.map((row) => row.value);
  }
}

/** The collection `name` (as SQL writes it), on a database or within a transaction. */
export function collection<T extends object = Document>(source: Database | pg.ClientBase, name: string): Collection<T> {
  return new Collection(source, name);
}
