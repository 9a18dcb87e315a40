import type { JsonValue } from '@aepkit/envelope';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { examplesOf } from './examples.js';

const R = '[REDACTED:secret]';
const { text, value } = createRedactor();

const words = [...examplesOf('secret.txt'), ...examplesOf('harmless.txt')].map(
  (example) => example.text,
);
const string = fc
  .array(
    fc.constantFrom(...words, '"', '\\', '\n', ' ', '{', '}', '[', ']', 'password=', 'token: "', R),
    { maxLength: 3 },
  )
  .map((parts) => parts.join(''));
const json = fc.letrec<{ value: JsonValue }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    string,
    fc.constantFrom(null, true, 0, -1.5, 1e21, '--password', '-u', 'DB_PASSWORD'),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(
      fc.oneof(fc.constantFrom('password', 'name', 'value', 'x', '__proto__', 'pass'), string),
      tie('value'),
      { maxKeys: 4 },
    ),
  ),
})).value;

describe('JSON in a string', () => {
  it('stays JSON, keeps the digits of its numbers and its white space, and loses whole values', () => {
    const source =
      '{ "id": 1497549923779084388, "ratio": 0.10, "Cookie": {"sid": "x"}, "token": 12345678901234567890, "password": null, "credentials": ["a"] }';
    expect(text(source)).toBe(
      `{ "id": 1497549923779084388, "ratio": 0.10, "Cookie": "${R}", "token": "${R}", "password": null, "credentials": "${R}" }`,
    );
    expect(text(`curl -d '{"password": 5, "n": 1}' -u me:pw x`)).toBe(
      `curl -d '{"password": "${R}", "n": 1}' -u me:${R} x`,
    );
    expect(text('log {"token":"a b"}\n[1,{"token":{"a":1}}] end')).toBe(
      `log {"token":"${R}"}\n[1,{"token":"${R}"}] end`,
    );
  });

  it('is redacted in strings at any level', () => {
    const inner = JSON.stringify({ password: 'a "b" \\', n: 1, list: ['x'] });
    expect(JSON.parse(text(inner))).toEqual({ password: R, n: 1, list: ['x'] });
    expect(JSON.parse((JSON.parse(text(JSON.stringify([inner, 1]))) as [string])[0])).toEqual({
      password: R,
      n: 1,
      list: ['x'],
    });
  });

  it('is valid after redaction whatever it contains', () => {
    fc.assert(
      fc.property(json, fc.constantFrom(undefined, 2), (input, indent) => {
        const output = text(JSON.stringify([input, 1], null, indent));
        expect(() => JSON.parse(output) as unknown).not.toThrow();
      }),
      { numRuns: 1000 },
    );
  });
});

