// Shows whether every Raft group keeps a caught-up majority without a node.
import { type Loaded, useRows } from "../lib/hooks";
import { Badge } from "./basics";
import type { Field } from "./list";

interface StopCheck {
  node: number;
  can_stop: boolean;
  reason: string | null;
}

const useStopChecks = () => useRows<StopCheck>("select node, can_stop, reason from phantom.stop_checks", { everySeconds: 5 });

function CanStop({ node, checks: { rows, error } }: { node: number; checks: Loaded<StopCheck> }) {
  if (!rows && !error) return <span class="muted">checking…</span>;
  const check = rows?.find((row) => row.node === node);
  if (!check)
    return (
      <>
        <Badge>unknown</Badge> {error instanceof Error && error.message}
      </>
    );
  if (check.can_stop) return <Badge tone="good">yes</Badge>;
  return (
    <>
      <Badge tone="warn">no</Badge> {check.reason}
    </>
  );
}

/** Returns a field for a list of nodes. The view queries all nodes, so the list is shown without waiting for it. */
export function useCanStopField(): Field<{ node: number }> {
  const checks = useStopChecks();
  return { title: "Can be stopped", kind: "wide", show: ({ node }) => <CanStop node={node} checks={checks} /> };
}

/** Repeats the check for a dialog, and keeps it current while the dialog is open. */
export function CanStopLine({ node }: { node: number }) {
  const checks = useStopChecks();
  return (
    <p role="status">
      Can node {node} be stopped now? <CanStop node={node} checks={checks} />
    </p>
  );
}
