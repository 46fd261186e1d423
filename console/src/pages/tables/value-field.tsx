import type { TableColumn } from "../../lib/catalog";

export const isJson = ({ type }: TableColumn) => type === "json" || type === "jsonb";

/** Returns why the text cannot be a value of the column, where the browser can tell. */
export function problemWith(column: TableColumn, text: string): string | undefined {
  try {
    if (isJson(column)) JSON.parse(text);
  } catch (error) {
    return `This is not valid JSON: ${(error as Error).message}`;
  }
}

const choicesOf = ({ type, labels }: TableColumn): [value: string, text: string][] | undefined =>
  type === "boolean"
    ? [
        ["t", "true"],
        ["f", "false"],
      ]
    : labels?.map((label) => [label, label]);

export const hasChoices = (column: TableColumn) => choicesOf(column) !== undefined;

/** Returns the type of the browser's picker, and the part of the text that it can show. */
function pickerOf({ type }: TableColumn, text: string): { type: string; value: string } | undefined {
  const part = (pattern: RegExp) => text.match(pattern)?.[0].replace(" ", "T") ?? "";
  if (type === "date") return { type: "date", value: part(/^\d{4}-\d\d-\d\d$/) };
  if (/^timestamp.* zone$/.test(type))
    return { type: "datetime-local", value: part(/^\d{4}-\d\d-\d\d \d\d:\d\d(:\d\d)?(?!.*BC)/) };
  return /^time(\(\d\))? without time zone$/.test(type) ? { type: "time", value: part(/^[012]\d:\d\d(:\d\d)?/) } : undefined;
}

interface Props {
  column: TableColumn;
  label: string;
  value: string;
  /** It says what an empty field stands for. */
  placeholder?: string;
  /** The number of lines of a field for text. JSON always has several. */
  lines?: number;
  onChange(value: string): void;
}

/** The field for a value of the column's type. A date keeps its text beside the picker, which has no microseconds or infinity. */
export function ValueField({ column, label, value, placeholder, lines = 1, onChange }: Props) {
  const shared = {
    "aria-label": label,
    value,
    onInput: (event: { currentTarget: { value: string } }) => onChange(event.currentTarget.value),
  };
  const choices = choicesOf(column);
  if (choices)
    return (
      <select {...shared} class="grow" disabled={column.is_generated}>
        {(placeholder || !value) && <option value="">{placeholder}</option>}
        {choices.map(([stored, text]) => (
          <option key={stored} value={stored}>
            {text}
          </option>
        ))}
      </select>
    );
  const text = { ...shared, class: "grow mono", placeholder, readOnly: column.is_generated };
  const picker = pickerOf(column, value);
  if (isJson(column))
    return <textarea {...text} spellcheck={false} rows={Math.min(18, Math.max(lines + 2, value.split("\n").length + 1))} />;
  if (!picker && lines > 1) return <textarea {...text} rows={lines} />;
  return (
    <>
      <input {...text} autocomplete="off" />
      {picker && !column.is_generated && (
        <input
          type={picker.type as "date"}
          step={1}
          aria-label={`${label}, picker`}
          value={picker.value}
          onInput={({ currentTarget }) => currentTarget.value && onChange(currentTarget.value.replace("T", " "))}
        />
      )}
    </>
  );
}
