import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { withoutReordering } from "../lib/format";
import type { Action } from "../lib/hooks";
import type { Parent } from "./basics";

/** Modal while it is rendered. The focus then goes back to where it was. */
export function Dialog({ title, onClose, children }: Parent & { title: string; onClose(): void }) {
  const ref = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    <dialog ref={ref} aria-label={title} onCancel={(event) => event.target === ref.current && onClose()}>
      <div class="stack">
        <h2>{title}</h2>
        {children}
      </div>
    </dialog>
  );
}

export function Buttons({ onCancel, children }: Parent & { onCancel(): void }) {
  return (
    <div class="row end">
      <button type="button" onClick={onCancel}>
        Cancel
      </button>
      {children}
    </div>
  );
}

interface Question {
  title: string;
  text: string;
  detail?: ComponentChildren;
  sql?: string;
  verb: string;
}
const open = signal<Question & { resolve(agrees: boolean): void }>();

export const confirm = (question: Question) =>
  new Promise<boolean>((resolve) => {
    open.value = { ...question, resolve };
  });

/** Shows a statement, and runs it if the user agrees. */
export async function confirmAndRun(action: Action, question: Question & { sql: string }, done: string) {
  if (await confirm(question)) await action.run((session) => session.result(question.sql).then(() => done));
}

/** Where `confirm` asks. */
export function Confirmation() {
  const question = open.value;
  if (!question) return null;
  const answer = (agrees: boolean) => () => {
    open.value = undefined;
    question.resolve(agrees);
  };
  return (
    <Dialog title={question.title} onClose={answer(false)}>
      <p>{question.text}</p>
      {question.detail}
      {question.sql && <pre>{withoutReordering(question.sql)}</pre>}
      <Buttons onCancel={answer(false)}>
        <button type="button" class="danger" onClick={answer(true)}>
          {question.verb}
        </button>
      </Buttons>
    </Dialog>
  );
}
