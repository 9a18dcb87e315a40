import { describe, expect, it } from 'vitest';

import { SseSubscription } from '../../src/http/sse-subscription.js';
import {
  resolveStreamOptions,
  type SseSubscriptionOptions,
} from '../../src/http/stream-request.js';

describe('resolveStreamOptions', () => {
  const resolve = (options: Partial<SseSubscriptionOptions>) =>
    resolveStreamOptions({ url: 'http://127.0.0.1/stream', ...options });

  it.each<Partial<SseSubscriptionOptions>>([
    { idleTimeoutMs: 0 },
    { connectTimeoutMs: -1 },
    { minBackoffMs: 2, maxBackoffMs: 1 },
  ])('SseSubscription rejects %j', (options) => {
    expect(
      () =>
        new SseSubscription({
          url: 'http://127.0.0.1/stream',
          ...options,
          signal: AbortSignal.abort(),
        }),
    ).toThrow(RangeError);
  });

  it.each<Partial<SseSubscriptionOptions>>([
    { url: 'ftp://127.0.0.1/stream' },
    { url: '/stream' },
    { url: 'http://me:secret@127.0.0.1/stream' },
    { url: 'http://127.0.0.1/stream?from=all' },
    { url: 'http://127.0.0.1/stream?filter={}' },
  ])('SseSubscription rejects the combination %j', (options) => {
    expect(
      () =>
        new SseSubscription({
          url: 'http://127.0.0.1/stream',
          ...options,
          signal: AbortSignal.abort(),
        }),
    ).toThrow(TypeError);
  });

  it('resolveStreamOptions puts the token into a header that other headers cannot replace [B-173]', () => {
    expect(
      resolve({ token: 'secret', headers: { 'X-A': '1', Authorization: 'other' } }).target,
    ).toEqual({
      url: expect.not.stringContaining('secret'),
      headers: { 'x-a': '1', authorization: 'Bearer secret' },
    });
  });

  it('SseSubscription does not change its argument', () => {
    const filter = Object.freeze({ agent: 'a', session: 's' });
    const options = Object.freeze({ filter });
    expect(
      () =>
        new SseSubscription({
          url: 'http://127.0.0.1/stream',
          ...options,
          signal: AbortSignal.abort(),
        }),
    ).not.toThrow();
  });
});
