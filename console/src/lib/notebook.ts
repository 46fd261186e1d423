// The editor's text, its history and the saved statements. They stay in the browser, apart for each role and database.
import { signal } from "@preact/signals";
import type { Transaction } from "./api";
import { login } from "./login";
import { go } from "./route";

/** The editor's transaction, which every page warns of. */
export const transaction = signal<{ state: Transaction; since: number }>({ state: "idle", since: 0 });

/** `isSecret` values are not written down. */
function stored<Value>(storage: Storage, name: string, initial: Value, isSecret = (_: Value) => false) {
  const latest = signal<Value>();
  const key = () => JSON.stringify([name, login.value?.user, login.value?.database]);
  addEventListener("storage", (event) => {
    if (event.key === key()) latest.value = JSON.parse(event.newValue ?? "null");
  });
  return {
    get: (): Value => latest.value ?? JSON.parse(storage.getItem(key()) ?? "null") ?? initial,
    set(value: Value) {
      latest.value = value;
      try {
        storage.setItem(key(), JSON.stringify(isSecret(value) ? initial : value));
      } catch {
        // The storage is full: the value lasts as long as the page.
      }
    },
  };
}

const mentionsPassword = (sql: string) => /password\s*(e?'|\$|u&)/i.test(sql);

export const draft = stored<string>(sessionStorage, "draft", "", mentionsPassword);
export const pastStatements = stored<string[]>(localStorage, "history", []);
export const savedStatements = stored<{ name: string; sql: string }[]>(localStorage, "saved", []);

export function remember(sql: string) {
  if (!sql.trim() || mentionsPassword(sql) || sql.length > 50_000) return;
  pastStatements.set([sql, ...pastStatements.get().filter((each) => each !== sql)].slice(0, 100));
}

/** What was in the editor goes to the history. */
export function openInEditor(sql: string) {
  if (!pastStatements.get().includes(draft.get())) remember(draft.get());
  draft.set(sql);
  go("query");
}
