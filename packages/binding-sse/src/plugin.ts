// Entry `@aepkit/binding-sse/plugin`: the binding as a plugin of an endpoint.
import { integer, type Setting } from '@aepkit/config';
import type { Plugin } from '@aepkit/plugin';
import { Hono } from 'hono';

import { sseBinding } from './sse-binding.js';

const settings: Readonly<Record<'heartbeat-ms', Setting<number>>> = {
  'heartbeat-ms': integer({
    default: 15_000,
    min: 1000,
    max: 30_000,
    unit: 'ms',
    help: 'Longest silence on a stream. After it, a heartbeat is sent.',
  }),
};

/** Serves `GET /stream` (AEP-0003 §3.3). */
export const ssePlugin: Plugin<typeof settings> = {
  name: 'sse',
  settings,
  setup(host, values) {
    const { sync } = host.store;
    if (sync !== undefined) {
      // A replay has to contain what another process on the same store has just acknowledged.
      const synchronizer = new Hono();
      synchronizer.use(async (_c, next) => {
        await sync();
        await next();
      });
      host.mount('/stream', synchronizer);
    }
    const binding = sseBinding({
      hub: host.hub,
      access: host.access,
      pingIntervalMs: values['heartbeat-ms'],
      onRejection: (rejection) => host.log.debug({ rejection }, 'a request was rejected'),
    });
    host.mount('/', binding);
    host.advertise('stream', '/stream');
  },
};

export { ssePlugin as default };
