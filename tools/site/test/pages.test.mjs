import { expect, it } from 'vitest';

import { listSources, readContents, toPage, toRoute } from '../src/pages.mjs';

const sources = await listSources();
const repository = 'https://github.com/example/aepkit';
const convert = (text, options = { repository }) =>
  toPage('docs/kit/tour.md', text, { sources, ...options });

it.each([
  ['[a](../monitor/team.md#b)', '[a](./../monitor/team.md#b)'],
  ['[`a[0]`](../../packages/hub#b)', '[`a[0]`](./../packages/hub/index.md#b)'],
  ['[a](../../SECURITY.md)', '[a](./../security.md)'],
  ['[a](../../deploy/nginx.conf)', `[a](${repository}/blob/HEAD/deploy/nginx.conf)`],
  ['![a](../images/now.png)', '![a](./../images/now.png)'],
  ['`[a](gone.md) <!-- b -->` [c](#d)<!-- e -->', '`[a](gone.md) <!-- b -->` [c](#d)'],
])('on the site, %s becomes %s', (text, expected) => {
  expect(convert(text)).toBe(expected);
});

it("a link to a source file becomes plain text if the repository's address is unknown", () => {
  expect(convert('[the file](../../deploy/nginx.conf)', {})).toBe('the file');
});

it('a link to a missing file fails the build', () => {
  expect(() => convert('[a](gone.md)')).toThrow('docs/kit/tour.md links to gone.md');
});

it('every entry in the table of contents is a page of the site', () => {
  const listed = readContents()
    .sections.flatMap(({ groups }) => groups)
    .flatMap(({ pages }) => pages.map(({ route }) => route));
  expect(listed).toContain('monitor/get-started.md');
  expect(sources.map(toRoute)).toEqual(expect.arrayContaining(listed));
});
