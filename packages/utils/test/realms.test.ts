import { runInNewContext } from 'node:vm';

import { expect, it } from 'vitest';

import { errorCode } from '../src/files.js';
import { errorMessage, isInstance } from '../src/index.js';

const TYPES = [Error, RangeError, Uint8Array, ArrayBuffer, Date, RegExp, Promise, String];

it.each([
  'new RangeError()',
  'new (class extends Error { [Symbol.toStringTag] = "Failure" })()',
  'new (class Error {})()',
  '({ name: "Error", message: "", constructor: Error })',
  'new Uint8Array()',
  'new Uint16Array()',
  'new ArrayBuffer()',
  'new Date()',
  '/a/',
  'Promise.resolve()',
  'new String()',
  '"text"',
  'Object.create(Object.create(null))',
  'null',
])('isInstance says of %s what instanceof says in its own realm', (code) => {
  const [value, realm] = runInNewContext(`[${code}, globalThis]`);
  expect(TYPES.filter((type) => isInstance<unknown>(value, type))).toEqual(
    TYPES.filter(({ name }) => value instanceof realm[name]),
  );
});

it('an error from another realm has its code and its message', () => {
  const error = runInNewContext('Object.assign(new Error("no such file"), { code: "ENOENT" })');
  expect([errorCode(error), errorMessage(error)]).toEqual(['ENOENT', 'no such file']);
});
