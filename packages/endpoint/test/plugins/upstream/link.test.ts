import { PassThrough } from 'node:stream';

import type { ResumeItem } from '@aepkit/client/resume';
import type { WireEvent } from '@aepkit/envelope';
import { type EventLog, HubError, memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire, loneSharing, tick, watchLogger } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';

import { CHAIN_MEMBER, chainToJson, LocalChain } from '../../../src/plugins/upstream/chain.js';
import { Link } from '../../../src/plugins/upstream/link.js';
import * as upstreams from '../../../src/plugins/upstream/open-upstream.js';
import { Progress } from '../../../src/plugins/upstream/progress.js';
import { loadSelection } from '../../../src/plugins/upstream/selection.js';

afterEach(() => void vi.restoreAllMocks());

/** Lets the upstream state that it reads from this endpoint. */
function upstreamReadsFrom(id: string): void {
  const capabilities = {
    experimental: { [CHAIN_MEMBER]: chainToJson({ id: 'up', from: [id] }), 'aepkit.cursor': {} },
  };
  vi.spyOn(globalThis, 'fetch').mockImplementation(() =>
    Promise.resolve(Response.json({ aep: ['0.1'], endpoints: {}, capabilities })),
  );
}

/** Opens a link of the endpoint `me`. The test gives it items, and moves its clock. */
async function openLink(events: EventLog = memoryLog(), settings = {}) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  let items = new PassThrough({ objectMode: true });
  const open = vi.spyOn(upstreams, 'openUpstream').mockImplementation(() => {
    if (items.writableEnded) items = new PassThrough({ objectMode: true });
    const subscription = { items: () => items, positions: () => [] } as never;
    const checkToken = () => Promise.resolve();
    return { subscription, checkToken, close: () => Promise.resolve(void items.end()) };
  });
  const progress = () => open.mock.lastCall![1].positions;
  upstreamReadsFrom('other');
  const watch = watchLogger();
  const chain = new LocalChain('me');
  const hub = { ingest: vi.fn(), missed: vi.fn() };
  const ignored = { add: vi.fn() };
  const link = new Link({
    upstream: { url: 'http://127.0.0.1:1/', token: 'token' },
    selection: loadSelection({
      'upstream-filter': undefined,
      'upstream-capture': 'full',
      ...settings,
    }),
    hub,
    chain,
    events,
    logger: watch.logger,
    ignored,
    refusal: { show: vi.fn(), clear: vi.fn() },
  });
  onTestFinished(() => link.close().finally(() => vi.useRealTimers()));
  const give = (...more: ResumeItem[]): void => more.forEach((item) => items.write(item));
  give({ type: 'open', resume: 'all' });
  await watch.until(/^reading from upstream/);
  return { link, hub, chain, give, ignored, progress, ...watch };
}

const redelivered = (count: number) =>
  buildSession(count).map((event): ResumeItem => ({
    type: 'event',
    ...event,
    replaces: false,
    redelivered: true,
  }));

it('a link asks for a token when its upstream withholds text', async () => {
  const { give, until } = await openLink();
  give({ type: 'withheld' });
  await expect(until(/upstream-token-file/)).resolves.toBeDefined();
});

it('a link closes within ten seconds when another link has created a loop', async () => {
  const { chain, until } = await openLink();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(chain.from).toEqual(['up', 'other']);
  upstreamReadsFrom('me');
  await vi.advanceTimersByTimeAsync(10_000);
  expect(await until(/^cannot read from this upstream/)).toMatchObject({
    reason: expect.stringMatching(/loop/) as string,
  });
  expect(chain.from).toEqual([]);
});

it('a link looks for a loop early if many Events arrive again, but not for each of them', async () => {
  const { give } = await openLink();
  await vi.advanceTimersByTimeAsync(15_000);
  vi.mocked(fetch).mockClear();
  for (const [events, checks] of [
    [10, 0],
    [200, 1],
  ] as const) {
    give(...redelivered(events));
    await tick();
    await vi.advanceTimersByTimeAsync(1000);
    expect(fetch).toHaveBeenCalledTimes(checks);
  }
});

it('a link reports each gap after the Events before it, and logs a limited number of them', async () => {
  const { link, hub, give, ignored, messages } = await openLink();
  const gap: ResumeItem = {
    type: 'gap',
    reason: 'exhausted',
    session: 'x'.repeat(1000),
    earliest: { epoch: 0, seq: 9 },
  };
  give(...redelivered(2), ...Array.from({ length: 30 }, () => gap));
  await link.close();
  expect(hub.ingest).toHaveBeenCalledBefore(hub.missed);
  expect(hub.missed).toHaveBeenCalledTimes(30);
  expect(ignored.add).toHaveBeenCalledTimes(30);
  const logged = messages.filter(([text]) => text.startsWith('Events are missing'));
  expect(logged).toHaveLength(20);
  expect(JSON.stringify(logged[0]).length).toBeLessThan(500);
});

