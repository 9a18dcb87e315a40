import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, request } from 'node:http';
import http2, { type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, Socket } from 'node:net';
import { Duplex, PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

import { codeOf, pair, place, settle, stopTimers, textOf } from './support.js';

type Pair = Awaited<ReturnType<typeof pair>>;
type Send = (both: Pair, source: Readable) => Promise<unknown>;

const aborted = { signal: AbortSignal.abort() };
const tooLong = 'x'.repeat(20_000);
const silentSocket = () => new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });

describe('a source that was never read', () => {
  it.each<[string, Send]>([
    ['an aborted request', ({ peer }, source) => peer.request('/echo', source, aborted)],
    ['an aborted push', ({ peer }, source) => peer.push('/j', source, aborted)],
    [
      'a call on a closed client',
      ({ peer }, source) => peer.close().then(() => peer.push('/j', source)),
    ],
    [
      'a call with an invalid header',
      ({ peer }, source) => peer.request('/echo', source, { topic: tooLong }),
    ],
    [
      'a publication with an invalid header',
      ({ server }, source) => server.publisher('/p').stream(tooLong, source),
    ],
    [
      'a reply with an invalid header',
      ({ server, peer }, source) => {
        server.reply('/r', ({ replyHeader }) => {
          replyHeader.topic = tooLong;
          return source;
        });
        return peer.request('/r');
      },
    ],
  ])('%s closes its source', async (_, send) => {
    const source = new PassThrough();
    await expect(send(await pair('inproc'), source)).rejects.toThrow();
    expect(source.destroyed).toBe(true);
  });

  it('a failed call closes the file at the start of a composed source', async () => {
    const { peer } = await pair('inproc');
    const file = new Readable({ read() {} });
    await codeOf(peer.request('/echo', file.compose(new PassThrough()), aborted));
    await settle();
    expect(file.destroyed).toBe(true);
  });

  it('a call that never reaches its server closes its source, so a retry fails instead of sending nothing', async () => {
    const { client, start } = await place('inproc');
    const source = Readable.from(['a']);
    const peer = client({ reconnect: false });
    const code = await codeOf(peer.request('/echo', source));
    expect([code, source.destroyed]).toEqual(['unreachable', true]);
    await start();
    expect(await codeOf(textOf(peer.request('/echo', source)))).not.toBe('ok');
  });

  it('a call keeps its source while it waits for its server', async () => {
    const { client, start } = await place('inproc');
    const advance = stopTimers();
    const reply = textOf(client().request('/echo', Readable.from(['a'])));
    await settle();
    await start();
    for (let i = 0; i < 2; i++) await advance(1000);
    expect(await reply).toBe('a');
  });
});

describe('a source that also carries the response', () => {
  it('a socket stays open if its call fails before the upload', async () => {
    const { peer } = await pair('inproc');
    const socket = silentSocket();
    const code = await codeOf(peer.request('/echo', socket, aborted));
    expect([code, socket.destroyed]).toEqual(['canceled', false]);
  });

  it.each([
    ['a stream', () => new Duplex({ read() {}, write() {} }).end('answer')],
    ['a socket', () => new Socket().end()],
  ])('%s stays open while an answer that has ended may still be on its way', async (_, create) => {
    const { peer } = await pair('inproc');
    const stream = create();
    await codeOf(peer.request('/echo', stream, aborted));
    expect(stream.destroyed).toBe(false);
  });

  it('an HTTP/2 stream stays open while it answers with a file', async () => {
    const { peer } = await pair('inproc');
    await using folder = await tempDir();
    const file = Buffer.alloc(1_000_000);
    await writeFile(folder.file('answer'), file);
    const gateway = http2.createServer();
    await once(gateway.listen(0, '127.0.0.1'), 'listening');
    const browser = http2.connect(`http://127.0.0.1:${(gateway.address() as AddressInfo).port}`);
    onTestFinished(() => {
      browser.destroy();
      gateway.close();
    });
    const response = browser.request({ ':method': 'POST' }).end();
    const [stream] = (await once(gateway, 'stream')) as [ServerHttp2Stream];
    stream.respondWithFile(folder.file('answer'));
    await once(response, 'response');

    expect(await codeOf(peer.request('/echo', stream, aborted))).toBe('canceled');
    expect((await buffer(response)).length).toBe(file.length);
  });

  it('a silent socket is closed if its upload fails midway', async () => {
    const { server, peer } = await pair('inproc');
    const socket = silentSocket();
    server.reply('/r', () => socket);
    (await peer.request('/r')).discard();
    await settle();
    expect(socket.destroyed).toBe(true);
  });

  it.each<[string, Send]>([
    ['fails before the upload', ({ peer }, upload) => peer.request('/echo', upload, aborted)],
    ['is refused midway', ({ peer }, upload) => peer.request('/typo', upload)],
    ['has no subscribers', ({ server }, upload) => server.publisher('/p').stream('t', upload)],
  ])('an HTTP server can still respond if forwarding its request %s', async (_, forward) => {
    const both = await pair('inproc');
    const gateway = createServer((upload, response) => {
      void codeOf(forward(both, upload))
        .then(settle)
        .then(() => response.writeHead(502).end());
    });
    await once(gateway.listen(0, '127.0.0.1'), 'listening');
    const { port } = gateway.address() as AddressInfo;
    const browser = request({ host: '127.0.0.1', port, method: 'POST' });
    onTestFinished(() => {
      browser.destroy();
      gateway.close();
    });
    browser.flushHeaders();
    const [response] = (await once(browser, 'response')) as [IncomingMessage];
    expect(response.statusCode).toBe(502);
  });
});
