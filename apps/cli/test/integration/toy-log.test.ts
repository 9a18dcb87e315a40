// The example log runs in the built `aep`, with its own copies of our packages.
import { cp, mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { buildWire, launch, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { replaceFile } from '@aepkit/utils/files';
import { expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

needs('symbolic links');

const ROOT = join(import.meta.dirname, '../../../..');
const tokenOf = (name: string): string => `token-of-${name}-0123456789`;

/** Copies the example, and adds the files that its guide shows. */
async function createProject() {
  const home = await tempDir();
  onTestFinished(home.remove);
  await cp(join(ROOT, 'docs/examples/toy-log'), home.file('toy-log'), { recursive: true });
  await mkdir(home.file('node_modules', '@aepkit'), { recursive: true });
  for (const folder of ['packages/hub', 'packages/plugin', 'conformance']) {
    const link = home.file('node_modules', '@aepkit', basename(folder));
    await symlink(join(ROOT, folder), link, 'junction');
  }
  const guide = await readFile(join(ROOT, 'docs/kit/write-a-log.md'), 'utf8');
  for (const [, name, code] of guide.matchAll(/^```js\n\/\/ (\S+)\n([^]*?)^```$/gm)) {
    await writeFile(home.file('toy-log', name!), code!);
  }
  return home;
}

it("the example log passes the guide's check.js", async () => {
  const home = await createProject();
  const args = [home.file('toy-log', 'check.js')];
  const { code, stdout, stderr } = await launch(process.execPath, { args }).exit;
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toContain('passed router');
});

it("aep collector loads a log from a folder, knows its errors, and never prints its URL's password", async () => {
  const home = await createProject();
  const tokens = ['ada', 'kim'].map((name) => `${name} emit ${tokenOf(name)}\n`);
  await replaceFile(home.file('tokens'), tokens.join(''));

  const collector = aepIn(home.path).start(
    ['collector', '--port', '0', '--log-level', 'debug', '--token-file', home.file('tokens')],
    { AEP_PLUGINS: home.file('toy-log'), AEP_STORE: 'toy://me:hunter2@a:4222,b:4222' },
  );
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
  const { code, stdout, stderr } = await collector.stop();
  expect(code).toBe(0);
  expect(stderr).toContain('store = (set)');
  expect(stdout + stderr).not.toContain('hunter2');
});
