import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { age, count } from "../../lib/format";
import { editorSession } from "../../lib/login";
import { currentTab, isRunning, savedStatements, transaction } from "../../lib/notebook";
import { Choice, Form } from "../../parts/basics";
import { Buttons, Dialog } from "../../parts/dialog";
import { debugIn, editor, explainIn, runIn, showCurrentTab } from "./editor";
import { Results } from "./results";
import { maxRows, outcome, run } from "./runner";
import { Sidebar } from "./sidebar";
import { EditorTabs, Parameters } from "./tabs";

function OpenTransaction() {
  const { state, since } = transaction.value;
  const [now, setNow] = useState(Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return (
    <div class="note warn row">
      <span class="grow">
        {state === "open"
          ? `A transaction has been open for ${age(now - since)}. It holds its locks until it ends.`
          : "The transaction has failed. Roll it back to go on."}
      </span>
      {state === "open" && (
        <button type="button" onClick={() => run("commit")}>
          Commit
        </button>
      )}
      <button type="button" onClick={() => run("rollback")}>
        Roll back
      </button>
    </div>
  );
}

function Save({ onClose }: { onClose(): void }) {
  function save(name: string) {
    savedStatements.set([{ name, sql: currentTab().text }, ...savedStatements.get().filter((each) => each.name !== name)]);
    onClose();
  }
  return (
    <Dialog title="Save in this browser" onClose={onClose}>
      <Form onSubmit={(field) => save(field("name"))}>
        <label>
          Name <input name="name" required />
        </label>
        <Buttons onCancel={onClose}>
          <button type="submit" class="primary">
            Save
          </button>
        </Buttons>
      </Form>
    </Dialog>
  );
}

function Editor() {
  const parent = useRef<HTMLDivElement>(null);
  const { id, text } = currentTab();
  useLayoutEffect(() => {
    parent.current?.append(editor.dom);
    editor.focus();
  }, []);
  useLayoutEffect(showCurrentTab, [id, text]);
  return <div class="editor" ref={parent} />;
}

export default function Query() {
  const [isSaving, setSaving] = useState(false);
  const busy = isRunning.value;
  return (
    <div class="split">
      <Sidebar />
      <div class="stack">
        <div class="card">
          <EditorTabs />
          <Editor />
          <Parameters onRun={() => runIn(editor, "statement")} />
          <div class="row toolbar">
            <button
              type="button"
              class="primary"
              aria-disabled={busy}
              title="The selection, or all. With Shift: the statement at the cursor"
              onClick={() => runIn(editor, "all")}
            >
              Run <kbd>Ctrl Enter</kbd>
            </button>
            <button
              type="button"
              aria-disabled={busy}
              title="The plan, without running it (Alt+Enter)"
              onClick={() => explainIn(editor, false)}
            >
              Explain
            </button>
            <button
              type="button"
              aria-disabled={busy}
              title="Run, measure each step, and roll back (Shift+Alt+Enter)"
              onClick={() => explainIn(editor, true)}
            >
              Profile
            </button>
            <button
              type="button"
              aria-disabled={busy}
              title="Run one operator at a time, see its rows, and roll back"
              onClick={() => debugIn(editor)}
            >
              Debug
            </button>
            {busy && (
              <button type="button" class="danger loading" onClick={() => editorSession.cancel()}>
                Stop
              </button>
            )}
            <span class="grow" />
            <Choice
              label="Rows to fetch"
              value={String(maxRows.value)}
              onChange={(value) => {
                maxRows.value = Number(value);
              }}
              options={[1000, 10_000, 100_000, 500_000].map((n) => [String(n), `Up to ${count(n)} rows`])}
            />
            <button type="button" onClick={() => setSaving(true)}>
              Save…
            </button>
          </div>
        </div>
        {transaction.value.state !== "idle" && !busy && <OpenTransaction />}
        <Results key={outcome.value?.serial} />
      </div>
      {isSaving && <Save onClose={() => setSaving(false)} />}
    </div>
  );
}
