import { chmod, readFile, stat, writeFile } from 'node:fs/promises';

import { launch, tempDir } from '@aepkit/testkit';
import { fakePlatform, needs } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { Service } from '../../../../src/installation/service/index.js';

needs('sh');

/**
 * As people report it: the job is still listed after `bootout`, and its name is taken for longer.
 */
const LAUNCHCTL = `#!/bin/sh
echo "$1" >> ~/calls
count() { grep -c "$1" ~/calls; }
case $1 in
  print) [ "$(count print)" -le 2 ] ;;
  bootstrap) [ "$(count bootstrap)" -ge 2 ] || { echo 'Bootstrap failed: 5' >&2; exit 5; } ;;
esac
`;

it('a restart waits until launchd has removed the old job, and then until it takes the new one', async () => {
  await using home = await tempDir();
  await writeFile(home.file('launchctl'), LAUNCHCTL);
  await chmod(home.file('launchctl'), 0o755);
  vi.stubEnv('HOME', home.path);
  vi.stubEnv('PATH', `${home.path}:/usr/bin:/bin`);
  fakePlatform('darwin');

  const service = new Service();
  await service.disable();
  await service.enable();
  expect((await readFile(home.file('calls'), 'utf8')).replaceAll('\n', ' ')).toBe(
    'bootout print print print enable bootstrap bootstrap ',
  );
});

it.each([
  [2, 0],
  [1, 1],
])(
  'under launchd, exit code %i becomes %i, and a large log starts anew',
  async (given, expected) => {
    await using home = await tempDir();
    await writeFile(home.file('log'), 'x'.repeat(2_000_000));
    const program = `Object.defineProperty(process, 'platform', { value: 'darwin' });
      const { Service } = await import('${new URL('../../../../dist/installation/service/index.js', import.meta.url).href}');
      new Service().adaptProcess();
      process.exitCode = ${given};`;
    const { code } = await launch('/bin/sh', {
      args: ['-c', '"$0" --input-type=module -e "$1" 2>>log', process.execPath, program],
      cwd: home.path,
      env: { AEPKIT_SERVICE: '1' },
    }).exit;
    expect([code, (await stat(home.file('log'))).size]).toEqual([expected, 0]);
  },
);
