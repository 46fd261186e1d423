// What the editor runs, and what came of it. It lasts while other pages are shown.
import { batch, computed, effect, signal, untracked } from "@preact/signals";
import { type Cell, type Column, hasEnded, type Outcome, ServerError } from "../../lib/api";
import { changes } from "../../lib/hooks";
import { editorSession } from "../../lib/login";
import { currentTab, editorTabs, isRunning, remember, transaction } from "../../lib/notebook";
import type { Explained } from "../../lib/profile";
import { changesAllRows, parameterCount, statementsOf } from "../../lib/sql";
import { confirm } from "../../parts/dialog";

export const maxRows = signal(10_000);
export const tab = signal("Rows");
export const problem = signal<unknown>();

/** A statement with the values that it ran with. */
export interface Source {
  sql: string;
  parameters: Cell[];
}
/** `sources` has the statement of each result, if the console and the server have divided the text in the same way. */
export const outcome = signal<Outcome & { serial: number; sources?: Source[] }>();

export interface Explanation {
  number: number;
  plan: Explained;
  sql: string;
  analyzes: boolean;
}
export const explanation = signal<Explanation>();
/** Of this tab, the newest first. */
export const explanations = signal<Explanation[]>([]);
export const comparedWith = signal<Explanation>();

const snapshot = () => ({
  tab: tab.value,
  problem: problem.value,
  outcome: outcome.value,
  explanation: explanation.value,
});
const currentId = computed(() => editorTabs.get().current);
const hiddenResults = new Map<number, ReturnType<typeof snapshot>>();

// Each tab of the editor has its own results.
effect(() => {
  const id = currentId.value;
  const shown = hiddenResults.get(id);
  batch(() => {
    tab.value = shown?.tab ?? "Rows";
    problem.value = shown?.problem;
    outcome.value = shown?.outcome;
    explanation.value = shown?.explanation;
    comparedWith.value = undefined;
  });
  return () => {
    if (untracked(editorTabs.get).all.some((each) => each.id === id)) hiddenResults.set(id, untracked(snapshot));
    else hiddenResults.delete(id);
  };
});

export const mostParameters = 100;

/** Returns the values that the user has entered for $1 and so on. A field that was never touched is an empty text. */
export function parametersOf(sql: string): Cell[] {
  const length = parameterCount(sql);
  if (length > mostParameters) throw new Error(`The editor takes values for up to ${mostParameters} parameters.`);
  const { values = [] } = currentTab();
  return Array.from({ length }, (_, i) => (values[i] === undefined ? "" : values[i]));
}

/** Set where the session has ended without the user being told. */
let isLost = false;

export function noteFailure(error: unknown) {
  isLost ||= hasEnded(error);
}

/** The first statement after a lost session is not run: it may count on a transaction, a role or a search path that is gone. */
async function send(sql: string, parameters?: Cell[]): Promise<Outcome> {
  try {
    if (!isLost) {
      const answer = await editorSession.run(sql, { parameters, max_rows: maxRows.value });
      const { state, since } = transaction.value;
      transaction.value = { state: answer.transaction, since: state === "idle" ? Date.now() : since };
      return answer;
    }
  } catch (error) {
    if (!hasEnded(error)) throw error;
  }
  isLost = false;
  const detail =
    transaction.value.state === "idle" ? "Its settings and temporary tables are gone." : "Its transaction was rolled back.";
  transaction.value = { state: "idle", since: 0 };
  throw new ServerError({
    message: "The editor's session has ended, so this was not run.",
    detail,
    hint: "Run it again to use a new session.",
  });
}

export async function attempt(work: () => Promise<void>) {
  if (isRunning.value) return;
  isRunning.value = true;
  problem.value = undefined;
  await work().catch((error) => {
    problem.value = error;
  });
  isRunning.value = false;
  changes.value++;
}

/** Returns where in `sql` the error is, if there is one. */
export async function run(sql: string): Promise<number | undefined> {
  const sweeping = statementsOf(sql)
    .filter(changesAllRows)
    .map(({ from, to }) => sql.slice(from, to))
    .join(";\n");
  if (isRunning.value || !sql.trim()) return;
  if (sweeping && !(await confirm({ title: "Change every row?", text: "This has no WHERE.", sql: sweeping, verb: "Run it" })))
    return;
  remember(sql);
  await attempt(async () => {
    outcome.value = explanation.value = undefined;
    const parameters = parametersOf(sql);
    const sources = statementsOf(sql).map(({ from, to }) => ({ sql: sql.slice(from, to), parameters }));
    if (parameters.length > 0 && sources.length > 1)
      throw new Error("A statement with parameters runs alone. Select it, or press Shift+Ctrl+Enter in it.");
    const answer = await send(sql, parameters.length > 0 ? parameters : undefined);
    outcome.value = { ...answer, serial: changes.value, sources: sources.length === answer.results.length ? sources : undefined };
    if (answer.error || !answer.results.some(({ columns }) => columns)) tab.value = "Messages";
    else if (tab.value !== "Chart" && tab.value !== "Summary") tab.value = "Rows";
    if (answer.error) throw answer.error;
  });
  const position = outcome.value?.error?.fields.position;
  return position ? [...sql].slice(0, position - 1).join("").length : undefined;
}

export function requireOne(sql: string) {
  if (statementsOf(sql).length !== 1) throw new Error("Put the cursor into one statement, or select one.");
}

/** What `work` changes is rolled back, and its failure leaves an open transaction as it was. */
export async function rolledBack<Value>(work: () => Promise<Value>): Promise<Value> {
  const [begin, undo] =
    transaction.value.state === "idle"
      ? ["begin", "rollback"]
      : ["savepoint console_plan", "rollback to console_plan; release console_plan"];
  const begun = await send(begin);
  if (begun.error) throw begun.error;
  try {
    return await work();
  } catch (error) {
    noteFailure(error);
    throw error;
  } finally {
    await send(undo);
  }
}

/** Runs a statement again for all its rows. The transaction is read-only, so a statement that writes fails instead. */
export async function streamAgain({ sql, parameters }: Source, onRows: (columns: Column[], rows: Cell[][]) => void) {
  if (isRunning.value) throw new Error("The editor is running another statement.");
  isRunning.value = true;
  try {
    await rolledBack(async () => {
      await editorSession.result("set local transaction_read_only = on");
      await editorSession.stream(sql, parameters, onRows);
    });
  } finally {
    isRunning.value = false;
  }
}

export const explain = (sql: string, analyzes: boolean) =>
  attempt(async () => {
    requireOne(sql);
    explanation.value = comparedWith.value = undefined;
    tab.value = "Plan";
    const { rows } = await rolledBack(() =>
      editorSession.result(`explain (${analyzes ? "profile, " : ""}format json) ${sql}`, parametersOf(sql)),
    );
    const number = (explanations.value[0]?.number ?? 0) + 1;
    explanation.value = { plan: JSON.parse(rows.join("")), sql, analyzes, number };
    explanations.value = [explanation.value, ...explanations.value.slice(0, 19)];
  });
