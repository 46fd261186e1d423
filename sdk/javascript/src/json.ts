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

/** Writes one value. The path and the ancestors are those of the part that is being written. */
class Writer {
  readonly #path: (string | number)[] = [];
  readonly #ancestors = new Set<object>();

  constructor(private readonly omitsUndefined: boolean) {}

  write(original: unknown): string {
    if (isDecimal(original)) return original.digits;
    const value = this.#converted(original);
    if (typeof value === 'string') return JSON.stringify(value);
    if (value === null || typeof value === 'boolean' || typeof value === 'bigint' || Number.isFinite(value)) {
      return String(value);
    }
    if (typeof value !== 'object') {
      const description = value === undefined || typeof value === 'number' ? value : `a ${typeof value}`;
      this.#refuse(`${description}, which JSON cannot hold`);
    }
    if (isDecimal(value)) return value.digits;
    if (this.#ancestors.has(value)) this.#refuse('an object that contains itself');
    this.#ancestors.add(value);
    const text = Array.isArray(value) ? this.#array(value) : this.#object(value);
    this.#ancestors.delete(value);
    return text;
  }

  /** Applies `toJSON` and unwraps boxed primitives, as `JSON.stringify` does. */
  #converted(value: unknown): unknown {
    if (value === null || (typeof value !== 'object' && typeof value !== 'bigint')) return value;
    const { toJSON } = value as { toJSON?: unknown };
    if (typeof toJSON !== 'function') return types.isBoxedPrimitive(value) ? value.valueOf() : value;
    if (types.isDate(value)) {
      const year = value.getUTCFullYear();
      if (Number.isNaN(year)) this.#refuse('an invalid Date, which JSON cannot hold');
      if (year < 0 || year > 9999) this.#refuse('a Date outside the years 0 to 9999, which would sort wrongly');
    }
    return toJSON.call(value, String(this.#path.at(-1) ?? ''));
  }

  #array(elements: unknown[]): string {
    return `[${Array.from(elements, (element, index) => this.#part(index, element)).join(',')}]`;
  }

  #object(value: object): string {
    const prototype = Object.getPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null) {
      const opaque = opaqueObjects.find(([matches]) => matches(value));
      if (opaque) this.#refuse(opaque[1]);
    }
    for (const symbol of Object.getOwnPropertySymbols(value)) {
      if (Object.prototype.propertyIsEnumerable.call(value, symbol)) {
        this.#refuse(`an object with the key ${String(symbol)}, which JSON cannot hold`);
      }
    }
    const members: string[] = [];
    for (const [key, member] of Object.entries(value)) {
      if (member !== undefined || !this.omitsUndefined)
        members.push(`${JSON.stringify(key)}:${this.#part(key, member)}`);
    }
    return `{${members.join(',')}}`;
  }

  #part(step: string | number, value: unknown): string {
    this.#path.push(step);
    const text = this.write(value);
    this.#path.pop();
    return text;
  }

  #refuse(description: string): never {
    throw new TypeError(`${this.#path.length > 0 ? `"${this.#path.join('.')}"` : 'the value'} is ${description}`);
  }
}

/** For filters and changes: `delete({ name: undefined })` must not become `delete({})`. */
export const exactJson = (value: unknown): string => new Writer(false).write(value);

/** For new documents. A property that is `undefined` is left out, and so reads back as `undefined`. */
export const documentJson = (value: unknown): string => new Writer(true).write(value);
