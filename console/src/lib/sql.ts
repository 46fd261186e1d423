// Writing SQL, and the little that the console has to read of it.
import type { Cell } from "./api";

/** Right whatever standard_conforming_strings says. */
export function literal(value: Cell): string {
  if (value === null) return "null";
  return `${value.includes("\\") ? "E" : ""}'${value.replace(/['\\]/g, "$&$&")}'`;
}

export const identifier = (name: string) => `"${name.replaceAll('"', '""')}"`;

const token =
  /--.*|\/\*|[eE]'(?:[^'\\]|\\[\s\S]|'')*'?|'[^']*'?|"[^"]*"?|(\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?(?:\1|$)|\$\d+|[\p{L}\w][\p{L}\w$]*|\S/gu;

function endOfComment(text: string, from: number): number {
  let depth = 1;
  for (const mark of text.slice(from).matchAll(/\/\*|\*\//g)) {
    depth += mark[0] === "/*" ? 1 : -1;
    if (depth === 0) return from + mark.index + 2;
  }
  return text.length;
}

export interface Statement {
  from: number;
  to: number;
  words: string[];
}

export function statementsOf(text: string): Statement[] {
  const statements: Statement[] = [];
  const scanner = new RegExp(token);
  let current: Statement | undefined;
  for (let match = scanner.exec(text); match; match = scanner.exec(text)) {
    if (match[0] === "/*") scanner.lastIndex = endOfComment(text, scanner.lastIndex);
    else if (match[0] === ";") current = undefined;
    else if (!match[0].startsWith("--")) {
      if (!current) {
        current = { from: match.index, to: 0, words: [] };
        statements.push(current);
      }
      current.to = scanner.lastIndex;
      current.words.push(match[0].toLowerCase());
    }
  }
  return statements;
}

/** In PREPARE and in the body of a routine, $1 is not a parameter of the statement itself. */
const takesParameters = ({ words }: Statement) => !["prepare", "create"].includes(words[0] ?? "");

/** Returns the highest n of the $n in the text, or 0. */
export function parameterCount(text: string): number {
  const statements = statementsOf(text);
  // The statements in BEGIN ATOMIC belong to a routine.
  const body = statements.findIndex(({ words }) => words[0] === "create" && words.includes("atomic"));
  const words = (body < 0 ? statements : statements.slice(0, body)).filter(takesParameters).flatMap((each) => each.words);
  return words.reduce((most, word) => (/^\$\d+$/.test(word) ? Math.max(most, Number(word.slice(1))) : most), 0);
}

/** Replaces each $n with its value as a literal. */
export function withLiterals(text: string, values: Cell[]): string {
  const scanner = new RegExp(token);
  let [written, end] = ["", 0];
  for (let match = scanner.exec(text); match; match = scanner.exec(text)) {
    if (match[0] === "/*") scanner.lastIndex = endOfComment(text, scanner.lastIndex);
    const value = /^\$\d+$/.test(match[0]) ? values[Number(match[0].slice(1)) - 1] : undefined;
    if (value === undefined) continue;
    written += `${text.slice(end, match.index)}(${literal(value)})`;
    end = scanner.lastIndex;
  }
  return written + text.slice(end);
}

/** Returns the name of the first table in the outermost FROM, without its schema. */
export function firstTableOf(text: string): string | undefined {
  const words = statementsOf(text)[0]?.words ?? [];
  let depth = 0;
  let place = words.findIndex((word, i) => {
    depth += Number(word === "(") - Number(word === ")");
    return depth === 0 && (word === "table" || (word === "from" && words[i - 1] !== "distinct"));
  });
  if (place < 0) return undefined;
  place += words[place + 1] === "only" ? 2 : 1;
  while (words[place + 1] === ".") place += 2;
  const name = words[place] ?? "";
  return /^["\p{L}_]/u.test(name) && words[place + 1] !== "(" ? name.replaceAll('"', "") : undefined;
}

/** Whether it has an UPDATE or DELETE without a WHERE of its own, also within WITH or behind EXPLAIN ANALYZE. */
export function changesAllRows({ words }: Statement): boolean {
  if (!["update", "delete", "with", "explain"].includes(words[0] ?? "")) return false;
  return words.some((verb, start) => {
    if (!["update", "delete"].includes(verb) || !["(", ")", "analyze", undefined].includes(words[start - 1])) return false;
    let depth = 0;
    for (const word of words.slice(start)) {
      if (word === "(") depth++;
      if (word === ")" && --depth < 0) break;
      if (word === "where" && depth === 0) return false;
    }
    return true;
  });
}
