import { PassThrough } from 'node:stream';

import type { ResumeItem } from '@aepkit/client/resume';
import { buildSession, tick, watchLog } from '@aepkit/testkit';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';

import { CHAIN_MEMBER, chainToJson, LocalChain } from '../../../src/plugins/upstream/chain.js';
import { Link } from '../../../src/plugins/upstream/link.js';
import * as upstreams from '../../../src/plugins/upstream/open-upstream.js';

afterEach(() => void vi.restoreAllMocks());

/** Lets the upstream state that it reads from this endpoint. */
function upstreamReadsFrom(id: string): void {
  const capabilities = {
    experimental: { [CHAIN_MEMBER]: chainToJson({ id: 'up', from: [id] }) },
  };
  vi.spyOn(globalThis, 'fetch').mockImplementation(() =>
    Promise.resolve(Response.json({ aep: ['0.1'], endpoints: {}, capabilities })),
  );
}

/** Opens a link of the endpoint `me`. The test gives it items, and moves its clock. */
async function openLink() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  const items = new PassThrough({ objectMode: true });
  const subscription = { items: () => items, positions: () => [] } as never;
  vi.spyOn(upstreams, 'openUpstream').mockReturnValue({
    subscription,
    close: () => Promise.resolve(void items.end()),
  });
  upstreamReadsFrom('other');
  const watch = watchLog();
  const chain = new LocalChain('me');
  const hub = { ingest: vi.fn(), missed: vi.fn() };
  const ignored = { add: vi.fn() };
  const link = new Link({
    upstream: { url: 'http://127.0.0.1:1/', token: 'token' },
    hub,
    chain,
    positions: [],
    maxSessions: 10,
    log: watch.log,
    ignored,
  });
  onTestFinished(() => link.close().finally(() => vi.useRealTimers()));
  const give = (...more: ResumeItem[]): void => more.forEach((item) => items.write(item));
  give({ type: 'open', resume: 'all' });
  await watch.until(/^reading from upstream/);
  return { link, hub, chain, give, ignored, ...watch };
}

const redelivered = (count: number) =>
  buildSession(count).map((event): ResumeItem => ({
    type: 'event',
    ...event,
    replaces: false,
    redelivered: true,
  }));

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
  expect(hub.missed.mock.calls).toEqual([[undefined], [undefined]]);
});
