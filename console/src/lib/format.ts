type Figure = number | null | undefined;
const none = "–";
const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const threeDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });

export const count = (n: Figure) => (n == null ? none : (Math.abs(n) >= 100 ? whole : threeDigits).format(n));
export const plural = (n: number, noun: string) => `${count(n)} ${noun}${n === 1 ? "" : "s"}`;

export function duration(ms: Figure): string {
  if (ms == null) return none;
  if (ms < 1000) return `${count(Math.max(0, Number(ms.toFixed(3))))} ms`;
  return ms < 120_000 ? `${count(ms / 1000)} s` : age(ms);
}

/** A duration that grows while one looks at it. */
export function age(ms: Figure): string {
  if (ms == null) return none;
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} days`;
}

export function bytes(n: Figure): string {
  if (n == null) return none;
  const power = Math.min(4, Math.floor(Math.log2(Math.max(n, 1)) / 10));
  return `${count(n / 1024 ** power)} ${["B", "kB", "MB", "GB", "TB"][power]}`;
}

/** `2024-05-01 10:00:00`, in the browser's time zone. */
export function moment(ms: Figure): string {
  if (ms == null) return none;
  return new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace("T", " ");
}

/** For one line: control characters as their pictures, and marks that would reorder the text as their numbers. */
export function visible(text: string): string {
  return text.replace(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, (character) => {
    const code = character.charCodeAt(0);
    if (character === "\n") return "↵";
    return code < 32 ? String.fromCharCode(0x2400 + code) : `\\u${code.toString(16).padStart(4, "0")}`;
  });
}

/** Shows the marks that would reorder the text as their numbers, so that a statement reads as it runs. */
export const withoutReordering = (text: string) => text.replace(/[\u202a-\u202e\u2066-\u2069]/g, visible);

export const contains = (text: string, search: string) => text.toLowerCase().includes(search.trim().toLowerCase());
