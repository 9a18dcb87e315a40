import { FROM_LOOPBACK } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, vi } from 'vitest';

import { SseConsumer } from '../src/client.js';
import { sseBinding } from '../src/server.js';
import { resolveConsumerOptions, type SseConsumerOptions } from '../src/stream-request.js';

describe('options of sseBinding', () => {
  const create = (heartbeatMs: number) => () =>
    sseBinding({ hub: {} as never, access: {} as never, heartbeatMs });

  it('sseBinding plans its first ping after 15 s', async () => {
    const clock = fakeClock();
    const hub = { connect: () => ({ subscribe: vi.fn() }) };
    await sseBinding({
      hub: hub as never,
      access: { admit: vi.fn(), crossOrigin: vi.fn() },
    }).request('/stream', {}, FROM_LOOPBACK);
    vi.advanceTimersToNextTimer();
    expect(clock.now()).toBe(15_000);
  });

  it('sseBinding accepts a heartbeat of up to 30 s, or none', () => {
    for (const valid of [1, 30_000, Infinity]) expect(create(valid)).not.toThrow();
    for (const invalid of [0, 30_001, Number.NaN]) expect(create(invalid)).toThrow(RangeError);
  });
});

describe('resolveConsumerOptions', () => {
  const resolve = (options: Partial<SseConsumerOptions>) =>
    resolveConsumerOptions({ url: 'http://127.0.0.1/stream', ...options });

  it.each<Partial<SseConsumerOptions>>([
    { heartbeatTimeoutMs: 0 },
    { connectTimeoutMs: -1 },
    { minBackoffMs: 2, maxBackoffMs: 1 },
  ])('SseConsumer rejects %j', (options) => {
    expect(() => new SseConsumer({ url: 'http://127.0.0.1/stream', ...options })).toThrow(
      RangeError,
    );
  });

  it.each<Partial<SseConsumerOptions>>([
    { url: 'ftp://127.0.0.1/stream' },
    { url: '/stream' },
    { url: 'http://me:secret@127.0.0.1/stream' },
    { url: 'http://127.0.0.1/stream?from=all' },
    { url: 'http://127.0.0.1/stream?filter={}' },
  ])('SseConsumer rejects the combination %j', (options) => {
    expect(() => new SseConsumer({ url: 'http://127.0.0.1/stream', ...options })).toThrow(
      TypeError,
    );
  });

  it('resolveConsumerOptions puts the token into a header that other headers cannot replace [B-173]', () => {
    expect(
      resolve({ token: 'secret', headers: { 'X-A': '1', Authorization: 'other', ACCEPT: '*/*' } })
        .headers,
    ).toEqual({ 'x-a': '1', accept: 'text/event-stream', authorization: 'Bearer secret' });
    expect(resolve({ token: 'secret' }).url).not.toContain('secret');
  });

  it('SseConsumer does not change its argument', () => {
    const filter = Object.freeze({ agent: 'a', session: 's' });
    const options = Object.freeze({ filter });
    expect(() => new SseConsumer({ url: 'http://127.0.0.1/stream', ...options })).not.toThrow();
  });
});
