import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, vi } from 'vitest';

import { resolveBindingOptions } from '../src/binding-options.js';
import type { WebSocketBindingOptions } from '../src/index.js';
import { machine } from './server-support.js';

const resolve = (options: WebSocketBindingOptions, maxEventBytes = 1_000) =>
  resolveBindingOptions(options, maxEventBytes);

const names = ['pingIntervalMs', 'idleTimeoutMs', 'closeGraceMs', 'maxMessageBytes'] as const;

describe('options of the binding', () => {
  it.each(names)('%s must be a positive integer or Infinity', (name) => {
    const off = name === 'pingIntervalMs' ? { idleTimeoutMs: Infinity } : {};
    expect(resolve({ ...off, [name]: Infinity })[name]).toBe(Infinity);
    for (const value of [0, -1, NaN, -Infinity, '5' as never]) {
      expect(() => resolve({ [name]: value })).toThrow(RangeError);
    }
  });

  it('timeouts must not exceed the maximum of a timer', () => {
    expect(() => resolve({ closeGraceMs: 2 ** 31 })).toThrow(RangeError);
    expect(resolve({ closeGraceMs: 2 ** 31 - 1 }).closeGraceMs).toBe(2 ** 31 - 1);
  });

  it('contradictory options are rejected', () => {
    expect(() => resolve({ pingIntervalMs: 90_000 })).toThrow(/idleTimeoutMs/);
    expect(() => resolve({ identity: { agent: '' } })).toThrow(TypeError);
  });

  it('default message limit is large enough for the largest Event', () => {
    expect(resolve({}, 10_000_000).maxMessageBytes).toBe(10_000_000);
    expect(resolve({ maxMessageBytes: 5 }, 10_000_000).maxMessageBytes).toBe(5);
  });

  it('timers of the binding do not keep the process alive', async () => {
    fakeClock();
    using planned = vi.spyOn(globalThis, 'setTimeout');
    await (await machine()).say({ type: 'hello', versions: ['0.1'], role: 'consumer' });
    const refs = planned.mock.results.map(({ value }) => (value as NodeJS.Timeout).hasRef());
    expect(new Set(refs)).toEqual(new Set([false]));
  });
});
