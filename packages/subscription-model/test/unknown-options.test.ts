import { expect, it } from 'vitest';

import { connect } from '../src/client/client.js';
import { memoryStream, SubscriptionProducer } from '../src/index.js';
import { webSocketAcceptor } from '../src/websocket.js';

const url = 'http://127.0.0.1:1';

it.each<[string, string, (options: object) => unknown]>([
  [
    'SubscriptionProducer',
    'authorise',
    (options) => new SubscriptionProducer({ source: 'app:shop', ...options }),
  ],
  ['webSocketAcceptor', 'token', (options) => webSocketAcceptor(options)],
  ['memoryStream', 'buffer', (options) => memoryStream(options)],
  ['connect', 'filter', (options) => connect(url, options)],
  ['subscribe', 'types', (options) => connect(url).subscribe(options)],
])('%s refuses the unknown option %s', async (_, name, call) => {
  await expect(async () => await call({ [name]: true })).rejects.toThrow(
    `unknown option "${name}"`,
  );
});
