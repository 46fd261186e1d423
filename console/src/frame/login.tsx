import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { logIn } from "../lib/login";
import { Form, Problem } from "../parts/basics";
import { Icon } from "../parts/icon";

export function LoginPage() {
  const [state, setState] = useState<{ isBusy?: boolean; error?: unknown }>({});
  const password = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => password.current?.focus(), []);
  async function submit(field: (name: string) => string) {
    setState({ isBusy: true });
    try {
      await logIn(field("user"), field("password"), field("database"));
      for (const name of ["user", "database"]) localStorage.setItem(name, field(name));
    } catch (error) {
      setState({ error });
      password.current?.select();
    }
  }
  return (
    <main class="login">
      <Form class="card stack" onSubmit={submit}>
        <h1 class="brand">
          <Icon name="ghost" /> PhantomDB
        </h1>
        {sessionStorage.getItem("ended") && <p class="note">Your session has ended. Uncommitted changes were rolled back.</p>}
        <label>
          User <input name="user" required autocomplete="username" defaultValue={localStorage.getItem("user") ?? "postgres"} />
        </label>
        <label>
          Password <input name="password" type="password" autocomplete="current-password" ref={password} />
        </label>
        <label>
          Database <input name="database" required defaultValue={localStorage.getItem("database") ?? "postgres"} />
        </label>
        <Problem error={state.error} />
        <button type="submit" class="primary" disabled={state.isBusy}>
          Log in
        </button>
        <p class="muted">On the server's own machine, leave the password empty until a role has one.</p>
      </Form>
    </main>
  );
}
