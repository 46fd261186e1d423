// The text forms of values: reading arrays, indenting JSON, and putting values in order.

export type ArrayItem = string | null | ArrayItem[];

/** Reads the output form of an array, such as `{1,NULL,"a b"}`. Like `to_json`, it ignores the bounds. */
export function parseArray(text: string, delimiter = ","): ArrayItem[] {
  const tokens = new RegExp(String.raw`[{}]|"[^"\\]*(?:\\.[^"\\]*)*"|[^{}"${delimiter}]+`, "gs");
  const open: ArrayItem[][] = [[]];
  for (const [token] of text.slice(text.indexOf("{")).matchAll(tokens)) {
    if (token === "{") {
      open.push([]);
      continue;
    }
    const unquoted = () => (token.startsWith('"') ? token.slice(1, -1).replace(/\\(.)/gs, "$1") : token);
    const item = token === "}" ? (open.pop() ?? []) : token === "NULL" ? null : unquoted();
    open.at(-1)?.push(item);
  }
  return open[0]?.[0] as ArrayItem[];
}

/** Changes only white space, so numbers keep their digits and keys their order. */
export function indentJson(text: string): string {
  // Without a bound, the result would grow with the square of the depth.
  const mostLevels = 20;
  let depth = 0;
  const newLine = () => `\n${"  ".repeat(Math.max(0, Math.min(depth, mostLevels)))}`;
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/gs, (token) => {
    if (token === "{" || token === "[") depth++;
    if (token === "}" || token === "]") depth--;
    if (token === "{" || token === "[" || token === ",") return token + newLine();
    if (token === "}" || token === "]") return newLine() + token;
    return token === ":" ? ": " : token.trim();
  });
}

/** A value's place in the order of its type. `text` decides between values whose `rank` is equal. */
interface SortKey {
  rank: number;
  text: string;
}

const secondsPer: Record<string, number> = { year: 360 * 86_400, mon: 30 * 86_400, day: 86_400 };

function intervalSeconds(text: string): number {
  let seconds = 0;
  for (const [, n, unit = ""] of text.matchAll(/([+-]?\d+) (year|mon|day)/g)) seconds += Number(n) * (secondsPer[unit] ?? 0);
  const [, sign, hours = 0, minutes = 0, rest = 0] = text.match(/([+-]?)(\d+):(\d+):([\d.]+)/) ?? [];
  return seconds + (sign === "-" ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(rest));
}

/** Returns seconds since 1970 for the ISO style, and NaN for other styles. */
function momentSeconds(text: string): number {
  if (text.endsWith("infinity")) return Number(text.replace("i", "I"));
  const parts = text.match(/^(\d{4,})-(\d\d)-(\d\d)(?: (\d\d):(\d\d):([\d.]+))?(?:([+-])(\d\d)(?::(\d\d))?)?/);
  if (!parts) return Number.NaN;
  const part = (i: number) => Number(parts[i] ?? 0);
  const midnight = new Date(0).setUTCFullYear(text.endsWith("BC") ? 1 - part(1) : part(1), part(2) - 1, part(3)) / 1000;
  const offset = (parts[7] === "-" ? -1 : 1) * (part(8) * 3600 + part(9) * 60);
  return midnight + part(4) * 3600 + part(5) * 60 + part(6) - offset;
}

/** Compares decimals that are too close for a double to tell apart. */
function compareDecimals(left: string, right: string): number {
  if (left === right || ![left, right].every((text) => /^-?[\d.]+$/.test(text))) return 0;
  const scale = Math.max(...[left, right].map((text) => text.split(".")[1]?.length ?? 0));
  const scaled = (text: string) => BigInt(text.split(".")[0] + (text.split(".")[1] ?? "").padEnd(scale, "0"));
  return Math.sign(Number(scaled(left) - scaled(right)));
}

export const isNumeric = (type: string) => /^(smallint|integer|bigint|real|double precision|numeric|oid)$/.test(type);
export const isTemporal = (type: string) => /^(date|timestamp with(out)? time zone)$/.test(type);

/**
 * Returns the places of the cells in ascending order, or descending. Numbers, times and intervals are ordered by value, and
 * everything else as text in the browser's language. NULL is last in both directions.
 */
export function sortedPlaces(cells: (string | null)[], type: string, descends = false): number[] {
  const rankOf = isNumeric(type) ? Number : isTemporal(type) ? momentSeconds : type === "interval" ? intervalSeconds : () => 0;
  const tieBreak = isNumeric(type) ? compareDecimals : new Intl.Collator().compare;
  function compare(left: SortKey, right: SortKey): number {
    const nanOrder = Number(Number.isNaN(left.rank)) - Number(Number.isNaN(right.rank));
    return nanOrder || Number(left.rank > right.rank) - Number(left.rank < right.rank) || tieBreak(left.text, right.text);
  }
  const keys = cells.flatMap((text, place) => (text === null ? [] : [{ rank: rankOf(text), text, place }]));
  keys.sort((left, right) => (descends ? compare(right, left) : compare(left, right)));
  return keys.map(({ place }) => place).concat(cells.flatMap((text, place) => (text === null ? [place] : [])));
}
