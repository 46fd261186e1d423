// Parts of the pages that show all nodes of a cluster. On a single server they show nothing.
import { signal } from "@preact/signals";
import type { NodeRows, OnNode } from "../lib/nodes";
import { Choice } from "./basics";
import type { Field } from "./list";

/** The node that these pages are narrowed to, or 0 for all. */
const chosenNode = signal(0);

const chosenOf = ({ nodes }: NodeRows<unknown>) => (nodes?.includes(chosenNode.value) ? chosenNode.value : 0);

export function ofChosenNode<Row>(loaded: NodeRows<Row>): NodeRows<Row> {
  const chosen = chosenOf(loaded);
  return chosen ? { ...loaded, rows: loaded.rows?.filter(({ node }) => node === chosen) } : loaded;
}

export function NodeChoice({ of }: { of: NodeRows<unknown> }) {
  if (!of.nodes?.length) return null;
  return (
    <Choice
      label="Node"
      value={String(chosenOf(of))}
      onChange={(value) => {
        chosenNode.value = Number(value);
      }}
      options={[["0", "All nodes"], ...of.nodes.map((node): [string, string] => [String(node), `Node ${node}`])]}
    />
  );
}

export function MissingNodes({ of }: { of: NodeRows<unknown> }) {
  return (
    <>
      {of.failures?.map(({ node, error }) => (
        <p key={node} class="note warn" role="status">
          <strong>The figures of node {node} are missing:</strong> {error.message}.
        </p>
      ))}
    </>
  );
}

/** Returns the field that names a row's node, in a cluster. */
export function nodeField<Row extends OnNode>(loaded: NodeRows<unknown>): Field<Row>[] {
  return loaded.nodes?.length ? [{ title: "Node", value: (row) => row.node }] : [];
}

/** Returns " on node 2", or nothing on a single server. */
export const onNode = (node: number | null) => (node === null ? "" : ` on node ${node}`);
