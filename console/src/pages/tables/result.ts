import { useEffect, useState } from "preact/hooks";
import { hasEnded, type Parameter, type Result } from "../../lib/api";
import { changes, useSession } from "../../lib/hooks";

/** Reads rows of a table in a session of its own. The query is sent as a prepared statement, so a filter cannot hold a second statement. */
export function useResult(sql: string, parameters: Parameter[] = []): { result?: Result; error?: unknown } {
  const session = useSession("tables");
  const [state, setState] = useState<{ key?: string; result?: Result; error?: unknown }>({});
  const key = JSON.stringify([sql, parameters]);
  useEffect(() => {
    let isCurrent = true;
    const read = async () => (isCurrent ? session.result(sql, parameters) : undefined);
    session
      .cancel()
      .then(read)
      .catch((error) => (hasEnded(error) ? read() : Promise.reject(error)))
      .then(
        (result) => isCurrent && setState({ key, result }),
        (error) => isCurrent && setState({ key, error }),
      );
    return () => {
      isCurrent = false;
    };
  }, [session, key, changes.value]);
  return state.key === key ? state : {};
}
