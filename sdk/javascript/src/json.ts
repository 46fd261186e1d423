/** Converts values to JSON. A value that `JSON.stringify` would drop or change is refused, and its path is named. */
import { types } from 'node:util';
import { isDecimal } from './decimal.js';

/** Tells whether an object without enumerable properties has contents that only its methods or getters can reach. */
function hidesContents(value: object): boolean {
  if (Object.keys(value).length > 0) return false;
  const inherited = Object.values(Object.getOwnPropertyDescriptors(Object.getPrototypeOf(value)));
  const isOfClass = Object.getPrototypeOf(Object.getPrototypeOf(value)) !== null;
  return Symbol.toStringTag in value || (isOfClass && inherited.some((property) => property.get));
}

/** JSON turns these into `{}`, or into an object with numbers as keys. */
const opaqueObjects: [(value: object) => boolean, string][] = [
  [types.isRegExp, "a RegExp: write { $regex: '…' }"],
  [types.isSet, 'a Set: write [...set]'],
  [types.isMap, 'a Map: write Object.fromEntries(map)'],
  [(value) => types.isWeakSet(value) || types.isWeakMap(value), 'a weak collection, which JSON cannot hold'],
  [types.isPromise, 'a Promise: await it'],
  [types.isNativeError, 'an Error: write its message'],
  [(value) => types.isAnyArrayBuffer(value) || ArrayBuffer.isView(value), 'binary data: write an array or a string'],
  [(value) => Symbol.iterator in value && Object.keys(value).length === 0, 'an iterator: write [...iterator]'],
  [hidesContents, 'an object without enumerable properties: give it a toJSON method'],
];

const RANGE_OPERATORS: unknown[] = ['$gt', '$gte', '$lt', '$lte'];
const { isRawJSON } = JSON as { isRawJSON?: (value: unknown) => boolean };

/** What a value is for. The more an omission could change the meaning of a call, the fewer are allowed. */
type Purpose = 'document' | 'change' | 'filter';

/** Writes one value. The path and the ancestors are those of the part that is being written. */
class Writer {
  readonly #path: (string | number)[] = [];
  readonly #ancestors = new Set<object>();

  constructor(private readonly purpose: Purpose) {}

  write(original: unknown): string {
    return this.#text(this.#converted(original));
  }

  #text(value: unknown): string {
    if (typeof value === 'string') return JSON.stringify(value);
    if (value === null || typeof value === 'boolean' || typeof value === 'bigint' || Number.isFinite(value)) {
      return String(value);
    }
    if (typeof value !== 'object') {
      const description = value === undefined || typeof value === 'number' ? value : `a ${typeof value}`;
      this.#refuse(`${description}, which JSON cannot hold`);
    }
    if (isDecimal(value)) return value.digits;
    if (isRawJSON?.(value)) return JSON.stringify(value);
    if (this.#ancestors.has(value)) this.#refuse('an object that contains itself');
    this.#ancestors.add(value);
    const text = Array.isArray(value) ? this.#array(value) : this.#object(value);
    this.#ancestors.delete(value);
    return text;
  }

  /** Applies `toJSON` and unwraps boxed primitives, as `JSON.stringify` does. */
  #converted(original: unknown): unknown {
    if (original === null || !['object', 'function', 'bigint'].includes(typeof original)) return original;
    if (isDecimal(original)) return original;
    const { toJSON } = original as { toJSON?: unknown };
    const value = typeof toJSON === 'function' ? toJSON.call(original, String(this.#path.at(-1) ?? '')) : original;
    if (types.isDate(original)) this.#checkDate(original, value);
    return types.isBoxedPrimitive(value) ? value.valueOf() : value;
  }

  #checkDate(date: Date, converted: unknown): void {
    if (converted === null && Number.isNaN(date.getTime())) this.#refuse('an invalid Date, which JSON cannot hold');
    // Such a year has a sign and six digits. It reads back correctly, but sorts before all others.
    if (RANGE_OPERATORS.includes(this.#path.at(-1)) && typeof converted === 'string' && /^[+-]/.test(converted)) {
      this.#refuse('a Date outside the years 0 to 9999, which would compare wrongly');
    }
  }

  #array(elements: unknown[]): string {
    return `[${Array.from(elements, (element, index) => this.#part(index, element) ?? 'null').join(',')}]`;
  }

  #object(value: object): string {
    const prototype = Object.getPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null) {
      const opaque = opaqueObjects.find(([matches]) => matches(value));
      if (opaque) this.#refuse(opaque[1]);
    }
    const entries = Object.entries(value);
    // Other libraries write operators as symbols. In stored values, symbols are the metadata of frameworks.
    if (this.purpose === 'filter' || (this.purpose === 'change' && entries.length === 0)) {
      for (const symbol of Object.getOwnPropertySymbols(value)) {
        if (Object.prototype.propertyIsEnumerable.call(value, symbol)) {
          this.#refuse(`an object with the key ${String(symbol)}, which JSON cannot hold`);
        }
      }
    }
    const members: string[] = [];
    for (const [key, member] of entries) {
      const text = this.#part(key, member);
      if (text !== undefined) members.push(`${JSON.stringify(key)}:${text}`);
    }
    return `{${members.join(',')}}`;
  }

  /** Returns nothing for a part of a new document that holds no data. */
  #part(step: string | number, original: unknown): string | undefined {
    const isMember = typeof step === 'string';
    this.#path.push(step);
    const value = this.#converted(original);
    const isAbsent = this.purpose === 'document' && (value === undefined || (isMember && typeof value === 'function'));
    const text = isAbsent ? undefined : this.#text(value);
    this.#path.pop();
    return text;
  }

  #refuse(description: string): never {
    throw new TypeError(`${this.#path.length > 0 ? `"${this.#path.join('.')}"` : 'the value'} is ${description}`);
  }
}

/** For filters and pipelines: `delete({ name: undefined })` must not become `delete({})`. */
export const exactJson = (value: unknown): string => new Writer('filter').write(value);

/** For changes, which are as strict as filters, but ignore symbols beside other keys. */
export const changeJson = (value: unknown): string => new Writer('change').write(value);

/** For new documents. Methods, symbol keys and `undefined` properties are left out; `[undefined]` becomes `[null]`. */
export const documentJson = (value: unknown): string => new Writer('document').write(value);
