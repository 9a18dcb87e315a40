import { writeSync } from 'node:fs';
import type { Socket } from 'node:net';

import { ignoreErrors } from '@aepkit/envelope/internal';

/** Returns the file descriptor of an open socket. Node.js has no public way to get it. Do not store it, because the number is reused. */
export function descriptorOf(socket: Socket): number | undefined {
  return (socket as { _handle?: { fd?: number } | null })._handle?.fd;
}

/**
 * Writes bytes, and returns true if the kernel has taken all of them. Otherwise, it calls back later. It never blocks. Unlike `socket.write`,
 * it does not wait for the event `connect`, which comes a tick after a Unix socket has connected.
 */
export function writeNow(socket: Socket, bytes: Uint8Array, onWritten?: (error?: Error | null) => void): boolean {
  const fd = socket.writable && socket.writableLength === 0 ? descriptorOf(socket) : undefined;
  // If the socket is full or broken, the ordinary write waits or reports the error.
  const written = fd === undefined ? undefined : ignoreErrors(() => writeSync(fd, bytes));
  if (written === bytes.length) return true;
  socket.write(bytes.subarray(written), onWritten);
  return false;
}
