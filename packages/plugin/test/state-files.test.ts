import { chmod, readdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import {
  pluginStateFolder,
  readState,
  stateFile,
  sweepStates,
  writeState,
} from '../src/state-files.js';

const COUNT = {
  name: 'count',
  schema: (value: unknown): value is number => typeof value === 'number',
};

it('a state reads back as it was written, until it is removed', async () => {
  await using data = await tempDir();
  expect(await readState(data.path, COUNT)).toEqual({});
  await writeState(data.path, COUNT, 7);
  expect(await readState(data.path, COUNT)).toEqual({ value: 7 });
  await writeState(data.path, COUNT, undefined);
  expect(await readState(data.path, COUNT)).toEqual({});
});

it.each([
  ['', 'was empty'],
  ['{"secret', 'was damaged'],
  ['"secret"', 'had unexpected content'],
])('a state file containing %j is reported without quoting it', async (content, damage) => {
  await using data = await tempDir();
  await writeState(data.path, COUNT, 7);
  await writeFile(stateFile(data.path, COUNT.name), content);
  expect(await readState(data.path, COUNT)).toEqual({ damage });
});

it('a state file that others can read is made private, and one they can write is refused', async () => {
  needs('file modes');
  await using data = await tempDir();
  const file = stateFile(data.path, COUNT.name);
  await writeState(data.path, COUNT, 7);

  await chmod(file, 0o644);
  expect(await readState(data.path, COUNT)).toEqual({ value: 7 });
  expect((await stat(file)).mode & 0o777).toBe(0o600);

  await chmod(file, 0o664);
  expect(await readState(data.path, COUNT)).toEqual({ damage: 'could not be used (not-private)' });
});

it.each(['', '../count', 'Count', 'x'.repeat(65)])('the state name %j is rejected', (name) => {
  expect(() => stateFile('data', name)).toThrow(TypeError);
});

it('a sweep lists the states, and deletes only what a crash left behind', async () => {
  await using data = await tempDir();
  const folder = pluginStateFolder(data.path);
  expect(await sweepStates(data.path)).toEqual([]);
  await writeState(data.path, COUNT, 7);
  for (const name of ['count.json.tmp', 'My notes.json']) await writeFile(join(folder, name), '');

  expect(await sweepStates(data.path)).toMatchObject([{ name: 'count', version: 0 }]);
  expect((await readdir(folder)).sort()).toEqual(['My notes.json', 'count.json']);
});
