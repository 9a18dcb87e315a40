import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { RULES } from '../src/redactor.js';
import { example } from './examples.js';

const redactor = createRedactor({ secretValues: ['aaaa', 'abab'] });

const EXAMPLES = RULES.flatMap(({ rules }) => rules.map(({ secret }) => example(secret[0]!).text));
/**
 * The beginnings of secrets, which make a rule read on, and other strings that are costly when they
 * are repeated.
 */
const PIECES = [
  ...EXAMPLES.map((text) => text.slice(0, Math.ceil(text.length * 0.6))),
  ...[
    'a',
    'ab',
    '1-',
    '1 1 ',
    'a@',
    'a.a@',
    'eyJ',
    'eyJa.',
    '\\',
    '\\"',
    '"',
    '{',
    '[',
    '{"a":',
    '["-a",',
    '{"a":"{',
    '-----BEGIN A-----',
    '-----END A-----',
    'password',
    'password="',
    "password='",
    'password=(',
    'pass=',
    'token:"a" + ',
    'secret: |\n x\n',
    '--token ',
    'mysql -p',
    '://a:',
    '://a:@/',
    'password,',
    'a,password\n',
    'password|a\n',
    'passwords:\n',
    'passwords={',
    'passwords=["\\',
    'insert into a(',
    "insert into a(b)values('",
    '-----END PRIVATE KEY-----',
    'passphrase=a ',
    'secretKey=a.',
    '\0',
    '%22',
    '&quot;',
    '+ ',
    '\u001b[1m',
    '[REDACTED:secret]',
    '\ud800',
  ],
];

it('costs at most 80 times as much as prose of the same length, whatever a string repeats', () => {
  const cost = (piece: string, rounds: number): number => {
    // With the examples, no rule is skipped.
    const text = `${piece.repeat(Math.ceil(32_000 / piece.length))}\n${EXAMPLES.join('\n')}`;
    const before = process.threadCpuUsage();
    for (let round = 0; round < rounds; round += 1) redactor.text(text);
    const { user, system } = process.threadCpuUsage(before);
    return (user + system) / rounds;
  };
  // Linear rules cost up to 15 times as much as prose. Quadratic ones cost hundreds of times as
  // much.
  const prose = cost(
    'The collector keeps each Event, and lowers it to the level that a consumer may see.\n',
    30,
  );
  for (const piece of PIECES) {
    expect(cost(piece, 1) / prose, JSON.stringify(piece)).toBeLessThan(80);
  }
}, 60_000);

it('redacts hostile and cut strings without an error', () => {
  for (const piece of PIECES) {
    for (const text of [
      piece.slice(0, -1),
      piece.slice(1),
      `${piece}\0`,
      piece + piece,
      JSON.stringify(piece).slice(0, -1),
    ]) {
      expect(typeof redactor.text(text)).toBe('string');
    }
  }
  expect(redactor.text('['.repeat(100_000))).toHaveLength(100_000);
});

it('redacts a line of a megabyte', () => {
  const text = `{"a":"${'x'.repeat(1_000_000)}","token":"hunter2"}`;
  expect(redactor.text(text)).toBe(text.replace('hunter2', '[REDACTED:secret]'));
});

it('redacts a string with 140,000 e-mail addresses', () => {
  expect(redactor.text('a@b.io '.repeat(140_000)) === '[REDACTED:pii] '.repeat(140_000)).toBe(true);
}, 60_000);

it('hides a string whose JSON is nested too deeply across several strings', () => {
  const nest = (text: string, times: number): string =>
    times === 0 ? text : nest('['.repeat(499) + JSON.stringify(text) + ']'.repeat(499), times - 1);
  expect(redactor.text(nest('token=hunter2', 13))).toBe(nest('[REDACTED:secret]', 2));
});

it('ignores members of Object.prototype', () => {
  Object.defineProperty(Object.prototype, 'password', {
    value: 'x',
    configurable: true,
    enumerable: true,
    writable: true,
  });
  try {
    expect(redactor.value({ a: 'token=x' })).toEqual({ a: 'token=[REDACTED:secret]' });
    expect(redactor.text('constructor: toString')).toBe('constructor: toString');
  } finally {
    Reflect.deleteProperty(Object.prototype, 'password');
  }
});
