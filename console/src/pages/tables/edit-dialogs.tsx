import { useLayoutEffect, useRef } from "preact/hooks";
import type { Cell } from "../../lib/api";
import type { Table, TableColumn } from "../../lib/catalog";
import { plural } from "../../lib/format";
import { useAction } from "../../lib/hooks";
import { Form, Progress } from "../../parts/basics";
import { Buttons, Dialog } from "../../parts/dialog";
import { commit, discardEdits, statementsFor, type Values } from "./edits";

export function EditCell({
  column,
  value,
  onChange,
  onClose,
}: {
  column: TableColumn;
  value?: Cell;
  onChange(value: Cell): void;
  onClose(): void;
}) {
  const field = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => field.current?.select(), []);
  function set(next: Cell) {
    onChange(next);
    onClose();
  }
  // A text area has only \n for line ends; a value that had \r\n keeps them.
  const submit = () => set((field.current?.value ?? "").replaceAll("\n", value?.includes("\r\n") ? "\r\n" : "\n"));
  function onKeyDown(event: KeyboardEvent) {
    if (event.key !== "Enter" || event.shiftKey || event.isComposing || column.is_generated) return;
    event.preventDefault();
    submit();
  }
  return (
    <Dialog title={column.name} onClose={onClose}>
      <textarea
        ref={field}
        aria-label="Value"
        rows={5}
        readOnly={column.is_generated}
        defaultValue={value ?? ""}
        onKeyDown={onKeyDown}
      />
      <p class="muted">
        {column.type}.{" "}
        {column.is_generated ? "The database generates this column." : "Enter accepts the value. Shift+Enter starts a new line."}
      </p>
      <Buttons onCancel={onClose}>
        <button type="button" disabled={column.is_required || column.is_generated} onClick={() => set(null)}>
          Set to NULL
        </button>
        <button type="button" class="primary" disabled={column.is_generated} onClick={submit}>
          Set
        </button>
      </Buttons>
    </Dialog>
  );
}

export function NewRow({ columns, onAdd, onClose }: { columns: TableColumn[]; onAdd(values: Values): void; onClose(): void }) {
  const writable = columns.filter((column) => !column.is_generated);
  function add(field: (name: string) => string) {
    onAdd(new Map(writable.map(({ name }, i) => [name, field(`column${i}`)] as const).filter(([, text]) => text !== "")));
    onClose();
  }
  return (
    <Dialog title="New row" onClose={onClose}>
      <Form onSubmit={add}>
        {writable.map(({ name, type, initial, is_required }, i) => (
          <label key={name}>
            <span>
              {name} <span class="muted">{type}</span>
            </span>
            <input name={`column${i}`} placeholder={initial ?? (is_required ? "required" : "NULL")} />
          </label>
        ))}
        <Buttons onCancel={onClose}>
          <button type="submit" class="primary">
            Add
          </button>
        </Buttons>
      </Form>
    </Dialog>
  );
}

export function Review({ table, columns, onClose }: { table: Table; columns: TableColumn[]; onClose(): void }) {
  const action = useAction();
  const statements = statementsFor(table, columns);
  const save = () =>
    action.run(async (session) => {
      await commit(session, statements);
      discardEdits(table);
      onClose();
      return `${plural(statements.length, "change")} committed.`;
    });
  function cancel() {
    action.cancel();
    onClose();
  }
  return (
    <Dialog title="These statements run in one transaction" onClose={cancel}>
      <pre>{statements.join(";\n")};</pre>
      <Progress of={action} />
      <Buttons onCancel={cancel}>
        <button type="button" class="primary" disabled={action.isBusy} onClick={save}>
          Commit
        </button>
      </Buttons>
    </Dialog>
  );
}