describe('a JSON value', () => {
  it('has every string at any depth redacted, and keeps numbers, booleans, null and names [T-230]', () => {
    expect(
      value({ a: [{ b: 'token=x' }, 3, true, null], n: 1.5, 'plain name': 'bob@example.com' }),
    ).toEqual({ a: [{ b: `token=${R}` }, 3, true, null], n: 1.5, 'plain name': '[REDACTED:pii]' });
  });

  it('loses every value but null under the name of a credential [T-230]', () => {
    for (const name of [
      'password',
      'PASSWD',
      'secret',
      'api_key',
      'apiKey',
      'API-KEY',
      'token',
      'Authorization',
      'credential',
      'private_key',
      'access_key',
      'credentials',
      'client_secret',
      'cookie',
    ]) {
      expect(value({ [name]: 'x', n: 2 })).toEqual({ [name]: R, n: 2 });
      expect(value({ [name]: null })).toEqual({ [name]: null });
    }
    for (const held of [5, true, { a: 1 }, ['b']]) {
      expect(value({ api_key: held })).toEqual({ api_key: R });
    }
  });

  it('loses only strings under longer names', () => {
    const input = {
      DB_PASSWORD: 'x',
      eos_token: 7,
      api_keys: ['a'],
      max_tokens: 5,
      tokens: ['a'],
      token_count: 'three',
      passwordField: 'input',
      pass: 'hunter22',
      pwd: '/srv/app',
      secrets: [{ name: 'x' }],
    };
    expect(value(input)).toEqual({ ...input, DB_PASSWORD: R, api_keys: R, pass: R });
  });

  it('loses values that are secret because of their neighbours', () => {
    expect(
      value([
        { name: 'DB_PASSWORD', value: 'x' },
        { name: 'PORT', value: '80' },
      ]),
    ).toEqual([
      { name: 'DB_PASSWORD', value: R },
      { name: 'PORT', value: '80' },
    ]);
    expect(value(['Accept', 'x', 'Authorization', 'Basic abc', 'X-Api-Key', 'k'])).toEqual([
      'Accept',
      'x',
      'Authorization',
      R,
      'X-Api-Key',
      R,
    ]);
    expect(
      value([
        'tool',
        '--password',
        'x',
        '--force',
        '--token',
        '--y',
        '-u',
        'me:pw',
        '-u',
        '1000:1000',
      ]),
    ).toEqual([
      'tool',
      '--password',
      R,
      '--force',
      '--token',
      '--y',
      '-u',
      `me:${R}`,
      '-u',
      '1000:1000',
    ]);
    expect(value({ command: 'mysql', args: ['-uroot', '-ptoor'] })).toEqual({
      command: 'mysql',
      args: ['-uroot', `-p${R}`],
    });
    expect(value({ kty: 'EC', x: 'a', d: 'b' })).toEqual({ kty: 'EC', x: 'a', d: R });
    expect(value({ required: ['username', 'password', 'email'] })).toEqual({
      required: ['username', 'password', 'email'],
    });
  });

  it('keeps all members if names become the same, and members of Object.prototype', () => {
    expect(value({ '/home/al/a': 1, '/home/bob/a': 2 })).toEqual({ '~/a': 1, '~/a 2': 2 });
    expect(
      JSON.stringify(
        value(JSON.parse('{"__proto__":{"password":"x"},"constructor":"token=y"}') as JsonValue),
      ),
    ).toBe(`{"__proto__":{"password":"${R}"},"constructor":"token=${R}"}`);
  });

  it('is not changed itself', () => {
    const input = Object.freeze({ a: Object.freeze(['token=x']) });
    expect(value(input)).toEqual({ a: [`token=${R}`] });
    expect(input).toEqual({ a: ['token=x'] });
  });

  it('loses the strings that are nested below the name of a credential, but not their descriptions', () => {
    const nested = (secret: string): JsonValue => ({
      db_password: { type: 'string', current: secret, earlier: [{ at: 5, text: secret }] },
      apiKeys: [{ name: 'maps', live: secret, createdAt: '2026-01-05' }],
      tokens: { github: secret, model: 'small' },
      'node_modules/jsonwebtoken': { dependencies: { jws: '^3.2.2' } },
    });
    expect(value(nested('swordfish7'))).toEqual(nested(R));
  });

  it('loses numbers that are a PIN or a password', () => {
    expect(value({ pin: 48151623, db_password: 731942, led_pin: 13, key: 12345 })).toEqual({
      pin: R,
      db_password: R,
      led_pin: 13,
      key: 12345,
    });
  });

  it('loses values that a neighbour marks as sensitive', () => {
    const outputs = (secret: JsonValue): JsonValue => [
      { sensitive: true, type: 'object', value: secret },
      { key: 'DEPLOY', masked: true, value: secret },
      { Type: 'SecureString', Value: secret },
      { sensitive: false, value: 'eu' },
    ];
    expect(value(outputs({ a: 'swordfish' }))).toEqual(outputs(R));
  });

  it('loses all words of a variable in the environment of a container', () => {
    expect(value({ Env: ['DB_PASSWORD=two words', 'TITLE=two words'] })).toEqual({
      Env: [`DB_PASSWORD=${R}`, 'TITLE=two words'],
    });
  });

  it('loses properties that JSON does not show', () => {
    const input = Object.assign(['a'], { password: 'x', [Symbol('s')]: 'token=x' });
    expect(Reflect.ownKeys(value(input))).toEqual(['0', 'length']);
  });

  it('may have at most 500 levels', () => {
    const nested = (levels: number): JsonValue => (levels === 0 ? 'x' : [nested(levels - 1)]);
    expect(value(nested(500))).toEqual(nested(500));
    expect(() => value(nested(501))).toThrow(RangeError);
  });

  it.each([undefined, Symbol('s'), () => 1])('is undefined for %s, which has no JSON', (given) => {
    expect(value(given as never)).toBeUndefined();
  });
});
