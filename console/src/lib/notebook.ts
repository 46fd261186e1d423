// The editor's tabs, its history and the saved statements. They stay in the browser, apart for each role and database.
import { signal } from "@preact/signals";
import type { Cell, Transaction } from "./api";
import { login } from "./login";
import { go } from "./route";

/** The editor's transaction, which every page warns of. */
export const transaction = signal<{ state: Transaction; since: number }>({ state: "idle", since: 0 });

export const isRunning = signal(false);

/** Only what `withoutSecrets` returns is written down. */
function stored<Value>(storage: Storage, name: string, initial: Value, withoutSecrets = (value: Value) => value) {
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
        storage.setItem(key(), JSON.stringify(withoutSecrets(value)));
      } catch {
        // The storage is full: the value lasts as long as the page.
      }
    },
  };
}

const mentionsPassword = (sql: string) => /password\s*(e?'|\$|u&)/i.test(sql);

export interface EditorTab {
  id: number;
  text: string;
  /** The values of $1, $2 and so on. They are not stored, because they may be secret. */
  values?: Cell[];
}

const firstTab: EditorTab = { id: 1, text: "" };
export const editorTabs = stored(sessionStorage, "tabs", { current: 1, all: [firstTab] }, ({ current, all }) => ({
  current,
  all: all.map(({ id, text }) => ({ id, text: mentionsPassword(text) ? "" : text })),
}));

export function currentTab(): EditorTab {
  const { current, all } = editorTabs.get();
  return all.find(({ id }) => id === current) ?? firstTab;
}

export function changeTab(change: Partial<EditorTab>) {
  const { current, all } = editorTabs.get();
  editorTabs.set({ current, all: all.map((tab) => (tab.id === current ? { ...tab, ...change } : tab)) });
}

// The tabs share one session, and a result belongs to the tab that is shown. So that tab stays while a statement runs.

export function selectTab(current: number) {
  if (!isRunning.value) editorTabs.set({ ...editorTabs.get(), current });
}

export function addTab(text = "") {
  const { all } = editorTabs.get();
  const id = Math.max(...all.map((tab) => tab.id)) + 1;
  editorTabs.set({ ...editorTabs.get(), all: [...all, { id, text }] });
  selectTab(id);
}

/** The tab's text goes to the history. */
export function closeTab() {
  const { all } = editorTabs.get();
  const closed = currentTab();
  const place = all.findIndex(({ id }) => id === closed.id);
  const next = all[place + 1] ?? all[place - 1];
  if (!next || isRunning.value) return;
  if (!pastStatements.get().includes(closed.text)) remember(closed.text);
  editorTabs.set({ current: next.id, all: all.toSpliced(place, 1) });
}

export const pastStatements = stored<string[]>(localStorage, "history", []);
export const savedStatements = stored<{ name: string; sql: string }[]>(localStorage, "saved", []);

export function remember(sql: string) {
  if (!sql.trim() || mentionsPassword(sql) || sql.length > 50_000) return;
  pastStatements.set([sql, ...pastStatements.get().filter((each) => each !== sql)].slice(0, 100));
}

/** Uses the tab that has this text already, or else the current one if it is empty, or else a new one. */
export function openInEditor(sql: string) {
  const same = editorTabs.get().all.find(({ text }) => text === sql);
  if (same) selectTab(same.id);
  else if (currentTab().text.trim()) addTab(sql);
  else changeTab({ text: sql });
  go("query");
}
