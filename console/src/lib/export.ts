import { type Cell, type Column, isNumeric } from "./api";
import { announcement } from "./hooks";

/** As COPY writes CSV: NULL is nothing, and an empty text is in quotes. */
export function toCsv(columns: Column[], rows: Cell[][], separator = ","): string {
  const field = (cell: Cell) =>
    cell !== null && /^$|^\\\.$|[",\t\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : (cell ?? "");
  return [columns.map(({ name }) => name), ...rows].map((row) => `${row.map(field).join(separator)}\n`).join("");
}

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
