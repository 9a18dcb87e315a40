import { mkdir, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { findBrokenLinks } from '../src/links.mjs';

it.each([
  ['<a href="/docs/kit/#events">', undefined],
  ['<a href="kit/index.html">', undefined],
  ['<a href="https://elsewhere.example/">', undefined],
  ['<img src="data:image/png;base64,">', undefined],
  ['<a href="kit/gone.html">', 'is missing'],
  ['<img alt="" src="gone.png">', 'is missing'],
  ['<a class="x" href="kit/#gone">', 'has no such anchor'],
  ['<a href="/kit/">', 'is outside the site'],
  ['<script src="https://cdn.example/a.js">', 'is loaded from another origin'],
  ['<link rel="stylesheet" href="//fonts.example/a.css">', 'is loaded from another origin'],
])('the link check on %s reports: %s', async (html, problem) => {
  await using site = await tempDir();
  await mkdir(site.file('kit'));
  await writeFile(site.file('kit/index.html'), '<h2 id="events">');
  await writeFile(site.file('index.html'), html);
  expect(findBrokenLinks(site.path, new URL('https://site.example/docs/'))).toEqual(
    problem === undefined ? [] : [expect.stringContaining(problem)],
  );
});
