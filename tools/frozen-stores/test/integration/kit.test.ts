import { memoryTransport } from '@aepkit/emitter';
import { expect, it, vi } from 'vitest';

import { type FrozenLog, tail } from '../../src/log.ts';
import type { FrozenConsumer } from '../../src/stores/consumers.ts';
import { type FrozenEmitter, openEmitter, openSpool } from '../../src/stores/emitter.ts';
import { fileLog } from '../../src/stores/files.ts';
import { type FrozenJsonl, tailLogs } from '../../src/stores/jsonl.ts';
import { checkLog, findFrozen, thawHome } from '../support.ts';

it.each(findFrozen('files'))('opens the file log of %s', async (_, folder) => {
  const [home, frozen] = await thawHome<FrozenLog>(folder);
  await checkLog(fileLog(home), frozen);
});

it.each(findFrozen('consumers'))('continues the named consumers of %s', async (_, folder) => {
  const [home, consumers] = await thawHome<FrozenConsumer[]>(folder);
  // A hold that has only just been frozen is over too.
  const { now } = Date;
  using _now = vi.spyOn(Date, 'now').mockImplementation(() => now() + 60_000);
  await using server = await fileLog(home).serve();
  const read = ({ token, flags }: FrozenConsumer) =>
    tail({ home, url: server.url, token }, [...flags, '--no-follow']);
  expect(await Promise.all(consumers.map(read))).toEqual(consumers.map(({ unread }) => unread));
});

it.each(findFrozen('jsonl'))('continues in JSONL logs where %s has stopped', async (_, folder) => {
  const [home, { unread }] = await thawHome<FrozenJsonl>(folder);
  expect(await tailLogs(home)).toEqual(unread);
});

it.each(findFrozen('emitter'))("delivers an emitter's spool of %s", async (_, folder) => {
  const [home, { spooled }] = await thawHome<FrozenEmitter>(folder);
  const transport = memoryTransport();
  const spool = await openSpool(home, transport);
  await spool.flush({ signal: new AbortController().signal });
  await spool.close();
  expect(transport.events.map(({ json }) => json)).toEqual(spooled);
});

it.each(findFrozen('emitter'))("reopens an emitter's sessions of %s", async (_, folder) => {
  const [home, { open }] = await thawHome<FrozenEmitter>(folder);
  // With a clock that's behind, only the stored counter can keep the epoch rising.
  using _now = vi.spyOn(Date, 'now').mockReturnValue(1000);
  await using emitter = openEmitter(home, 'another-host', memoryTransport());

  const session = await emitter.session('open');
  expect(session).toMatchObject({ source: open.source, openRequests: [open.request] });
  expect(session.epoch).toBeGreaterThan(open.epoch);
  expect(() => session.emit('run.finished', { run: open.run })).toThrow(/ended/);
  expect(await emitter.session('ended')).toMatchObject({ ended: true });
});
