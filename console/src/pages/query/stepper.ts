// The statement in the debugger of the editor's session. docs/guides/debugging.md describes the functions and views.
import { signal } from "@preact/signals";
import type { Cell, Column, Parameter } from "../../lib/api";
import { editorSession } from "../../lib/login";
import { remember } from "../../lib/notebook";
import { withLiterals } from "../../lib/sql";
import type { Progress } from "../../parts/operators";
import { attempt, parametersOf, requireOne, rolledBack, tab } from "./runner";

export interface Operator extends Progress {
  own_ms: number;
  /** Null: the statement cannot stop there. */
  columns: Column[] | null;
}

export interface Debugged {
  pid: number;
  query: string;
  state: string;
  operator: number | null;
  message: string;
  /** Until it is rolled back. */
  seconds_left: number | null;
  operators: Operator[];
  samples: { operator: number; number: number; cells: Record<string, Cell> }[];
}

export const debugged = signal<Debugged>();
/** The operator whose rows are shown. */
export const chosen = signal<number>();

let expiry = 0;

async function look() {
  const [state] = await editorSession.rows<Debugged>(
    "select *, extract(epoch from ends_at - clock_timestamp()) as seconds_left from phantom.debug_state",
  );
  debugged.value = state && {
    ...state,
    operators: await editorSession.rows("select * from phantom.debug_operators order by operator"),
    samples: await editorSession.rows("select * from phantom.debug_rows order by operator, number"),
  };
  clearTimeout(expiry);
  if (state?.seconds_left != null)
    expiry = window.setTimeout(() => attempt(() => rolledBack(look)), Math.min(state.seconds_left + 1, 1e6) * 1000);
}

/** Calls one of the debugger's functions. Its failure leaves the editor's transaction as it was. */
export const move = (call: string, ...parameters: Parameter[]) =>
  attempt(async () => {
    try {
      await rolledBack(() => editorSession.result(`select phantom.${call}`, parameters));
    } finally {
      await rolledBack(look);
    }
    const showsResult = call === "debug_finish()" || call === "debug_next()";
    chosen.value = debugged.value?.operator ?? (showsResult ? 1 : chosen.value);
  });

/** `keepsView` leaves the last run on the screen until the new one stands. */
export async function debug(sql: string, keepsView = false) {
  tab.value = "Debugger";
  await attempt(async () => {
    requireOne(sql);
    remember(sql);
    if (!keepsView) debugged.value = chosen.value = undefined;
    await rolledBack(() => editorSession.result("select phantom.debug($1)", [withLiterals(sql, parametersOf(sql))]));
    await rolledBack(look);
  });
}
