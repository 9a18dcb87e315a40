import { connectionInfo, type Sink } from '@aepkit/binding';
import { callbackSink } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createServer } from '../src/index.js';

const token = 'a-token-of-this-test';
const STALLED: Sink = {
  ...callbackSink(() => undefined),
  write: () => false,
  drained: () => new Promise(() => undefined),
};

async function startWithStalledConsumers(count: number) {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const aep = createServer({ token });
  const left = new AbortController();
  onTestFinished(() => {
    warn.mockRestore();
    left.abort();
    return aep.close();
  });
  const request = connectionInfo({ token, remoteAddress: '127.0.0.1', encrypted: false });
  const caller = await aep.backend.admit(request);
  for (let n = 0; n < count; n += 1) await caller.subscribe({}, STALLED, left.signal);

  let seq = 0;
  async function flood(attributes = {}): Promise<void> {
    for (let n = 0; n < 12; n += 1) {
      const { json } = buildWire({ seq: seq++, subject: 'x'.repeat(500_000), ...attributes });
      await caller.ingest(Buffer.from(json));
    }
  }
  return { aep, warn, flood };
}

it('a server names the consumer that falls behind, and says when it hangs up', async () => {
  const { aep, warn, flood } = await startWithStalledConsumers(1);
  const consumer = { caller: 'default', origin: '127.0.0.1' };
  await flood();
  expect(warn.mock.calls).toMatchObject([[consumer, expect.stringContaining('fallen behind')]]);
  expect(aep.hub.connections()).toMatchObject([{ role: 'consumer', isBehind: true, dropped: 0 }]);

  await flood({ type: 'agent.idle', session: undefined, seq: undefined });
  expect(warn.mock.calls.slice(1)).toMatchObject([
    [consumer, expect.stringContaining('disconnected')],
  ]);
});

it("a server without a log doesn't print rejected requests", async () => {
  const { aep, warn } = await startWithStalledConsumers(0);
  const response = await fetch(`${await aep.listen(0)}/stream`);
  expect(response.status).toBe(401);
  expect(warn).not.toHaveBeenCalled();
});

it('many slow consumers cannot flood the log', async () => {
  const { warn, flood } = await startWithStalledConsumers(30);
  await flood();
  expect(warn).toHaveBeenCalledTimes(20);
});
