/**
 * PhantomDB over node-postgres: transactions that follow the leader and apply once, and documents.
 * Queries, rows and the server's errors are pg's own. Start with `connect` and `Database.transact`.
 */
export type {
  CollectionOptions,
  Document,
  FindOptions,
  Id,
  Order,
  Stored,
  UpdateOneOptions,
  UpdateOptions,
} from './collection.js';
export { Collection, collection } from './collection.js';
export type { ClusterNode, Health } from './database.js';
export { connect, Database } from './database.js';
export { Decimal } from './decimal.js';
export { DeadlineExceeded, kind, OutcomeUnknown, TransactionEnded } from './errors.js';
export type { Isolation, Limits, Outcome, TransactOptions } from './retry.js';
export type { Kind } from './table.js';
export type { Change, WatchOptions } from './watch.js';
export { Watch, watch } from './watch.js';
