import { readFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn, SETTINGS } from '../support.js';

it('aep setup stores everything only if the user chooses that, and then preselects it', async () => {
  await using home = await tempDir();
  const chosen = async (input: string): Promise<string> => {
    await aepIn(home.path).run(['setup'], { input, env: { PATH: '' } });
    return await readFile(home.file(SETTINGS), 'utf8');
  };
  expect(await chosen('3\n')).toBe('capture = "full"\n');
  expect(await chosen('\n')).toBe('capture = "full"\n');
  expect(await chosen('2\n')).toBe('capture = "default"\n');
});

it('aep setup says what is in force if the input ends early', async () => {
  await using home = await tempDir();
  expect(await aepIn(home.path).run(['setup'], { input: '' })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('before the last question') as string,
  });
});
