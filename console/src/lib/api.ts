// The routes below /api/, as docs/reference/http.md describes them.
import { isNumeric, isTemporal, parseArray } from "./values";

export type Cell = string | null;
export type Parameter = string | number | boolean | null;
export type Transaction = "idle" | "open" | "failed";
export interface Column {
  name: string;
  type: string;
}
export interface Notice {
  level: string;
  message: string;
  detail?: string;
  hint?: string;
}
export interface Result {
  columns?: Column[];
  rows: Cell[][];
  tag: string;
  microseconds: number;
  truncated: boolean;
}
export interface Outcome {
  results: Result[];
  notices: Notice[];
  error?: ServerError;
  transaction: Transaction;
}
export interface Login {
  token: string;
  user: string;
  database: string;
  superuser: boolean;
}
interface ErrorFields {
  message: string;
  sqlstate?: string;
  detail?: string;
  hint?: string;
  context?: string;
  position?: number;
}

export class ServerError extends Error {
  /** `status` is that of HTTP: 200 for a statement that failed, 0 where nothing came. */
  constructor(
    readonly fields: ErrorFields,
    readonly status = 200,
  ) {
    super(fields.message);
  }
}

export const hasEnded = (error: unknown) => error instanceof ServerError && error.status === 401;

const notResponding = () => new ServerError({ message: "The server is not responding." }, 0);

/** Returns the body of the response. With `onText`, a successful response is passed there piece by piece instead. */
export async function post(
  route: string,
  token: string | undefined,
  body: object,
  onText?: (piece: string) => void,
): Promise<string> {
  const isFile = body instanceof Blob;
  const fail = () => Promise.reject(notResponding());
  const response = await fetch(`api/${route}`, {
    method: "POST",
    headers: {
      "Content-Type": isFile ? "application/octet-stream" : "application/json",
      ...(token && { Authorization: `Bearer ${token}` }),
    },
    body: isFile ? body : JSON.stringify(body),
    keepalive: route === "logout",
  }).catch(fail);
  if (response.ok && onText && response.body) {
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let next = await reader.read().catch(fail); !next.done; next = await reader.read().catch(fail)) onText(next.value);
    return "";
  }
  const text = await response.text().catch(fail);
  if (response.ok) return text;
  const isOurs = response.headers.get("Content-Type") === "application/json";
  throw new ServerError(
    isOurs ? JSON.parse(text).error : { message: `HTTP ${response.status} ${response.statusText}` },
    response.status,
  );
}

function readOutcome(text: string): Outcome {
  const outcome: Outcome = { results: [], notices: [], transaction: "idle" };
  let current: Pick<Result, "columns" | "rows"> = { rows: [] };
  for (const source of text.trimEnd().split("\n")) {
    const line = JSON.parse(source);
    if (line.columns) current.columns = line.columns;
    else if (line.rows) current.rows.push(...line.rows);
    else if (line.notice) outcome.notices.push(line.notice);
    else if (line.notification)
      outcome.notices.push({ level: `notify ${line.notification.channel}`, message: line.notification.payload });
    else if (line.error) outcome.error = new ServerError(line.error);
    else if (line.transaction) outcome.transaction = line.transaction;
    else if (line.done) {
      outcome.results.push({ ...current, ...line.done });
      current = { rows: [] };
    }
  }
  return outcome;
}

/** Milliseconds since 1970; what has no zone is in the browser's. NaN for infinity, and for styles other than ISO. */
export function parseTime(text: string): number {
  if (!/^\d{4}-/.test(text)) return Number.NaN;
  return Date.parse(text.includes(" ") ? text.replace(" ", "T").replace(/([+-]\d\d)$/, "$1:00") : `${text}T00:00`);
}

function typedValue(cell: Cell, type: string): unknown {
  if (cell === null) return null;
  if (type.endsWith("[]")) return parseArray(cell).map((item) => typedValue(item as Cell, type.slice(0, -2)));
  if (isNumeric(type)) return Number(cell);
  if (isTemporal(type)) return parseTime(cell);
  if (type === "boolean") return cell === "t";
  return type === "json" || type === "jsonb" ? JSON.parse(cell) : cell;
}

