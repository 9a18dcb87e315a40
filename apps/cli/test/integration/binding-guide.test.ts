// Runs the binding that docs/kit/write-a-binding.md builds, from the files on that page.
import { execFile } from 'node:child_process';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';

import { tempDir } from '@aepkit/testkit';
import { findInstalledNames } from '@aepkit/testkit/markdown';
import { needs } from '@aepkit/testkit/system';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { aepIn } from '../support.js';

needs('symbolic links');

const ROOT = join(import.meta.dirname, '../../../..');
const page = await readFile(join(ROOT, 'docs/kit/write-a-binding.md'), 'utf8');
const project = await tempDir();
afterAll(project.remove);

await writeFile(project.file('package.json'), /^```json\n([^]*?)^```$/m.exec(page)![1]!);
for (const [, name, code] of page.matchAll(/^```js\n\/\/ (\S+)\n([^]*?)^```$/gm)) {
  await writeFile(project.file(name!), code!);
}
const scope = project.file('node_modules/@aepkit');
await mkdir(scope, { recursive: true });
for (const name of findInstalledNames(page).map((each) => basename(each))) {
  const folder = name === 'conformance' ? name : `packages/${name}`;
  await symlink(join(ROOT, folder), join(scope, name), 'junction');
}

async function run(file: string): Promise<string[]> {
  const { stdout } = await promisify(execFile)(process.execPath, [project.file(file)]);
  return stdout.trim().split('\n');
}

it("the guide's binding carries an Event through createServer", async () => {
  expect(await run('try.js')).toEqual(['session.started']);
});

it("the guide's binding passes every check", async () => {
  const results = await run('check.js');
  expect(results.length).toBeGreaterThan(20);
  expect(results.filter((line) => !line.startsWith('passed'))).toEqual([]);
});

it.each(['relay', 'collector'])("the guide's binding runs in aep %s", async (program) => {
  const home = await tempDir();
  onTestFinished(home.remove);
  const flags = ['--port', '0', '--plugins', project.path, '--tcp-port', '0'];
  const endpoint = aepIn(home.path).start([program, ...flags]);
  onTestFinished(async () => {
    await endpoint.stop();
  });
  const [, url] = await endpoint.output(/ready at (http:[^,\s]+)/);
  const discovery = await fetch(new URL('/.well-known/aep', url));
  expect(await discovery.json()).toMatchObject({ endpoints: { tcp: expect.any(String) } });
});
