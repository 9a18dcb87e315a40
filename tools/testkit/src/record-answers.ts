import { buildEvent } from './events.js';
import { rawClient } from './sockets.js';

/**
 * Bytes to send, a pattern that has to arrive before the next step, or a call that has to settle.
 */
export type Step = string | Uint8Array | RegExp | (() => Promise<unknown>);

/** A part of an answer that differs from run to run, and its placeholder. */
type Varying = readonly [pattern: RegExp, placeholder: string];

const DATE: Varying = [/^(date: )\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT$/gim, '$1<date>'];

/**
 * Talks to a server over real sockets, one connection for each conversation, and returns its
 * answers as text.
 *
 * The text shows every byte. A line break stands for CRLF. A lone LF appears as `\n` and a line
 * break. A byte that is not printable ASCII is `\xNN`. The chunks of a body are joined. A WebSocket
 * frame starts with its header in hex. `(closed)` means that the server ended the connection.
 * `(unfinished)` means that a chunked body lacks its last chunk.
 *
 * If the last step is a pattern, the record ends where it matches. Otherwise it ends with the
 * answer, or with the connection.
 */
export async function recordAnswers(
  port: number,
  conversations: Readonly<Record<string, Step | readonly Step[]>>,
  varying: readonly Varying[] = [],
): Promise<string> {
  let record = '';
  for (const [name, steps] of Object.entries(conversations)) {
    const { answer, closed } = await talk(port, [steps].flat());
    const end = answer.indexOf('\r\n\r\n') + 4;
    const text = answer.startsWith('HTTP/1.1 101 ')
      ? answer.slice(0, end) + framesOf(answer.slice(end))
      : joinChunks(answer, end);
    record += `## ${name}\n${readable(text)}\n${closed ? '(closed)\n' : ''}\n`;
  }
  return [DATE, ...varying].reduce(
    (text, [pattern, placeholder]) => text.replace(pattern, placeholder),
    record,
  );
}

/** Returns a request to 127.0.0.1. `Host` and `Content-Length` are added unless they are given. */
export function httpRequest(
  line: string,
  headers: readonly string[] = [],
  body: string | Uint8Array = '',
): Buffer {
  const has = (name: RegExp): boolean => headers.some((header) => name.test(header));
  const all = [
    ...(has(/^host:/i) ? [] : ['Host: 127.0.0.1']),
    ...headers,
    ...(body.length === 0 || has(/^(content-length|transfer-encoding):/i)
      ? []
      : [`Content-Length: ${Buffer.byteLength(body)}`]),
  ];
  return Buffer.concat([
    Buffer.from(
      `${line} HTTP/1.1\r\n${all.map((header) => `${header}\r\n`).join('')}\r\n`,
      'latin1',
    ),
    Buffer.from(body),
  ]);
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

async function talk(
  port: number,
  steps: readonly Step[],
): Promise<{ answer: string; closed: boolean }> {
  const client = await rawClient(port);
  try {
    let answer: string | undefined;
    for (const step of steps) {
      answer = undefined;
      if (step instanceof RegExp) {
        const match = await client.until(step);
        answer = match.input.slice(0, match.index) + match[0];
      } else if (typeof step === 'function') await step();
      else client.write(step);
    }
    // The wait rejects if the server closes the connection. The record then has all that came.
    answer ??= await client.until({ exec: wholeAnswer }).catch(() => undefined);
    return answer === undefined
      ? { answer: await client.closed(), closed: true }
      : { answer, closed: false };
  } finally {
    client.destroy();
  }
}

/**
 * Returns the string if it is a complete answer on a connection that stays open, otherwise null.
 */
function wholeAnswer(text: string): string | null {
  const start = text.startsWith('HTTP/1.1 100 ') ? text.indexOf('\r\n\r\n') + 4 : 0;
  const end = text.indexOf('\r\n\r\n', start) + 4;
  const head = text.slice(start, end);
  if (end < 4 || head.startsWith('HTTP/1.1 101 ') || /^connection: close/im.test(head)) return null;
  const length = /^content-length: (\d+)/im.exec(head)?.[1];
  if (length !== undefined) return text.length < end + Number(length) ? null : text;
  return /^transfer-encoding: chunked/im.test(head) && !text.endsWith('\r\n0\r\n\r\n')
    ? null
    : text;
}

/** Returns an answer without the sizes of its chunks. `end` is the offset after its head. */
function joinChunks(answer: string, end: number): string {
  const head = answer.slice(0, end);
  if (!/^transfer-encoding: chunked/im.test(head)) return answer;
  let body = '';
  let rest = answer.slice(end);
  let length: number | undefined;
  for (
    let size = /^([\da-f]+)\r\n/.exec(rest);
    size !== null;
    size = /^([\da-f]+)\r\n/.exec(rest)
  ) {
    const start = size[0].length;
    length = Number.parseInt(size[1] ?? '', 16);
    body += rest.slice(start, start + length);
    rest = rest.slice(start + length + 2);
  }
  return `${head}${body}${rest}${length === 0 ? '' : '(unfinished)'}`;
}

/**
 * Returns one line for each WebSocket frame: its header in hex, then its payload (RFC 6455 §5.2).
 */
function framesOf(text: string): string {
  const bytes = Buffer.from(text, 'latin1');
  const lines: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const sizeCode = (bytes[at + 1] ?? 0) & 0x7f;
    const start = at + 2 + ({ 126: 2, 127: 8 }[sizeCode] ?? 0);
    const size =
      sizeCode < 126 ? sizeCode : Number.parseInt(bytes.toString('hex', at + 2, start), 16);
    const payload = bytes.subarray(start, start + size);
    const isClose = ((bytes[at] ?? 0) & 0x0f) === 8 && size >= 2;
    lines.push(
      `${bytes.toString('hex', at, start)} ${isClose ? `${payload.readUInt16BE()} ${payload.toString('latin1', 2)}`.trimEnd() : payload.toString('latin1')}`,
    );
    at = start + size;
  }
  return lines.join('\r\n');
}

