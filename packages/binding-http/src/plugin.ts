// Entry `@aepkit/binding-http/plugin`: the binding as a plugin of an endpoint.
import { type Empty, type Plugin, toBatchLimits } from '@aepkit/plugin';

import { httpBinding } from './http-binding.js';

/** Serves `POST /events` and the discovery document (AEP-0003 §3.2, §3.4). */
export const httpPlugin: Plugin<Empty> = {
  name: 'http',
  setup(host, values) {
    const binding = httpBinding({
      ...toBatchLimits(values),
      hub: host.hub,
      access: host.access,
      endpoints: (path) => host.endpoints(path),
      onRejection: (rejection) => host.log.debug({ rejection }, 'a request was rejected'),
    });
    host.mount('/', binding);
    host.advertise('events', '/events');
  },
};

export { httpPlugin as default };
