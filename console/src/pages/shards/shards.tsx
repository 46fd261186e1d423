import { useState } from "preact/hooks";
import { bytes, contains, count } from "../../lib/format";
import { sumOf } from "../../lib/groups";
import { type Action, useAction, useRows } from "../../lib/hooks";
import { useLeaderRows } from "../../lib/nodes";
import { useOutage } from "../../lib/outage";
import { link } from "../../lib/route";
import {
  Badge,
  Bar,
  Card,
  Check,
  Empty,
  Figures,
  Pending,
  Problem,
  Progress,
  RowButton,
  Search,
  type Tone,
} from "../../parts/basics";
import { confirmAndRun } from "../../parts/dialog";
import { figure, List } from "../../parts/list";
import { OutageBanner } from "../../parts/outage";
import { CanStopLine, useCanStopField } from "../../parts/stop-checks";
import { NodeState } from "../cluster";
import { Goals } from "./goals";
import { groupName } from "./raft-groups";

interface Member {
  node: number;
  role: string;
  self: boolean;
  reachable: boolean;
  draining: boolean;
  region: string | null;
  zone: string | null;
}

interface Shard {
  shard: number;
  starts_at: string | null;
  ends_before: string | null;
  rows: number | null;
  bytes: number | null;
  nodes: number[];
  filling: number[];
  filled_bytes: number | null;
  region: string | null;
  pinned: boolean;
  state: string;
  raft_group: number | null;
  hash_from: number | null;
  hash_to: number | null;
}

const hashCount = 65536;

/** Returns null unless the shard has only some hashes of its key range. */
function hashesOf({ hash_from, hash_to }: Shard) {
  if (hash_from === null || hash_to === null || hash_to - hash_from === hashCount) return null;
  return `hashes ${hash_from} to ${hash_to - 1}`;
}

const tones: Record<string, Tone> = { settled: "good", copying: "accent", draining: "accent", "lacks copies": "warn" };
const isUnavailable = ({ state }: Shard) => state === "unreachable" || state === "lost";
const isMoving = ({ state, filling }: Shard) => filling.length > 0 || state === "draining";

function DrainButton({ member: { node, draining, self }, action }: { member: Member; action: Action }) {
  const drain = () =>
    confirmAndRun(
      action,
      {
        title: `Drain node ${node}?`,
        text: `The node hands over its leadership, ends its sessions, refuses new ones, and moves its shards to other nodes. ${
          self ? "It serves this console, so continue in the console of another node." : "Do not drain a node just to restart it."
        }`,
        detail: <CanStopLine node={node} />,
        sql: `select phantom.drain_node(${node})`,
        verb: "Drain node",
      },
      `Node ${node} is draining.`,
    );
  const undrain = () =>
    action.run((session) =>
      session.result(`select phantom.undrain_node(${node})`).then(() => `Node ${node} is back in service.`),
    );
  return <RowButton text={draining ? "Undrain" : "Drain"} of={`node ${node}`} onClick={draining ? undrain : drain} />;
}

function Nodes({ members, shards, action }: { members: Member[]; shards: Shard[]; action: Action }) {
  const canStop = useCanStopField();
  const rows = members.map((member) => {
    const own = shards.filter(({ nodes }) => nodes.includes(member.node));
    const incoming = shards.filter(({ filling }) => filling.includes(member.node)).length;
    return { ...member, shards: own.length, incoming, bytes: sumOf(own, (shard) => shard.bytes) };
  });
  type Row = (typeof rows)[number];
  const most = Math.max(...rows.map((row) => row.bytes));
  const storage = [
    figure<Row>("Shards", (row) => row.shards),
    figure<Row>("Receiving", (row) => row.incoming || null),
    {
      ...figure<Row>("Size", (row) => row.bytes),
      show: (row: Row) => (
        <>
          {bytes(row.bytes)} <Bar share={row.bytes / most} />
        </>
      ),
    },
  ];
  return (
    <Card title="Nodes">
      <List<Row>
        of={{ rows }}
        id={(row) => row.node}
        empty=""
        fields={[
          { title: "Node", value: (row) => row.node },
          { title: "Region", value: (row) => row.region ?? "–" },
          { title: "Zone", value: (row) => row.zone ?? "–" },
          { title: "Role", value: (row) => row.role },
          { title: "State", show: NodeState },
          canStop,
          ...(shards.length > 0 ? storage : []),
          { title: "Actions", kind: "number", show: (row) => <DrainButton member={row} action={action} /> },
        ]}
      />
    </Card>
  );
}

