import { readFileSync, rmSync, truncateSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';

import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { SegmentWriter } from '../src/segment-writer.js';
import { event, fileMethods, padded, read, setup } from './support.js';

it('on a Mac, each write is followed by a flush, which also empties the cache of the drive', async () => {
  const { path } = await setup();
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'darwin' });
  const writer = new SegmentWriter(path, { fsync: 'always', onFlushError: vi.fn() });
  Object.defineProperty(process, 'platform', { value: platform });
  onTestFinished(() => writer.close());
  using datasync = vi.spyOn(await fileMethods(), 'datasync');
  await writer.write(Buffer.from('line\n'), 0);
  expect([datasync.mock.calls.length, readFileSync(path, 'utf8')]).toEqual([1, 'line\n']);
});

it('a short write is continued where it stopped', async () => {
  const { open } = await setup();
  const log = await open();
  using write = vi.spyOn(await fileMethods(), 'write');
  write.mockImplementationOnce(function (this: FileHandle, ...request: unknown[]) {
    const [bytes, offset, , position] = request as [Buffer, number, number, number];
    return this.write(bytes, offset, 10, position);
  } as never);
  await log.append([event(0), event(1)]);
  await log.close();
  expect(await read(await open())).toEqual([0, 1]);
});

it.each([rmSync, truncateSync])(
  'after %o on the open file, Events go to a new one',
  async (change) => {
    const clock = fakeClock();
    const { open, files } = await setup();
    const log = await open({ onError: vi.fn() });
    await log.append([event(0)]);
    change(files()[0]!);
    await clock.advance(100);
    await expect(log.append([event(1)])).rejects.toMatchObject({ code: 'unavailable' });
    expect(await log.append([event(1)])).toEqual(['admitted']);
    await log.close();
    expect(await read(await open({ onError: vi.fn() }))).toEqual(['gap', 1]);
  },
);

it('a commit leaves nothing of a larger one before it in the file', async () => {
  const log = await (await setup()).open();
  await log.append([padded(0, 200_000), event(1, { data: { text: '✓'.repeat(100_000) } })]);
  await log.append([event(2)]);
  expect(await read(log)).toEqual([0, 1, 2]);
});

it('a pair with a line break is refused, and costs the appends beside it nothing', async () => {
  const log = await (await setup()).open();
  const pretty = { event: event(0).event, json: JSON.stringify(event(0).event, null, 2) };
  const results = await Promise.allSettled([log.append([pretty]), log.append([event(1)])]);
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
  expect(await read(log)).toEqual([1]);
});
