// Imitates the three quirks of the Rust server's socket, which spec/weida-wire-v0.md lists under
// "Differences from the Rust implementation". `npm run test:interop` runs the real one.
import { once } from 'node:events';
import { createServer } from 'node:net';

import { APPLICATION_CODE, type DecodedFrame, decodeFrame } from '@aepkit/weida-codec';
import { GROUP_TOKEN_BYTES, PipeReader } from '@aepkit/weida-codec/local';
import { describe, expect, it, onTestFinished } from 'vitest';

import {
  chunk,
  codeOf,
  data,
  place,
  plain,
  Raw,
  rawServer,
  reset,
  settle,
  stopTimers,
  take,
  textOf,
  whole,
} from './support.js';

/** One payload chunk and FIN. The server half-closes after it, and keeps reading. */
const HELLO = Buffer.from('0013000000570010a500810001194000021908000380048001', 'hex');
/** RESET with `CANCELED`, which ends the unused direction of a transfer that it has accepted. */
const RESET = Buffer.from('020300000000000000', 'hex');
const TOKEN = Buffer.alloc(GROUP_TOKEN_BYTES, 7);

/** Returns the stream that follows a socket's preamble, if its FIN has arrived. */
function finishedStream({ bytes }: Raw, preambleBytes: number): DecodedFrame | undefined {
  const events = new PipeReader().push(bytes.subarray(preambleBytes));
  if (events.at(-1)?.type !== 'fin') return undefined;
  return decodeFrame(
    plain(...events.flatMap((event) => (event.type === 'payload' ? [event.bytes] : []))),
  );
}

/** Answers the payload `ping`, and lists every other transfer in `received`. */
async function rustServer() {
  const { path, client } = await place();
  const [controls, transfers, parked]: [Raw[], Raw[], Raw[]] = [[], [], []];
  const received: DecodedFrame[] = [];

  function readTransfer(raw: Raw): void {
    const stream = finishedStream(raw, 1 + TOKEN.length);
    if (stream === undefined) return;
    // It takes a FIN after HELLO for the end of the link. The real one allows 200 ms of grace.
    if (controls.some((control) => finishedStream(control, 1))) {
      raw.socket.destroy();
    } else if (Buffer.from(stream.payload).toString() === 'ping') {
      raw.socket.end(whole({ kind: 'DATA' }, 'pong'));
    } else {
      received.push(stream);
      raw.socket.end(RESET);
    }
  }

  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const raw = new Raw(socket);
    socket.once('data', ([role]: Buffer) => {
      [controls, transfers, parked][role! - 1]!.push(raw);
      if (role === 1) socket.end(plain(TOKEN, HELLO));
      if (role !== 2) return;
      socket.on('data', () => readTransfer(raw));
      readTransfer(raw);
    });
  });
  await once(server.listen(path), 'listening');
  const kill = (): void => {
    server.close();
    for (const { socket } of [...controls, ...transfers, ...parked]) socket.destroy();
  };
  onTestFinished(kill);

  const errors: string[] = [];
  const statuses: string[] = [];
  const peer = client({
    reconnect: false,
    onError: ({ code }) => errors.push(code),
    onStatus: ({ type }) => statuses.push(type),
  });
  return { peer, errors, statuses, controls, parked, received, kill };
}

describe('a server that behaves like the Rust one', () => {
  it('takes the requests and pushes of a path on one link, however far apart they are', async () => {
    const { peer, errors, statuses, controls, received } = await rustServer();
    const advance = stopTimers();
    for (const job of ['a', 'b', 'c']) {
      expect(await textOf(peer.request('/q', 'ping'))).toBe('pong');
      await peer.push('/q', job);
      await advance(1500);
    }
    expect(received.map(({ payload }) => String(Buffer.from(payload)))).toEqual(['a', 'b', 'c']);
    expect([controls.length, statuses, errors]).toEqual([1, ['connected'], []]);
  });

  it('keeps a subscriber on one link, and is noticed when it dies after its half-close', async () => {
    const { peer, statuses, controls, parked, kill } = await rustServer();
    const advance = stopTimers();
    const news = peer.subscribe('/news');
    await news.ready;
    await advance(1000);
    parked[0]!.socket.end(whole(data('/news'), 'headline'));
    expect([await textOf(take(news)), controls.length]).toEqual(['headline', 1]);
    expect(statuses).toEqual(['connected']);

    const next = codeOf(news.next());
    kill();
    await advance(1000);
    expect([await next, statuses[1]]).toEqual(['connection-lost', 'disconnected']);
  });
});

describe('a reset on a socket', () => {
  it.each([
    ['REJECTED', reset(APPLICATION_CODE.rejected), 'rejected'],
    ['SHUTDOWN', reset(APPLICATION_CODE.shutdown), 'shutdown'],
    ['CANCELED after the start of a reply', plain(chunk('W'), RESET), 'canceled'],
  ])('fails a push if it is %s', async (_, bytes, code) => {
    const { path, client } = await place();
    const raw = await rawServer(path);
    const errors: string[] = [];
    await client({ onError: (error) => errors.push(error.code) }).push('/j', 'a');
    (await raw.transfer(0)).socket.end(bytes);
    await settle();
    expect(errors).toEqual([code]);
  });

  it('fails a request even if it is CANCELED [W-053]', async () => {
    const { path, client } = await place();
    const raw = await rawServer(path);
    const request = client().request('/r');
    (await raw.transfer(0)).socket.end(RESET);
    await expect(request).rejects.toMatchObject({ code: 'canceled', wireCode: 3 });
  });

  it.each([
    ['succeeds if the server reads on', (raw: Raw) => raw.socket.end(RESET), 'ok'],
    [
      'fails if the server hangs up',
      ({ socket }: Raw) => socket.write(RESET, () => socket.destroy()),
      'connection-lost',
    ],
  ])('can be CANCELED during a push, which %s', async (_, answer, code) => {
    const { path, client } = await place();
    const raw = await rawServer(path);
    const errors: string[] = [];
    async function* payload() {
      yield Buffer.from('a');
      answer(await raw.transfer(0));
      await settle();
      yield Buffer.from('b');
    }
    const peer = client({ onError: (error) => errors.push(error.code) });
    expect(await codeOf(peer.push('/j', payload()))).toBe(code);
    await settle();
    expect(errors).toEqual([]);
  });
});
