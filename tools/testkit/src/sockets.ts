import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { Watcher } from './waiting.js';

/** Result of {@link rawClient}. */
export type RawClient = Awaited<ReturnType<typeof rawClient>>;

/** Connects to a port on loopback. The client sends exactly the bytes that it is given. */
export async function rawClient(port: number) {
  // Each error is followed by `close`, which ends the waits.
  const socket = connect(port, '127.0.0.1').on('error', () => undefined);
  const watcher = new Watcher();
  let received = '';
  socket.on('data', (chunk: Buffer) => {
    received += chunk.toString('latin1');
    watcher.wake();
  });
  socket.on('close', () => watcher.end(received.slice(-2000)));
  await once(socket, 'connect');
  return {
    socket,
    /** Returns everything received so far, as Latin-1 so that every byte is one character. */
    received: () => received,
    write: (bytes: string | Uint8Array) => {
      socket.write(bytes);
    },
    /** Stops sending, and continues to read. */
    end: () => {
      socket.end();
    },
    /**
     * Waits until the received bytes match. Rejects if the connection closes first. `exec` returns
     * null to keep waiting.
     */
    until: <T = RegExpExecArray>(pattern: { exec(text: string): T | null }) =>
      watcher.until(pattern, () => pattern.exec(received)),
    /** Waits for the end of the connection. Resolves to everything received. */
    closed: () => watcher.until('close', () => (socket.closed ? received : undefined)),
    /** Stops reading. The buffers of the kernel fill up, and then those of the server. */
    stall: () => {
      socket.pause();
    },
    /** Continues reading. */
    resume: () => {
      socket.resume();
    },
    destroy: () => {
      socket.destroy();
    },
  };
}

/**
 * Starts a TCP proxy for the port `target`. It cuts each connection as soon as the server has sent
 * `marker` on it `times` times.
 */
export async function cuttingProxy(target: number, marker: string, times: number) {
  let cuts = 0;
  let isHealed = false;
  const clients: Socket[] = [];
  const proxy = createServer((client) => {
    const server = connect(target, '127.0.0.1');
    clients.push(client);
    client.on('error', () => undefined).on('close', () => server.destroy());
    server.on('error', () => undefined).on('close', () => client.destroy());
    client.pipe(server);
    let received = '';
    server.on('data', (chunk: Buffer) => {
      if (!isHealed) received += chunk.toString('latin1');
      const parts = received.split(marker);
      if (isHealed || parts.length <= times) {
        client.write(chunk);
        return;
      }

      // The client still gets the last marker, and nothing after it.
      const afterCut = parts.slice(times).join(marker);
      cuts += 1;
      client.write(chunk.subarray(0, chunk.length - afterCut.length));
      server.destroy();
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    port: (proxy.address() as AddressInfo).port,
    /** Returns the number of connections cut so far. */
    cuts: () => cuts,
    /** Stops cutting connections. */
    heal: () => {
      isHealed = true;
    },
    async close() {
      for (const client of clients) client.destroy();
      await once(proxy.close(), 'close');
    },
  };
}
