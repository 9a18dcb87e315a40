import { createId } from '@aepkit/envelope';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type EmitterOptions, TransportError } from '../src/index.js';
import { collect } from './support.js';

function setup() {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const agent = createId();
  return {
    agent,
    warnings: () => warn.mock.calls.map(String).filter((line) => line.includes(agent)),
    async fail(code: string, options: Partial<EmitterOptions> = {}) {
      const { emitter, transport } = collect({ agent, ...options });
      transport.fail(new TransportError(`because of ${code}`, { retryable: true, code }));
      emitter.emitAgent('agent.idle');
      await emitter.close({ timeoutMs: 0 });
    },
  };
}

it('without a handler, each cause is a warning once, however many emitters meet it', async () => {
  const { fail, warnings } = setup();
  for (const code of ['lockout', 'outage', 'lockout']) await fail(code);
  expect(warnings()).toEqual([
    expect.stringContaining('because of lockout'),
    expect.stringContaining('because of outage'),
  ]);
});

it.each(['onIssue', 'onLoss'])(
  '%s hears of a loss instead of the console, and may reject',
  async (name) => {
    const { fail, warnings } = setup();
    let calls = 0;
    await fail('outage', { [name]: () => Promise.reject(new Error(`call ${++calls}`)) });
    expect([calls, warnings()]).toEqual([1, []]);
  },
);

it("a full queue is a warning, and so is an Event that a run can't report", async () => {
  const { agent, warnings } = setup();
  const { emitter } = collect({ agent, maxQueuedEvents: 1 });
  const run = (await emitter.session()).startRun();
  run.usage({ model: 'm', inputTokens: -1 });
  run.finish();
  expect(warnings()).toEqual([
    expect.stringMatching(/wasn't reported.*inputTokens/),
    expect.stringContaining('maxQueuedEvents'),
  ]);
});

it("the warning about a failure that has passed doesn't silence a later loss", async () => {
  const { agent, fail, warnings } = setup();
  const { emitter, transport } = collect({ agent });
  transport.fail(new TransportError('a blip', { retryable: true, code: 'blip' }));
  emitter.emitAgent('agent.idle');
  await emitter.flush({ timeoutMs: 0 });
  transport.fail(undefined);
  await emitter.close();
  await fail('blip');
  expect(warnings().at(-1)).toContain('Events were lost');
});
