import { describe, expect, it } from 'vitest';

import { resolveOptions } from '../src/http-binding.js';
import { httpBinding, type HttpBindingOptions } from '../src/index.js';

const base = { hub: {} as HttpBindingOptions['hub'], access: {} as HttpBindingOptions['access'] };

describe('resolveOptions', () => {
  it('resolveOptions does not change its argument', () => {
    const options = Object.freeze({ ...base, endpoints: Object.freeze({ stream: '/stream' }) });
    expect(resolveOptions(options).endpoints).toEqual({ events: '/events', stream: '/stream' });
  });

  it('resolveOptions accepts Infinity', () => {
    const off = {
      maxEventBytes: Infinity,
      maxBodyBytes: Infinity,
      maxLines: Infinity,
      maxPendingBytes: Infinity,
      bodyTimeoutMs: Infinity,
    };
    expect(resolveOptions({ ...base, ...off })).toMatchObject(off);
  });

  it.each<[Partial<HttpBindingOptions>]>([
    [{ maxEventBytes: 0 }],
    [{ maxBodyBytes: 1.5 }],
    [{ maxLines: -1 }],
    [{ maxPendingBytes: Number.NaN }],
    [{ maxPendingBytes: 1_000 }],
    [{ bodyTimeoutMs: 0 }],
    [{ bodyTimeoutMs: 2_147_483_648 }],
  ])('resolveOptions rejects %j', (options) => {
    expect(() => httpBinding({ ...base, ...options })).toThrow(RangeError);
  });

  it.each([['events'], ['//h/events'], ['ftp://h/events'], ['javascript:x'], [''], ['http://']])(
    'resolveOptions rejects %j as an endpoint, because clients may resolve it differently',
    (reference) => {
      expect(() => httpBinding({ ...base, endpoints: { stream: reference } })).toThrow(TypeError);
    },
  );

  it.each([['/p/events'], ['https://h/events'], ['wss://h/socket'], ['/events?x=1']])(
    'resolveOptions accepts %j as an endpoint',
    (reference) => {
      const { endpoints } = resolveOptions({ ...base, endpoints: { socket: reference } });
      expect(endpoints).toHaveProperty('socket', reference);
    },
  );
});
