import fc from 'fast-check';
import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';
import { example } from './examples.js';

const redactor = createRedactor();
const SECRET = '[REDACTED:secret]';

/** Mostly punctuation, which is where a value could be cut short. */
const unit = fc.constantFrom(
  ...Array.from('abnrtU79=!"#$%&\'()*+,-./:;<>?@[\\]^_`{|}~'),
  'a=',
  '^@',
);
const values = fc.string({ unit, minLength: 1, maxLength: 12 });

it('removes all of any value on a line that is one assignment [B-197]', () => {
  const unquoted = values.filter((value) => !/^(["'`]).*\1$/.test(value));
  fc.assert(
    fc.property(unquoted, (value) => {
      expect(redactor.text(`DB_PASSWORD=${value}`)).toBe(`DB_PASSWORD=${SECRET}`);
    }),
    { numRuns: 1000 },
  );
});

it.each(['run --env DB_PASSWORD=', '  password: ', 'login token=', 'SECRET_KEY='])(
  'removes a value after %j up to the next space [B-197]',
  (name) => {
    fc.assert(
      fc.property(values, (value) => {
        expect(redactor.text(`${name}x9${value}9z next`)).toMatch(
          /^[^[]+\[REDACTED:secret\] next$/,
        );
      }),
      { numRuns: 300 },
    );
  },
);

it.each([
  'https://h/?token=⟦a<b;c=d⟧&user=bob',
  'Server=db;Password=⟦a&b=c⟧;Encrypt=true',
  'cache:6379,password=⟦a;b=c⟧,ssl=true',
  '<p>token=⟦a&b=c⟧</p>',
  'run("token=⟦a<b⟧",1)',
  'A=1\\ntoken=⟦a<b⟧\\nB=2',
  'A=1^@token=⟦a<b⟧^@B=2',
  '(with token=⟦a<b⟧).',
])('ends a value early only where its enclosure does: %s', (line) => {
  const { text, redacted } = example(line);
  expect(redactor.text(text)).toBe(redacted(SECRET));
});

it('remembers the first value of a form, although the rest is removed with it', () => {
  const session = redactor.remembering();
  expect(session.text('curl -d "password=tiger-42&user=bob"')).toBe(`curl -d "password=${SECRET}"`);
  expect(session.text('try tiger-42')).toBe(`try ${SECRET}`);
});
