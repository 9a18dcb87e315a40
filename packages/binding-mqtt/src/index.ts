// Entry `@aepkit/binding-mqtt`: the binding as a plugin. It uses only public interfaces.
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';

import { FairBudget } from '@aepkit/access/fair-budget';
import { type EndpointValues, integer } from '@aepkit/config';
import { definePlugin } from '@aepkit/plugin';

import { serveSocket } from './connection.js';

const TLS_HANDSHAKE_TIMEOUT_MS = 10_000;
/** Allows `max-connections` sockets each for the owner, other callers and unauthenticated ones. */
const SOCKETS_PER_CONNECTION = 3;
/** Total size of messages being read or stored: 256 MiB, as over HTTP. */
const MAX_PENDING_BYTES = 268_435_456;

/** Accepts and delivers Events over MQTT 3.1.1. */
const mqttPlugin = definePlugin({
  name: 'mqtt',
  settings: {
    'mqtt-port': integer({
      default: 1883,
      max: 65_535,
      help: 'MQTT port, or 0 for any free one. Listens on loopback only unless `tls-cert` is set.',
    }),
  },
  setup(host, values) {
    const callers = new FairBudget(values['max-connections']);
    const pendingBytes = new FairBudget(MAX_PENDING_BYTES);
    const sockets = new Set<Socket>();
    let server: Server | undefined;

    function accept(socket: Socket): void {
      socket.on('error', () => socket.destroy());
      serveSocket(socket, { host, values, callers, pendingBytes }).catch((error: unknown) => {
        host.log.error({ err: error }, 'an MQTT connection failed');
        socket.destroy();
      });
    }

    return {
      async start(url) {
        const tls = await readTls(values);
        server = tls === undefined ? createServer(accept) : createTlsServer(tls, accept);
        server.maxConnections = SOCKETS_PER_CONNECTION * values['max-connections'];
        server.on('connection', (socket) => {
          sockets.add(socket.setNoDelay().on('close', () => sockets.delete(socket)));
        });

        // Tokens and Events must not leave this machine without TLS (AEP-0003 §8.1).
        const address = tls === undefined ? '127.0.0.1' : values.host;
        await once(server.listen(values['mqtt-port'], address), 'listening');
        server.on('error', (error) => host.log.error({ err: error }, 'the MQTT server failed'));

        const { port } = server.address() as AddressInfo;
        const { hostname } = new URL(values['public-url'][0] ?? url);
        const origin = tls === undefined ? `mqtt://${address}` : `mqtts://${hostname}`;
        host.advertise('mqtt', `${origin}:${port}`);
      },
      close() {
        server?.close();
        for (const socket of sockets) socket.destroy();
      },
    };
  },
});

// The `plugins` setting loads a package's default export.
export { mqttPlugin as default };

async function readTls({ 'tls-cert': cert, 'tls-key': key }: EndpointValues) {
  if (cert === undefined || key === undefined) return undefined;
  return {
    cert: await readFile(cert),
    key: await readFile(key),
    handshakeTimeout: TLS_HANDSHAKE_TIMEOUT_MS,
  };
}
