import { readdir } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn } from '../support.js';

const ADDRESS = /^http:\/\/127\.0\.0\.1:\d+\/demo\/$/m;

it('aep demo serves only the demo, writes nothing, and ends with "Exit demo"', async () => {
  await using home = await tempDir();
  const demo = aepIn(home.path).start(['demo']);
  const [address] = await demo.output(ADDRESS);

  const script = /src="([^"]+)"/.exec(await (await fetch(address)).text())?.[1] ?? '';
  const status = async (path: string) => (await fetch(new URL(path, address))).status;
  expect(await status(script)).toBe(200);
  for (const path of ['/api/sessions', '/assets/main.mjs', 'assets/..%2F..%2Findex.html']) {
    expect(await status(path), path).toBe(404);
  }

  expect(await (await fetch(new URL('../', address))).text()).toContain('aep setup');
  expect((await demo.exit).code).toBe(0);
  expect(await readdir(home.path)).toEqual([]);
});

it('aep demo stops at Ctrl-C', async () => {
  await using home = await tempDir();
  const demo = aepIn(home.path).start(['demo']);
  const [address] = await demo.output(ADDRESS);
  expect((await demo.stop('SIGINT')).code).toBe(0);
  await expect(fetch(address)).rejects.toThrow();
});
