// Reading the system views of other nodes. On a single server, these hooks read its own.
import type { NodeAnswer, ServerError } from "./api";
import { type Loaded, type ReadOptions, usePolled } from "./hooks";
import { monitor } from "./login";

/** The node is null on a single server. */
export interface OnNode {
  node: number | null;
}

export interface NodeRows<Row> extends Loaded<Row & OnNode> {
  /** The members of the cluster, also those that did not answer. */
  nodes?: number[];
  failures?: { node: number | null; error: ServerError }[];
}

/** A query on another node has a short session there. This condition on pg_stat_activity leaves those out. */
export const isNoNodeQuery = "(application_name <> 'node query' or client_port is not null)";

/** It does not change while the server runs. */
let isCluster: boolean | undefined;

async function askAll<Row>(sql: string, { parameters }: ReadOptions): Promise<NodeAnswer<Row>[]> {
  isCluster ??= (await monitor.rows("select 1 from phantom.cluster")).length > 0;
  return isCluster ? monitor.onNodes<Row>(sql, parameters) : [{ node: null, rows: await monitor.rows<Row>(sql, parameters) }];
}

/** Returns the rows of all nodes, and why some nodes gave none. If all fail, that is an error. */
export function useNodeRows<Row>(sql: string, options: ReadOptions = {}): NodeRows<Row> {
  async function load(): Promise<NodeRows<Row>> {
    const answers = await askAll<Row>(sql, options);
    const failures = answers.flatMap(({ node, error }) => (error ? [{ node, error }] : []));
    if (failures.length === answers.length) throw failures[0]?.error;
    return {
      rows: answers.flatMap(({ node, rows }) => rows.map((row) => ({ ...row, node }))),
      nodes: answers.flatMap(({ node }) => node ?? []),
      failures,
    };
  }
  return usePolled(load, [sql, options.parameters], options.everySeconds);
}

/** Returns the rows of one node. */
export function useRowsOn<Row>(node: number | null, sql: string, { parameters, everySeconds }: ReadOptions = {}): Loaded<Row> {
  const load = async (): Promise<Loaded<Row>> => ({ rows: await monitor.rowsOn<Row>(node, sql, parameters) });
  return usePolled(load, [node, sql, parameters], everySeconds);
}

/** Returns the leader's rows, for views that only the leader fills completely. Without a leader, they are this node's. */
export function useLeaderRows<Row>(sql: string, { parameters, everySeconds }: ReadOptions = {}): Loaded<Row> {
  async function load(): Promise<Loaded<Row>> {
    const [leader] = await monitor.rows<OnNode>(
      "select node from phantom.cluster where role = 'leader' and reachable and not self",
    );
    return { rows: await monitor.rowsOn<Row>(leader?.node ?? null, sql, parameters) };
  }
  return usePolled(load, [sql, parameters], everySeconds);
}