it('a link passes on a gap that names no session, until the store takes it', async () => {
  const { link, hub, give } = await openLink();
  hub.missed.mockRejectedValueOnce(new Error('the disk is full'));
  give({ type: 'gap', reason: 'stale-cursor' });
  await vi.waitUntil(() => hub.missed.mock.calls.length > 1, { timeout: 20_000 });
  await link.close();
  expect(hub.missed.mock.calls.map(([, earliest]: unknown[]) => earliest)).toEqual([
    undefined,
    undefined,
  ]);
});

/** A log with bookmarks, which the test can make lose its latest commits. */
function bookmarkedLog(saved?: string) {
  const bookmarks = new Map(saved === undefined ? [] : [['upstream http://127.0.0.1:1/', saved]]);
  const onReset = vi.fn((_: () => void) => () => undefined);
  const log = {
    ...memoryLog(),
    shared: { ...loneSharing(), onReset },
    bookmark: async (name: string) => bookmarks.get(name),
    setBookmark: vi.fn(async (name: string, text: string) => void bookmarks.set(name, text)),
  };
  return { log, saved: () => [...bookmarks.values()], reset: () => onReset.mock.lastCall![0]() };
}

/** Opens a link whose first Event is still on its way to the log when a cursor follows. */
async function openGated(log: EventLog) {
  const opened = await openLink(log);
  const commit = withResolvers<undefined>();
  onTestFinished(() => commit.resolve(undefined));
  opened.hub.ingest.mockReturnValueOnce(commit.promise);
  opened.give(...redelivered(1));
  await vi.waitUntil(() => opened.hub.ingest.mock.calls.length > 0, { interval: 1 });
  const saving = opened.progress().saveCursor!('new last-event');
  await tick();
  return { ...opened, commit, saving };
}

it('a link saves a cursor only after the Events before it are stored, and only once', async () => {
  const { log, saved } = bookmarkedLog('old');
  const { commit, saving, progress } = await openGated(log);
  expect(saved()).toEqual(['old']);
  commit.resolve(undefined);
  await saving;
  await progress().saveCursor!('new next-event');
  expect(saved()).toEqual(['new']);
  expect(log.setBookmark).toHaveBeenCalledOnce();
  expect(await progress().loadCursor!()).toBe('new next-event');
});

it('a link keeps its old cursor if the hub closes before the Events are stored', async () => {
  const { log, saved } = bookmarkedLog('old');
  const { commit, saving } = await openGated(log);
  commit.reject(new HubError('closing', 'too late'));
  await saving;
  expect(saved()).toEqual(['old']);
});

it('after a failover, a link goes back to the cursor that the log still has', async () => {
  const { log, saved, reset } = bookmarkedLog('old');
  const { commit, saving, progress } = await openGated(log);
  const before = progress();
  reset();
  commit.resolve(undefined);
  await saving;
  await vi.waitUntil(() => progress() !== before, { timeout: 20_000 });
  expect([saved(), await progress().loadCursor!()]).toEqual([['old'], 'old']);
});

it('a link saves cursors again after a failover, and goes back after the next one too', async () => {
  const { log, reset } = bookmarkedLog('old');
  const { progress } = await openLink(log);
  for (const cursor of ['first', 'second']) {
    const before = progress();
    await before.saveCursor!(`${cursor} last-event`);
    reset();
    while (progress() === before) await vi.advanceTimersByTimeAsync(100);
    expect(await progress().loadCursor!()).toBe(cursor);
  }
});

it('a link keeps its positions through a stream that has none', async () => {
  const { progress } = await openLink();
  const { mock } = vi.mocked(upstreams.openUpstream);
  const reached = [{ source: 'aep://test/agent/a1', session: 's1', epoch: 0, seq: 7 }];
  for (const [index, positions] of [reached, []].entries()) {
    const stream = mock.results[index]!.value as ReturnType<typeof upstreams.openUpstream>;
    vi.spyOn(stream.subscription, 'positions').mockReturnValue(positions);
    await stream.close();
    while (mock.calls.length === index + 1) await vi.advanceTimersByTimeAsync(100);
    expect(await progress().load()).toEqual(reached);
  }
});

