/** `watch`: the changes of tables and collections, as they are committed. */
import type { Document } from './collection.js';
import type { Database } from './database.js';
import type { Limits } from './retry.js';

/** One changed row, with its columns as `to_jsonb` gives them. A truncate has neither `before` nor `after`. */
export interface Change {
  position: string;
  committedAt: Date;
  table: string;
  operation: 'insert' | 'update' | 'delete' | 'truncate';
  before: Document | null;
  after: Document | null;
  /** Of a collection: the document as it is now, or as it was when it was deleted. */
  document: Document | null;
}

export interface WatchOptions extends Limits {
  /** A position, or `'oldest'`; without it, from now on. */
  since?: string;
}

// The subquery fails now if the first read would.
const START =
  'select coalesce($2::text, phantom.change_position()) as position, (select count(*) from phantom.changes($1, $2, 0))';
const AWAIT = "select phantom.await_changes($1, $2, '1 s')";
const READ = `select position, committed_at as "committedAt", relation::text as table, operation, old_row as before,
  new_row as after from phantom.changes($1, $2, 500)`;

function documentOf(row: Document | null): Document | null {
  return row && '_id' in row && row.doc && typeof row.doc === 'object' ? { ...row.doc, _id: row._id } : null;
}

/** Gives each change once, in the order of the commits, also across changes of the leader. One call at a time. */
export class Watch implements AsyncIterable<Change> {
  /** See `watch`. */
  constructor(
    private readonly database: Database,
    private readonly tables: string,
    /** Behind the last change that was given out. */
    public position: string,
    private readonly limits: Limits,
  ) {}

  /** The next changes; none if nothing is committed within a second. */
  async poll(): Promise<Change[]> {
    const values = [this.tables, this.position];
    const rows = await this.database.transact(
      async (tx) => {
        await tx.query(AWAIT, values);
        return (await tx.query<Change>(READ, values)).rows;
      },
      { ...this.limits, isolation: 'read committed', readOnly: true },
    );
    this.position = rows.at(-1)?.position ?? this.position;
    return rows.map((row) => ({ ...row, document: documentOf(row.after ?? row.before) }));
  }

  /** Ends only by the signal. After a `break`, the watch goes on behind the last change that the loop got. */
  async *[Symbol.asyncIterator](): AsyncIterator<Change> {
    for (;;) {
      for (const change of await this.poll()) {
        this.position = change.position;
        yield change;
      }
    }
  }
}

/**
 * Watches tables or collections, named as SQL writes them and divided by commas. They have to keep changes.
 * The limits hold for each read. Rejects with the server's 72000 once changes are gone.
 */
export async function watch(database: Database, tables: string, options: WatchOptions = {}): Promise<Watch> {
  const { since, ...limits } = options;
  const { rows } = await database.transact((tx) => tx.query(START, [tables, since]), { ...limits, readOnly: true });
  return new Watch(database, tables, rows[0].position, limits);
}
