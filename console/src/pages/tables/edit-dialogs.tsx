import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Cell } from "../../lib/api";
import type { Table, TableColumn } from "../../lib/catalog";
import { plural } from "../../lib/format";
import { useAction } from "../../lib/hooks";
import { indentJson } from "../../lib/values";
import { Form, Progress } from "../../parts/basics";
import { Buttons, Dialog } from "../../parts/dialog";
import { commit, discardEdits, statementsFor, type Values } from "./edits";
import { Picker, type Reference } from "./references";
import { hasChoices, isJson, problemWith, ValueField } from "./value-field";

const referenceOf = (references: Reference[], { name }: TableColumn) => references.find(({ from }) => from.includes(name));

interface CellProps {
  column: TableColumn;
  references: Reference[];
  value?: Cell;
  /** Picking a row sets all columns of its foreign key. */
  onChange(values: Values): void;
  onClose(): void;
}

export function EditCell({ column, references, value, onChange, onClose }: CellProps) {
  // A text area has only \n for line ends; a value that had \r\n keeps them.
  const first = value && isJson(column) ? indentJson(value) : (value ?? "").replaceAll("\r\n", "\n");
  const [text, setText] = useState(first);
  const [isPicking, setPicking] = useState(false);
  const fields = useRef<HTMLFieldSetElement>(null);
  useLayoutEffect(() => {
    if (!isJson(column)) fields.current?.querySelector<HTMLInputElement>("textarea, input")?.select();
  }, []);
  const reference = referenceOf(references, column);
  const problem = text ? problemWith(column, text) : undefined;
  const canSet = !column.is_generated && !problem && (text !== "" || !(hasChoices(column) || isJson(column)));
  function set(values: Values) {
    onChange(values);
    onClose();
  }
  const setOwn = (next: Cell) => set(new Map([[column.name, next]]));
  const submit = () =>
    value != null && text === first ? onClose() : setOwn(text.replaceAll("\n", value?.includes("\r\n") ? "\r\n" : "\n"));
  function onKeyDown(event: KeyboardEvent) {
    const accepts = isJson(column) ? event.ctrlKey || event.metaKey : !event.shiftKey;
    if (event.key !== "Enter" || !accepts || event.isComposing || !canSet) return;
    event.preventDefault();
    submit();
  }
  const keys = `${isJson(column) ? "Ctrl+Enter" : "Enter"} accepts the value.${column.category === "S" ? " Shift+Enter starts a new line." : ""}`;
  return (
    <Dialog title={column.name} onClose={onClose}>
      <fieldset class="row" ref={fields} onKeyDown={onKeyDown}>
        <ValueField column={column} label="Value" value={text} lines={column.category === "N" ? 1 : 5} onChange={setText} />
      </fieldset>
      {problem && (
        <p class="note warn" role="status">
          {problem}
        </p>
      )}
      <p class="muted">
        {column.type}. {column.is_generated ? "The database generates this column." : keys}
      </p>
      {reference && !column.is_generated && (
        <p>
          <button type="button" onClick={() => setPicking(true)}>
            Pick from {reference.table.label}…
          </button>
        </p>
      )}
      <Buttons onCancel={onClose}>
        <button type="button" disabled={column.is_required || column.is_generated} onClick={() => setOwn(null)}>
          Set to NULL
        </button>
        <button type="button" class="primary" disabled={!canSet} onClick={submit}>
          Set
        </button>
      </Buttons>
      {reference && isPicking && <Picker reference={reference} onPick={set} onClose={() => setPicking(false)} />}
    </Dialog>
  );
}

interface NewRowProps {
  columns: TableColumn[];
  references: Reference[];
  onAdd(values: Values): void;
  onClose(): void;
}

/** A field that is left empty gets the column's default. */
export function NewRow({ columns, references, onAdd, onClose }: NewRowProps) {
  const [values, setValues] = useState<Values>(new Map());
  const [picking, setPicking] = useState<Reference>();
  const writable = columns.filter((column) => !column.is_generated);
  const problemOf = (column: TableColumn) => {
    const text = values.get(column.name);
    return text ? problemWith(column, text) : undefined;
  };
  function change(more: Values) {
    setValues(new Map([...values, ...more]));
    setPicking(undefined);
  }
  function add() {
    onAdd(new Map([...values].filter(([, text]) => text !== "")));
    onClose();
  }
  return (
    <Dialog title="New row" onClose={onClose}>
      <Form onSubmit={add}>
        {writable.map((column) => {
          const { name, type, initial, is_required } = column;
          const reference = referenceOf(references, column);
          return (
            <div key={name} class="labeled">
              <span aria-hidden="true">
                {name} <span class="muted">{type}</span>
              </span>
              <div class="row">
                <ValueField
                  column={column}
                  label={`${name} ${type}`}
                  value={values.get(name) ?? ""}
                  placeholder={initial ? `default: ${initial}` : is_required ? "required" : "NULL"}
                  onChange={(text) => change(new Map([[name, text]]))}
                />
                {reference && (
                  <button type="button" onClick={() => setPicking(reference)}>
                    Pick from {reference.table.label}…
                  </button>
                )}
              </div>
              {problemOf(column) && (
                <p class="note warn" role="status">
                  {problemOf(column)}
                </p>
              )}
            </div>
          );
        })}
        <Buttons onCancel={onClose}>
          <button type="submit" class="primary" disabled={writable.some(problemOf)}>
            Add
          </button>
        </Buttons>
      </Form>
      {picking && <Picker reference={picking} onPick={change} onClose={() => setPicking(undefined)} />}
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
