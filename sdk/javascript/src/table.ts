/** Reads rules.json, the table that all SDKs share. */
import table from './rules.json';

export type Kind =
  | 'unique'
  | 'foreign_key'
  | 'check'
  | 'not_null'
  | 'conflict'
  | 'timeout'
  | 'unavailable'
  | 'unknown_outcome'
  | 'other';

export const CONNECTION_LOST = '08006';

export interface Step {
  again: boolean;
  /** Whether a server has to tell the outcome first. */
  ask: boolean;
  /** Whether the pool's idle connections are to be closed. */
  drain: boolean;
}

export function nextStep(sqlstate: string, sentCommit: boolean, readOnly: boolean): Step {
  const rule = table.rules.find((each) => each.codes.includes(sqlstate) && (each.if_read_only || !readOnly));
  return rule ? { again: true, ask: rule.ask, drain: rule.drain } : { again: false, ask: sentCommit, drain: false };
}

export function kindOfSqlstate(sqlstate: string): Kind {
  return (Object.entries(table.kinds).find(([, codes]) => codes.includes(sqlstate))?.[0] ?? 'other') as Kind;
}
