import { chmod } from 'node:fs/promises';

import { dataSettings, loadSomeSettings } from '@aepkit/config/internal';
import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { checkStorage } from '../../src/storage/doctor.js';

/** Returns a line for each warning and problem. */
async function doctor(data: string, minFreeMb = 0): Promise<string> {
  const { values } = loadSomeSettings(dataSettings, { options: { data } });
  const findings = checkStorage({ ...values, 'min-free-mb': minFreeMb }, { monitor: undefined });
  return (await Array.fromAsync(findings))
    .filter(({ level }) => level !== 'ok')
    .map(({ level, text }) => `${level}: ${text}`)
    .join('\n');
}

it('doctor reports a disk with less free space than min-free-mb', async () => {
  await using data = await tempDir();
  expect(await doctor(data.path, 1e9)).toMatch(/^problem: .* stores nothing below/);
  expect(await doctor(data.path)).not.toContain('problem');
});

it('doctor reports a history that other users can read, unless its folder keeps them out', async () => {
  needs('file modes');
  await using data = await tempDir();
  await writeFiles(data, { 'history.sqlite': '' });
  await chmod(data.file('history.sqlite'), 0o644);
  await chmod(data.path, 0o755);
  expect(await doctor(data.path)).toContain('problem: other users can read the history');
  await chmod(data.path, 0o700);
  expect(await doctor(data.path)).not.toContain('other users');
});

it('doctor warns of an old copy of the history, and of no other file', async () => {
  await using data = await tempDir();
  await writeFiles(data, { 'history.sqlite.v1.bak': 'old', 'notes.bak': 'mine' });
  expect((await doctor(data.path)).match(/\w+\.bak/g)).toEqual(['v1.bak']);
});
