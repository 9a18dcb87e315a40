import { existsSync, globSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';

import { expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../../..');
const pages = globSync(
  [
    '*.md',
    '{docs,docs/*,spec,conformance}/*.md',
    '{apps,packages,packages/monitor,packages/monitor/plugins,tools}/*/{.,docs}/*.md',
  ],
  { cwd: ROOT },
);

const prose = (page) => readFileSync(join(ROOT, page), 'utf8').replace(/```[^]*?```/g, '');
const filesIn = (text) => [...new Set(text.match(/(?<=`)(?:apps|packages|tools)\/[\w./-]+(?=`)/g))];

function leadsSomewhere(page, link) {
  const [path, anchor] = link.split('#');
  const target = path === '' ? page : join(page, '..', path);
  if (!existsSync(join(ROOT, target))) return false;
  if (anchor === undefined) return true;
  const headings = prose(target.endsWith('.md') ? target : join(target, 'README.md')).match(
    /(?<=^#+ ).*/gm,
  );
  return headings.some(
    (heading) =>
      heading
        .toLowerCase()
        .replace(/[^\w -]/g, '')
        .replaceAll(' ', '-') === anchor,
  );
}

it('every link in the documentation leads to a file and a heading that exist', () => {
  const linksOf = (page) =>
    prose(page)
      .replace(/`[^`\n]*`/g, '')
      .match(/(?<=\]\(|src="|srcset=")(?![a-z]+:)[^)"\s]+/g) ?? [];
  expect(pages).toContain(join('packages', 'hub', 'README.md'));
  expect(
    pages.flatMap((page) =>
      linksOf(page)
        .filter((link) => !leadsSomewhere(page, link))
        .map((link) => `${page}: ${link}`),
    ),
  ).toEqual([]);
});

it.each(['CONTRIBUTING.md', ...globSync('docs/contributing/*.md', { cwd: ROOT })])(
  '%s names files that exist',
  (page) => {
    expect(filesIn(prose(page)).filter((file) => !existsSync(join(ROOT, file)))).toEqual([]);
  },
);

it('docs/README.md lists every page, so that each is in the sidebar of the site', () => {
  const contents = prose('docs/README.md');
  const guides = globSync('{kit,monitor,reference,contributing}/*.md', { cwd: join(ROOT, 'docs') });
  expect(guides).not.toEqual([]);
  expect(guides.filter((page) => !contents.includes(`](${page.replace(sep, '/')})`))).toEqual([]);
});

// Until the scope is registered, anyone could publish under it. See docs/contributing/releasing.md.
it('no page installs one of our packages from the registry', () => {
  const install = /\b(?:npx|npm i(?:nstall)?|pnpm add)(?: [\w-]+)*\s@aepkit\//;
  expect(pages.filter((page) => install.test(readFileSync(join(ROOT, page), 'utf8')))).toEqual([]);
});
