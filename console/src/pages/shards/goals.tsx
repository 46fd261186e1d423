import { useState } from "preact/hooks";
import { useLeaderRows } from "../../lib/nodes";
import { literal } from "../../lib/sql";
import { Badge, Card, RowButton, Text } from "../../parts/basics";
import { List } from "../../parts/list";
import { SqlForm } from "../../parts/sql-form";

interface Goal {
  goal: string;
  value: string | null;
  stated: boolean;
  met: boolean;
  problem: string | null;
  advice: string | null;
}

const meanings: Record<string, string> = {
  home_region: "The region of the leader, and of as many voters as the goal survive allows.",
  survive: "The failure that the cluster must survive: that of a node, a zone or a region.",
  replace_after: "How long a node may be unreachable before it is replaced, such as 30s or 1h. 0 means never.",
  copies: "The number of replicas of each shard, or all.",
  groups: "The number of Raft groups among which tables are divided, or auto.",
  shard_size: "The size at which a shard is split, such as 512MB or 4GB.",
};

/** `stated` is the value that was set, or empty for the default. */
function ChangeGoal({ goal, stated, hasShards, onClose }: { goal: string; stated: string; hasShards: boolean; onClose(): void }) {
  const [value, setValue] = useState(stated);
  return (
    <SqlForm
      title={`Set the goal ${goal}`}
      statements={value.trim() === stated ? [] : [`select phantom.set_goal(${literal(goal)}, ${literal(value.trim() || null)})`]}
      verb={value.trim() || !stated ? "Set goal" : "Restore the default"}
      done={`The goal ${goal} was set.`}
      onClose={onClose}
    >
      <p>{meanings[goal]}</p>
      <Text label="Value" placeholder="the default" value={value} onChange={setValue} />
      {goal === "copies" && (
        <p class="note warn">
          {!hasShards && "This enables shards, which cannot be disabled again. "}
          Nodes delete the replicas that exceed this number. With 1, losing a node loses its rows.
        </p>
      )}
    </SqlForm>
  );
}

export function Goals({ hasShards }: { hasShards: boolean }) {
  const goals = useLeaderRows<Goal>("select * from phantom.goals", { everySeconds: 5 });
  const [changing, setChanging] = useState<string>();
  return (
    <Card
      title="Goals"
      tools={
        !hasShards && (
          <button type="button" onClick={() => setChanging("copies")}>
            Enable shards
          </button>
        )
      }
    >
      <List<Goal>
        of={goals}
        id={(row) => row.goal}
        empty="There are no goals."
        fields={[
          { title: "Goal", show: ({ goal }) => <code>{goal}</code> },
          {
            title: "Value",
            show: ({ value, stated }) => (
              <>
                {value ?? "none"} {!stated && <span class="muted">(default)</span>}
              </>
            ),
          },
          {
            title: "State",
            show: ({ met, stated }) => <Badge tone={met ? "good" : stated ? "bad" : "warn"}>{met ? "met" : "not met"}</Badge>,
          },
          {
            title: "Problem and advice",
            kind: "wide",
            show: ({ goal, met, problem, advice }) =>
              met ? (
                <span class="muted">{meanings[goal]}</span>
              ) : (
                <>
                  <strong>{problem}</strong> {advice}
                </>
              ),
          },
          {
            title: "Actions",
            kind: "number",
            show: ({ goal }) => <RowButton text="Change" of={goal} onClick={() => setChanging(goal)} />,
          },
        ]}
      />
      {changing && (
        <ChangeGoal
          goal={changing}
          stated={goals.rows?.find((row) => row.goal === changing && row.stated)?.value ?? ""}
          hasShards={hasShards}
          onClose={() => setChanging(undefined)}
        />
      )}
    </Card>
  );
}
