/** The errors of `transact` itself, and the kinds of all errors. */
import { CONNECTION_LOST, type Kind, kindOfSqlstate } from './table.js';

/** Time ran out and nothing was committed. `cause` is the last failure. */
export class DeadlineExceeded extends Error {
  override readonly name = 'DeadlineExceeded';
  constructor(cause?: unknown) {
    super('the deadline passed; nothing was committed', { cause });
  }
}

/** `work` committed or rolled back by itself, or caught an error that had aborted the transaction. */
export class TransactionEnded extends Error {
  override readonly name = 'TransactionEnded';
  constructor(cause?: unknown) {
    super('work ended the transaction itself, or ignored an error that aborted it', { cause });
  }
}

/** COMMIT was sent, and no server said in time what became of it. Ask `outcome(transactionId)` later. */
export class OutcomeUnknown extends Error {
  override readonly name = 'OutcomeUnknown';
  constructor(
    readonly transactionId: string,
    cause?: unknown,
  ) {
    super(`it is not known whether transaction ${transactionId} committed`, { cause });
  }
}

// Errors are told by their fields, because a program may have several copies of pg or of this package.
type Fields = Error & { code?: string; severity?: string; original?: unknown };

const OWN_KINDS = new Map<string, Kind>([
  ['DeadlineExceeded', 'timeout'],
  ['OutcomeUnknown', 'unknown_outcome'],
  ['TransactionEnded', 'other'],
]);

const connectionFailures = new WeakSet<object>();

/** Notes that `error` broke one of our connections. The same ECONNRESET from a `fetch` in `work` repeats nothing. */
export function markConnectionFailure<E extends object>(error: E): E {
  connectionFailures.add(error);
  return error;
}

function isConnectionFailure(error: Fields): boolean {
  return (
    connectionFailures.has(error) ||
    /^Client (has encountered a connection error|was closed) and is not queryable/.test(error.message)
  );
}

/** The first error of ours or pg's among the causes: ORMs wrap them. */
function origin(error: unknown): Fields | undefined {
  const seen = new Set<Fields>();
  for (let each = error as Fields; each && !seen.has(each); each = (each.original ?? each.cause) as Fields) {
    if (OWN_KINDS.has(each.name) || (each.severity && each.code) || isConnectionFailure(each)) return each;
    seen.add(each);
  }
  return undefined;
}

/** Empty for an error that is neither the server's nor the connection's. */
export function sqlstateOf(error: unknown): string {
  const source = origin(error);
  if (!source || OWN_KINDS.has(source.name)) return '';
  return source.severity && source.code ? source.code : CONNECTION_LOST;
}

/** Sorts an error of this package, of pg or of Sequelize. Anything else is `'other'`. */
export function kind(error: unknown): Kind {
  return OWN_KINDS.get(origin(error)?.name ?? '') ?? kindOfSqlstate(sqlstateOf(error));
}
