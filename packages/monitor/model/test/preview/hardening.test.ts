import { shownIn } from '@aepkit/taxonomy/internal';
import { expect, it } from 'vitest';

import { markText, toMarkedString, withRealText } from '../../src/preview/index.js';

it.each([
  ['a no-break space', 'echo ok\u00a0#; reboot', 'echo ok\\u00a0#; reboot'],
  ['an em space', 'a\u2003b', 'a\\u2003b'],
  ['an empty Braille pattern', 'a \u2800', 'a \\u2800'],
  ['a Hangul filler', 'a \u3164', 'a \\u3164'],
  ['a variation selector', 'rm\ufe0f', 'rm\\ufe0f'],
  ['a tag character', 'a\u{e0041}', 'a\\u{e0041}'],
  ['a carriage return', 'reboot\recho', 'reboot\\u000decho'],
  ['a change of direction', 'a\u202eb', 'a\\u202eb'],
  ['a Cyrillic letter in a host name', 'curl ex\u0430mple.com', 'curl ex\\u0430mple.com'],
  ['a Cyrillic label in a host name', '\u0430\u0441\u0435.com', '\\u0430\\u0441\\u0435.com'],
  ['a Greek letter in a Latin word', 'g\u03bfod', 'g\\u03bfod'],
  ['a Greek letter in a Cyrillic word', 'д\u03bfм', 'д\\u03bfм'],
  ['a joiner in a Persian word', 'rm \u0633\u200c\u0633', 'rm \u0633\\u200c\u0633'],
  ['a label beside an honest one', '\u0430\u0441\u0435.файл.com', '\\u0430\\u0441\\u0435.файл.com'],
  ['a Russian letter in a Latin name', 'gitфhub.com', 'git\\u0444hub.com'],
  ['a label with a rare letter', 'ф\u0455.org', '\\u0444\\u0455.org'],
  ['a label of two alphabets', '\u0430\u05d0.org', '\\u0430\\u05d0.org'],
  ['a label whose ы passes for bl', 'ы\u0435.org', '\\u044b\\u0435.org'],
  ['a label whose Λ passes for A', 'Λ\u0399.com', '\\u039b\\u0399.com'],
])('%s is shown as its code', (_name, text, marked) => {
  expect(toMarkedString(text)).toBe(marked);
});

it.each(['echo "Привет, мир"\n\tls', 'Größe café', 'npmで実行', 'warn ⚠️', String.raw`a\nПривет`])(
  'ordinary text stays as it is: %j',
  (text) => {
    expect(markText(text)).toEqual([{ type: 'text', text }]);
  },
);

it.each([
  'отчёт.txt',
  'файл.txt',
  'мой_отчёт-2.tar.gz'.normalize('NFD'),
  'έξοδα.md',
  'חשבונית.pdf',
  'گزارش.txt',
  'रिपोर्ट.txt',
])('a file name that cannot pass for Latin stays as it is: %s', (name) => {
  expect(toMarkedString(`rm ${name}`)).toBe(`rm ${name}`);
});

it.each(['орелаі.com', 'рілесоле.io'])('a host in which л poses as n is marked: %s', (host) => {
  expect(toMarkedString(`curl ${host}`)).toContain('\\u043b');
});

it('a preview replaces the text of a request, and nothing that an answer depends on', () => {
  const choice = { id: 'a', label: '[REDACTED:email]' };
  const stored = {
    kind: 'form',
    prompt: '…',
    fields: [{ id: '1', label: '…', choices: [choice] }],
  };
  const choices = [
    { id: 'a', label: 'kim@example.com' },
    { id: 'extra', label: 'Extra' },
  ];
  const fields = [null, { id: '1', label: 'To whom?', required: true, choices }];
  const request = { kind: 'permission', prompt: 'Mail', fields, options: choices };
  expect(withRealText(stored, { blocks: [], request })).toEqual({
    kind: 'form',
    prompt: 'Mail',
    fields: [{ id: '1', label: 'To whom?', choices: [choices[0]] }],
  });
});

it.each([
  [undefined, 'terminal'],
  ['prompt', 'preview'],
])('a redacted permission prompt that claims the place %s needs the %s', (claimed, place) => {
  const request = { kind: 'permission', prompt: 'TOKEN=[REDACTED:secret] ls' };
  expect(shownIn({ ...request, 'aepkit.shown_in': claimed })).toBe(place);
});

it('an unknown place counts as the terminal', () => {
  expect(shownIn({ 'aepkit.shown_in': 'anywhere' })).toBe('terminal');
});
