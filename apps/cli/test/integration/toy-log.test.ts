// The example log runs in the built `aep`, with its own copies of our packages.
import { cp, mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';

import { buildWire, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { replaceFile } from '@aepkit/utils/files';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

needs('symbolic links');

const ROOT = join(import.meta.dirname, '../../../..');
const tokenOf = (name: string): string => `token-of-${name}-0123456789`;

it("aep collector loads a log from a folder, knows its errors, and never prints its URL's password", async () => {
  const home = await tempDir();
  onTestFinished(home.remove);
  await cp(join(ROOT, 'docs/examples/toy-log'), home.file('toy-log'), { recursive: true });
  await mkdir(home.file('node_modules'));
  await symlink(join(ROOT, 'packages'), home.file('node_modules', '@aepkit'), 'junction');
  const tokens = ['ada', 'kim'].map((name) => `${name} emit ${tokenOf(name)}\n`);
  await replaceFile(home.file('tokens'), tokens.join(''));

  const collector = aepIn(home.path).start([
    ...['collector', '--port', '0', '--log-level', 'debug', '--token-file', home.file('tokens')],
    ...['--plugins', home.file('toy-log'), '--store', 'toy://me:hunter2@a:4222,b:4222'],
  ]);
  onTestFinished(async () => void (await collector.stop()));
  const [, url] = await collector.output(/ready at (http:[^,\s]+)/);
  const post = async (name: string, seq: number) => {
    const response = await fetch(`${url}/events`, {
      method: 'POST',
      headers: {
        authorization: `Bearer ${tokenOf(name)}`,
        'aep-version': '0.1',
        'content-type': 'application/json',
      },
      body: buildWire({ seq }).json,
    });
    return `${response.status} ${await response.text()}`;
  };

  expect(await post('ada', 0)).toMatch(/^202/);
  expect(await post('kim', 1)).toMatch(/^409.*session-taken/);
  const { code, stderr } = await collector.stop();
  expect(code).toBe(0);
  expect(stderr).toContain('store = (set)');
  expect(stderr).not.toContain('hunter2');
});
