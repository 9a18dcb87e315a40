// Requests and frames as bytes, so that a test can send what no client library would.

/** Returns a request to 127.0.0.1. `Host` and `Content-Length` are added unless they are given. */
export function httpRequest(
  line: string,
  headers: readonly string[] = [],
  body: string | Uint8Array = '',
): Buffer {
  const has = (name: RegExp): boolean => headers.some((header) => name.test(header));
  const lines = [`${line} HTTP/1.1`];
  if (!has(/^host:/i)) lines.push('Host: 127.0.0.1');
  lines.push(...headers);
  if (body.length > 0 && !has(/^(content-length|transfer-encoding):/i)) {
    lines.push(`Content-Length: ${Buffer.byteLength(body)}`);
  }

  const head = Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
  return Buffer.concat([head, Buffer.from(body)]);
}

/** Returns a request for a WebSocket. */
export function upgradeRequest(path = '/socket', headers: readonly string[] = []): Buffer {
  const own = [
    'Upgrade: websocket',
    'Connection: Upgrade',
    'Sec-WebSocket-Version: 13',
    'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
  ];
  const name = (header: string): string => header.slice(0, header.indexOf(':')).toLowerCase();
  return httpRequest(`GET ${path}`, [
    ...own.filter((header) => !headers.some((given) => name(given) === name(header))),
    ...headers,
  ]);
}

/** Returns a WebSocket frame as a client sends it, masked with zeros so that it can be read. */
export function clientFrame(
  payload: string | Uint8Array,
  { opcode = 1, fin = true, mask = true }: { opcode?: number; fin?: boolean; mask?: boolean } = {},
): Buffer {
  const body = Buffer.from(payload);
  const size = frameSize(body.length);
  if (mask) size[0]! |= 0x80;
  return Buffer.concat([
    Buffer.of((fin ? 0x80 : 0) | opcode),
    size,
    Buffer.alloc(mask ? 4 : 0),
    body,
  ]);
}

/**
 * Encodes the size of a frame: one byte, or 126 and two bytes, or 127 and eight bytes (RFC 6455
 * §5.2).
 */
function frameSize(bytes: number): Buffer {
  if (bytes < 126) return Buffer.of(bytes);
  // `Buffer.of` keeps the lowest byte of each number.
  return bytes < 65_536
    ? Buffer.of(126, bytes >> 8, bytes)
    : Buffer.of(127, 0, 0, 0, 0, bytes >> 24, bytes >> 16, bytes >> 8, bytes);
}
