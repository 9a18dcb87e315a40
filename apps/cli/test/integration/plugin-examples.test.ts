// Loads the plugins that the docs show into one monitor, as they're printed.
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it } from 'vitest';

import { asOwner } from '../monitor/support.js';
import { aepIn, DATA, startMonitor } from '../support.js';

const ROOT = join(import.meta.dirname, '../../../..');
const PAGES = [
  'packages/plugin/README.md',
  'packages/monitor/plugins/src/core/api/index.ts',
  'packages/monitor/plugins/src/live/steering/index.ts',
  'packages/monitor/plugins/src/live/terminal/index.ts',
];
const LINKS = {
  '@aepkit': 'apps/cli',
  typebox: 'packages/monitor/model',
  zod: 'packages/ai-sdk',
};

const home = await tempDir();
await mkdir(home.file('node_modules'));
for (const [name, dependent] of Object.entries(LINKS)) {
  const path = `node_modules/${name}`;
  await symlink(join(ROOT, dependent, path), home.file(path), 'junction');
}

const files: string[] = [];
for (const page of PAGES) {
  // An example in TSDoc loses the comment's margin.
  const text = (await readFile(join(ROOT, page), 'utf8')).replace(/^ \*(?: |$)/gm, '');
  for (const [code] of text.matchAll(/(?<=^```[jt]s\n)[^]*?(?=^```$)/gm)) {
    if (!code.includes('definePlugin')) continue;
    const file = home.file(`plugin-${files.length}.mjs`);
    await writeFile(file, code);
    files.push(file);
  }
}

const flags = files.flatMap((file) => ['--plugins', file]);
const monitor = await startMonitor(aepIn(home.path), [...flags, '--greeting', 'hi']);
afterAll(async () => {
  await monitor.process.stop();
  await home.remove();
});

it.each([
  ['GET', '/hello', { text: 'hi' }],
  ['POST', '/visit', { count: 1 }],
  ['GET', '/size', expect.objectContaining({ sessions: 0 })],
  ['GET', '/api/weather', { sky: 'clear' }],
  ['POST', '/freeze/s1/r1', {}],
  ['GET', '/screen/s1', {}],
])('the example plugin serves %s %s', async (method, path, body: unknown) => {
  const headers = await asOwner({ data: home.file(DATA) });
  const response = await fetch(monitor.url + path, { method, headers });
  expect(await response.json()).toEqual(body);
});

it("the example of a migration keeps the earlier example's count", async () => {
  const readme = await readFile(join(ROOT, 'packages/plugin/README.md'), 'utf8');
  const statement = /const visits = await host[^]*?\}\);$/gm;
  const [before = '', after = ''] = readme.match(statement) ?? [];
  const plugins = await Promise.all(files.map((file) => readFile(file, 'utf8')));
  const plugin = plugins.find((code) => code.includes(before)) ?? '';
  await writeFile(home.file('migrating.mjs'), plugin.replace(before, after));

  await using other = await tempDir();
  const state = other.file(`${DATA}/plugin-state`);
  await mkdir(state, { recursive: true, mode: 0o700 });
  await writeFile(join(state, 'visits.json'), '{"count":7}', { mode: 0o600 });
  const upgraded = await startMonitor(aepIn(other.path), ['--plugins', home.file('migrating.mjs')]);
  await upgraded.process.stop();
  const migrated = await readFile(join(state, 'visits.v1.json'), 'utf8');
  expect(JSON.parse(migrated)).toEqual({ count: 7, pages: [] });
});
