import { type Cell, type Column, isNumeric } from "./api";
import { announcement } from "./hooks";

function delimited(rows: Cell[][], separator: string, needsQuotes: RegExp): string {
  const field = (cell: Cell) => (cell !== null && needsQuotes.test(cell) ? `"${cell.replaceAll('"', '""')}"` : (cell ?? ""));
  return rows.map((row) => `${row.map(field).join(separator)}\n`).join("");
}

/** As COPY writes CSV: NULL is nothing, and an empty text is in quotes. */
export function toCsv(columns: Column[], rows: Cell[][]): string {
  return delimited([columns.map(({ name }) => name), ...rows], ",", /^$|^\\\.$|[",\t\r\n]/);
}

/** A spreadsheet evaluates text that starts like this. Some skip white space first, and some accept the full-width signs. */
const formula = /^[ \t\r\n]*[=+\-@＝＋－＠]/;

/** Like `toCsv`, but an apostrophe precedes each name or text that a spreadsheet would evaluate. Numbers stay as they are. */
export function toSpreadsheet(columns: Column[], rows: Cell[][], separator = ","): string {
  const guard = (text: string) => (formula.test(text) ? `'${text}` : text);
  const numeric = columns.map(({ type }) => isNumeric(type));
  const names = columns.map(({ name }) => guard(name));
  const guarded = rows.map((row) => row.map((cell, i) => (cell === null || numeric[i] ? cell : guard(cell))));
  // Spreadsheets may also split at semicolons.
  return delimited([names, ...guarded], separator, /^$|[",;\t\r\n]/);
}

/** Excel reads a file as UTF-8 only if it starts with this. */
export const byteOrderMark = "\ufeff";

function jsonValue(cell: Cell, type: string): string {
  if (cell === null) return "null";
  if (type === "boolean") return String(cell === "t");
  return /^jsonb?$/.test(type) || (isNumeric(type) && /\d$/.test(cell)) ? cell : JSON.stringify(cell);
}

/** Numbers keep all their digits. A name that is taken gets a number, as readers would drop one of the two. */
export function toJson(columns: Column[], rows: Cell[][]): string {
  const taken = new Set<string>();
  const keys = columns.map(({ name }) => {
    let key = name;
    for (let n = 2; taken.has(key); n++) key = `${name}_${n}`;
    taken.add(key);
    return JSON.stringify(key);
  });
  const objects = rows.map(
    (row) => `  {${columns.map(({ type }, i) => `${keys[i]}: ${jsonValue(row[i] ?? null, type)}`).join(", ")}}`,
  );
  return `[\n${objects.join(",\n")}\n]\n`;
}

export function download(name: string, content: string) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

export async function copy(text: string) {
  try {
    await navigator.clipboard.writeText(text);
    announcement.value = "Copied.";
  } catch {
    announcement.value = "The browser does not allow copying here.";
  }
}
