import { boolean } from '@aepkit/config';
import { definePlugin, RouteError } from '@aepkit/plugin';
import { HISTORY } from '@aepkit/storage';

const PATH = '/subscriptions';

/** Serves the history by the subscription model, on a WebSocket at `/subscriptions`. */
export const subscriptionsPlugin = definePlugin({
  name: 'subscriptions',
  settings: {
    subscriptions: boolean({
      default: false,
      help: 'Also serves the history at `/subscriptions`, to programs that acknowledge each Event and resume at a cursor.',
    }),
  },
  needs: { history: HISTORY },
  async setup(host, values, { history }) {
    if (!values.subscriptions) return undefined;
    const { SubscriptionServer } = await import('./server.js');
    const server = new SubscriptionServer(host, history, values['queue-bytes']);
    host.upgrade(PATH, 'websocket', server.handleUpgrade);
    host.route(PATH, ['GET'], 'open', () => {
      throw new RouteError(426, 'upgrade-required', 'a WebSocket is served here');
    });
    host.advertise('subscriptions', PATH);
    return { close: () => server.closed() };
  },
});

export { subscriptionsPlugin as default };
