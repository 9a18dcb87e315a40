// Entry `@aepkit/binding-ws/plugin`: the binding as a plugin of an endpoint.
import { type Empty, type Plugin, RouteError } from '@aepkit/plugin';

import { webSocketBinding } from './web-socket-binding.js';

const PATH = '/socket';

/** Serves the WebSocket at `/socket` (AEP-0003 §3.5). */
export const webSocketPlugin: Plugin<Empty> = {
  name: 'websocket',
  setup(host, values) {
    const binding = webSocketBinding({
      hub: host.hub,
      access: host.access,
      maxEventBytes: values['max-event-bytes'],
      onRejection(rejection) {
        host.countRejection(rejection.status);
        host.log.debug({ rejection }, 'a WebSocket was rejected');
      },
      onIncident({ connection, error }) {
        host.log.error({ connection, err: error }, 'a WebSocket failed');
      },
    });
    host.upgrade(PATH, 'websocket', binding.handleUpgrade);
    host.route(PATH, ['GET'], 'open', () => {
      // The response has no Upgrade header. HTTP/2 forbids it, and a client behind a proxy would
      // lose the response.
      throw new RouteError(426, 'upgrade-required', 'a WebSocket is served here');
    });
    host.advertise('socket', PATH);
    return { close: () => binding.close() };
  },
};

export { webSocketPlugin as default };
