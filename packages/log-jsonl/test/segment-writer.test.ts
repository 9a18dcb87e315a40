import { copyFileSync, readFileSync, renameSync, rmSync, truncateSync } from 'node:fs';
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
  await writer.write(Buffer.from('line\n'));
  expect([datasync.mock.calls.length, readFileSync(path, 'utf8')]).toEqual([1, 'line\n']);
});

it('a short write is continued where it stopped', async () => {
  const { open } = await setup();
  const log = await open();
  using write = vi.spyOn(await fileMethods(), 'write');
  write.mockImplementationOnce(function (this: FileHandle, ...request: unknown[]) {
    const [bytes, offset] = request as [Buffer, number];
    return this.write(bytes, offset, 10);
  } as never);
  await log.append([event(0), event(1)]);
  await log.close();
  expect(await read(await open())).toEqual([0, 1]);
});

function replace(path: string): void {
  copyFileSync(path, `${path}.new`);
  renameSync(`${path}.new`, path);
}

it.each([
  ['deleted', rmSync, ['gap', 2]],
  ['truncated', truncateSync, ['gap', 2]],
  ['replaced', replace, [0, 1, 2]],
])('once the open file has been %s, Events go to a new one', async (_, change, kept) => {
  const clock = fakeClock();
  const { open, files } = await setup();
  const onError = vi.fn();
  const log = await open({ onError });
  await log.append([event(0), event(1)]);
  change(files()[0]!);
  await clock.advance(100);
  expect(await log.append([event(2)])).toEqual(['admitted']);
  expect(onError.mock.calls).toMatchObject([[{ code: 'corrupt' }]]);
  await log.close();
  expect(await read(await open({ onError }))).toEqual(kept);
});

it('a file that was replaced since the last check is reported when it closes', async () => {
  fakeClock();
  const { open, files } = await setup();
  const onError = vi.fn();
  const log = await open({ onError });
  await log.append([event(0)]);
  replace(files()[0]!);
  await log.close();
  expect(onError.mock.calls).toMatchObject([[{ code: 'corrupt' }]]);
});

it('a file that nobody touches passes every check', async () => {
  const clock = fakeClock();
  const { open, files } = await setup();
  const onError = vi.fn();
  const log = await open({ onError });
  for (const seq of [0, 1, 2]) {
    await log.append([event(seq)]);
    await clock.advance(100);
  }
  await log.close();
  expect([files().length, onError.mock.calls]).toEqual([1, []]);
});

it('an Event that follows a truncation before the next check is still in the file', async () => {
  fakeClock();
  const { open, files } = await setup();
  const log = await open();
  await log.append([event(0)]);
  truncateSync(files()[0]!);
  await log.append([event(1)]);
  await log.close();
  expect(await read(await open())).toEqual(['gap', 1]);
});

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
