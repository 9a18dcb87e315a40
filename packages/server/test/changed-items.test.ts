// Writers send an item's `json`, so each has to refuse an item that was only half redacted.
import { readFile } from 'node:fs/promises';
import { PassThrough } from 'node:stream';

import type { Principal } from '@aepkit/access';
import { postEvents } from '@aepkit/binding-http/client';
import { JsonlOutput, JsonlWriter } from '@aepkit/binding-jsonl';
import { streamEvents } from '@aepkit/binding-sse';
import { openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { toCloudEvent } from '@aepkit/cloudevents';
import { createEmitter, memoryTransport, type Transport } from '@aepkit/emitter';
import { httpTransport } from '@aepkit/emitter/http';
import { jsonlTransport } from '@aepkit/emitter/jsonl';
import { spoolTransport } from '@aepkit/emitter/spool';
import { webSocketTransport } from '@aepkit/emitter/websocket';
import { type OutgoingEvent, parseEvent, type WireEvent } from '@aepkit/envelope';
import { createHub } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { gate } from '@aepkit/taxonomy';
import { buildWire, tempDir } from '@aepkit/testkit';
import { assert, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';

import { type AepServer, createServer } from '../src/index.js';

const HELLO = { role: 'both', identity: { agent: 'demo' } } as const;
const principal: Principal = { name: 'app', scopes: new Set(['emit']), authenticated: true };
const FROM = { principal, via: 'post' } as const;
const REFUSAL = /event and json disagree/;
/** Serializing this again would round the number, and lose the escape. */
const DATA = String.raw`{"order":9007199254740993,"name":"Zo\u00eb","password":"tiger"}`;
const LINE = buildWire({ capture: 'full', data: {} }).json.replace('{}', DATA);
const HIDDEN = { password: 'hidden' };

/** A plausible mistake: the names of attributes must be in lowercase. */
function withTenantId(item: WireEvent): WireEvent {
  const event = { ...item.event, tenantId: 'acme' };
  return { event, json: JSON.stringify(event) };
}

async function readFirst(follower: ReturnType<ReplayBuffer['follow']>): Promise<WireEvent> {
  for await (const item of follower) if (item.type === 'event') return item;
  assert.fail('no Event');
}

function throughBuffer(event: OutgoingEvent) {
  const buffer = new ReplayBuffer();
  buffer.admit(event);
  return readFirst(buffer.follow('all'));
}

async function throughServer(send: (url: string, aep: AepServer) => Promise<unknown>) {
  await using aep = createServer({ anonymousCeiling: 'full' });
  const url = await aep.listen(0);
  await send(url, aep);
  return await (await fetch(`${url}/stream?from=all&live=0`)).text();
}

const readers = {
  parsed: () => Promise.resolve(parseEvent(LINE)),
  replayed: () => throughBuffer(LINE),
};

const changes: Record<string, (item: WireEvent) => WireEvent> = {
  'a copy with another event': (item) => ({ ...item, event: { ...item.event, data: HIDDEN } }),
  'a copy with other text': (item) => ({ ...item, json: LINE.replace('tiger', 'hidden') }),
  'an assigned event': (item) => Object.assign(item, { event: buildWire({ data: HIDDEN }).event }),
  'assigned text': (item) => Object.assign(item, { json: LINE.replace('tiger', 'hidden') }),
  'a changed payload'(item) {
    Object.assign(item.event.data!, HIDDEN);
    return item;
  },
};

/** Each returns the text that comes out at the other end. */
const writers: Record<string, (event: OutgoingEvent) => Promise<string>> = {
  async JsonlWriter(event) {
    await using folder = await tempDir();
    await using writer = new JsonlWriter({ path: folder.file('copy.jsonl') });
    await writer.append(event);
    return await readFile(folder.file('copy.jsonl'), 'utf8');
  },
  async JsonlOutput(event) {
    const output = new PassThrough();
    await new JsonlOutput(output).append(event);
    return String(output.read());
  },
  async streamEvents(event) {
    const onError = vi.fn();
    const response = await streamEvents(new Request('http://localhost'), () => [event], {
      onError,
    });
    const text = await response.text();
    for (const [error] of onError.mock.calls) if (!text.includes('tiger')) throw error;
    return text;
  },
  postEvents: (event) => throughServer((url) => postEvents(`${url}/events`, event)),
  openSocket: (event) =>
    throughServer(async (url) => {
      await using peer = await openSocket(new WebSocket(`${url}/socket`), HELLO);
      await peer.send(event);
    }),
  'the WebSocket client': (event) =>
    throughServer(async (url) => {
      await using client = connect(url, HELLO);
      await client.send(event);
    }),
  'the HTTP client': (event) => throughServer((url) => connectHttp(url).send(event)),
  'hub.ingest': (event) => throughServer((_, { hub }) => hub.ingest([event], FROM)),
  'hub.lower': async (event) => (await createHub().lower([event], 'full', principal))[0]!.json,
  ReplayBuffer: async (event) => (await throughBuffer(event)).json,
  gate: async (event) => gate(event, 'full').json,
  toCloudEvent: async (event) => toCloudEvent(event),
};

describe.each(Object.entries(writers))('%s', (_, write) => {
  it.each(Object.entries(readers))('refuses a %s item that was changed', async (_, read) => {
    for (const [name, change] of Object.entries(changes)) {
      await expect(write(change(await read())), name).rejects.toThrow(REFUSAL);
    }
  });

  it('refuses an invalid pair that was built by hand', async () => {
    await expect(write(withTenantId(parseEvent(LINE)))).rejects.toThrow(/tenantId/);
  });

  it('keeps the exact text of an unchanged copy', async () => {
    expect(await write({ ...(await readers.replayed()) })).toContain(DATA);
  });

  it('takes either half alone', async () => {
    expect(await write({ ...parseEvent(LINE).event, data: HIDDEN })).toContain('"hidden"');
    expect(await write(LINE.replace('tiger', 'hidden'))).toContain('"hidden"');
  });
});

it("a hub reveals nothing if its redaction pipeline only changes an item's event", async () => {
  using warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  await using hub = createHub();
  hub.redactWith({
    at: 'ingest',
    async redact(items) {
      for (const { event } of items) Object.assign(event, { capture: 'redacted', data: {} });
      return items;
    },
  });
  await expect(hub.ingest([LINE], FROM)).rejects.toMatchObject({ code: 'unavailable' });
  const line = LINE.replace(/"type":"[^"]+"/, '"type":"x.shop.login.tried"');
  const [lowered] = await hub.lower([line], 'redacted', principal);
  expect(lowered?.json).not.toContain('tiger');
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringMatching(REFUSAL));
});

it("one follower's change doesn't stop another from passing its item on", async () => {
  const buffer = new ReplayBuffer();
  const items = Promise.all([readFirst(buffer.follow()), readFirst(buffer.follow())]);
  buffer.admit(LINE);
  const [changed, other] = await items;
  Object.assign(changed.event, { data: HIDDEN });
  expect(() => gate(changed, 'full')).toThrow(REFUSAL);
  expect(await writers.streamEvents!(other)).toContain(LINE);
});

const transports: Record<string, (url: string, aep: AepServer) => Transport | Promise<Transport>> =
  {
    http: (url) => httpTransport({ url }),
    WebSocket: (url) => webSocketTransport({ url }),
    JSONL: () => jsonlTransport({ output: new PassThrough() }),
    memory: () => memoryTransport(),
    server: (_, aep) => aep.transport.fork(),
    async spool(url) {
      const { path, remove } = await tempDir();
      onTestFinished(remove);
      return spoolTransport({ path, transport: httpTransport({ url }) });
    },
  };

describe.each(Object.entries(transports))('the %s transport', (_, create) => {
  const OPTIONS = { agent: 'demo', ceiling: 'full' } as const;
  const EMISSION = { data: { password: 'tiger' } };

  it("refuses the items that an emitter's wrapper has changed in place", async () => {
    const stored = await throughServer(async (url, aep) => {
      const inner = await create(url, aep);
      const transport: Transport = {
        attach: (peer) => inner.attach?.(peer),
        close: async () => inner.close?.(),
        send(batch, options) {
          for (const { event } of batch) Object.assign(event, { data: HIDDEN });
          return inner.send(batch, options);
        },
      };
      const { promise: failure, resolve: onError } = Promise.withResolvers();
      const emitter = createEmitter({ ...OPTIONS, transport, onError, onLoss() {} });
      (await emitter.session()).emit('x.shop.login.tried', EMISSION);
      expect(String(await failure)).toMatch(REFUSAL);
      await emitter.close({ timeoutMs: 1 });
    });
    expect(stored).not.toContain('tiger');
  });

  it("loses only the Event that an emitter's wrapper has made invalid", async () => {
    await throughServer(async (url, aep) => {
      const inner = await create(url, aep);
      const sent: string[] = [];
      const transport: Transport = {
        attach: (peer) => inner.attach?.(peer),
        close: async () => inner.close?.(),
        async send(batch, options) {
          const pairs = batch.map((item) => (item.event.seq === 0 ? withTenantId(item) : item));
          await inner.send(pairs, options);
          sent.push(...batch.map(({ event }) => event.id));
        },
      };
      const emitter = createEmitter({ ...OPTIONS, transport, onError() {}, onLoss() {} });
      const session = await emitter.session();
      const [invalid, valid] = [1, 2].map(() => session.emit('x.shop.login.tried', EMISSION));
      await emitter.close();
      expect(sent).toContain(valid);
      expect(sent).not.toContain(invalid);
    });
  });

  it("isn't slowed down by the check, and neither is the server", async () => {
    await throughServer(async (url, aep) => {
      const emitter = createEmitter({ ...OPTIONS, transport: await create(url, aep) });
      const id = (await emitter.session()).emit('x.shop.login.tried', EMISSION);
      using stringify = vi.spyOn(JSON, 'stringify');
      await emitter.close();
      expect(stringify).not.toHaveBeenCalledWith(expect.objectContaining({ id }));
    });
  });
});
