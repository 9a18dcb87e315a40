import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** Below the ports that the system hands out, so that no connection takes one before its server. */
const FIRST_PORT = 20_000;
const PORTS = 12_000;

let next = randomInt(PORTS);

/** Returns a free port on loopback. No two cases get the same one. */
export async function findFreePort() {
  for (let attempt = 0; attempt < PORTS; attempt++) {
    const port = FIRST_PORT + (next++ % PORTS);
    const server = createServer().listen(port, '127.0.0.1');
    try {
      await once(server, 'listening');
      await once(server.close(), 'close');
      return port;
    } catch (error) {
      if (error.code !== 'EADDRINUSE') throw error;
    }
  }
  throw new Error('found no free port');
}
