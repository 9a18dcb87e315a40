import { gzipSync } from 'node:zlib';

import type { EventLog } from '@aepkit/hub';
import { buildEvent, httpRequest, recordResponses } from '@aepkit/testkit';
import { systemTimers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import { endpoint, failing, TOKEN, WITH_TOKEN } from './support.js';

const event = (id: string, seq: number, more: Readonly<Record<string, unknown>> = {}): string =>
  JSON.stringify(buildEvent({ id, seq, ...more }));
const command = event('c1', 0, { type: 'control.cancel', seq: undefined, data: {} });
const one = event('e1', 0);

const post = (headers: readonly string[], body: string | Uint8Array = one): Buffer =>
  httpRequest('POST /events', headers, body);
const single = (body: string | Uint8Array, ...headers: readonly string[]): Buffer =>
  post(['AEP-Version: 0.1', 'Content-Type: application/json', ...headers], body);
const batch = (body: string | Uint8Array, ...headers: readonly string[]): Buffer =>
  post(['AEP-Version: 0.1', 'Content-Type: application/x-ndjson', ...headers], body);

const ACCEPTED = {
  'one Event': single(one),
  'the same Event again': single(one),
  'a batch': batch(`${event('e2', 1)}\n\r\n${event('e3', 2)}\n`),
  'a batch in gzip': batch(gzipSync(event('e4', 3)), 'Content-Encoding: gzip'),
  'a chunked body': httpRequest(
    'POST /events',
    [
      'AEP-Version: 0.1',
      'Content-Type: Application/JSON; charset="UTF-8"',
      'Transfer-Encoding: chunked',
    ],
    `${one.length.toString(16)}\r\n${one}\r\n0\r\n\r\n`,
  ),
  'a body that waits for 100 Continue': [
    single('', 'Expect: 100-continue', `Content-Length: ${one.length}`),
    /100 Continue\r\n\r\n/,
    one,
    /accepted.*/,
  ],
  'a request that ends the connection': single(one, 'Connection: close'),
};

const REJECTED = {
  'no version': post(['Content-Type: application/json']),
  'another version': post(['AEP-Version: 1.0', 'Content-Type: application/json']),
  'no media type': post(['AEP-Version: 0.1']),
  'another media type': post(['AEP-Version: 0.1', 'Content-Type: text/plain']),
  'another charset': post(['AEP-Version: 0.1', 'Content-Type: application/json; charset=latin1']),
  'another content coding': single(one, 'Content-Encoding: zstd'),
  'a content coding that does not fit the body': single(one, 'Content-Encoding: gzip'),
  'an empty body': single(''),
  'an empty batch': batch('\n\n'),
  'no JSON': single('hello'),
  'no object': single('[]'),
  'two members of one name': single('{"a":1,"a":2}'),
  'an invalid attribute': single(event('e9', 9, { time: 'yesterday' })),
  'an Event without id': single(event('e9', 9, { id: undefined })),
  'a byte that is not UTF-8': single(Buffer.from([0x7b, 0xff, 0x7d])),
  'a byte that is not UTF-8 in a batch': batch(
    Buffer.concat([Buffer.from(`${one}\n`), Buffer.from([0x7b, 0xff, 0x7d])]),
  ),
  'a bad line in a batch': batch(`${one}\n\n{"aep":"0.1"}\n`),
  'a command': single(command),
  'a command in a batch': batch(`${one}\n\n${command}\n`),
  'an Event that is too large': single(event('e9', 9, { subject: 'x'.repeat(2000) })),
  'a line that is too large': batch(`${one}\n${event('e9', 9, { subject: 'x'.repeat(2000) })}\n`),
  'a body that is too large': batch('x'.repeat(5000)),
  'a chunked body that is too large': httpRequest(
    'POST /events',
    ['AEP-Version: 0.1', 'Content-Type: application/x-ndjson', 'Transfer-Encoding: chunked'],
    `1388\r\n${'x'.repeat(5000)}\r\n0\r\n\r\n`,
  ),
  'a body that is too large and never comes': batch('', 'Content-Length: 5000'),
  'a body that is too large when inflated': batch(
    gzipSync('\n'.repeat(5000)),
    'Content-Encoding: gzip',
  ),
  'a line that is too large when inflated': batch(
    gzipSync('x'.repeat(5000)),
    'Content-Encoding: gzip',
  ),
  'too many lines': batch('{}\n'.repeat(6)),
  'another Host': post(['Host: evil.example']),
  'another Origin': post(['Origin: http://evil.example']),
  'a proxy without a token': post(['X-Forwarded-For: 10.0.0.1']),
  'another method': httpRequest('PUT /events', [], one),
  'another method on discovery': httpRequest('POST /.well-known/aep'),
  'a preflight of another origin': httpRequest('OPTIONS /events', [
    'Origin: http://evil.example',
    'Access-Control-Request-Method: POST',
  ]),
};

const DISCOVERY = {
  discovery: httpRequest('GET /.well-known/aep'),
  'discovery at /events': httpRequest('GET /events'),
  'the head of discovery': httpRequest('HEAD /events', ['Connection: close']),
  'discovery with another Host': httpRequest('GET /events', ['Host: evil.example']),
};

const PAGE = 'Origin: https://console.example';
const AUTHORIZED = {
  'no token': single(one),
  'a wrong token': single(one, 'Authorization: Bearer wrong-wrong-wrong-wrong-wrong-01'),
  'no bearer token': single(one, 'Authorization: Basic YTpi'),
  'a token in the URL': httpRequest(
    `POST /events?access_token=${TOKEN}`,
    ['AEP-Version: 0.1', 'Content-Type: application/json'],
    one,
  ),
  'two tokens': single(one, `Authorization: Bearer ${TOKEN}`, `Authorization: Bearer ${TOKEN}`),
  'the token': single(one, `Authorization: Bearer ${TOKEN}`),
  'a token that may only observe': single(one, `Authorization: Bearer ${TOKEN}-observe`),
  'the token from an allowed page': single(one, `Authorization: Bearer ${TOKEN}`, PAGE),
  'no token from an allowed page': single(one, PAGE),
  'a preflight of an allowed page': httpRequest('OPTIONS /events', [
    PAGE,
    'Access-Control-Request-Method: POST',
  ]),
  'another method from an allowed page': httpRequest('DELETE /events', [PAGE]),
  'discovery without a token': httpRequest('GET /events', [PAGE]),
};

// To record intended changes: npx vitest run binding-http/test/answers -u
it('HTTP binding answers as recorded in answers.txt, byte for byte', async () => {
  // The server lingers for three seconds after it has rejected an unfinished body.
  using _timers = vi
    .spyOn(systemTimers, 'setTimeout')
    .mockImplementation((run, ms) => setTimeout(run, ms === 3_000 ? 100 : ms));
  const state = { failing: false };
  await using open = await endpoint({
    binding: {
      maxEventBytes: 1000,
      maxBodyBytes: 4000,
      maxBatchEvents: 5,
      endpoints: { stream: '/stream', socket: '/socket' },
    },
    log: (log: EventLog) => failing(log, state),
  });
  await using impatient = await endpoint({ binding: { bodyTimeoutMs: 100 } });
  const { access } = WITH_TOKEN;
  await using closed = await endpoint({
    access: {
      tokens: [
        ...[access?.tokens ?? []].flat(),
        { name: 'reader', token: `${TOKEN}-observe`, scopes: ['observe'] },
      ],
      allowedOrigins: ['https://console.example'],
      publicDiscovery: false,
    },
  });
  const records = [
    await recordResponses(open.port, { ...ACCEPTED, ...REJECTED, ...DISCOVERY }),
    await recordResponses(closed.port, AUTHORIZED),
    await recordResponses(impatient.port, {
      'a body that stops in the middle': single('{"aep"', 'Content-Length: 100'),
    }),
  ];
  state.failing = true;
  records.push(await recordResponses(open.port, { 'a log that fails': single(event('e10', 10)) }));
  await open.hub.close();
  records.push(await recordResponses(open.port, { 'a hub that is closing': single(one) }));
  const text = records.join('').replaceAll(/(?<="aepkit\.memory":\{"id":")\w+/g, '<id>');
  await expect(text).toMatchFileSnapshot('answers.txt');
});
