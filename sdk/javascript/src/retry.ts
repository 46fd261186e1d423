/**
 * The loop behind every `transact`.
 *
 * 1. A backend makes one attempt, and notes in the `Run` how far it got.
 * 2. After a failure the rules say whether to run again or hand the error on, and whether to ask a server first.
 * 3. After asking, only "aborted" leads to another attempt: even before COMMIT, work may have sent its own.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { DeadlineExceeded, OutcomeUnknown, sqlstateOf, TransactionEnded } from './errors.js';
import { CONNECTION_LOST, nextStep, type Step } from './table.js';

const ISOLATIONS = ['read committed', 'repeatable read', 'serializable'] as const;
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1;
/** Past the deadline, to learn whether `work` has committed by itself. */
const LAST_QUESTION_MS = 1000;

export type Isolation = (typeof ISOLATIONS)[number];
export type Outcome = 'committed' | 'aborted' | 'in progress' | 'unknown';
export type Work<Tx, T> = (tx: Tx) => T | Promise<T>;

export interface Limits {
  /** Milliseconds for all attempts together; 30,000 by default. */
  deadline?: number;
  /** Gives up early: rejects with the signal's reason, or with `OutcomeUnknown` once COMMIT is on its way. */
  signal?: AbortSignal;
}

export interface TransactOptions extends Limits {
  isolation?: Isolation;
  readOnly?: boolean;
}

/** A driver or an ORM, whose `work` takes a `Tx`. */
export interface Backend<Tx> {
  /** Begins, calls `run.perform` and commits. Leaves no transaction open. */
  attempt<T>(work: Work<Tx, T>, run: Run<T>): Promise<void>;
  clientOf(tx: Tx): pg.Client;
  /** Closes the idle connections. */
  drain(): void;
}

/** One call of `transact`: its options, and the progress of its latest attempt. */
export class Run<T> {
  phase: 'connecting' | 'beginning' | 'working' | 'committing' = 'connecting';
  transactionId = '';
  /** What `work` gave, once the phase is "committing". */
  value!: T;
  /** Whether the server answered COMMIT with ROLLBACK. */
  rolledBack = false;
  /** Whether the attempt that failed last had sent COMMIT. */
  sentCommit = false;
  readonly #stop = new AbortController();
  readonly signal: AbortSignal = this.#stop.signal;
  readonly #abort = () => this.#stop.abort();
  readonly #endsAt: number;
  readonly #timer: NodeJS.Timeout;
  #client?: pg.Client;
  #longestPauseMs = 5;

