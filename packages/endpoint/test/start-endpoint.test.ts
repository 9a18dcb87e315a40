import { readOwnerToken } from '@aepkit/access/owner-token';
import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type Plugin, startEndpoint } from '../src/index.js';

/** A store and plug-ins that record their calls. */
function journal() {
  const notes: string[] = [];
  const plugin =
    (name: string, start?: () => Promise<void>): Plugin =>
    () => ({
      start: async () => {
        notes.push(`${name} starts`);
        await start?.();
      },
      close: () => void notes.push(`${name} closes`),
    });
  const open = (...plugins: Plugin[]) => ({
    id: 'e',
    events: memoryLog(new ReplayBuffer({})),
    plugins,
    close: () => {
      notes.push('store closes');
      return Promise.resolve();
    },
  });
  return { notes, plugin, open };
}

it('an endpoint starts its plug-ins in order, and closes them in reverse before its store', async () => {
  const { notes, plugin, open } = journal();
  const endpoint = await startEndpoint({
    role: 'relay',
    values: { port: 0 },
    open: () => open(plugin('a'), plugin('b')),
  });
  await endpoint.close();
  expect(notes).toEqual(['a starts', 'b starts', 'b closes', 'a closes', 'store closes']);
});

it('an endpoint whose plug-in cannot start frees its port and leaves no owner token', async () => {
  await using dir = await tempDir();
  const { notes, plugin, open } = journal();
  let url = '';
  const fails: Plugin = () => ({
    start: (listening) => {
      url = listening;
      throw new Error('no');
    },
  });
  const ownerTokenFile = dir.file('owner-token');
  await expect(
    startEndpoint({
      role: 'relay',
      values: { port: 0 },
      ownerTokenFile,
      open: () => open(plugin('a'), fails, plugin('b')),
    }),
  ).rejects.toThrow('no');
  expect(notes).toEqual(['a starts', 'a closes', 'store closes']);
  await expect(fetch(url)).rejects.toThrow();
  expect(await readOwnerToken(ownerTokenFile)).toBeUndefined();
});

it('an endpoint whose settings are rejected does not open its store', async () => {
  const { open } = journal();
  let opened = false;
  const started = startEndpoint({
    role: 'relay',
    values: { port: 0, host: '0.0.0.0' },
    open: () => {
      opened = true;
      return open();
    },
  });
  await expect(started).rejects.toMatchObject({ name: 'AccessConfigError' });
  expect(opened).toBe(false);
});
