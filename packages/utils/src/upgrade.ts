import { STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';

import type { RouteError } from './http-server.js';

/** Rejects an upgrade with a plain HTTP response and ends the socket. */
export function rejectUpgrade(
  socket: Duplex,
  { status, code: error, message: detail, headers, members }: RouteError,
): void {
  if (socket.destroyed) return;
  const body = JSON.stringify({ error, detail, ...members });
  const head = {
    Connection: 'close',
    'Content-Type': 'application/json',
    'Content-Length': String(Buffer.byteLength(body)),
    'Cache-Control': 'no-store',
    ...headers,
  };
  const lines = Object.entries(head).map(([name, value]) => `${name}: ${value}\r\n`);
  const statusLine = `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? 'Rejected'}\r\n`;
  socket.once('finish', () => socket.destroy());
  socket.end(`${statusLine}${lines.join('')}\r\n${body}`);
}
