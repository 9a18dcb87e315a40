import { describe, expect, it } from 'vitest';

import { httpTarget } from '../../src/http/http-target.js';
import { type SseOptions, sseSubscription } from './transports.js';

describe('options of a stream', () => {
  const resolve = (options: Partial<SseOptions>) =>
    httpTarget({ url: 'http://127.0.0.1/stream', ...options }, 'stream');

  it.each<Partial<SseOptions>>([
    { idleTimeoutMs: 0 },
    { connectTimeoutMs: -1 },
    { minBackoffMs: 2, maxBackoffMs: 1 },
  ])('an SSE subscription rejects %j', (options) => {
    expect(() =>
      sseSubscription({
        url: 'http://127.0.0.1/stream',
        ...options,
        signal: AbortSignal.abort(),
      }),
    ).toThrow(RangeError);
  });

  it.each<Partial<SseOptions>>([
    { url: 'ftp://127.0.0.1/stream' },
    { url: '/stream' },
    { url: 'http://me:secret@127.0.0.1/stream' },
    { url: 'http://127.0.0.1/stream?from=all' },
    { url: 'http://127.0.0.1/stream?filter={}' },
  ])('an SSE subscription rejects the combination %j', (options) => {
    expect(() =>
      sseSubscription({
        url: 'http://127.0.0.1/stream',
        ...options,
        signal: AbortSignal.abort(),
      }),
    ).toThrow(TypeError);
  });

  it('the client puts the token into a header that other headers cannot replace [B-173]', () => {
    expect(resolve({ token: 'secret', headers: { 'X-A': '1', Authorization: 'other' } })).toEqual({
      url: expect.not.stringContaining('secret'),
      headers: { 'x-a': '1', authorization: 'Bearer secret' },
    });
  });

  it('an SSE subscription does not change its argument', () => {
    const filter = Object.freeze({ agent: 'a', session: 's' });
    const options = Object.freeze({ filter });
    expect(() =>
      sseSubscription({
        url: 'http://127.0.0.1/stream',
        ...options,
        signal: AbortSignal.abort(),
      }),
    ).not.toThrow();
  });
});
