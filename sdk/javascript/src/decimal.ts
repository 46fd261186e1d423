/** Exact decimal numbers in documents. JavaScript's own numbers keep only about 15 digits. */

// A program may have several copies of this package, so `instanceof` would miss some decimals.
const BRAND = Symbol.for('phantomdb.decimal');
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/** Holds the digits of a number, which a document stores as an exact JSON number. It has no arithmetic. */
export class Decimal {
  readonly digits: string;

  /** Takes a number as JSON writes it, such as `'19.90'`. Throws `TypeError` for anything else. */
  constructor(digits: string) {
    if (typeof digits !== 'string' || !JSON_NUMBER.test(digits)) {
      throw new TypeError(`a Decimal needs a string such as '19.90', not the ${typeof digits} ${String(digits)}`);
    }
    this.digits = digits;
    Object.freeze(this);
  }

  get [BRAND](): true {
    return true;
  }

  toString(): string {
    return this.digits;
  }

  /** Outside of collections, JSON gets the digits as a string. */
  toJSON(): string {
    return this.digits;
  }

  /** pg calls this for a parameter of a SQL statement. */
  toPostgres(): string {
    return this.digits;
  }

  /** `Number(decimal)` rounds. `decimal + 1` throws, because it would otherwise append a digit. */
  [Symbol.toPrimitive](hint: string): string | number {
    if (hint === 'default') throw new TypeError('convert a Decimal with Number(…) or String(…) first');
    return hint === 'number' ? Number(this.digits) : this.digits;
  }
}

export function isDecimal(value: unknown): value is Decimal {
  return typeof value === 'object' && value !== null && BRAND in value;
}

/** Parses jsonb's text without rounding: fractions become `Decimal`, and integers beyond 2⁵³ become `bigint`. */
export function parseExactly(text: string): unknown {
  // Each number becomes a string that starts with U+0000, a character that jsonb cannot hold.
  let isInString = false;
  const marked = text.replace(/\\.|"|-?\d+(?:\.\d+)?/g, (token) => {
    if (token === '"') isInString = !isInString;
    return isInString || token === '"' ? token : `"\\u0000${token}"`;
  });
  return JSON.parse(marked, (_, value) => {
    if (typeof value !== 'string' || value[0] !== '\0') return value;
    const digits = value.slice(1);
    if (digits.includes('.')) return new Decimal(digits);
    return Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits);
  });
}
