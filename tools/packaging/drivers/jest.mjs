// Jest runs this file and our packages in a realm of their own, so whatever Node itself creates
// fails `instanceof`: its errors, its promises, and the results of `structuredClone`.
/* global describe, expect, it */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { runInNewContext } from 'node:vm';
import { gzipSync } from 'node:zlib';

import { compileFilter, parseFilter } from '@aepkit/attr-match';
import { receiveEvents } from '@aepkit/binding-http';
import { followJsonl, JsonlWriter, readJsonl } from '@aepkit/binding-jsonl';
import { streamEvents } from '@aepkit/binding-sse';
import { readStream } from '@aepkit/binding-sse/client';
import { acceptSocket } from '@aepkit/binding-ws';
import { openSocket } from '@aepkit/binding-ws/client';
import { parseEvent, wireEvent } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { decodeFrame, encodeFrame } from '@aepkit/weida-codec';
import { WebSocketServer } from 'ws';

const EVENT = structuredClone({
  aep: '0.1',
  id: 'e0',
  type: 'x.acme.user.greeted',
  time: '2026-01-01T00:00:00.000Z',
  source: 'aep://laptop/agent/demo',
  agent: 'demo',
  session: 's1',
  seq: 0,
  data: { words: ['grüß', 'dich'] },
});
const TEXT = JSON.stringify(EVENT);

/** Ways to turn text or bytes into a `Uint8Array`. */
const BYTES = [
  ['a Buffer', (data) => Buffer.from(data)],
  ['a Uint8Array', (data) => Uint8Array.from(Buffer.from(data))],
  ['bytes of a third realm', (data) => runInNewContext('Uint8Array').from(Buffer.from(data))],
];

async function firstEvent(items) {
  for await (const item of items) {
    if (item.type === 'event') return item.event;
  }
}

function post(body, headers) {
  return new Request('http://127.0.0.1/events', {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'aep-version': '0.1', ...headers },
    body,
  });
}

describe.each([
  ['text', (text) => text],
  ['an ArrayBuffer', (text) => new TextEncoder().encode(text).buffer],
  ...BYTES,
])('with an Event as %s', (_name, encode) => {
  const parse = () => parseEvent(encode(TEXT));

  it('envelope parses it', () => {
    expect(parse()).toEqual(wireEvent(EVENT));
  });

  it('attr-match matches it', () => {
    expect(parseFilter('{"type":"x.acme.*"}').matches(parse().event)).toBe(true);
    expect(compileFilter(structuredClone({ agent: ['demo'] })).matches(parse().event)).toBe(true);
  });

  it('replay-buffer replays it', async () => {
    const buffer = new ReplayBuffer();
    buffer.admit(parse());
    expect(await firstEvent(buffer.follow('all'))).toEqual(EVENT);
  });

  it('binding-http receives it', async () => {
    const saved = [];
    await receiveEvents(post(encode(TEXT)), (events) => saved.push(...events));
    expect(saved).toMatchObject([{ json: TEXT }]);
  });

  it('binding-sse streams and reads it', async () => {
    const fetch = (url, init) => streamEvents(new Request(url, init), () => [parse()]);
    expect(await firstEvent(readStream('http://127.0.0.1/stream', { fetch }))).toEqual(EVENT);
  });

  it('binding-ws sends and receives it', async () => {
    const saved = [];
    const onEvents = (events) => saved.push(...events);
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0, maxPayload: 65_536 });
    server.on('connection', (socket) => acceptSocket(socket, { onEvents }));
    await once(server, 'listening');

    const socket = new WebSocket(`ws://127.0.0.1:${server.address().port}`);
    const peer = await openSocket(socket, { role: 'emitter', identity: { agent: 'demo' } });
    await peer.send(parse());
    await peer.close();
    server.close();
    expect(saved).toMatchObject([{ json: TEXT }]);
  });
});

describe.each(BYTES)('with %s', (_name, toBytes) => {
  it('binding-jsonl reads a line', async () => {
    expect(await firstEvent(readJsonl([toBytes(`${TEXT}\n`)]))).toEqual(EVENT);
  });

  it('weida-codec decodes a frame', () => {
    const frame = structuredClone({ kind: 'DATA', endpoint: '/md', topic: 'px.eur' });
    const decoded = decodeFrame(toBytes([...encodeFrame(frame), ...toBytes(TEXT)]));
    expect(decoded.frame).toMatchObject(frame);
    expect(new TextDecoder().decode(decoded.payload)).toBe(TEXT);
  });

  it('redaction hides the bytes', () => {
    expect(createRedactor().value([toBytes('password=hunter2')])).toEqual(['[Binary]']);
  });
});

it('binding-jsonl creates a file, and follows one that was missing', async () => {
  const path = `${crypto.randomUUID()}.jsonl`;
  const writer = new JsonlWriter({ path });
  const following = firstEvent(followJsonl(path, { from: 'start' }));
  const [followed] = await Promise.all([following, writer.append(EVENT)]);
  await writer.close();
  expect(followed).toEqual(EVENT);
});

it('binding-http tells a body that inflates too far from a corrupt one', async () => {
  const request = post(gzipSync(' '.repeat(10_000_000)), { 'content-encoding': 'gzip' });
  expect((await receiveEvents(request, () => undefined)).status).toBe(413);
});

it("redaction finds secrets in text, and in Node's errors and collections", async () => {
  const text = 'EMP-204817';
  const { patterns, ...collections } = structuredClone({
    patterns: [/EMP-\d+/],
    map: new Map([['id', text]]),
    set: new Set([text]),
  });
  const errors = [await readFile(text).catch((error) => error), new DOMException(text)];

  const redacted = createRedactor({ patterns }).value({ text, errors, ...collections });
  const hidden = expect.stringContaining('[REDACTED');
  expect(redacted).toMatchObject({
    text: hidden,
    errors: [{ message: hidden }, { message: hidden }],
    map: { id: hidden },
    set: [hidden],
  });
  expect(JSON.stringify(redacted)).not.toContain(text);
});
