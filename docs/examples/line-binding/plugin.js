import { integer } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';

import { serveLines } from './index.js';

export default definePlugin({
  name: 'line',
  settings: {
    'line-port': integer({ default: 8788, max: 65_535, help: 'Port for AEP as lines.' }),
  },
  setup(host, values) {
    let server;
    return {
      async start() {
        server = await serveLines(host.backend, values['line-port']);
        host.advertise('line', server.url);
      },
      close: () => server?.close(),
    };
  },
});
