import { promises } from 'node:fs';

import { startPlugins } from '@aepkit/endpoint/testing';
import type { WireEvent } from '@aepkit/envelope';
import { HISTORY, historyStore } from '@aepkit/history/storage';
import { definePlugin } from '@aepkit/plugin';
import { buildWire, tempDir, watchLogger } from '@aepkit/testkit';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { withResolvers } from '@aepkit/utils';
import { expect, it, onTestFinished, vi } from 'vitest';

import { readAudit } from '../../../../src/core/audit/log.js';
import { apiPlugin, askData, retentionPlugin } from '../../../../src/core/index.js';
import { ndjson, post, startHistory } from '../../../core/support.js';

const startRetention = (settings: Record<string, unknown>) =>
  startHistory(settings, [retentionPlugin]);

/**
 * Posts Events so that they arrive in the year 2020. Set any limit afterwards, or the expiry that
 * follows the start may still be running, and delete them.
 */
async function postLongAgo(url: string, events: readonly WireEvent[]): Promise<void> {
  vi.setSystemTime('2020-01-01');
  await post(url, ndjson(events)).finally(() => vi.useRealTimers());
}

it('deletes sessions that are older than the settings allow, but no pinned ones', async () => {
  await using monitor = await startRetention({});
  const send = async (route: string, body?: object) => (await monitor.call(route, { body })).body;
  const start = (session: string) => buildWire({ session, time: '2999-01-01T00:00:00Z' });
  await postLongAgo(monitor.url, [start('pinned'), start('old')]);
  await post(monitor.url, ndjson([start('new')]));
  await send('PUT /api/sessions/1/marks', { pinned: true });
  await monitor.configure({ 'keep-days': 30 });
  expect(await send('POST /api/prune', {})).toEqual({ sessions: 1, events: 1 });
  await expect
    .poll(() => send('GET /api/sessions'))
    .toMatchObject({ sessions: [{ session: 'pinned' }, { session: 'new' }] });
});

it('a new limit needs no restart, and deletes nothing before it is applied', async () => {
  await using monitor = await startRetention({});
  await postLongAgo(monitor.url, [buildWire({ session: 'old' })]);
  await monitor.configure({ 'keep-days': 1 });
  expect((await monitor.call('GET /api/storage')).body).toMatchObject({ sessions: 1 });
  expect((await monitor.call('POST /api/prune')).body).toMatchObject({ sessions: 1 });
});

it('the size of the history falls with a deletion', async () => {
  await using monitor = await startRetention({});
  const read = async () => (await monitor.call<{ bytes: number }>('GET /api/storage')).body.bytes;
  const empty = await read();
  const data = { count: Array.from({ length: 10_000 }, (_, index) => index) };
  await postLongAgo(monitor.url, [buildWire({ capture: 'full', data })]);
  const full = await read();
  await monitor.configure({ 'keep-days': 1 });
  await monitor.call('POST /api/prune');
  expect(await read()).toBeLessThan((empty + full) / 2);
});

it('deletes nothing if the limits that the caller expects are no longer the settings', async () => {
  await using monitor = await startRetention({});
  await postLongAgo(monitor.url, [buildWire()]);
  await monitor.configure({ 'keep-days': 20 });
  const prune = async (query: string) => (await monitor.call(`POST /api/prune?${query}`)).body;
  for (const query of ['keepDays=90&keepMb=0', 'keepDays=20&keepMb=5', 'keepDays=0']) {
    expect(await prune(query)).toMatchObject({ error: 'limits-changed' });
  }
  expect(await prune('keepDays=20&keepMb=0')).toMatchObject({ sessions: 1 });
});

it('an expiry leaves an entry in the audit log, unless it deleted nothing', async () => {
  await using dir = await tempDir();
  const first = await startRetention({ data: dir.path });
  await postLongAgo(first.url, [buildWire({ session: 'old' })]);
  await post(first.url, ndjson([buildWire({ session: 'new' })]));
  await first.close();
  const second = await startRetention({ data: dir.path, 'keep-days': 36_500 });
  await second.close();
  expect(await readAudit(dir.path)).toEqual([]);

  await using _third = await startRetention({ data: dir.path, 'keep-days': 1 });
  await expect
    .poll(() => readAudit(dir.path))
    .toMatchObject([{ by: 'the monitor', text: expect.stringContaining('1 session') as string }]);
});

it('stopping cuts an expiry short, and the audit log has all that it deleted', async () => {
  await using dir = await tempDir();
  const first = await startRetention({ data: dir.path });
  const wires = Array.from({ length: 200 }, (_, index) => buildWire({ session: `old-${index}` }));
  await postLongAgo(first.url, wires);
  await first.service(HISTORY)?.caughtUp();
  await first.close();

  const second = await startRetention({ data: dir.path, 'keep-days': 1 });
  const closed = withResolvers();
  second.service(HISTORY)?.onChange(() => closed.resolve(second.close()));
  await closed.promise;

  await using third = await startRetention({ data: dir.path });
  const { sessions } = (await third.call<{ sessions: number }>('GET /api/storage')).body;
  const text = expect.stringContaining(`Deleted ${wires.length - sessions} sessions`) as string;
  expect(await readAudit(dir.path)).toMatchObject([{ text }]);
  expect(sessions).toBeGreaterThan(0);
});

