import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';

import { definePlugin, type StateDefinition } from '@aepkit/plugin';
import { pluginStateFolder, stateFile } from '@aepkit/plugin/internal/state-files';
import { SILENT_LOGGER } from '@aepkit/server/internal/wiring';
import { tempDir } from '@aepkit/testkit';
import { isObject } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import { EndpointState } from '../src/state-store.js';
import { startPlugins } from '../src/testing.js';

const ONE = { agent: 'a', session: 'one' };
const TWO = { agent: 'a', session: 'two' };
const BOTH = JSON.stringify({ sessions: [ONE, TWO] });

const NOTES: StateDefinition<object> = {
  name: 'notes',
  schema: isObject,
  version: 1,
  migrate: (sessions) => ({ sessions }),
  ifLost: 'Write your notes again.',
};
const keepTwo = ({ session }: { session: string }) => Promise.resolve(session === 'two');

async function store(data: string, name: string, version: number, text: string): Promise<string> {
  await mkdir(pluginStateFolder(data), { recursive: true });
  const file = stateFile(data, name, version);
  await writeFile(file, text, { mode: 0o600 });
  return file;
}

const listFiles = async (data: string) => (await readdir(pluginStateFolder(data))).sort();

it('migrates a stored value once, when it is first opened', async () => {
  await using dir = await tempDir();
  await store(dir.path, 'notes', 0, JSON.stringify([ONE]));
  const migrate = vi.fn((sessions: unknown) => ({ sessions }));

  for (const _start of [1, 2]) {
    await using endpoint = await startPlugins([], { settings: { data: dir.path } });
    const notes = await endpoint.host.state.open({ ...NOTES, migrate });
    expect(notes.value).toEqual({ sessions: [ONE] });
    expect(await listFiles(dir.path)).toEqual(['notes.v1.json']);
  }
  expect(migrate).toHaveBeenCalledExactlyOnceWith([ONE], 0);
});

it('finishes a migration that a crash interrupted', async () => {
  await using dir = await tempDir();
  await store(dir.path, 'notes', 0, '[]');
  await store(dir.path, 'notes', 1, BOTH);
  const notes = await new EndpointState(dir.path, SILENT_LOGGER).open(NOTES);
  expect(notes.value).toEqual({ sessions: [ONE, TWO] });
  expect(await listFiles(dir.path)).toEqual(['notes.v1.json']);
});

it('resets a damaged file without falling back to an earlier version', async () => {
  await using dir = await tempDir();
  await store(dir.path, 'notes', 0, '[]');
  const file = await store(dir.path, 'notes', 1, '{');
  const state = new EndpointState(dir.path, SILENT_LOGGER);
  expect((await state.open(NOTES)).value).toBeUndefined();
  expect(state.notices.list()).toMatchObject([{ text: `${file} was damaged, so it was reset.` }]);
  expect(await listFiles(dir.path)).toEqual(['notices.json']);
});

it.each([
  ['a newer version', 2, NOTES],
  ['a migration that fails', 0, { ...NOTES, migrate: () => 'wrong' }],
])('state with %s aborts startup, and is left untouched', async (_, version, definition) => {
  await using dir = await tempDir();
  const file = await store(dir.path, 'notes', version, BOTH);
  const plugin = definePlugin({
    name: 'notes',
    setup: async (host) => void (await host.state.open(definition)),
  });
  await expect(startPlugins([plugin], { settings: { data: dir.path } })).rejects.toMatchObject({
    code: 'plugin-failed',
    message: expect.stringContaining(file) as string,
  });

  // A plugin may also catch the error, and run on.
  const state = new EndpointState(dir.path, SILENT_LOGGER);
  await expect(state.open(definition)).rejects.toThrow(file);
  await state.forgetSessions(keepTwo);
  await state.close();
  expect(await readFile(file, 'utf8')).toBe(BOTH);
  expect(await listFiles(dir.path)).toHaveLength(1);
});

it('does not save over a newer file that turns up later, and says why', async () => {
  await using dir = await tempDir();
  const state = new EndpointState(dir.path, SILENT_LOGGER);
  const notes = await state.open(NOTES);
  const file = await store(dir.path, 'notes', 2, BOTH);

  await expect(notes.save({})).rejects.toMatchObject({ code: 'newer-schema' });
  expect(state.notices.list()[0]?.remedy).toContain(file);
  await state.close();
  expect(await listFiles(dir.path)).toEqual(['notes.v2.json', 'notices.json']);
});

it.each([0, 1])(
  'removes deleted sessions at version %i while the plugin is off',
  async (version) => {
    await using dir = await tempDir();
    const file = await store(dir.path, 'notes', version, BOTH);
    await new EndpointState(dir.path, SILENT_LOGGER).forgetSessions(keepTwo);
    expect(JSON.parse(await readFile(file, 'utf8'))).toEqual({ sessions: [TWO] });
  },
);
