import type { ComponentType } from "preact";
import { Alerts } from "../pages/alerts";
import { Backups } from "../pages/backups";
import { Checks } from "../pages/checks";
import { Cluster } from "../pages/cluster";
import { Logs } from "../pages/logs";
import { Sessions } from "../pages/sessions";
import { Settings } from "../pages/settings";
import { Slow } from "../pages/slow";
import { Statements } from "../pages/statements";
import { lazy } from "../parts/basics";
import type { IconName } from "../parts/icon";

/** Large pages are fetched when they are opened. `group` begins a group of the menu. */
export const pages: { id: IconName; title: string; View: ComponentType; group?: string }[] = [
  { id: "overview", title: "Overview", View: lazy(() => import("../pages/overview")) },
  { id: "query", title: "Query", View: lazy(() => import("../pages/query/query")), group: "Data" },
  { id: "tables", title: "Tables", View: lazy(() => import("../pages/tables/tables")) },
  { id: "schema", title: "Schema", View: lazy(() => import("../pages/schema")) },
  { id: "sagas", title: "Sagas", View: lazy(() => import("../pages/sagas")) },
  { id: "replication", title: "Replication", View: lazy(() => import("../pages/replication")) },
  { id: "statements", title: "Statements", View: Statements, group: "Activity" },
  { id: "slow", title: "Slow runs", View: Slow },
  { id: "sessions", title: "Sessions", View: Sessions },
  { id: "logs", title: "Logs", View: Logs },
  { id: "alerts", title: "Alerts", View: Alerts },
  { id: "cluster", title: "Cluster", View: Cluster, group: "Server" },
  { id: "shards", title: "Shards", View: lazy(() => import("../pages/shards/shards")) },
  { id: "roles", title: "Roles", View: lazy(() => import("../pages/roles/roles")) },
  { id: "backups", title: "Backups", View: Backups },
  { id: "checks", title: "Checks", View: Checks },
  { id: "settings", title: "Settings", View: Settings },
];
