import { randomInt } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';

import { describe, it, onTestFinished } from 'vitest';

/** Whether `npm run build:quic` has run in this clone. */
export const hasQuic = existsSync(
  new URL('../../../packages/quic/wasm/quinn.wasm', import.meta.url),
);

/** Like `describe`. If QUIC is not built, one skipped test says so. */
export function describeQuic(title: string, define: () => void): void {
  if (hasQuic) describe(title, define);
  else it(title, ({ skip }) => skip('needs npm run build:quic'));
}

/** Opens a UDP socket on loopback. Rejects if the port is in use. */
async function bindUdp(port = 0): Promise<Socket> {
  const socket = createSocket('udp4');
  try {
    await once(socket.bind(port, '127.0.0.1'), 'listening');
  } catch (error) {
    socket.close();
    throw error;
  }
  return socket;
}

/** Opens a UDP socket on loopback until the test ends. */
export async function udpSocket(): Promise<Socket> {
  const socket = await bindUdp();
  onTestFinished(() => void socket.close());
  return socket;
}

/**
 * Reserves a UDP port on loopback until this process exits. It is below the range that the system
 * hands out, and a TCP listener on the same number keeps other tests from choosing it.
 */
export async function reserveUdpPort(): Promise<number> {
  for (;;) {
    const port = randomInt(10_000, 20_000);
    const lock = createServer().unref();
    try {
      await once(lock.listen(port, '127.0.0.1'), 'listening');
      await once((await bindUdp(port)).close(), 'close');
      return port;
    } catch (error) {
      lock.close();
      if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error;
    }
  }
}

/** Who has sent a datagram through {@link udpProxy}. */
type Side = 'client' | 'server';

/**
 * Forwards datagrams between one client and a port on loopback, until the test ends. Replace
 * `passes` to watch or drop them.
 */
export async function udpProxy(serverPort: number) {
  const front = await udpSocket();
  const back = await udpSocket();
  let clientPort = 0;
  const proxy: { port: number; passes: (side: Side, datagram: Buffer) => boolean } = {
    port: front.address().port,
    passes: () => true,
  };
  front.on('message', (datagram, { port }) => {
    clientPort = port;
    if (proxy.passes('client', datagram)) back.send(datagram, serverPort, '127.0.0.1');
  });
  back.on('message', (datagram) => {
    if (proxy.passes('server', datagram)) front.send(datagram, clientPort, '127.0.0.1');
  });
  return proxy;
}