function readable(text: string): string {
  const escaped = text.replace(
    /[^\x20-\x7e\r\n]|\r(?!\n)/g,
    (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
  return escaped.replace(/(?<!\r)\n/g, '\\n\n').replaceAll('\r\n', '\n');
}

const post = (body: string): Buffer =>
  httpRequest('POST /events', ['AEP-Version: 0.1', 'Content-Type: application/json'], body);
const rawHead = (head: string): string => `${head}\r\n\r\n`;

/** Conversations that every endpoint has to answer, whatever program it is. For `recordAnswers`. */
export const ENDPOINT_REQUESTS: Readonly<Record<string, Step | readonly Step[]>> = {
  health: httpRequest('GET /healthz'),
  'the head of health': httpRequest('HEAD /healthz', ['Connection: close']),
  'another method on health': httpRequest('DELETE /healthz'),
  'health with another Host': httpRequest('GET /healthz', ['Host: evil.example']),
  'health from another Origin': httpRequest('GET /healthz', ['Origin: http://evil.example']),
  'health through a proxy': httpRequest('GET /healthz', ['X-Forwarded-For: 10.0.0.1']),
  'a path that leads nowhere': httpRequest('GET /nothing'),
  'the head of a path that leads nowhere': httpRequest('HEAD /nothing', ['Connection: close']),
  discovery: httpRequest('GET /.well-known/aep'),
  'one Event': post(JSON.stringify(buildEvent({ id: 'first', session: 'first', seq: 0 }))),
  'an Event without attributes': post('{}'),
  'a replay': httpRequest('GET /stream?from=all&live=0'),
  'a stream with an invalid filter': httpRequest('GET /stream?filter=x'),
  'a plain request where a WebSocket is served': httpRequest('GET /socket'),
  'another method where a WebSocket is served': httpRequest('POST /socket'),
  // Opcode 8 closes the WebSocket, here with the code 1000.
  'a WebSocket': [
    upgradeRequest(),
    clientFrame('{"type":"hello","versions":["0.1"],"role":"consumer"}'),
    /"hello".*\}/,
    clientFrame(Buffer.from([0x03, 0xe8]), { opcode: 8 }),
  ],
  'a WebSocket from another Origin': upgradeRequest('/socket', ['Origin: http://evil.example']),
  'a WebSocket on another path': upgradeRequest('/healthz/socket'),
  'an upgrade to HTTP/2': httpRequest('GET /nothing', [
    'Connection: Upgrade, HTTP2-Settings',
    'Upgrade: h2c',
    'HTTP2-Settings: AAMAAABk',
  ]),
  'no HTTP': rawHead('hello'),
  'no Host': rawHead('GET /healthz HTTP/1.1'),
  'a Host that makes no URL': rawHead('GET /healthz HTTP/1.1\r\nHost: a b'),
  'a target that makes no URL': rawHead('GET http://[bad/ HTTP/1.1\r\nHost: 127.0.0.1'),
  'a target of *': rawHead('OPTIONS * HTTP/1.1\r\nHost: 127.0.0.1'),
  'a request for a tunnel': rawHead('CONNECT 127.0.0.1:80 HTTP/1.1\r\nHost: 127.0.0.1'),
  'an expectation nobody meets': httpRequest('GET /healthz', ['Expect: wonders']),
  'a head that is too long': httpRequest('GET /healthz', [`X-Long: ${'x'.repeat(99_000)}`]),
};

/** Parts of these answers that differ from run to run, or from release to release. */
export const ENDPOINT_VARYING: readonly Varying[] = [
  [
    /^(content-length: )\d+((?:\n.+)*\n\n\{"status":"ok","version":)"[^"]+","uptime_ms":\d+/gim,
    '$1<length>$2"<version>","uptime_ms":<ms>',
  ],
  [/"01[0-9A-HJKMNP-TV-Z]{24}"/g, '"<id>"'],
];
