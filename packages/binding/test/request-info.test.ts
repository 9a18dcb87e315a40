import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, createServer as createHttp2 } from 'node:http2';
import { type AddressInfo, connect as connectTcp } from 'node:net';

import { expect, it } from 'vitest';

import { type RequestInfo, requestInfo } from '../src/index.js';

const NAMES = ['host', 'authorization', 'x-real-ip', 'origin'];
const read = ({ header, encrypted, remoteAddress, queryToken }: RequestInfo): unknown => [
  ...NAMES.map((name) => header(name)),
  encrypted,
  remoteAddress,
  queryToken,
];

it('requestInfo joins headers that a client sent twice', async () => {
  const server = createServer((request, response) =>
    response.end(JSON.stringify(read(requestInfo(request, 'token')))),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connectTcp((server.address() as AddressInfo).port, '127.0.0.1');
  client.end(
    'GET / HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer a\r\nX-Real-IP: 1\r\nhost: b\r\nAUTHORIZATION: Bearer b\r\nx-real-ip: 2\r\nConnection: close\r\n\r\n',
  );
  let answer = '';
  for await (const chunk of client) answer += String(chunk);
  expect(answer).toContain(
    JSON.stringify(['a, b', 'Bearer a, Bearer b', '1, 2', null, false, '127.0.0.1', 'token']),
  );
  server.close();
});

it('requestInfo takes the host of an HTTP/2 request from :authority', async () => {
  const server = createHttp2(
    (request, response) => void response.end(JSON.stringify(read(requestInfo(request)))),
  ).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const stream = client.request({ ':authority': 'a:1', origin: 'http://a' });
  let answer = '';
  for await (const chunk of stream) answer += String(chunk);
  expect(JSON.parse(answer)).toEqual(['a:1', null, null, 'http://a', false, '127.0.0.1', null]);
  client.close();
  server.close();
});

it('requestInfo reads a Request of fetch', () => {
  const headers = new Headers([
    ['authorization', 'Bearer a'],
    ['Authorization', 'Bearer b'],
    ['x-forwarded-proto', 'https'],
  ]);
  expect(read(requestInfo(new Request('http://a:1/', { headers })))).toEqual([
    'a:1',
    'Bearer a, Bearer b',
    undefined,
    undefined,
    false,
    undefined,
    undefined,
  ]);
  expect(requestInfo(new Request('https://a/')).encrypted).toBe(true);
});

it('requestInfo tells TLS by the connection, not by a header', () => {
  const rawHeaders = ['X-Forwarded-Proto', 'https'];
  expect(requestInfo({ headers: {}, rawHeaders, socket: {} }).encrypted).toBe(false);
  expect(
    requestInfo({ headers: {}, rawHeaders: [], socket: { encrypted: true } as never }).encrypted,
  ).toBe(true);
});
