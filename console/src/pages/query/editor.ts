import {
  acceptCompletion,
  autocompletion,
  type CompletionContext,
  type CompletionResult,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
  insertBracket,
  moveCompletionSelection,
  startCompletion,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { PostgreSQL } from "@codemirror/lang-sql";
import { bracketMatching, syntaxHighlighting, syntaxTree } from "@codemirror/language";
import { EditorState, StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, highlightSpecialChars, keymap, lineNumbers, placeholder } from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import { editorSession } from "../../lib/login";
import { changeTab, currentTab, editorTabs, isRunning } from "../../lib/notebook";
import { statementsOf } from "../../lib/sql";
import { explain, noteFailure, run } from "./runner";
import { debug } from "./stepper";

/** The server counts characters, the editor UTF-16 units. */
async function complete(context: CompletionContext): Promise<CompletionResult | null> {
  if (isRunning.value || !(context.explicit || context.matchBefore(/[\p{L}_."]\d*$|\b(from|join) $/iu))) return null;
  const sql = context.state.doc.toString();
  const before = [...sql.slice(0, context.pos)];
  const answer = await editorSession.send("complete", { sql, cursor: before.length }).catch(noteFailure);
  if (!answer) return null;
  const { from, words }: { from: number; words: { text: string; kind: string; detail: string }[] } = JSON.parse(answer);
  const start = before.slice(0, from).join("").length;
  const closesQuote = sql[start] === '"' && sql[context.pos] === '"';
  return {
    from: start,
    to: context.pos + Number(closesQuote),
    filter: false,
    options: words.map(({ text, kind, detail }) => ({ label: text, detail: kind === "column" ? detail : kind })),
  };
}

const markError = StateEffect.define<{ from: number; to: number } | null>();
const errorMark = StateField.define({
  create: () => Decoration.none,
  update(marks, change) {
    for (const effect of change.effects) {
      if (effect.is(markError))
        return Decoration.set(
          effect.value ? Decoration.mark({ class: "mistake" }).range(effect.value.from, effect.value.to) : [],
        );
    }
    return change.docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

type Scope = "all" | "statement";

/** The selection, where there is one. */
function rangeOf({ state }: EditorView, scope: Scope): { from: number; to: number } {
  const selection = state.selection.main;
  if (!selection.empty) return selection;
  const statements = scope === "all" ? [] : statementsOf(state.doc.toString());
  return statements.findLast(({ from }) => from <= selection.head) ?? statements[0] ?? { from: 0, to: state.doc.length };
}

export async function runIn(view: EditorView, scope: Scope) {
  const { from, to } = rangeOf(view, scope);
  const { doc } = view.state;
  closeCompletion(view);
  view.dispatch({ effects: markError.of(null) });
  const offset = await run(doc.sliceString(from, to));
  if (offset === undefined || view.state.doc !== doc) return;
  const place = Math.min(from + offset, to - 1);
  const token = syntaxTree(view.state).resolveInner(place, 1);
  view.dispatch({
    effects: [
      markError.of({ from: place, to: token.firstChild ? place + 1 : Math.max(token.to, place + 1) }),
      EditorView.scrollIntoView(place),
    ],
  });
}

export function explainIn(view: EditorView, analyzes: boolean) {
  const { from, to } = rangeOf(view, "statement");
  closeCompletion(view);
  return explain(view.state.sliceDoc(from, to), analyzes);
}

export function debugIn(view: EditorView) {
  const { from, to } = rangeOf(view, "statement");
  closeCompletion(view);
  return debug(view.state.sliceDoc(from, to));
}

/** Left to itself, Chromium keeps the colour of a selection that is typed over as an inline style, which the page's policy forbids. */
function typeOverSelection({ inputType, data }: InputEvent, view: EditorView): boolean {
  if (inputType !== "insertText" || !data || view.state.selection.main.empty) return false;
  view.dispatch(
    insertBracket(view.state, data) ??
      view.state.update(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true }),
  );
  return true;
}

const binding = (key: string, act: (view: EditorView) => Promise<void>) => ({
  key,
  run(view: EditorView) {
    void act(view);
    return true;
  },
});

/** Tab takes a completion; without one it leaves the editor, as it does any field. */
const extensions = [
  EditorView.cspNonce.of(document.querySelector<HTMLElement>("link[nonce]")?.nonce ?? ""),
  EditorView.contentAttributes.of({ "aria-label": "SQL", tabindex: "0" }),
  EditorView.updateListener.of((update) => update.docChanged && changeTab({ text: update.state.doc.toString() })),
  EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
  EditorView.lineWrapping,
  keymap.of([
    binding("Mod-Enter", (view) => runIn(view, "all")),
    binding("Shift-Mod-Enter", (view) => runIn(view, "statement")),
    binding("Alt-Enter", (view) => explainIn(view, false)),
    binding("Shift-Alt-Enter", (view) => explainIn(view, true)),
    { key: "Tab", run: acceptCompletion },
    { key: "ArrowDown", run: moveCompletionSelection(true) },
    { key: "ArrowUp", run: moveCompletionSelection(false) },
    { key: "Escape", run: closeCompletion },
    { key: "Ctrl-Space", run: startCompletion },
    ...closeBracketsKeymap,
    ...defaultKeymap,
    ...historyKeymap,
  ]),
  // Enter stays a new line: an alias at the end of a line must not become the keyword that begins like it.
  autocompletion({ override: [complete], icons: false, defaultKeymap: false, interactionDelay: 0 }),
  PostgreSQL.language,
  syntaxHighlighting(classHighlighter),
  placeholder("select …    Tab takes a suggestion, Ctrl+Enter runs"),
  lineNumbers(),
  history(),
  bracketMatching(),
  closeBrackets(),
  highlightSpecialChars(),
  errorMark,
];

let shownTab = currentTab().id;
/** These keep the selection and the undo history of the other tabs. */
const hiddenStates = new Map<number, EditorState>();

export const editor = new EditorView({ doc: currentTab().text, extensions });

/** Makes the editor show the text of the current tab. */
export function showCurrentTab() {
  const { id, text } = currentTab();
  if (id !== shownTab) {
    if (editorTabs.get().all.some((tab) => tab.id === shownTab)) hiddenStates.set(shownTab, editor.state);
    const hidden = hiddenStates.get(id);
    hiddenStates.delete(id);
    shownTab = id;
    editor.setState(hidden ?? EditorState.create({ doc: text, extensions }));
  } else if (text === editor.state.doc.toString()) return;
  if (text !== editor.state.doc.toString())
    editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: text }, selection: { anchor: 0 } });
  editor.focus();
}
