// The editor's tabs, and the fields for the values of $1, $2 and so on.
import type { Cell } from "../../lib/api";
import { addTab, changeTab, closeTab, currentTab, type EditorTab, editorTabs, isRunning, selectTab } from "../../lib/notebook";
import { firstTableOf, parameterCount } from "../../lib/sql";
import { Check } from "../../parts/basics";
import { mostParameters } from "./runner";

const titleOf = ({ id, text }: EditorTab) => `${id}: ${firstTableOf(text.slice(0, 5000)) ?? (text.trim() ? "query" : "empty")}`;

export function EditorTabs() {
  const { current, all } = editorTabs.get();
  const isBusy = isRunning.value;
  return (
    <div class="editor-tabs" role="toolbar" aria-label="Editor tabs">
      {all.map((tab) => (
        <span key={tab.id} class={tab.id === current ? "current" : ""}>
          <button
            type="button"
            class="plain"
            aria-pressed={tab.id === current}
            aria-disabled={isBusy && tab.id !== current}
            onClick={() => selectTab(tab.id)}
          >
            {titleOf(tab)}
          </button>
          {tab.id === current && all.length > 1 && (
            <button
              type="button"
              class="plain"
              aria-label="Close tab"
              title="Close the tab. Its text goes to the history."
              disabled={isBusy}
              onClick={closeTab}
            >
              ×
            </button>
          )}
        </span>
      ))}
      <button type="button" class="plain" aria-label="New tab" title="New tab" disabled={isBusy} onClick={() => addTab()}>
        +
      </button>
    </div>
  );
}

export function Parameters({ onRun }: { onRun(): void }) {
  const { text, values = [] } = currentTab();
  const length = /\$\d/.test(text) ? Math.min(parameterCount(text), mostParameters) : 0;
  if (length === 0) return null;
  const shown = Array.from({ length }, (_, i) => (values[i] === undefined ? "" : values[i]));
  const set = (place: number, value: Cell) => changeTab({ values: shown.with(place, value) });
  return (
    <div class="row toolbar parameters">
      {shown.map((value, i) => (
        <fieldset key={i} class="row" aria-label={`Parameter ${i + 1}`}>
          <label class="row">
            <code>${i + 1}</code>
            <input
              class="mono"
              autocomplete="off"
              disabled={value === null}
              value={value ?? ""}
              onInput={(event) => set(i, event.currentTarget.value)}
              onKeyDown={(event) => event.key === "Enter" && !event.isComposing && onRun()}
            />
          </label>
          <Check label="NULL" value={value === null} onChange={(isNull) => set(i, isNull ? null : "")} />
        </fieldset>
      ))}
    </div>
  );
}