it('a link carries on if a cursor cannot be saved', async () => {
  const { log, saved } = bookmarkedLog();
  const { progress, until } = await openLink(log);
  log.setBookmark.mockRejectedValueOnce(new Error('the disk is full'));
  await progress().saveCursor!('first');
  await until(/^cannot save/);
  await progress().saveCursor!('second');
  expect(saved()).toEqual(['second']);
});

it('a link reads nothing past a gap until the log has recorded it', async () => {
  const { hub, give } = await openLink();
  const recorded = withResolvers<undefined>();
  hub.missed.mockReturnValueOnce(recorded.promise);
  give({ type: 'gap', reason: 'stale-cursor' }, ...redelivered(1));
  await vi.waitUntil(() => hub.missed.mock.calls.length > 0, { interval: 1 });
  for (let turn = 0; turn < 5; turn++) await tick();
  const early = hub.ingest.mock.calls.length;
  recorded.resolve(undefined);
  await vi.waitUntil(() => hub.ingest.mock.calls.length > 0, { interval: 1 });
  expect(early).toBe(0);
});

it.each([
  ['with a cursor', 'old', { deduplicatesAll: true }, [{ session: 's1', seq: 2 }]],
  ['without a cursor', undefined, { findOwner: vi.fn() }, [{ session: 's1', seq: 2 }]],
  ['without a cursor, on a database,', undefined, { deduplicatesAll: true }, []],
])('a link %s starts with the positions that it needs', async (_, cursor, more, positions) => {
  const log = { ...bookmarkedLog(cursor).log, ...more };
  await log.append([0, 2, 1].map((seq) => buildWire({ seq })));
  expect(await (await openLink(log)).progress().load()).toMatchObject(positions);
});

it("a link to an upstream without cursors resumes each source from what's left in a database", async () => {
  const log = { ...memoryLog(new ReplayBuffer({ perSession: 1 })), deduplicatesAll: true };
  const other = buildWire({ seq: 0, source: 'aep://test/agent/a2' });
  await log.append([buildWire({ seq: 0 }), buildWire({ seq: 1 }), other]);
  const options = {
    url: '',
    filter: undefined,
    hasCursors: false,
    flush: vi.fn(),
    onError: vi.fn(),
  };
  expect((await Progress.restore({ log, ...options })).load()).toMatchObject([
    { seq: 1 },
    { seq: 0 },
  ]);
});

it('a link finds its positions in a log whose offsets are far apart', async () => {
  const dense = memoryLog();
  await dense.append([buildWire({ session: 'a', seq: 4 }), buildWire({ session: 'b', seq: 7 })]);
  const log: EventLog = {
    ...dense,
    offset: () => dense.offset() * 1e6,
    replay: (from, upTo) =>
      dense.replay(
        from.type === 'offset' ? { ...from, offset: Math.floor(from.offset / 1e6) } : from,
        upTo / 1e6,
      ),
  };
  const options = {
    url: '',
    filter: undefined,
    hasCursors: false,
    flush: vi.fn(),
    onError: vi.fn(),
  };
  expect((await Progress.restore({ log, ...options })).load()).toMatchObject([
    { seq: 4 },
    { seq: 7 },
  ]);
});

it('a link applies its filter and its ceiling to an upstream that ignores them', async () => {
  const settings = {
    'upstream-filter': '{"session":"wanted","capture":"full"}',
    'upstream-capture': 'redacted',
  };
  const { link, hub, give, messages } = await openLink(memoryLog(), settings);
  const data = { phase: 'test', message: 'hunter2' };
  const events = [
    buildWire({ session: 'other' }),
    buildWire({ session: 'wanted', type: 'progress.status', capture: 'full', data }),
    buildWire({ session: 'wanted', capture: 'redacted' }),
  ];
  give(...events.map((wire): ResumeItem => ({ type: 'event', ...wire, replaces: false })));
  await link.close();

  const stored = hub.ingest.mock.calls.flatMap(([batch]) => batch as WireEvent[]);
  expect(stored.map(({ event }) => [event.session, event.capture])).toEqual([
    ['wanted', 'metadata'],
    ['wanted', 'redacted'],
  ]);
  expect(stored[0]?.json).not.toContain('hunter2');
  expect(messages.map(([text]) => text)).toContainEqual(expect.stringContaining('--redact-at'));
});

