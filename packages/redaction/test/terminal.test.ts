import { isLinear } from '@aepkit/testkit/steps';
import { describe, expect, it } from 'vitest';

import { SECRET } from '../src/edit.js';
import { createRedactor } from '../src/index.js';
import { Scan } from '../src/search.js';
import { decodeTerminal } from '../src/terminal.js';
import { example } from './examples.js';

const redactor = createRedactor();
const TOKEN = example('ghp_{a36}').text;

/** Codes that print nothing, and leave the cursor where it is. */
const SILENT = Object.entries({
  'a long color': '\x1b[1;38;2;248;248;242;48;2;39;40;34m',
  'a color with colons': '\x1b[38:2::255:0:0m',
  'a private mode': '\x1b[?25l',
  'a code with an intermediate byte': '\x1b[2 q',
  'an 8-bit code': '\x9b32m',
  'a character set': '\x1b(B\x1b[m',
  'a shift back to ASCII': '\x1b[m\x0f',
  'a saved cursor': '\x1b7',
  'a title': '\x1b]0;make all\x07',
  'a hyperlink': '\x1b]8;id=1;https://example.com/a\x1b\\',
  'an 8-bit title': '\x9d0;make all\x9c',
  'a device control string': '\x1bP+q544e\x1b\\',
});
const MOVES = Object.entries({
  "npm's spinner": '⠙\x1b[1G\x1b[0K',
  'a step to the right': '\x1b[1C',
  'a jump': '\x1b[12;40H',
  'a restored cursor': '\x1b8',
  'a carriage return': '\r',
  'a spinner with backspaces': ' |\b/\b-\b',
});

const spell =
  (prefix: string, digits: number, suffix = '') =>
  (text: string) =>
    text.replace(/[\0-\x1f\x80-\x9f\\]/g, (character) =>
      character === '\\'
        ? '\\\\'
        : prefix + character.charCodeAt(0).toString(16).padStart(digits, '0') + suffix,
    );
const inJson = (text: string): string => JSON.stringify(text).slice(1, -1);

describe.each<[string, (text: string) => string]>([
  ['as they are', (text) => text],
  ['in truncated JSON', inJson],
  ['in JSON that is escaped twice', (text) => inJson(inJson(text))],
  ['as Python prints them', spell('\\x', 2)],
  ['as Rust prints them', spell('\\u{', 1, '}')],
  [
    'in a shell script',
    (text) => text.replaceAll('\\', '\\\\').replaceAll('\x1b', '\\033').replaceAll('\x07', '\\a'),
  ],
  ['in a prompt', (text) => text.replaceAll('\\', '\\\\').replaceAll('\x1b', '\\e')],
  [
    'as rsyslog writes them',
    (text) => text.replace(/[\0-\x1f]/g, (c) => `#${c.charCodeAt(0).toString(8).padStart(3, '0')}`),
  ],
  [
    'as cat -v prints them',
    (text) => text.replace(/[\0-\x1f]/g, (c) => `^${String.fromCharCode(c.charCodeAt(0) + 64)}`),
  ],
])('terminal codes %s', (_, write) => {
  it.each(SILENT)('%s hides no secret, in front of it, inside it or around its name', (_, code) => {
    const split = `${TOKEN.slice(0, 20)}${code}${TOKEN.slice(20)}`;
    expect(redactor.text(write(`use ${code}${TOKEN} now`))).toBe(write(`use ${code}${SECRET} now`));
    expect(redactor.text(write(`use ${split} now`))).toBe(`use ${SECRET} now`);
    const assignment = ['DB_PASSWORD', '=', 'k9Xw2mQz7'].map((part) => code + part).join('');
    expect(redactor.text(write(assignment))).not.toContain('k9Xw2mQz7');
  });

  it.each(MOVES)('%s separates a secret from the words around it', (_, code) => {
    const around = (secret: string): string => write(`using${code}${secret}${code}failed`);
    expect(redactor.text(around(TOKEN))).toBe(around(SECRET));
  });

  it('leaves harmless output as it is', () => {
    const output = write([...SILENT, ...MOVES].map(([name, code]) => code + name).join(' '));
    expect(redactor.text(output)).toBe(output);
  });
});

it.each(
  Object.entries({
    "a hyperlink's URL": '␛]8;;https://ci:⟦tiger-42⟧@example.com/␛\\build␛]8;;␛\\',
    "a hyperlink's encoded URL": '␛[?25l␛]8;;https://example.com/?u=a%20⟦ghp_{a36}⟧␛\\build',
    'a title': '␛]0;mysql -p⟦tiger⟧ shop\x07$ ls',
    'a title that never ends': '␛]0;make ␛[?25l⟦ghp_{a36}⟧',
    'a line that replaces a spinner': '⠙␛[1G␛[0K⟦{a64}⟧⏎',
    'a line that replaces a progress bar': '50% done␍⟦{a64}⟧⏎',
    'overstruck text': 'P\bPA\bAS\bSS\bSW\bWO\bOR\bRD\bD=⟦tiger⟧',
    'a diff': '@@ -1 +1 @@⏎-a⏎+␛(B␛[m␛[?25h⟦ghp_{a36}⟧',
  }),
)('finds the secret in %s', (_, line) => {
  const { text, redacted } = example(line);
  expect(redactor.text(text)).toBe(redacted(SECRET));
  expect(redactor.value({ text })).toEqual({ text: redacted(SECRET) });
});

it('removes a remembered secret after a code, but not inside a word', () => {
  const session = redactor.remembering();
  session.text('DB_PASSWORD=k9Xw2mQ');
  expect(session.text('\x1b[1Gk9Xw2mQ')).toBe(`\x1b[1G${SECRET}`);
  expect(session.value(['\x1b[32mk9Xw2mQ'])).toEqual([`\x1b[32m${SECRET}`]);
  expect(session.text('\x1b[32mak9Xw2mQ')).toBe('\x1b[32mak9Xw2mQ');
});

it('remembers a secret without the codes inside it', () => {
  const session = redactor.remembering();
  session.text('DB_PASSWORD=\x1b[?25lk9Xw2mQz7');
  expect(session.text('use k9Xw2mQz7')).toBe(`use ${SECRET}`);
});

it.each(['\x1b[32mok\x1b[0m\r\n', String.raw`C:\etc\bin /^[\w-]+\b/ /^Merge/ \end{table}`])(
  'spares %j a second reading',
  (text) => {
    expect(decodeTerminal(new Scan(text))).toBeUndefined();
  },
);

it.each([
  ...['\x1b', '\x1b[', '\x1b]', '\x9b', '\x9d', '\\e]', '\\', '\b', '\r'].map((run) => ['', run]),
  ...['1', ';', ' ', '1 '].flatMap((run) => ['\x1b[', '\x1b]', '\x1b'].map((head) => [head, run])),
])('takes linear work for %j and a run of %j', (head, piece) => {
  for (const tail of ['§', 'H', 'z']) {
    expect(isLinear(piece, (run) => decodeTerminal(new Scan(`\\e7${head}${run}${tail}`)))).toBe(
      true,
    );
  }
});
