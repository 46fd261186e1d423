// Who is logged in, and the sessions of this tab. The login's own session reads system views; the editor and each action have
// others, so that a statement that waits never stops the page that shows why.
import { signal } from "@preact/signals";
import { type Login, post, Session } from "./api";

export const login = signal<Login | null>(JSON.parse(sessionStorage.getItem("login") ?? "null"));

/** Starts the page anew, so that nothing of one role or database is left for the next. */
function restartAs(next: Login | null) {
  sessionStorage.setItem("login", JSON.stringify(next));
  location.reload();
}

export async function logIn(user: string, password: string, database: string) {
  const next: Login = JSON.parse(await post("login", undefined, { user, password, database, application_name: "console" }));
  sessionStorage.setItem("login", JSON.stringify(next));
  sessionStorage.removeItem("ended");
  login.value = next;
}

export async function logOut() {
  leaving.value = true;
  await Promise.all([editorSession.close(), monitor.close()]);
  sessionStorage.clear();
  restartAs(null);
}

/** The server has ended the login. The editor's text stays. */
export function loginEnded() {
  if (leaving.value) return;
  leaving.value = true;
  sessionStorage.setItem("ended", "yes");
  restartAs(null);
}

/** Set once the page is about to start anew. */
export const leaving = signal(false);

async function openAnother(application: string, database = login.value?.database): Promise<Login> {
  return JSON.parse(await post("login", login.value?.token, { database, application_name: application }));
}

export async function switchDatabase(database: string) {
  const next = await openAnother("console", database);
  leaving.value = true;
  await Promise.all([editorSession.close(), monitor.close()]);
  history.replaceState(null, "", location.hash.split("?")[0]);
  restartAs(next);
}

/** Reads what this node has, so it works while nobody leads. Nobody's functions are on its search path. */
export const monitor = new Session(async () => {
  const token = login.value?.token ?? "";
  await post("query", token, {
    sql: "set phantomdb.read_consistency = 'local'; set search_path = pg_catalog; set datestyle = iso",
  });
  // Looking should not show up in the figures. Only superusers may say so.
  if (login.value?.superuser) await post("query", token, { sql: "set phantomdb.track_statements = off" });
  return token;
});

export const newSession = (purpose: string) => new Session(async () => (await openAnother(`console ${purpose}`)).token);
export const editorSession = newSession("editor");

addEventListener("pagehide", () => {
  void editorSession.close();
  if (login.value && !leaving.value) post("logout", login.value.token, { grace_seconds: 20 }).catch(() => {});
});
