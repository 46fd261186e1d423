import { bytes } from "../../lib/format";
import { useLeaderRows } from "../../lib/nodes";
import { link } from "../../lib/route";
import { Badge, Card, Problem, type Tone } from "../../parts/basics";
import { figure, List } from "../../parts/list";

interface RaftGroup {
  raft_group: number;
  leader: number | null;
  nodes: number[];
  voters: number[];
  state: string;
  shards: number;
  bytes: number | null;
  commits: number | null;
  region: string | null;
}

interface Reachability {
  node: number;
  reachable: boolean;
}

const tones: Record<string, Tone> = {
  root: "good",
  ready: "good",
  starting: "accent",
  copying: "accent",
  draining: "accent",
  surplus: "accent",
  "lacks copies": "warn",
  rebuilding: "warn",
};

export const groupName = (group: number) => (group === 0 ? "root" : String(group));

function Replicas({ group, members }: { group: RaftGroup; members: Reachability[] }) {
  const isUp = (node: number) => members.some((member) => member.node === node && member.reachable);
  return (
    <span class="replicas">
      {group.nodes.map((node) => (
        <Badge key={node} tone={isUp(node) ? undefined : "bad"}>
          {node}
          {!isUp(node) ? " unreachable" : !group.voters.includes(node) && " not voting"}
        </Badge>
      ))}
    </span>
  );
}

/** It shows nothing while the root is the only group. */
export function RaftGroups({ members }: { members: Reachability[] }) {
  const loaded = useLeaderRows<RaftGroup>("select * from phantom.groups order by raft_group", { everySeconds: 3 });
  const groups = loaded.rows ?? [];
  if (groups.length < 2) return <Problem error={loaded.error} />;
  return (
    <Card title="Raft groups" tools={<a href={link("shards")}>Their shards</a>}>
      <List<RaftGroup>
        of={loaded}
        id={(row) => row.raft_group}
        empty=""
        fields={[
          { title: "Group", value: (row) => row.raft_group, show: (row) => groupName(row.raft_group) },
          {
            title: "State",
            value: (row) => row.state,
            show: ({ state }) => <Badge tone={tones[state] ?? "bad"}>{state}</Badge>,
          },
          { title: "Leader", value: (row) => row.leader, show: ({ leader }) => (leader === null ? "none" : `Node ${leader}`) },
          { title: "Replicas on nodes", show: (group) => <Replicas group={group} members={members} /> },
          ...(groups.some(({ region }) => region) ? [{ title: "Region", value: (row: RaftGroup) => row.region ?? "–" }] : []),
          figure("Shards", (row) => row.shards),
          figure("Size", (row) => row.bytes, bytes),
          figure("Commits by this leader", (row) => row.commits),
        ]}
      />
    </Card>
  );
}
