import { buildEvent } from './events.js';
import { clientFrame, httpRequest, upgradeRequest } from './raw-requests.js';
import type { Step, Varying } from './record-responses.js';

const post = (body: string): Buffer =>
  httpRequest('POST /events', ['AEP-Version: 0.1', 'Content-Type: application/json'], body);
const rawHead = (head: string): string => `${head}\r\n\r\n`;

/**
 * Conversations that every endpoint has to answer, whatever program it is. For `recordResponses`.
 */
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

/** Parts of the responses that differ from run to run, or from release to release. */
export const ENDPOINT_VARYING: readonly Varying[] = [
  [
    /^(content-length: )\d+((?:\n.+)*\n\n\{"status":"ok","version":)"[^"]+","uptime_ms":\d+/gim,
    '$1<length>$2"<version>","uptime_ms":<ms>',
  ],
  [/"01[0-9A-HJKMNP-TV-Z]{24}"/g, '"<id>"'],
];
