import { copy } from "../lib/export";
import { count } from "../lib/format";
import { type Action, useAction, useRows } from "../lib/hooks";
import { isRedundancyGoal, useOutage } from "../lib/outage";
import { link } from "../lib/route";
import { Badge, Card, Figures, Pending, Progress } from "../parts/basics";
import { confirmAndRun } from "../parts/dialog";
import { figure, List } from "../parts/list";
import { OutageBanner } from "../parts/outage";
import { CanStopLine, useCanStopField } from "../parts/stop-checks";
import { RaftGroups } from "./shards/raft-groups";

interface Member {
  node: number;
  role: string;
  address: string;
  clients: string;
  self: boolean;
  reachable: boolean;
  term: number;
  position: number | null;
  lag: number | null;
  locality: string;
  draining: boolean;
  has_shards: boolean;
}

export const NodeState = ({ reachable, draining }: { reachable: boolean; draining: boolean }) => (
  <>
    <Badge tone={reachable ? "good" : "bad"}>{reachable ? "reachable" : "unreachable"}</Badge>{" "}
    {draining && <Badge tone="warn">draining</Badge>}
  </>
);

function Command({ title, text, command }: { title: string; text: string; command: string }) {
  return (
    <Card
      title={title}
      tools={
        <button type="button" onClick={() => copy(command)}>
          Copy
        </button>
      }
    >
      <p class="padded">{text}</p>
      <pre>{command}</pre>
    </Card>
  );
}

/** A node's SQL port sends browsers on to its console. */
function ConsoleLink({ node, clients }: Member) {
  return clients ? (
    <a href={`http://${clients}/#/cluster`} target="_blank" rel="noreferrer" aria-label={`Open the console of node ${node}`}>
      Open
    </a>
  ) : null;
}

function Controls({ member: { node, role, reachable }, action }: { member: Member; action: Action }) {
  const handOver = () =>
    confirmAndRun(
      action,
      {
        title: `Transfer leadership to node ${node}?`,
        text: "Clients of this node must reconnect.",
        sql: `select phantom.transfer_leadership(${node})`,
        verb: "Transfer leadership",
      },
      `The transfer of leadership to node ${node} was requested.`,
    );
  const remove = () =>
    confirmAndRun(
      action,
      {
        title: `Remove node ${node}?`,
        text: "The node leaves the cluster permanently, and its process exits.",
        detail: <CanStopLine node={node} />,
        sql: `select phantom.remove_node(${node})`,
        verb: "Remove node",
      },
      `Node ${node} was removed.`,
    );
  return (
    <span class="row end">
      <button
        type="button"
        class="small"
        aria-label={`Make leader: node ${node}`}
        disabled={!reachable || role !== "follower"}
        onClick={handOver}
      >
        Make leader
      </button>
      <button type="button" class="small" aria-label={`Remove node ${node}`} onClick={remove}>
        Remove
      </button>
    </span>
  );
}

function Banners() {
  const { outage } = useOutage();
  const { rows = [] } = useRows<{ goal: string; problem: string }>(
    "select goal, problem from phantom.goals where stated and not met",
    {
      everySeconds: 5,
    },
  );
  const explained = outage ? rows.filter(({ goal }) => isRedundancyGoal(goal)) : [];
  const unrelated = rows.filter((row) => !explained.includes(row));
  return (
    <>
      <OutageBanner outage={outage}>
        {explained.map(({ goal, problem }) => (
          <p key={goal}>
            The goal {goal} is not met. {problem} <a href={link("shards")}>Open the shards and goals</a>
          </p>
        ))}
      </OutageBanner>
      {unrelated.map(({ goal, problem }) => (
        <p key={goal} class="note warn">
          <strong>The goal {goal} is not met.</strong> {problem} <a href={link("shards")}>Open the shards and goals</a>
        </p>
      ))}
    </>
  );
}

export function Cluster() {
  const loaded = useRows<Member>(
    `select *, concat_ws('/', region, zone) as locality,
       exists (select from phantom.goals where goal = 'copies' and stated and value <> 'all')
         or exists (select from phantom.goals where goal = 'groups' and stated) as has_shards
     from phantom.cluster order by node`,
    { everySeconds: 2 },
  );
  const canStop = useCanStopField();
  const action = useAction();
  const members = loaded.rows;
  if (!members) return <Pending of={loaded} />;
  const leader = members.find(({ role }) => role === "leader");
  const contact = leader ?? members[0];
  if (!contact) {
    return (
      <Command
        title="This server is not part of a cluster"
        text="A cluster of three nodes replicates the data and survives the failure of one node. Run this to make the server its first node, and then start two more nodes with --join."
        command="select phantom.start_cluster('HOST:7000');"
      />
    );
  }
  return (
    <>
      <Figures
        of={{
          Leader: leader ? `Node ${leader.node}` : "None",
          "Reachable from here": `${members.filter((member) => member.reachable).length} of ${members.length}`,
          Term: count(contact.term),
        }}
      />
      <Banners />
      {leader && !leader.self && (
        <p class="note">Only the leader knows the replication lag, and only the leader can change the cluster's membership.</p>
      )}
      <Progress of={action} />
      <Card title="Nodes" tools={<a href={link("shards")}>Shards, goals and draining</a>}>
        <List<Member>
          of={loaded}
          id={(row) => row.node}
          empty=""
          fields={[
            { title: "Node", value: (row) => row.node },
            { title: "Role", show: ({ role }) => <Badge tone={role === "leader" ? "accent" : undefined}>{role}</Badge> },
            { title: "State", show: NodeState },
            canStop,
            ...(members.some(({ locality }) => locality) ? [{ title: "Locality", value: (row: Member) => row.locality }] : []),
            {
              title: "Address",
              value: (row) => row.clients,
              show: ({ clients, address }) => (
                <>
                  {clients} <small>{address} for peers</small>
                </>
              ),
            },
            figure("Position", (row) => row.position),
            figure("Lag", (row) => row.lag),
            { title: "Console", show: (row) => (row.self ? "this node" : <ConsoleLink {...row} />) },
            {
              title: "Actions",
              kind: "number",
              show: (row) => leader?.self && !row.self && <Controls member={row} action={action} />,
            },
          ]}
        />
      </Card>
      <RaftGroups members={members} />
      <Command
        title="Add a node"
        text={`Run this on the new machine, with an empty directory and the cluster's TLS options. ${
          contact.has_shards ? "The node receives shards until it is as full as the others." : "The node copies all data."
        } It becomes a voter if the goals need one.`}
        command={`phantomd --data DIRECTORY --listen HOST:5432 --node-id ${Math.max(...members.map(({ node }) => node)) + 1} --join ${contact.address} --cluster-listen HOST:7000${contact.locality && " --place REGION/ZONE"}`}
      />
    </>
  );
}
