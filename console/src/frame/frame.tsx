import { Fragment } from "preact";
import { useEffect, useErrorBoundary, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Login } from "../lib/api";
import { plural } from "../lib/format";
import { announcement, useRows } from "../lib/hooks";
import { leaving, logOut, switchDatabase } from "../lib/login";
import { useNodeRows } from "../lib/nodes";
import { transaction } from "../lib/notebook";
import { link, route } from "../lib/route";
import { isDark, switchTheme } from "../lib/theme";
import { hasUnsavedEdits } from "../pages/tables/edits";
import { Badge, Choice, Empty, type Parent, Problem } from "../parts/basics";
import { Confirmation, confirm } from "../parts/dialog";
import { Icon } from "../parts/icon";
import { Finder } from "./finder";
import { pages } from "./pages";

interface Status {
  node: string | null;
  databases: string[] | null;
}

const statusSql = `select
  (select 'node ' || node || ', ' || role from phantom.cluster where self) as node,
  (select json_agg(datname order by datname) from pg_database
   where datname = current_database() or (not datistemplate and has_database_privilege(oid, 'connect'))) as databases`;

const wouldLoseWork = () => transaction.value.state !== "idle" || hasUnsavedEdits();

addEventListener("beforeunload", (event) => {
  if (wouldLoseWork() && !leaving.value) event.preventDefault();
});

async function leave(how: () => Promise<void>) {
  const question = { title: "Leave this database?", text: "Changes that are not committed will be lost.", verb: "Leave" };
  if (wouldLoseWork() && !(await confirm(question))) return;
  await how().catch((error) => {
    announcement.value = String(error);
  });
}

function Announcement() {
  const text = announcement.value;
  useEffect(() => {
    if (!text) return;
    const timer = setTimeout(() => {
      announcement.value = "";
    }, 6000);
    return () => clearTimeout(timer);
  }, [text]);
  return (
    <div class="announcement" role="status">
      {text && <p>{text}</p>}
    </div>
  );
}

function Guarded({ children }: Parent) {
  const [error] = useErrorBoundary(console.error);
  return <>{error ? <Problem error={error} /> : children}</>;
}

/** In a narrow window, a button shows and hides the links. */
function Menu({ current }: { current: string }) {
  const firing = useNodeRows<{ name: string }>("select name from phantom.alerts", { everySeconds: 5 });
  const alerts = new Set(firing.rows?.map(({ name }) => name)).size;
  const [isOpen, setOpen] = useState(false);
  return (
    <nav aria-label="Pages" class={isOpen ? "open" : ""}>
      <div class="brand">
        <Icon name="ghost" /> PhantomDB
        <button type="button" aria-expanded={isOpen} aria-label={`Menu: ${current}`} onClick={() => setOpen(!isOpen)}>
          <Icon name="menu" /> {current} {alerts > 0 && <Badge tone="bad">{plural(alerts, "alert")}</Badge>}
        </button>
      </div>
      {pages.map(({ id, title, group }) => (
        <Fragment key={id}>
          {group && <small>{group}</small>}
          <a href={link(id)} aria-current={id === route.value.page ? "page" : undefined} onClick={() => setOpen(false)}>
            <Icon name={id} /> {title} {id === "alerts" && alerts > 0 && <Badge tone="bad">{alerts}</Badge>}
          </a>
        </Fragment>
      ))}
      <a
        class="licences"
        href={document.querySelector<HTMLLinkElement>("link[rel=license]")?.href}
        target="_blank"
        rel="noreferrer"
      >
        Licences
      </a>
    </nav>
  );
}

export function Frame({ who }: { who: Login }) {
  const page = pages.find(({ id }) => id === route.value.page);
  const title = page?.title ?? "Not found";
  const { rows: [status] = [], error } = useRows<Status>(statusSql, { everySeconds: 5 });
  const [isFinding, setFinding] = useState(false);
  const main = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    document.title = `${title} · ${who.database} · PhantomDB`;
    announcement.value = "";
    main.current?.scrollTo(0, 0);
    if (!main.current?.contains(document.activeElement)) main.current?.focus();
  }, [title, who]);
  useLayoutEffect(() => {
    function onKeyDown(event: KeyboardEvent) {
      if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
      event.preventDefault();
      setFinding(true);
    }
    addEventListener("keydown", onKeyDown);
    return () => removeEventListener("keydown", onKeyDown);
  }, []);
  return (
    <div class="frame">
      <Menu current={title} />
      <header class="row">
        <h1>{title}</h1>
        <Choice
          label="Database"
          value={who.database}
          options={(status?.databases ?? [who.database]).map((name) => [name, name])}
          onChange={(name) => leave(() => switchDatabase(name))}
        />
        {status?.node && <Badge>{status.node}</Badge>}
        {error instanceof Error && <Badge tone="bad">{error.message}</Badge>}
        {transaction.value.state !== "idle" && (
          <a class="badge warn" href={link("query")}>
            transaction {transaction.value.state}
          </a>
        )}
        <span class="grow" />
        <button type="button" onClick={() => setFinding(true)}>
          <Icon name="search" /> Find <kbd>Ctrl K</kbd>
        </button>
        <button type="button" aria-label="Dark theme" title="Dark theme" aria-pressed={isDark.value} onClick={switchTheme}>
          <Icon name="theme" />
        </button>
        <span class="muted">
          {who.user}
          {who.superuser && " (superuser)"}
        </span>
        <button type="button" onClick={() => leave(logOut)}>
          Log out
        </button>
      </header>
      <main ref={main} tabIndex={-1} aria-label={title}>
        <Guarded key={title}>{page ? <page.View /> : <Empty>There is no such page.</Empty>}</Guarded>
      </main>
      {isFinding && <Finder onClose={() => setFinding(false)} />}
      <Confirmation />
      <Announcement />
    </div>
  );
}
