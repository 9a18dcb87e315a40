import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server } from 'node:net';

import { buildEvent, reservePort, selfSigned } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { Diagnosis } from '../src/diagnosis.js';
import { connect as connectHttp, discover } from '../src/http/index.js';
import { connect as connectSocket } from '../src/index-node.js';

async function listen(scheme: string, server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function firstDetail(client: ReturnType<typeof connectHttp | typeof connectSocket>) {
  onTestFinished(() => client.close());
  const { value } = await client.subscribe().items().next();
  return (value as { detail?: string }).detail;
}

const messageOf = (call: Promise<unknown>) => call.catch((error: Error) => error.message);

it.each<[string, () => Promise<string>]>([
  ['nothing is listening', async () => `http://127.0.0.1:${await reservePort()}`],
  ["doesn't speak TLS", () => listen('https', createHttpServer())],
  ['expect TLS', () => listen('http', createHttpsServer(selfSigned()))],
  ["certificate isn't trusted", () => listen('https', createHttpsServer(selfSigned()))],
  [
    "doesn't speak HTTP",
    () =>
      listen(
        'http',
        createServer((socket) => socket.on('error', vi.fn()).resume().end('SSH-2.0\r\n')),
      ),
  ],
])('every call says "%s", and never the URL', async (cause, start) => {
  const url = `${await start()}/?secret`;
  const details = [
    await firstDetail(connectHttp(url)),
    await firstDetail(connectSocket(url)),
    await messageOf(connectHttp(url, { maxAttempts: 1 }).send(buildEvent())),
    await messageOf(discover(url)),
  ];
  expect(details).toEqual(details.map(() => expect.stringContaining(cause)));
  expect(details.join()).not.toContain('secret');
});

it('a WebSocket that gets a web page names the path and the proxy', async () => {
  const server = createHttpServer((_request, response) => response.end('<html>'));
  expect(await firstDetail(connectSocket(await listen('http', server)))).toMatch(
    /200.*path.*proxy/,
  );
});

describe('in a browser', () => {
  /** Returns the rejections of three attempts at a server whose responses CORS hides. */
  async function attempts(hasConnected: boolean) {
    vi.stubGlobal('location', { origin: 'https://page.example' });
    onTestFinished(() => void vi.unstubAllGlobals());
    const diagnosis = new Diagnosis((_url, { mode }) =>
      mode === 'cors' ? Promise.reject(new TypeError()) : Promise.resolve(new Response()),
    );
    if (hasConnected) diagnosis.connected();
    const explain = async () => (await diagnosis.explain(undefined, 'https://a.example')).rejection;
    return [await explain(), await explain(), await explain()];
  }

  it('a page gives up after three refusals', async () => {
    expect(await attempts(false)).toEqual([undefined, undefined, 'origin-not-allowed']);
  });

  it.each([
    ['chrome-extension://abc', 'passes', /add chrome-extension:\/\/abc to .*allowedOrigins/],
    ['chrome-extension://abc', 'blocks', /add chrome-extension:\/\/abc to .*allowedOrigins/],
    ['file://', 'passes', /serve this page over HTTP/],
    ['file://', 'blocks', /serve this page over HTTP/],
    ['null', 'blocks', /serve this page over HTTP/],
    ['https://page.example', 'passes', /Check that it serves one, and that any proxy/],
    ['https://page.example', 'blocks', /add https:\/\/page.example to .*allowedOrigins/],
  ])('a socket from %s, where CORS %s, gets advice that works', async (origin, cors, advice) => {
    vi.stubGlobal('location', { origin });
    onTestFinished(() => void vi.unstubAllGlobals());
    const diagnosis = new Diagnosis((_url, { mode }) =>
      mode === 'cors' && cors === 'blocks'
        ? Promise.reject(new TypeError())
        : Promise.resolve(new Response()),
    );
    expect((await diagnosis.explain(undefined, 'wss://a.example')).detail).toMatch(advice);
  });

  it("a page that was connected outlasts a proxy's error pages", async () => {
    expect(await attempts(true)).toEqual([undefined, undefined, undefined]);
  });
});
