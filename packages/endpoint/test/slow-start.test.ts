import '@aepkit/testkit/home-guard';

import { definePlugin } from '@aepkit/plugin';
import { SILENT_LOGGER } from '@aepkit/server/internal/wiring';
import { expect, it, onTestFinished, vi } from 'vitest';

import { startPlugins } from '../src/testing.js';

/** Starts a plugin whose `start` takes `ms`, and lets that time pass. */
async function startSlowly(ms: number) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const began = Promise.withResolvers<undefined>();
  const start = () =>
    new Promise<void>((resolve) => {
      setTimeout(resolve, ms);
      began.resolve(undefined);
    });
  const warn = vi.fn();
  const plugin = definePlugin({ name: 'slow', setup: () => ({ start }) });
  const outcome = startPlugins([plugin], { logger: { ...SILENT_LOGGER, warn } }).then(
    (endpoint) => endpoint.close().then(() => 'started'),
    (error: unknown) => (error as Error).message,
  );
  await began.promise;
  await vi.advanceTimersByTimeAsync(ms);
  vi.useRealTimers();
  return { outcome: await outcome, warn };
}

it('waits for a plugin that needs minutes to start on a busy machine, and logs that', async () => {
  const { outcome, warn } = await startSlowly(300_000);
  expect(outcome).toBe('started');
  expect(warn).toHaveBeenCalledWith({ plugin: 'slow' }, 'a plugin is slow to start');
});

it('gives up on a plugin that hangs', async () => {
  expect((await startSlowly(601_000)).outcome).toContain('the plugin slow cannot start');
});
