import { h } from 'preact';
import { renderToString } from 'preact-render-to-string';
import { expect, it } from 'vitest';

import { Markdown } from '../src/markdown/markdown.js';
import { loadGrammars } from '../src/syntax/syntax.js';
import { OnCard } from '../src/ui/marked-text.js';
import { toPlainLine } from '../src/ui/text.js';

const render = (text: string): string => renderToString(h(Markdown, { text }));
const listTags = (html: string): string[] => [...new Set(html.match(/(?<=<)\w+/g))];

it.each([
  '<img src=x onerror=alert(1)> <script>alert(1)</script>',
  '![a](https://example.com/a.png)',
  '[a](javascript:alert(1)) <data:text/html,a> [b](//example.com) [c](setup)',
  '[a][b]\n\n[b]: https://example.com',
])('the Markdown %j becomes only text', (text) => {
  expect(listTags(render(text))).toEqual(['p']);
});

it('a link shows the address that it opens', () => {
  expect(render('[bank.example](https://evil.example)')).toMatch(
    /bank\.example \(<a [^>]*href="https:\/\/evil\.example"[^>]*>https:\/\/evil\.example<\/a>\)/,
  );
});

it.each([
  ['deep lists', `${'- '.repeat(10_000)}end`],
  ['deep quotes', `${'> '.repeat(10_000)}end`],
  ['a long paragraph', `${'**a** '.repeat(10_000)}end`],
  ['a wide table', `${'|a'.repeat(2000)}\n${'|-'.repeat(2000)}\n${'b\n'.repeat(2000)}end`],
])('Markdown with %s is shown as it was written', (_name, text) => {
  const html = render(text);
  expect(listTags(html).filter((tag) => tag !== 'wbr')).toEqual(['p']);
  expect(html).toContain('end');
});

it('code has colours, except on a card', async () => {
  await loadGrammars();
  const text = '```js\nconst a = "<b>";\n```';
  expect(render(text)).toContain('<span class="hljs-string">&quot;&lt;b>&quot;</span>');
  expect(renderToString(h(OnCard, { value: true }, h(Markdown, { text })))).not.toContain('hljs');
});

it('toPlainLine removes the marks of Markdown, and keeps names with underscores', () => {
  expect(toPlainLine('## Done\n- **Two** files use `a_b_c`')).toBe('Done\nTwo files use a_b_c');
});

it('toPlainLine shows neither the pipes of a table nor the path of a link', () => {
  expect(toPlainLine('|File|Lines|\n|---|---|\n|[a.ts](/shop/a.ts)|2|')).toBe('File·Lines\na.ts·2');
});

it('a link to a local file shows only its name, except on a card', () => {
  const text = '[cart.ts](/shop/cart.ts:12)';
  expect(render(text)).toBe('<p><span title="/shop/cart.ts:12">cart.ts</span></p>');
  expect(renderToString(h(OnCard, { value: true }, h(Markdown, { text })))).toContain(
    'cart.ts (/shop/cart.ts:12)',
  );
});

it.for([
  ['cart.ts:12', 'src/cart.ts#L12-L20', false],
  ['отчёт.md', '../docs/отчёт.md:3', false],
  ['the notes', 'docs/pay.md', true],
  ['shop.example', 'https://evil.example/shop.example', true],
  ['shop.example', '//evil.example/shop.example', true],
] as const)('the link [%s](%s) shows its target: %s', ([label, target, isShown]) => {
  expect(
    render(`[${label}](${target})`)
      .replace(/<[^>]*>/g, '')
      .includes(`(${target})`),
  ).toBe(isShown);
});

it.each([
  'I edited __init__.py so handlers[name](payload) returns 2*3*4.',
  'See __tests__/a.ts, obj.__dict__, src/**/*.ts and test/**/*.ts.',
  'It calls self.__init__(x), on[event_name](event) and a**b**c.',
  'See [the notes](docs/pay.md).',
])('the Markdown %j is shown as typed', (text) => {
  expect(render(text).replaceAll('<wbr/>', '')).toBe(`<p>${text}</p>`);
});

it.for([
  ['It is __all done__. *Really* (**2**).', 'It is <b>all done</b>. <em>Really</em> (<b>2</b>).'],
  ['**Edit __init__.py**', '<b>Edit __init__.py</b>'],
  ['这是**API**文档', '这是<b>API</b>文档'],
] as const)('the Markdown %j keeps its emphasis', ([text, html]) => {
  expect(render(text)).toBe(`<p>${html}</p>`);
});
