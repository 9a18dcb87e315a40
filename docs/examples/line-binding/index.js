import { once } from 'node:events';
import { createServer } from 'node:net';

import { integer } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';

import { serve } from './connection.js';

export default definePlugin({
  name: 'line',
  settings: {
    'line-port': integer({ default: 8788, max: 65_535, help: 'Port for AEP as lines.' }),
  },
  setup(host, values) {
    const sockets = new Set();
    const server = createServer((socket) => {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      socket.on('error', () => socket.destroy());
      void serve(socket, host, values['max-event-bytes']);
    });
    server.maxConnections = values['max-connections'];

    return {
      async start() {
        // The lines are not encrypted, so they stay on this machine.
        await once(server.listen(values['line-port'], '127.0.0.1'), 'listening');
        server.on('error', (error) => host.log.error({ err: error }, 'the line server failed'));
        host.advertise('line', `tcp://127.0.0.1:${server.address().port}`);
      },
      close() {
        server.close();
        for (const socket of sockets) socket.destroy();
      },
    };
  },
});
