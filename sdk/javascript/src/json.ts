/** Converts values to JSON, and refuses those that `JSON.stringify` would drop or change. */
import { types } from 'node:util';

/** JSON turns these into `{}`, or into an object with numbers as keys. */
const opaqueObjects: [(value: unknown) => boolean, string][] = [
  [types.isRegExp, "a RegExp: write { $regex: '…' }"],
  [types.isSet, 'a Set: write [...set]'],
  [types.isMap, 'a Map: write Object.fromEntries(map)'],
  [(value) => types.isWeakSet(value) || types.isWeakMap(value), 'a weak collection, which JSON cannot hold'],
  [types.isPromise, 'a Promise: await it'],
  [types.isNativeError, 'an Error: write its message'],
  [(value) => types.isAnyArrayBuffer(value) || ArrayBuffer.isView(value), 'binary data: write an array or a string'],
  [
    (value) =>
      !Array.isArray(value) && Symbol.iterator in (value as object) && Object.keys(value as object).length === 0,
    'an iterator: write [...iterator]',
  ],
];

/** Describes what is wrong with a value. `original` is the value before its `toJSON` method ran. */
function problemOf(value: unknown, original: unknown): string | undefined {
  if (value === null) return types.isDate(original) ? 'an invalid Date, which JSON cannot hold' : undefined;
  if (typeof value === 'object') {
    const prototype = Object.getPrototypeOf(value);
    if (prototype === Object.prototype || prototype === Array.prototype) return undefined;
    return opaqueObjects.find(([matches]) => matches(value))?.[1];
  }
  if (typeof value === 'function' || typeof value === 'symbol') return `a ${typeof value}, which JSON cannot hold`;
  const isLost = value === undefined || (typeof value === 'number' && !Number.isFinite(value));
  return isLost ? `${value}, which JSON cannot hold` : undefined;
}

function stringify(root: unknown, omitsUndefined: boolean): string {
  return JSON.stringify(root, function (this: Record<string, unknown>, key, value) {
    if (value === undefined && omitsUndefined && !Array.isArray(this)) return undefined;
    const problem = problemOf(value, value === null ? this[key] : value);
    if (problem) throw new TypeError(`"${key}" is ${problem}`);
    return value;
  });
}

/** For filters and changes: `delete({ name: undefined })` must not become `delete({})`. */
export const exactJson = (value: unknown): string => stringify(value, false);

/** For new documents. A property that is `undefined` is left out, and so reads back as `undefined`. */
export const documentJson = (value: unknown): string => stringify(value, true);
