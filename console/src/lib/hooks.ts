import { signal } from "@preact/signals";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { hasEnded, type Parameter, type Session } from "./api";
import { loginEnded, monitor, newSession } from "./login";

/** Counts what this tab may have changed. All that is shown is read again when it grows. */
export const changes = signal(0);

export interface Loaded<Row> {
  rows?: Row[];
  error?: unknown;
}

export interface ReadOptions {
  parameters?: Parameter[];
  everySeconds?: number;
}

/** Calls `load` when `key` changes, after each change and, while the tab is visible, every so many seconds. */
export function usePolled<State extends { error?: unknown }>(
  load: () => Promise<State>,
  key: unknown[],
  everySeconds?: number,
): Partial<State> {
  const [loaded, setLoaded] = useState<Partial<State>>({});
  useEffect(() => {
    let isCurrent = true;
    let timer = 0;
    async function read() {
      const begun = performance.now();
      try {
        const state = await load();
        if (isCurrent) setLoaded(state);
      } catch (error) {
        if (hasEnded(error)) loginEnded();
        else if (isCurrent) setLoaded({ error } as Partial<State>);
      }
      schedule(performance.now() - begun);
    }
    // A view that takes long, such as that of a million sagas, is read less often.
    function schedule(tookMs = 0) {
      if (isCurrent && everySeconds)
        timer = window.setTimeout(() => (document.hidden ? schedule() : read()), Math.max(everySeconds * 1000, 2 * tookMs));
    }
    void read();
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [JSON.stringify(key), everySeconds, changes.value]);
  return loaded;
}

/** Returns rows of the system views of the node that serves the console. */
export function useRows<Row>(sql: string, { parameters, everySeconds }: ReadOptions = {}): Loaded<Row> {
  return usePolled<Loaded<Row>>(
    async () => ({ rows: await monitor.rows<Row>(sql, parameters) }),
    [sql, parameters],
    everySeconds,
  );
}

/** A session that ends with the component. */
export function useSession(purpose: string): Session {
  const session = useMemo(() => newSession(purpose), [purpose]);
  useEffect(() => {
    const close = () => void session.close();
    addEventListener("pagehide", close);
    return () => {
      removeEventListener("pagehide", close);
      close();
    };
  }, [session]);
  return session;
}

/** What the last action did, for the status line. */
export const announcement = signal("");

export interface Action {
  isBusy: boolean;
  error?: unknown;
  /** Runs `work` in a session of its own, and announces the text it returns. It goes on when the user turns to another page. */
  run(work: (session: Session) => Promise<string>): Promise<void>;
  cancel(): void;
}

export function useAction(): Action {
  const [state, setState] = useState<{ session?: Session; error?: unknown }>({});
  const isShown = useRef(true);
  useEffect(
    () => () => {
      isShown.current = false;
    },
    [],
  );
  async function run(work: (session: Session) => Promise<string>) {
    const session = newSession("action");
    const close = () => session.close();
    addEventListener("pagehide", close);
    setState({ session });
    try {
      announcement.value = await work(session);
      setState({});
    } catch (error) {
      setState({ error });
      if (!isShown.current) announcement.value = String(error);
    }
    removeEventListener("pagehide", close);
    await close();
    changes.value++;
  }
  return { isBusy: !!state.session, error: state.error, run, cancel: () => void state.session?.cancel() };
}

/** A reference for an element, and that element's size. */
export function useSize() {
  const ref = useRef<HTMLDivElement>(null);
  const [size, setSize] = useState({ width: 0, height: 0 });
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry && setSize(entry.contentRect));
    if (ref.current) observer.observe(ref.current);
    return () => observer.disconnect();
  }, []);
  return { ref, width: size.width, height: size.height };
}