function Replicas({ shard, members }: { shard: Shard; members: Member[] }) {
  const isUp = (node: number) => members.some((member) => member.node === node && member.reachable);
  return (
    <span class="replicas">
      {shard.nodes.map((node) => (
        <Badge key={node} tone={isUp(node) ? undefined : "bad"}>
          {node}
          {!isUp(node) && " unreachable"}
        </Badge>
      ))}
      {shard.filling.map((node) => (
        <Badge key={node} tone="accent">
          {node} receiving{shard.filled_bytes !== null && `, ${bytes(shard.filled_bytes)}`}
        </Badge>
      ))}
    </span>
  );
}

const groupField = {
  title: "Raft group",
  value: (row: Shard) => row.raft_group,
  show: (row: Shard) => (row.raft_group === null ? "–" : groupName(row.raft_group)),
};

function ShardList({ shards, members }: { shards: Shard[]; members: Member[] }) {
  const [search, setSearch] = useState("");
  const [showsSettled, setShowsSettled] = useState(true);
  const rows = shards.filter(
    (shard) =>
      (showsSettled || shard.state !== "settled") &&
      contains([shard.starts_at, shard.ends_before, shard.region].join(" "), search),
  );
  return (
    <Card
      title="Shards, in key order"
      tools={
        <>
          <Check label="Settled shards" value={showsSettled} onChange={setShowsSettled} />
          <Search label="Filter by key range" value={search} onChange={setSearch} />
        </>
      }
    >
      <List<Shard>
        of={{ rows }}
        id={(row) => row.shard}
        empty="No shards match."
        fields={[
          { title: "Shard", value: (row) => row.shard },
          { title: "State", value: (row) => row.state, show: ({ state }) => <Badge tone={tones[state] ?? "bad"}>{state}</Badge> },
          {
            title: "Key range",
            kind: "wide",
            show: (shard) => (
              <>
                <code>{shard.starts_at ?? "the start"}</code> <span class="muted">to</span>{" "}
                <code>{shard.ends_before ?? "the end"}</code> {hashesOf(shard) && <Badge>{hashesOf(shard)}</Badge>}{" "}
                {shard.region && <Badge>in {shard.region}</Badge>} {shard.pinned && <Badge>pinned</Badge>}
              </>
            ),
          },
          ...(shards.some((shard) => shard.raft_group !== null) ? [groupField] : []),
          { title: "On nodes", show: (shard) => <Replicas shard={shard} members={members} /> },
          figure("Rows and index entries", (row) => row.rows),
          figure("Size", (row) => row.bytes, bytes),
        ]}
      />
    </Card>
  );
}

export default function Shards() {
  const cluster = useRows<Member>("select * from phantom.cluster order by node", { everySeconds: 2 });
  const loaded = useLeaderRows<Shard>("select * from phantom.shards", { everySeconds: 3 });
  const { outage } = useOutage();
  const action = useAction();
  const [members, shards] = [cluster.rows, loaded.rows ?? []];
  if (!members) return <Pending of={cluster} />;
  if (members.length === 0)
    return (
      <Card title="This server has no shards">
        <Empty>
          Shards spread the rows over the nodes of a cluster, and this is a single server.{" "}
          <a href={link("cluster")}>Set up a cluster</a>
        </Empty>
      </Card>
    );
  if (!loaded.rows && !loaded.error) return <Pending of={loaded} />;
  const unavailable = shards.filter(isUnavailable).length;
  const shardsNote = unavailable > 0 && <p>Some shards cannot be read, and the sizes on this page leave them out.</p>;
  return (
    <>
      <Problem error={loaded.error} />
      {loaded.rows?.length === 0 && <p class="note">Shards are not enabled, so every node stores all rows.</p>}
      {shards.length > 0 && (
        <Figures
          of={{
            Shards: count(shards.length),
            "Size of one copy": bytes(sumOf(shards, (shard) => shard.bytes)),
            "Lacking replicas": count(shards.filter(({ state }) => state === "lacks copies").length),
            Moving: count(shards.filter(isMoving).length),
            Unavailable: count(unavailable),
          }}
        />
      )}
      <OutageBanner outage={outage}>{shardsNote}</OutageBanner>
      {!outage && shardsNote && <div class="note bad">{shardsNote}</div>}
      <Progress of={action} />
      <Nodes members={members} shards={shards} action={action} />
      <Goals hasShards={loaded.rows?.length !== 0} />
      {shards.length > 0 && <ShardList shards={shards} members={members} />}
    </>
  );
}
