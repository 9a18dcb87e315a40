import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { markdownLines } from '../../src/sessions/markdown-text.js';

const render = (text: string, width = 30) =>
  markdownLines(text, width)?.map((line) => line.trimEnd());

it.for([
  ['emphasis', 'It is **done**, *really*.', ['It is done, really.']],
  ['code without colours', 'Run `npm test`', ['Run `npm test`']],
  ['a block of code', 'See:\n```js\nconst a = 2 ** 3;\n```', ['See:', '', '    const a = 2 ** 3;']],
  ['a link with its address', '[docs](https://a.example)', ['docs (https://a.example)']],
  ['lists', '3. one\n   - inner\n4. two', ['3. one', '   • inner', '4. two']],
  ['tasks', '- [x] done\n- [ ] open', ['[x] done', '[ ] open']],
  ['a quote', '> a\n> b', ['│ a', '│ b']],
  ['a table', '| a | bb |\n|-|-|\n| 名前 | 1 |', ['a     bb', '────  ──', '名前  1']],
  ['HTML and images as text', '<b>a</b> ![x](y) &lt;', ['<b>a</b> ![x](y) &lt;']],
] as const)('markdownLines renders %s', ([, text, lines]) => {
  expect(render(text)).toEqual(lines);
});

it('markdownLines wraps prose under its bullet, and keeps a long word whole', () => {
  const long = 'x'.repeat(40);
  expect(render(`- the quick brown fox jumps over ${long}`, 22)).toEqual([
    '• the quick brown fox',
    '  jumps over',
    `  ${long}`,
  ]);
});

it('markdownLines leaves a table that does not fit as it was written', () => {
  const table = ['| a | b |', '|-|-|', `| ${'x'.repeat(40)} | y |`];
  expect(render(table.join('\n'))).toEqual(table);
});

it('markdownLines gives up on text that is nested too deeply', () => {
  expect(render(`${'> '.repeat(100)}a`)).toBeUndefined();
});