function objectsOf<Row>({ columns = [], rows }: Result): Row[] {
  return rows.map(
    (row) => Object.fromEntries(columns.map(({ name, type }, i) => [name, typedValue(row[i] ?? null, type)])) as Row,
  );
}

/** The node is null on a single server. */
export interface NodeAnswer<Row> {
  node: number | null;
  rows: Row[];
  error?: ServerError;
}

/** A session on the server. It is opened when first used, and again after it has ended. Requests wait for each other. */
export class Session {
  private token?: string;
  private queue: Promise<unknown> = Promise.resolve();

  constructor(private readonly open: () => Promise<string>) {}

  send(route: string, body: object, onText?: (piece: string) => void): Promise<string> {
    const answer = this.queue.then(async () => {
      this.token ??= await this.open();
      try {
        return await post(route, this.token, body, onText);
      } catch (error) {
        if (hasEnded(error)) this.token = undefined;
        throw error;
      }
    });
    this.queue = answer.catch(() => {});
    return answer;
  }

  /** An error of a statement is part of the outcome. */
  async run(sql: string, options: { parameters?: Parameter[]; max_rows?: number } = {}): Promise<Outcome> {
    return readOutcome(await this.send("query", { sql, ...options }));
  }

  /** The last result. An error of a statement is thrown. */
  async result(sql: string, parameters?: Parameter[]): Promise<Result> {
    const { results, error } = await this.run(sql, { parameters });
    const last = results.at(-1);
    if (error || !last) throw error;
    return last;
  }

  /** Rows as objects, with numbers, booleans and JSON as such, and times in milliseconds. */
  async rows<Row>(sql: string, parameters?: Parameter[]): Promise<Row[]> {
    return objectsOf(await this.result(sql, parameters));
  }

  /** Runs a query on each node of the cluster, or on one. */
  async onNodes<Row>(sql: string, parameters?: Parameter[], only?: number): Promise<NodeAnswer<Row>[]> {
    const text = await this.send("nodes", { sql, parameters, node: only });
    return text.split(/\n(?=\{"node":)/).map((lines) => {
      const { results, error } = readOutcome(lines);
      return { node: JSON.parse(lines.slice(0, lines.indexOf("\n"))).node, rows: results.flatMap(objectsOf<Row>), error };
    });
  }

  /** Like `rows`, but on the given node. Null stands for a single server. */
  async rowsOn<Row>(node: number | null, sql: string, parameters?: Parameter[]): Promise<Row[]> {
    if (node === null) return this.rows(sql, parameters);
    const [answer] = await this.onNodes<Row>(sql, parameters, node);
    if (!answer || answer.error) throw answer?.error;
    return answer.rows;
  }

  /** Passes the rows of one statement to `onRows` as they arrive. An error of the statement is thrown. */
  async stream(sql: string, parameters: Parameter[], onRows: (columns: Column[], rows: Cell[][]) => void) {
    let unfinished = "";
    let columns: Column[] = [];
    let failure: ServerError | undefined = notResponding();
    await this.send("query", { sql, parameters }, (piece) => {
      const lines = piece.split("\n");
      lines[0] = unfinished + lines[0];
      unfinished = lines.pop() ?? "";
      for (const line of lines.map((source) => JSON.parse(source))) {
        columns = line.columns ?? columns;
        if (line.columns || line.rows) onRows(columns, line.rows ?? []);
        if (line.done) failure = undefined;
        if (line.error) failure = new ServerError(line.error);
      }
    });
    if (failure) throw failure;
  }

  /**
   * Runs the statements in one transaction. Each is prepared, so none can contain a second one. A GRANT or REVOKE that the
   * role may not make only warns, which counts as an error here. After an error, closing the session rolls back.
   */
  async transact(statements: string[]) {
    await this.result("begin");
    for (const statement of statements) {
      const { error, notices } = await this.run(statement, { parameters: [] });
      const refusal = /^(grant|revoke) /.test(statement) && notices.find(({ level }) => level === "warning");
      if (error || refusal) throw error ?? new ServerError(refusal as Notice);
    }
    await this.result("commit");
  }

  async cancel() {
    if (this.token) await post("cancel", this.token, {}).catch(() => {});
  }

  /** Stops what runs, and rolls back. */
  async close() {
    const token = this.token;
    this.token = undefined;
    if (token) await post("logout", token, {}).catch(() => {});
  }
}