it('a link forgets its cursor and positions whenever its filter changes, and only then', async () => {
  const { log } = bookmarkedLog('old');
  const options = { log, url: 'http://127.0.0.1:1/', hasCursors: true, onError: vi.fn() };
  const flush = () => Promise.resolve(true);
  /** Restores a link that then copies one Event, and returns where it started. */
  async function run(filter: string | undefined, session: string, cursor?: string) {
    const progress = await Progress.restore({ ...options, filter, flush });
    const start = [progress.loadCursor(), ...progress.load().map((saved) => saved.session)];
    await log.append([buildWire({ session, seq: 5 })]);
    if (cursor !== undefined) await progress.saveCursor(cursor);
    return start;
  }

  expect(await run(undefined, 'a')).toEqual(['old']);
  expect(await run('{"agent":"x"}', 'b')).toEqual([undefined]);
  expect(await run('{"agent":"x"}', 'c', 'new')).toEqual([undefined, 'b']);
  expect(await run('{"agent":"x"}', 'd')).toEqual(['new', 'b', 'c']);
  expect(await run(undefined, 'e', 'last')).toEqual([undefined]);
  expect(await run(undefined, 'f')).toEqual(['last', 'e']);
});

/** Opens a link whose hub rejects the session `taken`. `history` lists what it has done. */
async function openRejecting(log?: EventLog) {
  const opened = await openLink(log);
  const history: unknown[] = [];
  opened.hub.ingest.mockImplementation((events: WireEvent[]) => {
    if (events.some(({ event }) => event.session === 'taken')) throw new Error('it is taken');
    history.push(...events.map(({ event }) => event.session));
  });
  opened.hub.missed.mockImplementation(async (_, earliest: unknown) => {
    await tick();
    history.push(earliest ?? 'loss');
  });
  let marks = 0;
  /** Sends Events of that session, and waits for one that follows them. */
  async function send(...seqs: number[]): Promise<void> {
    const mark = `after${++marks}`;
    const events = seqs.map((seq) => buildWire({ session: 'taken', id: `e${seq}`, seq }));
    for (const wire of [...events, buildWire({ session: mark })]) {
      opened.give({ type: 'event', ...wire, replaces: false });
    }
    while (!history.includes(mark)) await tick();
  }
  return { ...opened, history, send };
}

it('a link records one loss for many rejected Events, before it stores later ones', async () => {
  const { send, history, messages } = await openRejecting();
  await send(...Array.from({ length: 30 }, (_, seq) => seq));
  expect(history).toEqual(['loss', 'after1']);
  expect(messages.filter(([text]) => text.startsWith('cannot store'))).toHaveLength(20);
});

it('a link holds its cursor back until further rejected Events have their loss', async () => {
  const { log, saved } = bookmarkedLog('old');
  const { send, history, progress } = await openRejecting(log);
  await send(0);
  await send(1, 2);
  const saving = progress().saveCursor!('new');
  await vi.advanceTimersByTimeAsync(29_000);
  expect([history, saved()]).toEqual([['loss', 'after1', 'after2'], ['old']]);
  await vi.advanceTimersByTimeAsync(1000);
  await saving;
  expect([history.slice(3), saved()]).toEqual([['loss'], ['new']]);
});

it('a link records a pending loss when it closes', async () => {
  const { link, send, history } = await openRejecting();
  await send(0, 1);
  await link.close();
  expect(history).toEqual(['loss', 'after1', 'loss']);
});

it("a link keeps its old cursor if it closes before a rejected Event's loss is stored", async () => {
  const { log, saved } = bookmarkedLog('old');
  const { link, hub, send, progress } = await openRejecting(log);
  await send(0, 1);
  hub.missed.mockRejectedValue(new Error('the disk is full'));
  await Promise.all([progress().saveCursor!('new'), link.close()]);
  expect(saved()).toEqual(['old']);
});

it('an Event that is rejected while a loss is being written gets a later one', async () => {
  const { link, hub, send } = await openRejecting();
  await send(0, 1);
  const written = withResolvers<undefined>();
  hub.missed.mockReturnValueOnce(written.promise);
  await vi.advanceTimersByTimeAsync(30_000);
  await send(2);
  written.resolve(undefined);
  await link.close();
  expect(hub.missed).toHaveBeenCalledTimes(3);
});

it('a rejected Event that arrives again is no further loss', async () => {
  const { link, send, history } = await openRejecting();
  await send(0);
  await vi.advanceTimersByTimeAsync(30_000);
  await send(0);
  await link.close();
  expect(history).toEqual(['loss', 'after1', 'after2']);
});

it('after a failover, which may have undone its loss, a rejected Event is a loss again', async () => {
  const { log, reset } = bookmarkedLog('old');
  const { link, send, history, progress } = await openRejecting(log);
  await send(0);
  const before = progress();
  reset();
  await vi.waitUntil(() => progress() !== before, { timeout: 20_000 });
  await vi.advanceTimersByTimeAsync(30_000);
  await send(0);
  await link.close();
  expect(history).toEqual(['loss', 'after1', 'loss', 'after2']);
});
