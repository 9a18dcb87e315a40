import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { licences } from '../licences.mjs';

async function noticesOf(manifest, ownText) {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  const folder = dir.file('node_modules/library');
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'package.json'), JSON.stringify({ version: '1.0.0', ...manifest }));
  if (ownText !== undefined) await writeFile(join(folder, 'LICENSE'), ownText);
  return licences(dir.file('.'), ['./node_modules/library/index.js']);
}

it('gives the MIT terms for a package that only names them', async () => {
  const notices = await noticesOf({ name: 'a', license: 'MIT', author: 'Kim' });
  expect(notices).toContain('Copyright (c) Kim\n\nPermission is hereby granted');
});

it("keeps a package's own text", async () => {
  expect(await noticesOf({ name: 'a', license: 'MIT' }, 'Ours')).toBe('a 1.0.0\n\nOurs\n');
});

it('adds the notices of the libraries that the MCP SDK embeds', async () => {
  const notices = await noticesOf({ name: '@modelcontextprotocol/server' }, 'Ours');
  expect(notices).toMatch(/^ajv-formats,[^]*^content-type,/m);
});
