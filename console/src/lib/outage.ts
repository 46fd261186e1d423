// Which nodes are unreachable and whether all data is available, as seen from the node that serves the console.
import { usePolled } from "./hooks";
import { monitor } from "./login";

export interface Outage {
  unreachableNodes: number[];
  hasLeader: boolean;
  unavailableGroups: { raft_group: number; state: string }[];
  data: "available" | "unavailable" | "unknown";
}

async function readOutage(): Promise<Outage | null> {
  const members = await monitor.rows<{ node: number; role: string; reachable: boolean }>(
    "select node, role, reachable from phantom.cluster order by node",
  );
  if (members.length === 0) return null;
  const unreachableNodes = [...new Set(members.filter(({ reachable }) => !reachable).map(({ node }) => node))];
  const hasLeader = members.some(({ role, reachable }) => role === "leader" && reachable);
  const groups = await monitor
    .rows<Outage["unavailableGroups"][number]>("select raft_group, state from phantom.groups order by raft_group")
    .catch(() => null);
  const unavailableGroups = groups?.filter(({ state }) => ["unreachable", "rebuilding", "lost"].includes(state)) ?? [];
  const outage = { unreachableNodes, hasLeader, unavailableGroups };
  if (!hasLeader || unavailableGroups.length > 0) return { ...outage, data: "unavailable" };
  if (unreachableNodes.length === 0) return null;
  // A shard of an earlier release has no Raft group of its own, so it can be unavailable while all groups have leaders.
  const shards = await monitor
    .rows("select 1 from phantom.shards where state in ('unreachable', 'lost') limit 1")
    .catch(() => null);
  if (shards?.length) return { ...outage, data: "unavailable" };
  return { ...outage, data: groups && shards ? "available" : "unknown" };
}

/** `outage` is null on a single server and in a healthy cluster, and undefined until it has been read. */
export const useOutage = () =>
  usePolled<{ outage: Outage | null; error?: unknown }>(async () => ({ outage: await readOutage() }), [], 3);

/** Returns whether the goal counts reachable nodes or replicas, so that an outage leaves it unmet. */
export const isRedundancyGoal = (goal: string) => ["copies", "groups", "survive", "replace_after"].includes(goal);

export function explainsAlert(outage: Outage, { name, summary }: { name: string; summary: string }): boolean {
  switch (name) {
    case "PhantomDBNoLeader":
      return !outage.hasLeader;
    case "PhantomDBGroupWithoutLeader":
      return outage.unavailableGroups.length > 0;
    case "PhantomDBGroupLacksReplicas":
      return outage.unreachableNodes.length > 0;
    case "PhantomDBNodeBehind":
      return outage.unreachableNodes.some((node) => summary.startsWith(`Node ${node} `));
    case "PhantomDBGoalNotMet":
      return isRedundancyGoal(summary.match(/^The goal (\w+)/)?.[1] ?? "");
    default:
      return false;
  }
}
