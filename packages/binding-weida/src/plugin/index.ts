import type { Plugin } from '@aepkit/plugin';
import type { Server } from '@aepkit/weida';

import { settings, type WeidaSettings } from './settings.js';

/**
 * Serves `/events` and `/stream` at the addresses in the `weida` setting, if there are any.
 *
 * This entry needs the optional peers `@aepkit/plugin` and `@aepkit/config`. The endpoint's limits
 * on Events, bodies, connections and queues apply, and each connection can have 32 requests open.
 */
export const weidaPlugin: Plugin<WeidaSettings> = {
  name: 'weida',
  settings,
  async check(values) {
    if (values.weida.length === 0) return;
    const { checkSettings } = await import('./listen.js');
    await checkSettings(values);
  },
  setup(host, values) {
    if (values.weida.length === 0) return undefined;
    let server: Server | undefined;
    return {
      async start() {
        const { listen } = await import('./listen.js');
        server = await listen(host, values);
      },
      describe: () => `weida at ${server?.addresses.join(' and ')}`,
      close: () => server?.close(),
    };
  },
  async *doctor(values) {
    if (values.weida.length === 0) return;
    const { describeServerKey } = await import('./listen.js');
    yield* describeServerKey(values);
  },
};

export { weidaPlugin as default };
