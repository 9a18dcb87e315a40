import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

import { Wakeup } from '@aepkit/envelope/internal';

/** A TCP client that sends exactly the bytes it is given. */
export interface RawClient {
  readonly socket: Socket;
  /** Everything received so far, as Latin-1 so that every byte is one character. */
  received(): string;
  write(bytes: string | Uint8Array): void;
  /** Half-closes. */
  end(): void;
  /** Waits until what was received matches; rejects when the peer closes first. `exec` returns `null` to keep waiting. */
  until<T = RegExpExecArray>(pattern: { exec(text: string): T | null }): Promise<T>;
  /** Waits for the end of the connection and returns everything received. */
  closed(): Promise<string>;
  /** Stops reading: the kernel's buffers fill, then the peer's. */
  stall(): void;
  /** Continues reading. */
  resume(): void;
  destroy(): void;
}

/** Connects to a port on loopback. */
export async function rawClient(port: number, host = '127.0.0.1'): Promise<RawClient> {
  const socket = connect({ port, host, allowHalfOpen: true });
  let text = '';
  let done = false;
  const changed = new Wakeup();
  socket.on('data', (chunk: Buffer) => {
    text += chunk.toString('latin1');
    changed.wake();
  });
  socket.on('error', () => undefined);
  socket.on('end', () => {
    socket.end();
  });
  const closed = new Promise<string>((resolve) => {
    socket.on('close', () => {
      done = true;
      changed.wake();
      resolve(text);
    });
  });
  await once(socket, 'connect');
  return {
    socket,
    received: () => text,
    write: (bytes) => void socket.write(bytes),
    end: () => void socket.end(),
    async until(pattern) {
      for (;;) {
        const match = pattern.exec(text);
        if (match !== null) return match;
        if (done) throw new Error(`closed before ${pattern instanceof RegExp ? String(pattern) : 'the end'}:\n${text.slice(-2000)}`);
        await changed.wait();
      }
    },
    closed: () => closed,
    stall: () => void socket.pause(),
    resume: () => void socket.resume(),
    destroy: () => void socket.destroy(),
  };
}

/** A TCP proxy that cuts connections where a test wants it. */
export interface CuttingProxy {
  readonly port: number;
  /** Connections cut so far. */
  cuts(): number;
  /** From now on nothing is cut. */
  heal(): void;
  close(): Promise<void>;
}

/**
 * Starts a proxy for the port `target`. It destroys each connection as soon as the server has sent `marker` on it `every` times.
 */
export async function cuttingProxy(target: number, marker: string, every: number): Promise<CuttingProxy> {
  let cuts = 0;
  let healed = false;
  const open = new Set<Socket>();
  const server = createServer((downstream) => {
    const upstream = connect({ port: target, host: '127.0.0.1' });
    open.add(downstream).add(upstream);
    let seen = 0;
    let tail = '';
    const drop = (): void => {
      open.delete(downstream);
      open.delete(upstream);
      downstream.destroy();
      upstream.destroy();
    };
    for (const socket of [downstream, upstream]) socket.on('error', drop).on('close', drop);
    downstream.pipe(upstream);
    upstream.on('data', (chunk: Buffer) => {
      const text = tail + chunk.toString('latin1');
      let from = 0;
      for (let at = text.indexOf(marker); at >= 0 && !healed; at = text.indexOf(marker, from)) {
        from = at + marker.length;
        seen += 1;
        if (seen >= every) {
          cuts += 1;
          downstream.write(chunk.subarray(0, from - tail.length), drop);
          upstream.destroy();
          return;
        }
      }
      tail = text.slice(Math.max(from, text.length - marker.length + 1));
      downstream.write(chunk);
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    cuts: () => cuts,
    heal: () => {
      healed = true;
    },
    close: async () => {
      for (const socket of open) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
}
