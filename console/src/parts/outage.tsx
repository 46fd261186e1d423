import { groupBy } from "../lib/groups";
import type { Outage } from "../lib/outage";
import type { Parent } from "./basics";

const availability = {
  available: "All data is available.",
  unavailable: "Not all data is available.",
  unknown: "The availability of the data could not be checked.",
};

const groupStates: Record<string, string> = {
  unreachable: "without a leader",
  rebuilding: "being rebuilt",
  lost: "lost: most replicas are permanently gone",
};

/** Returns "Node 3 is" or "Nodes 2 and 3 are". */
const subject = (noun: string, numbers: number[]) =>
  numbers.length === 1 ? `${noun} ${numbers[0]} is` : `${noun}s ${new Intl.ListFormat("en").format(numbers.map(String))} are`;

/** A page's only banner about an outage. The children add its consequences for that page. */
export function OutageBanner({ outage, children }: Parent & { outage?: Outage | null }) {
  if (!outage) return null;
  const { unreachableNodes, hasLeader, unavailableGroups, data } = outage;
  return (
    <div class={`note ${data === "available" ? "warn" : "bad"}`} role="status" aria-label="Outage">
      <p>
        <strong>
          {unreachableNodes.length > 0 && `${subject("Node", unreachableNodes)} unreachable. `}
          {availability[data]}
        </strong>
      </p>
      {!hasLeader && <p>The cluster has no leader. Writes fail until a majority of the nodes can reach each other.</p>}
      {groupBy(unavailableGroups, ({ state }) => state).map((groups) => {
        const [{ state }] = groups;
        const numbers = groups.map((group) => group.raft_group);
        return (
          <p key={state}>
            {subject("Raft group", numbers)} {groupStates[state]}.
          </p>
        );
      })}
      {unavailableGroups.length > 0 && <p>Statements that need those rows fail, and so does DDL.</p>}
      {children}
    </div>
  );
}
