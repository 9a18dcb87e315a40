import { shownIn } from '@aepkit/taxonomy';
import { expect, it } from 'vitest';

import { markText, toMarkedString } from '../src/index.js';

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
])('%s is shown as its code', (_name, text, marked) => {
  expect(toMarkedString(text)).toBe(marked);
});

it.each(['echo "Привет, мир"\n\tls', 'Größe café', 'npmで実行', 'warn ⚠️', String.raw`a\nПривет`])(
  'ordinary text stays as it is: %j',
  (text) => {
    expect(markText(text)).toEqual([{ type: 'text', text }]);
  },
);

it('only a mark of the preview counts as a removed secret', () => {
  const types = markText('[REDACTED:secret]\ue100\ue101', '\ue101').map(({ type }) => type);
  expect(types).toEqual(['text', 'code', 'secret']);
});

it('an unknown place counts as the terminal', () => {
  expect(shownIn({ 'aepkit.shown_in': 'anywhere' })).toBe('terminal');
});
