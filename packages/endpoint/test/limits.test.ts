import '@aepkit/testkit/home-guard';

import type { Backend } from '@aepkit/binding';
import { LIMITS } from '@aepkit/binding/internal';
import { definePlugin } from '@aepkit/plugin';
import { expect, it } from 'vitest';

import { startPlugins } from '../src/testing.js';

async function findLimits(settings: Record<string, number>): Promise<Backend['limits']> {
  let limits!: Backend['limits'];
  const spy = definePlugin({
    name: 'spy',
    setup(host) {
      limits = host.backend.limits;
    },
  });
  await (await startPlugins([spy], { settings })).close();
  return limits;
}

it('the defaults of the settings are those of the bindings', async () => {
  expect(await findLimits({})).toMatchObject(LIMITS);
});

it('each limit that has a setting reaches the bindings', async () => {
  const settings = {
    'max-event-bytes': 2000,
    'max-body-bytes': 3000,
    'max-batch': 4,
    'max-connections': 50,
  };
  expect(await findLimits(settings)).toEqual({
    ...LIMITS,
    maxEventBytes: 2000,
    maxBodyBytes: 3000,
    maxBatchEvents: 4,
    maxConnections: 50,
  });
});
