import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, vi } from 'vitest';

import type { Transport } from '../src/index.js';
import { collect } from './support.js';

it("a flush takes over an attempt that ended with a Worker's request, but waits for a slow one", async () => {
  const clock = fakeClock();
  const send = vi.fn<Transport['send']>().mockResolvedValue();
  send.mockReturnValueOnce(new Promise(() => undefined));
  const { emitter } = collect({ transport: { send } });
  emitter.emitAgent('agent.idle');
  const flush = async () => (await Promise.all([emitter.flush(), clock.advance(6000)]))[0].done;

  expect([await flush(), send.mock.calls.length]).toEqual([false, 1]);
  vi.clearAllTimers();
  expect([await flush(), send.mock.calls.length]).toEqual([true, 2]);
});
