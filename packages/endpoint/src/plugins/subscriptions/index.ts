import { boolean } from '@aepkit/config';
import { definePlugin, RouteError } from '@aepkit/plugin';

const PATH = '/subscriptions';

/**
 * Serves an endpoint's Events through the subscription model, on a WebSocket at `/subscriptions`.
 */
export const subscriptionsPlugin = definePlugin({
  name: 'subscriptions',
  settings: {
    subscriptions: boolean({
      default: false,
      help: 'Serves Events at `/subscriptions`, for consumers that acknowledge each Event and resume from a cursor.',
    }),
  },
  async setup(host, values) {
    if (!values.subscriptions) return undefined;
    const { SubscriptionServer } = await import('./server.js');
    const server = new SubscriptionServer(host, values);
    host.upgrade(PATH, 'websocket', server.handleUpgrade);
    host.route(PATH, ['GET'], 'open', () => {
      throw new RouteError(426, 'upgrade-required', 'a WebSocket is served here');
    });
    host.advertise('subscriptions', PATH);
    return { close: () => server.closed() };
  },
});
