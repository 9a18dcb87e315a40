// Peers that follow weida §2.1 to the letter: no chunks, and a stream ends with a half-close.
import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';

import { decodeFrame, hello } from '@aepkit/weida-codec';
import { describe, expect, it, onTestFinished } from 'vitest';

import {
  codeOf,
  data,
  pair,
  place,
  plain,
  Raw,
  rawClient,
  settle,
  stopTimers,
  take,
  textOf,
  until,
  whole,
} from './support.js';

const TOKEN = Buffer.alloc(16, 7);
const MAGIC = 0x57;

/** Ways to answer a control connection. `control.bytes[1]` is the start of the client's HELLO. */
const GREETINGS = {
  'sends its HELLO with the token': ({ socket }: Raw) => socket.write(plain(TOKEN, hello())),
  'half-closes after its HELLO': ({ socket }: Raw) => socket.end(plain(TOKEN, hello())),
  'sends its HELLO later': async (control: Raw) => {
    control.socket.write(TOKEN);
    await until(() => control.bytes.length > 1);
    control.socket.write(plain(hello()));
  },
  'reads our HELLO first, and hangs up on chunks': async (control: Raw) => {
    control.socket.write(TOKEN);
    await until(() => control.bytes.length > 1);
    if (control.bytes[1] === MAGIC) control.socket.write(plain(hello()));
    else control.socket.destroy();
  },
};

/** Starts a server that echoes at `/echo`, and records the payloads for other paths. */
async function plainServer(greet: (control: Raw) => unknown) {
  const { path, client } = await place();
  const sockets: Socket[] = [];
  const controls: Raw[] = [];
  const parked: Raw[] = [];
  const pushed: string[] = [];
  const answer = async (raw: Raw): Promise<void> => {
    const { frame, payload } = decodeFrame((await raw.ended()).subarray(1 + TOKEN.length));
    if (frame.kind !== 'DATA') raw.socket.end();
    else if (frame.endpoint === '/echo') raw.socket.end(plain({ kind: 'DATA' }, payload));
    else raw.socket.end(() => pushed.push(Buffer.from(payload).toString()));
  };
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const raw = new Raw(socket);
    sockets.push(socket);
    socket.once('data', ([role]: Buffer) => {
      if (role === 1) greet(controls[controls.push(raw) - 1]!);
      else if (role === 2) void answer(raw);
      else parked.push(raw);
    });
  });
  await once(server.listen(path), 'listening');
  const stop = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(stop);
  return { client, controls, parked, pushed, stop };
}

describe.each(Object.entries(GREETINGS))('a server without chunks that %s', (_, greet) => {
  it('serves requests, pushes and subscriptions of our client', async () => {
    const { client, parked, pushed } = await plainServer(greet);
    const statuses: string[] = [];
    const peer = client({ reconnect: false, onStatus: ({ type }) => statuses.push(type) });

    expect(await textOf(peer.request('/echo', 'one'))).toBe('one');
    await settle();
    expect(await textOf(peer.request('/echo', 'two'))).toBe('two');

    await peer.push('/jobs', 'job');
    await until(() => pushed.length > 0);
    expect(pushed).toEqual(['job']);

    const news = peer.subscribe('/news');
    await until(() => parked.length > 0);
    parked[0]!.socket.end(plain(data('/news'), 'headline'));
    expect(await textOf(take(news))).toBe('headline');
    expect(statuses).toEqual(['connected', 'connected', 'connected']);
  });
});

it('the client sends no chunks to a server whose plain HELLO comes with the token', async () => {
  const { client, controls } = await plainServer(GREETINGS['sends its HELLO with the token']);
  await textOf(client().request('/echo', 'x'));
  expect(controls.map(({ bytes }) => bytes[1])).toEqual([MAGIC]);
});

it('the client gives up on a server that hangs up on both framings', async () => {
  const { client, controls } = await plainServer(async (control) => {
    control.socket.write(TOKEN);
    await until(() => control.bytes.length > 1);
    control.socket.destroy();
  });
  expect(await codeOf(client({ reconnect: false }).request('/echo'))).toBe('connection-lost');
  expect(controls.map(({ bytes }) => bytes[1])).toEqual([0, MAGIC]);
});

it('the client reads the refusal of a server with chunks that first hung up without a HELLO', async () => {
  const { client } = await plainServer(async (control) => {
    control.socket.write(TOKEN);
    await until(() => control.bytes.length > 1);
    if (control.bytes[1] === MAGIC) control.socket.write(whole({ ...hello(), versions: [7] }));
    else control.socket.destroy();
  });
  expect(await codeOf(client().request('/echo'))).toBe('negotiation-failed');
});

it('the client notices the end of a server that half-closed after its HELLO', async () => {
  const { client, stop } = await plainServer(GREETINGS['half-closes after its HELLO']);
  const advance = stopTimers();
  const statuses: string[] = [];
  await textOf(client({ onStatus: ({ type }) => statuses.push(type) }).request('/echo', 'x'));
  await advance(1000);
  expect(statuses).toEqual(['connected']);
  stop();
  await advance(1000);
  expect(statuses).toEqual(['connected', 'disconnected']);
});

it('the server keeps a client that half-closes after its HELLO, until it is gone', async () => {
  const { path, errors } = await pair();
  const advance = stopTimers();
  const { control, open } = await rawClient(path, hello());
  const echo = (): Promise<Buffer> => {
    const transfer = open(data('/echo'), 'a');
    transfer.socket.end();
    return transfer.ended();
  };
  control.socket.end();
  await advance(1000);
  expect(await echo()).toEqual(plain({ kind: 'DATA', contentLen: 1 }, 'a'));
  control.socket.destroy();
  await advance(1000);
  expect([(await echo()).length, errors]).toEqual([0, ['rejected']]);
});
