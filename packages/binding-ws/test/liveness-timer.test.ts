import { expect, it, onTestFinished, vi } from 'vitest';

import type { ResolvedBindingOptions } from '../src/binding-options.js';
import { Liveness } from '../src/liveness.js';

it('server rarely checks a paused connection with an overdue message, and ends it after the pause', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const options = {
    pingIntervalMs: 60_000,
    idleTimeoutMs: 60_000,
    messageTimeoutMs: 1000,
    maxBufferedBytes: 100,
  } as ResolvedBindingOptions;
  const wire = { buffered: 0, ping: vi.fn(), unfinished: { since: performance.now(), bytes: 1 } };
  const host = { options, wire, paused: vi.fn(() => true), ping: vi.fn(), end: vi.fn() };
  const liveness = new Liveness({ ...host, isConsumer: false });
  vi.advanceTimersByTime(5000);
  expect(host.paused.mock.calls.length).toBeLessThan(50);
  expect(host.end).not.toHaveBeenCalled();
  host.paused.mockReturnValue(false);
  vi.advanceTimersByTime(1100);
  expect(host.end).toHaveBeenCalledWith('message-timeout');
  liveness.stop();
});
