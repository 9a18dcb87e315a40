import { weidaPlugin } from '@aepkit/binding-weida/plugin';

import { httpPlugin } from '../http-plugin.js';
import { consumersPlugin } from './consumers/index.js';
import { erasePlugin } from './erase.js';
import { identityPlugin } from './identity/index.js';
import { redactPlugin } from './redact/index.js';
import { subscriptionsPlugin } from './subscriptions/index.js';
import { upstreamPlugin } from './upstream/index.js';

/**
 * The plugins of all three protocols, and which of them `disable-plugins` may turn off. The relay
 * and the collector both start from this list.
 *
 * @example
 * ```ts
 * await startEndpoint({ role: 'collector', store, ...PROTOCOLS });
 * ```
 */
export const PROTOCOLS = {
  plugins: [
    // Plugins close in reverse order, and a socket's last Events still have to be redacted.
    redactPlugin,
    httpPlugin,
    consumersPlugin,
    erasePlugin,
    identityPlugin,
    weidaPlugin,
    subscriptionsPlugin,
    upstreamPlugin,
  ],
  optional: ['identity', 'redact', 'subscriptions', 'upstream', 'weida'],
} as const;