  constructor(readonly options: TransactOptions) {
    if (options.isolation && !ISOLATIONS.includes(options.isolation)) {
      throw new TypeError(`isolation is one of: ${ISOLATIONS.join(', ')}`);
    }
    options.signal?.throwIfAborted();
    const deadline = Math.min(options.deadline ?? 30_000, LONGEST_TIMEOUT_MS);
    this.#endsAt = performance.now() + deadline;
    this.#timer = setTimeout(this.#abort, deadline);
    options.signal?.addEventListener('abort', this.#abort);
    this.signal.addEventListener('abort', () => this.#client?.connection.stream.destroy());
  }

  close(): void {
    clearTimeout(this.#timer);
    this.options.signal?.removeEventListener('abort', this.#abort);
  }

  /** Until `detach`, the deadline cuts `client`. */
  attach(client: pg.Client): void {
    this.#client = client;
    this.phase = 'beginning';
  }

  /** Opens the transaction after `begin`, calls `work`, and throws unless COMMIT is next. */
  async perform(client: pg.Client, begin: string, work: () => T | Promise<T>): Promise<void> {
    this.signal.throwIfAborted();
    this.attach(client);
    const results = await client.query(begin + this.#opening());
    this.transactionId = [results].flat().at(-1)?.rows[0].id;
    this.phase = 'working';
    try {
      this.value = await this.race(Promise.resolve(work()));
    } catch (error) {
      // A `work` that fails after it has committed by itself must not run again.
      throw client.getTransactionStatus() === 'I' ? new TransactionEnded(error) : error;
    }
    if (client.getTransactionStatus() !== 'T') throw new TransactionEnded();
    if (performance.now() >= this.#endsAt) this.#abort();
    this.signal.throwIfAborted();
    this.phase = 'committing';
    // pg reports an error before the status that follows it, so one that `work` has just caught shows only here.
    client.connection.on('commandComplete', this.#noteRollback);
  }

  readonly #noteRollback = ({ text }: { text: string }) => {
    this.rolledBack = text === 'ROLLBACK';
  };

  detach(): void {
    this.#client?.connection.off('commandComplete', this.#noteRollback);
    this.#client = undefined;
  }

  /** Stops waiting for `promise` at the deadline. */
  race<V>(promise: Promise<V>): Promise<V> {
    return new Promise((resolve, reject) => {
      const stop = () => reject(this.signal.reason);
      this.signal.addEventListener('abort', stop);
      if (this.signal.aborted) stop();
      promise.then(resolve, reject).finally(() => this.signal.removeEventListener('abort', stop));
    });
  }

  /** Ends the attempt, and says what follows. */
  failed(error: unknown): Step {
    const phase = this.phase;
    this.phase = 'connecting';
    const sentCommit = phase === 'committing';
    const sqlstate = sqlstateOf(error) || (sentCommit || this.signal.aborted ? CONNECTION_LOST : '');
    const step = nextStep(sqlstate, sentCommit, this.options.readOnly ?? false);
    this.sentCommit = sentCommit;
    step.ask &&= !this.options.readOnly && (sentCommit || phase === 'working');
    // Slow work, a busy pool and a caller that gives up say nothing against the server.
    const blameless = phase === 'connecting' || phase === 'working' || this.options.signal?.aborted;
    return this.signal.aborted && blameless ? { ...step, drain: false } : step;
  }

  /** Waits a little longer each time. Returns whether time is left. */
  pause(): Promise<boolean> {
    this.#longestPauseMs = Math.min(1000, 2 * this.#longestPauseMs);
    return sleep(Math.random() * this.#longestPauseMs, true, { signal: this.signal }).catch(() => false);
  }

  #opening(): string {
    const { isolation, readOnly } = this.options;
    const timeoutMs = Math.max(1, Math.ceil(this.#endsAt - performance.now()));
    return (
      (isolation ? `set transaction isolation level ${isolation}; ` : '') +
      (readOnly ? "set transaction read only; select '' as id" : 'select phantom.transaction_id() as id') +
      `, set_config('statement_timeout', '${timeoutMs}', true)` +
      `, set_config('idle_in_transaction_session_timeout', '${timeoutMs}', true)`
    );
  }
}

export async function transact<Tx, T>(backend: Backend<Tx>, work: Work<Tx, T>, options: TransactOptions): Promise<T> {
  const run = new Run<T>(options);
  try {
    return await repeat(backend, work, run);
  } finally {
    run.close();
  }
}

async function repeat<Tx, T>(backend: Backend<Tx>, work: Work<Tx, T>, run: Run<T>): Promise<T> {
  let lastFailure: unknown;
  do {
    try {
      await run.race(backend.attempt(work, run));
    } catch (error) {
      const { again, ask, drain } = run.failed(error);
      if (drain) backend.drain();
      if (ask && (await hasCommitted(backend, run, error))) return run.value;
      if (!again) throw error;
      if (!run.signal.aborted) lastFailure = error;
      continue;
    }
    if (run.rolledBack) throw new TransactionEnded();
    return run.value;
  } while (await run.pause());
  run.options.signal?.throwIfAborted();
  throw new DeadlineExceeded(lastFailure);
}

export async function outcome<Tx>(backend: Backend<Tx>, transactionId: string, limits: Limits): Promise<Outcome> {
  const ask = (tx: Tx) =>
    backend.clientOf(tx).query('select phantom.transaction_status($1) as status', [transactionId]);
  const { rows } = await transact(backend, ask, { ...limits, readOnly: true });
  return rows[0].status ?? 'unknown';
}

async function hasCommitted<Tx, T>(backend: Backend<Tx>, run: Run<T>, cause: unknown): Promise<boolean> {
  let answer: Outcome = 'in progress';
  while (answer === 'in progress' && !run.signal.aborted) {
    try {
      answer = await outcome(backend, run.transactionId, { signal: run.signal });
    } catch {
      backend.drain(); // handed on, the error would read as "nothing was committed"
    }
    if (answer === 'in progress') await run.pause();
  }
  if (answer === 'in progress' && !run.sentCommit) {
    answer = await outcome(backend, run.transactionId, { deadline: LAST_QUESTION_MS }).catch(() => answer);
  }
  if (answer === 'committed' && !run.sentCommit) throw new TransactionEnded(cause);
  if (answer === 'unknown' || (answer === 'in progress' && run.sentCommit)) {
    throw new OutcomeUnknown(run.transactionId, cause);
  }
  return answer === 'committed';
}