it('a start that fails deletes no sessions', async () => {
  await using dir = await tempDir();
  const data = dir.file('data');
  const first = await startRetention({ data });
  await postLongAgo(first.url, [buildWire()]);
  await first.close();
  const other = await startRetention({ data: dir.file('other') });
  const failing = definePlugin({
    name: 'failing',
    setup: () => ({
      // A request takes long enough for a deletion that has already begun.
      async start(url) {
        await fetch(`${url}/healthz`);
        throw new Error('no');
      },
    }),
  });

  const settings = { data, 'keep-days': 1 };
  await expect(startRetention({ ...settings, port: other.port })).rejects.toMatchObject({
    code: 'address-unusable',
  });
  await expect(startHistory(settings, [retentionPlugin, failing])).rejects.toMatchObject({
    code: 'plugin-failed',
  });
  await other.close();
  expect(await (await askData(data, '/api/sessions')).json()).toMatchObject({ sessions: [{}] });
});

it.each([
  [500, 1],
  [50, 0],
])("with 300 MB free, a limit of %i MB causes %i warnings that it can't fit", async (mb, count) => {
  const statfs = () => Promise.resolve({ bavail: 300, bsize: 2 ** 20, blocks: 1000 });
  replaceBuiltins(promises, { statfs });
  const { logger, messages } = watchLogger();
  const options = { settings: { 'keep-mb': mb }, store: historyStore, logger };
  await using _monitor = await startPlugins([apiPlugin, retentionPlugin], options);
  expect(messages.filter(([text]) => text.includes('Lower keep-mb'))).toHaveLength(count);
});

const DAY_MS = 86_400_000;

/** A history with one session of today. `run` starts a monitor that many days later. */
async function withSession() {
  const dir = await tempDir();
  const today = Date.now();
  onTestFinished(async () => {
    vi.useRealTimers();
    await dir.remove();
  });
  const first = await startHistory({ data: dir.path });
  await first.emit([buildWire().event]);
  await first.close();

  return async function run(day: number, query = '') {
    vi.setSystemTime(today + day * DAY_MS);
    await using monitor = await startRetention({ data: dir.path, 'keep-days': 20 });
    expect((await monitor.call(`POST /api/prune${query}`)).status).toBe(200);
    const { body } = await monitor.call<{ sessions: number }>('GET /api/storage');
    return { sessions: body.sessions, notices: monitor.host.notices.list().map(({ id }) => id) };
  };
}

it('deletes nothing while the clock is a year ahead, and recovers when it is corrected', async () => {
  const run = await withSession();
  expect(await run(365)).toEqual({ sessions: 1, notices: ['clock-jumped'] });
  expect(await run(366)).toEqual({ sessions: 1, notices: ['clock-jumped'] });
  expect(await run(2)).toEqual({ sessions: 1, notices: [] });
  for (const day of [8, 14, 19]) expect((await run(day)).sessions).toBe(1);
  expect((await run(23)).sessions).toBe(0);
});

it('does not count a jump that is shorter than keep-days either', async () => {
  const run = await withSession();
  await run(6);
  expect(await run(24)).toEqual({ sessions: 1, notices: [] });
});

it('deletes after a long break once the owner confirms the date', async () => {
  const run = await withSession();
  expect((await run(100)).sessions).toBe(1);
  expect(await run(100, '?trustClock=true')).toEqual({ sessions: 0, notices: [] });
});

it('deletes after a long break without being asked once keep-days have passed again', async () => {
  const run = await withSession();
  for (const day of [100, 106, 112, 118]) expect((await run(day)).sessions).toBe(1);
  expect(await run(121)).toEqual({ sessions: 0, notices: [] });
});

it('notices a jump while it runs', async () => {
  await using monitor = await startRetention({ 'keep-days': 20 });
  await monitor.emit([buildWire().event]);
  await monitor.call('POST /api/prune');
  vi.setSystemTime(Date.now() + 365 * DAY_MS);
  const pruned = await monitor.call('POST /api/prune').finally(() => vi.useRealTimers());
  expect(pruned.body).toMatchObject({ sessions: 0 });
});

it.each([
  ['POST /api/delete', { sessionIds: [1] }],
  ['POST /api/prune', undefined],
])('%s removes the session from the state of plugins', async (route, body) => {
  await using monitor = await startRetention({});
  const [old, kept] = [buildWire({ session: 'old' }), buildWire({ session: 'kept' })];
  await postLongAgo(monitor.url, [old]);
  await post(monitor.url, ndjson([kept]));
  const schema = (value: unknown): value is object => value !== null;
  const notes = await monitor.host.state.open({ name: 'notes', schema, ifLost: '' });
  const { agent } = old.event;
  await notes.save({ sessions: ['old', 'kept'].map((session) => ({ agent, session })) });

  await monitor.configure({ 'keep-days': 20 });
  await monitor.call(route, { body });
  expect(notes.value).toEqual({ sessions: [{ agent, session: 'kept' }] });
});
