import { connect } from '@aepkit/client';
import type { WireEvent } from '@aepkit/envelope';
import { startRelay } from '@aepkit/relay';
import { buildSession, buildWire, tempDir, watchLogger } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { post, replay, start } from '../support.js';

/** Starts a collector, and waits until it reads from its upstream. */
async function startBelow({ url }: { readonly url: string }, data: string, settings = {}) {
  const { logger, until, messages } = watchLogger();
  const collector = await start({ upstream: [url], data, ...settings }, { logger });
  await until(/^reading from upstream/);
  return { collector, messages };
}

it('a collector reports what its upstream dropped while it was down', async () => {
  await using dir = await tempDir();
  const top = await startRelay({ port: 0, 'local-read': 'metadata', buffer: 2 });
  onTestFinished(() => top.close());
  const events = buildSession(9);
  await post(top.url, events.slice(0, 2));
  const first = await startBelow(top, dir.path);
  await expect.poll(() => first.collector.stats().admitted).toBe(2);
  await first.collector.close();
  await post(top.url, events.slice(2));

  const { collector } = await startBelow(top, dir.path);
  await using client = connect(collector.url);
  const onStatus = vi.fn();
  const from = [{ session: 's1', epoch: 0, seq: 1 }];
  for await (const { seq } of client.subscribe({ from, onStatus })) if (seq === 8) break;
  expect(onStatus).toHaveBeenCalledWith(expect.objectContaining({ type: 'exhausted', seq: 7 }));
});

it('a restarted link gets exactly what it missed, including a late Event and 1,200 sessions', async () => {
  await using dir = await tempDir();
  const top = await start({ data: dir.file('top') });
  const [first, late, third] = buildSession(3) as [WireEvent, WireEvent, WireEvent];
  await post(top.url, [first, third]);
  const before = await startBelow(top, dir.file('below'));
  await expect.poll(() => before.collector.stats().admitted).toBe(2);
  await before.collector.close();
  const sessions = Array.from({ length: 1200 }, (_, n) => buildWire({ session: `new${n}` }));
  await post(top.url, [late]);
  while (sessions.length > 0) await post(top.url, sessions.splice(0, 400));

  const { collector, messages } = await startBelow(top, dir.file('below'));
  await expect.poll(() => collector.stats().admitted, { timeout: 30_000 }).toBe(1201);
  expect(top.stats().delivered).toBe(1203);
  expect(messages.filter(([text]) => text.includes('missing'))).toEqual([]);
});

it('a wider filter fills in the earlier Events of a session, without reporting a gap', async () => {
  await using dir = await tempDir();
  const top = await start({ data: dir.file('top') });
  const events = buildSession(6).map(({ event }, seq) =>
    buildWire({ ...event, severity: seq % 3 === 2 ? 'error' : 'info' }),
  );
  const texts = events.map(({ json }) => json);
  const narrow = { 'upstream-filter': '{"severity":"error"}' };
  const logged = [];
  for (const [settings, sent, expected] of [
    [narrow, events.slice(0, 3), [texts[2]]],
    [narrow, events.slice(3), [texts[2], texts[5]]],
    [{ 'upstream-filter': '{"severity":["error","info"]}' }, [], texts],
  ] as const) {
    if (sent.length > 0) await post(top.url, sent);
    const { collector, messages } = await startBelow(top, dir.file('below'), settings);
    await expect.poll(() => replay(collector.url)).toEqual(expected);
    await collector.close();
    logged.push(...messages.map(([text]) => text));
  }
  expect(logged.filter((text) => text.includes('missing'))).toEqual([]);
});

it('a link with the ceiling redacted gets text without secrets from an upstream that redacts', async () => {
  await using dir = await tempDir();
  const full = { 'local-read': 'full' } as const;
  const top = await start({ ...full, data: dir.file('top'), 'redact-at': 'fan-out' });
  const data = { tool: { name: 'deploy', call_id: 'c' }, error: { message: 'password=hunter2x' } };
  await post(top.url, [buildWire({ type: 'tool.failed', capture: 'full', data })]);
  const settings = { ...full, 'upstream-capture': 'redacted' };
  const { collector, messages } = await startBelow(top, dir.file('below'), settings);

  await expect
    .poll(() => replay(collector.url))
    .toEqual([expect.stringContaining('password=[REDACTED')]);
  expect(messages.filter(([text]) => text.includes('--redact-at'))).toEqual([]);
});

it.each([
  ['{"time":"x"}', /upstream-filter is invalid: .*time.*not filterable/],
  ['{"session":"cust-7/"}', /upstream-filter is invalid: .*no prefix/],
  ['type=tool.*', /upstream-filter is invalid: .*Use JSON/],
])('a collector refuses to start with the upstream filter %s', async (filter, message) => {
  await using dir = await tempDir();
  await expect(start({ data: dir.path, 'upstream-filter': filter })).rejects.toThrow(message);
});
