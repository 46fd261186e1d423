import type { Cell, Column } from "./api";
import { announcement } from "./hooks";
import { type ArrayItem, isNumeric, parseArray } from "./values";

function delimited(rows: Cell[][], separator: string, needsQuotes: RegExp): string {
  const field = (cell: Cell) => (cell !== null && needsQuotes.test(cell) ? `"${cell.replaceAll('"', '""')}"` : (cell ?? ""));
  return rows.map((row) => `${row.map(field).join(separator)}\n`).join("");
}

/** As COPY writes CSV: NULL is nothing, and an empty text is in quotes. */
const exactLines = (rows: Cell[][]) => delimited(rows, ",", /^$|^\\\.$|[",\t\r\n]/);

/** A spreadsheet evaluates text that starts like this. Some skip white space first, and some accept the full-width signs. */
const formula = /^[ \t\r\n]*[=+\-@＝＋－＠]/;

/**
 * Where the list separator is a semicolon, Excel does not see the quotes after a comma. A semicolon or a line break inside a
 * text then starts a cell. This matches such a place before `=`, or before a sign that leads to a function or a link.
 */
const innerFormula = /[;\r\n](?=[ \t"]*(?:[=＝]|[+\-@＋－＠][^;\r\n]*(?:[\p{L}\d]\(|\|)))/gu;

/** An apostrophe precedes each text that a spreadsheet would evaluate. Numbers stay as they are. */
function spreadsheetLines(rows: Cell[][], isNumber: boolean[], separator: string): string {
  const guard = (text: string) =>
    (formula.test(text) ? "'" : "") + (separator === "," ? text.replace(innerFormula, "$&'") : text);
  const guarded = rows.map((row) => row.map((cell, i) => (cell === null || isNumber[i] ? cell : guard(cell))));
  // Spreadsheets may also split at semicolons.
  return delimited(guarded, separator, /^$|[",;\t\r\n]/);
}

function jsonValue(item: ArrayItem, type: string): string {
  if (item === null) return "null";
  if (Array.isArray(item)) return `[${item.map((each) => jsonValue(each, type)).join(", ")}]`;
  if (type.endsWith("[]")) return jsonValue(parseArray(item, type === "box[]" ? ";" : ","), type.slice(0, -2));
  if (type === "boolean") return String(item === "t");
  return /^jsonb?$/.test(type) || (isNumeric(type) && /\d$/.test(item)) ? item : JSON.stringify(item);
}

/** A writer turns the rows of one result into text, in as many batches as the caller likes. */
interface Writer {
  head: string;
  batch(rows: Cell[][]): string;
  tail: string;
}

const namesOf = (columns: Column[]) => [columns.map(({ name }) => name)];

function spreadsheetWriter(columns: Column[], separator: string, mark = ""): Writer {
  const isNumber = columns.map(({ type }) => isNumeric(type));
  const head = mark + spreadsheetLines(namesOf(columns), [], separator);
  return { head, batch: (rows) => spreadsheetLines(rows, isNumber, separator), tail: "" };
}

/** Numbers keep all their digits. A name that is taken gets a number, as readers would drop one of the two. */
function jsonWriter(columns: Column[]): Writer {
  const taken = new Set<string>();
  const keys = columns.map(({ name }) => {
    let key = name;
    for (let n = 2; taken.has(key); n++) key = `${name}_${n}`;
    taken.add(key);
    return JSON.stringify(key);
  });
  let written = 0;
  const object = (row: Cell[]) => columns.map(({ type }, i) => `${keys[i]}: ${jsonValue(row[i] ?? null, type)}`).join(", ");
  return { head: "[", batch: (rows) => rows.map((row) => `${written++ ? "," : ""}\n  {${object(row)}}`).join(""), tail: "\n]\n" };
}

export interface Format {
  name: string;
  purpose: string;
  extension: string;
  writer(columns: Column[]): Writer;
}

export const formats: Format[] = [
  {
    name: "CSV",
    purpose: "For spreadsheets: text that looks like a formula gets an apostrophe",
    extension: "csv",
    // Excel reads a file as UTF-8 only if it starts with a byte order mark.
    writer: (columns) => spreadsheetWriter(columns, ",", "\ufeff"),
  },
  {
    name: "Exact CSV",
    purpose: "For programs: every value as it is stored",
    extension: "csv",
    writer: (columns) => ({ head: exactLines(namesOf(columns)), batch: exactLines, tail: "" }),
  },
  { name: "JSON", purpose: "An array with an object for each row", extension: "json", writer: jsonWriter },
];

const textOf = ({ head, batch, tail }: Writer, rows: Cell[][]) => head + batch(rows) + tail;

/** Returns text for pasting into a spreadsheet. */
export const toClipboardText = (columns: Column[], rows: Cell[][]) => textOf(spreadsheetWriter(columns, "\t"), rows);

/** A table's name may contain slashes, dots, or marks that reorder the text and so disguise the extension. */
const fileName = (name: string, format: Format) =>
  `${[...name.replace(/[^\p{L}\p{N}_-]+/gu, "_").replace(/^[_-]+|_+$/g, "")].slice(0, 60).join("") || "rows"}.${format.extension}`;

export function exportRows(name: string, format: Format, columns: Column[], rows: Cell[][]) {
  download(fileName(name, format), textOf(format.writer(columns), rows));
}

/**
 * Saves the rows that `read` passes on, and returns their number. The browser keeps the finished parts outside the page's
 * memory. Nothing is saved if `read` fails.
 */
export async function exportStream(
  name: string,
  format: Format,
  read: (onRows: (columns: Column[], rows: Cell[][]) => void) => Promise<void>,
  onProgress: (rows: number) => void,
): Promise<number> {
  const partCharacters = 4 << 20;
  const parts: Blob[] = [];
  let writer: Writer | undefined;
  let [text, written] = ["", 0];
  await read((columns, rows) => {
    if (!writer) {
      writer = format.writer(columns);
      text = writer.head;
    }
    text += writer.batch(rows);
    written += rows.length;
    onProgress(written);
    if (text.length < partCharacters) return;
    parts.push(new Blob([text]));
    text = "";
  });
  download(fileName(name, format), ...parts, text, writer?.tail ?? "");
  return written;
}

export function download(name: string, ...content: BlobPart[]) {
  const href = URL.createObjectURL(new Blob(content, { type: "application/octet-stream" }));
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
