import { runInNewContext } from 'node:vm';

import { expect, expectTypeOf, it } from 'vitest';

import { createRedactor } from '../src/index.js';

const R = '[REDACTED:secret]';
const redactor = createRedactor();

class Login {
  password = 'hunter2';
}

it.each<[string, unknown, unknown]>([
  ['a Date', new Date(0), '1970-01-01T00:00:00.000Z'],
  ['an invalid Date', new Date(Number.NaN), null],
  ['a URL', new URL('https://me:hunter2@h/x'), `https://me:${R}@h/x`],
  ['a bigint', 2n ** 64n, '18446744073709551616'],
  ['a Map', new Map([['password', 'hunter2']]), { password: R }],
  ['a Set', new Set(['password=hunter2']), [`password=${R}`]],
  ['Headers', new Headers({ authorization: 'hunter2' }), { authorization: R }],
  ['URLSearchParams', new URLSearchParams('password=hunter2&page=1'), { password: R, page: '1' }],
  ['a Buffer', Buffer.from('password=hunter2'), '[Binary]'],
  ['an ArrayBuffer', new ArrayBuffer(1), '[Binary]'],
  ['a boxed string', Object('password=hunter2'), `password=${R}`],
  ['an instance of a class', new Login(), { password: R }],
  ['the result of toJSON', { toJSON: () => new Login() }, { password: R }],
  ['an object with a method', { a: 1, log: () => 'password=hunter2' }, { a: 1 }],
])('redacts %s, alone and inside a record', (_, given, expected) => {
  expect(redactor.value(given)).toEqual(expected);
  expect(redactor.value({ a: [given] })).toEqual({ a: [expected] });
});

it('keeps the message, stack, cause and members of an Error, without their secrets', () => {
  const cause = new AggregateError([runInNewContext('new RangeError("password=hunter2")')]);
  const error = Object.assign(new TypeError('password=hunter2', { cause }), { code: 'E_LOGIN' });
  const redacted = redactor.value({ error });
  expect(redacted.error).toMatchObject({
    name: 'TypeError',
    message: `password=${R}`,
    stack: expect.stringContaining('log-records.test.ts') as string,
    code: 'E_LOGIN',
    cause: { errors: [{ name: 'RangeError', message: `password=${R}` }] },
  });
  expect(JSON.stringify(redacted)).not.toContain('hunter2');
  expect(error.message).toBe('password=hunter2');
});

it('marks a cycle, but not an object that merely appears twice', () => {
  const shared = { n: 1 };
  const record: Record<string, unknown> = { a: shared, b: shared };
  record.self = record;
  expect(redactor.value(record)).toEqual({ a: shared, b: shared, self: '[Circular]' });
});

it('types the copy as what it has become', () => {
  const copy = redactor.value({ at: [new Date()], url: new URL('http://h'), error: new Error() });
  expectTypeOf(copy.at).toEqualTypeOf<string[]>();
  expectTypeOf(copy.url).toEqualTypeOf<string>();
  expectTypeOf(copy.error.message).toEqualTypeOf<string>();
});
