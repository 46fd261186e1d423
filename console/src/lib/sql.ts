// Writing SQL, and the little that the console has to read of it.
import type { Cell } from "./api";

/** Right whatever standard_conforming_strings says. */
export function literal(value: Cell): string {
  if (value === null) return "null";
  return `${value.includes("\\") ? "E" : ""}'${value.replace(/['\\]/g, "$&$&")}'`;
}

const token =
  /--.*|\/\*|[eE]'(?:[^'\\]|\\[\s\S]|'')*'?|'[^']*'?|"[^"]*"?|(\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?(?:\1|$)|[\p{L}\w][\p{L}\w$]*|\S/gu;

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
