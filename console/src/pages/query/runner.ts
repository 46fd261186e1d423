// What the editor runs, and what came of it. It lasts while other pages are shown.
import { signal } from "@preact/signals";
import { hasEnded, type Outcome, ServerError } from "../../lib/api";
import { changes } from "../../lib/hooks";
import { editorSession } from "../../lib/login";
import { remember, transaction } from "../../lib/notebook";
import { changesAllRows, statementsOf } from "../../lib/sql";
import { confirm } from "../../parts/dialog";
import type { Explained } from "../../parts/plan";

export const isRunning = signal(false);
export const maxRows = signal(10_000);
export const tab = signal("Rows");
export const problem = signal<unknown>();
export const outcome = signal<Outcome & { serial: number }>();
export const explanation = signal<{ plan: Explained; sql: string; analyzes: boolean }>();

/** Set where the session has ended without the user being told. */
let isLost = false;

export function noteFailure(error: unknown) {
  isLost ||= hasEnded(error);
}

/** The first statement after a lost session is not run: it may count on a transaction, a role or a search path that is gone. */
async function send(sql: string): Promise<Outcome> {
  try {
    if (!isLost) {
      const answer = await editorSession.run(sql, { max_rows: maxRows.value });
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

async function attempt(work: () => Promise<void>) {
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
    const answer = await send(sql);
    outcome.value = { ...answer, serial: changes.value };
    if (answer.error || !answer.results.some(({ columns }) => columns)) tab.value = "Messages";
    else if (tab.value !== "Chart") tab.value = "Rows";
    if (answer.error) throw answer.error;
  });
  const position = outcome.value?.error?.fields.position;
  return position ? [...sql].slice(0, position - 1).join("").length : undefined;
}

/** What the statement changes is rolled back, and its failure leaves an open transaction as it was. */
export const explain = (sql: string, analyzes: boolean) =>
  attempt(async () => {
    if (statementsOf(sql).length !== 1) throw new Error("Put the cursor into one statement, or select one.");
    const [begin, undo] =
      transaction.value.state === "idle"
        ? ["begin", "rollback"]
        : ["savepoint console_plan", "rollback to console_plan; release console_plan"];
    explanation.value = undefined;
    tab.value = "Plan";
    const begun = await send(begin);
    if (begun.error) throw begun.error;
    try {
      const { rows } = await editorSession.result(`explain (${analyzes ? "analyze, " : ""}format json) ${sql}`, []);
      explanation.value = { plan: JSON.parse(rows.join("")), sql, analyzes };
    } catch (error) {
      noteFailure(error);
      throw error;
    } finally {
      await send(undo);
    }
  });
