// Feeds the examples of the specification to a running server or client, over a socket, exactly as
// it prints them: the vectors of §8, and the filters of §6.4. The codec's tests cover their fields.
import { hash } from 'node:crypto';

import { describe, expect, it } from 'vitest';

import { Broker } from '../src/broker/index.js';
import {
  codeOf,
  pair,
  place,
  plain,
  type Raw,
  rawClient,
  rawServer,
  settle,
  take,
  textOf,
  until,
} from './support.js';

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(/\s/g, ''), 'hex');

const HELLO = hex('57 00 10  A5 00 81 00 01 19 40 00 02 19 04 00 03 80 04 80');
const ORDERED_HELLO = hex(
  '57 00 18  A7 00 81 00 01 19 40 00 02 19 04 00 03 80 04 80 05 A1 04 01 06 A1 04 01',
);
const DATA = hex('57 01 05  A1 00 62 2F 74');
const REPLY = hex('57 01 01  A0');
const CONFIRM = hex('57 01 03  A1 08 02');
const NO_REPLY = hex('57 02 03  A1 00 05');
const COPY = hex('57 01 0E  A2 00 63 2F 6D 64 05 66 70 78 2E 65 75 72');
const STAR_COPY = hex('57 01 0C  A2 00 63 2F 6D 64 05 64 70 78 2E 2A');
const SEQUENCED = hex('57 01 07  A2 00 62 2F 74 06 01');
const RELAYED = hex(`57 01 2A  A3 00 62 2F 74 06 01 07 58 20
  9F 86 D0 81 88 4C 7D 65 9A 2F EA A0 C5 5A D0 15
  A3 BF 4F 1B 2B 0B 82 2C D1 5D 6C 15 B0 F0 0A 08`);
const SUBSCRIBE = {
  'px.': hex('57 03 0B  A2 00 63 2F 6D 64 01 63 70 78 2E'),
  'px.eur': hex('57 03 0E  A2 00 63 2F 6D 64 01 66 70 78 2E 65 75 72'),
  'sensors.*.temp': hex(
    '57 03 16  A2 00 63 2F 6D 64 01 6E 73 65 6E 73 6F 72 73 2E 2A 2E 74 65 6D 70',
  ),
  'ctl.#': hex('57 03 0D  A2 00 63 2F 6D 64 01 65 63 74 6C 2E 23'),
  '': hex('57 03 08  A2 00 63 2F 6D 64 01 60'),
};
const UNSUBSCRIBE = hex('57 04 0B  A2 00 63 2F 6D 64 01 63 70 78 2E');
const CREDIT_5 = hex('57 05 12  A3 00 65 2F 6A 6F 62 73 01 66 70 78 2E 65 75 72 02 05');
const CREDIT_0 = hex('57 05 0C  A3 00 65 2F 6A 6F 62 73 01 60 02 00');
const CURSOR = hex('57 06 03  A1 00 01');
const ACCEPTED_64 = hex('02 40 40');
const STORED_1000000 = hex('03 80 0F 42 40');
const ORDER = hex('57 01 0A  A3 00 62 2F 74 09 01 0A 81 02');
const FINAL_ONLY_ORDER = hex('57 01 0D  A4 00 62 2F 74 09 01 0A 82 03 11 0B 01');

const TOKEN_BYTES = 16;
/** A payload without a length, so that the header only has the keys of the vectors. */
async function* nothing() {}

/** Starts our server, and connects as a client that ends each stream with a half-close (§2.1). */
async function ourServer(greeting = HELLO) {
  const both = await pair();
  const raw = await rawClient(both.path, greeting);
  const send = (...parts: Parameters<typeof raw.open>): Promise<Buffer> => {
    const transfer = raw.open(...parts);
    transfer.socket.end();
    return transfer.ended();
  };
  return { ...both, send, park: raw.park };
}

/** Starts such a server, for our client. */
async function ourClient(greeting = HELLO) {
  const { path, client } = await place();
  const raw = await rawServer(path, greeting);
  const received = async (index: number): Promise<Buffer> =>
    (await (await raw.transfer(index)).ended()).subarray(1 + TOKEN_BYTES);
  const parked = async (index: number): Promise<Raw> => {
    await until(() => raw.parked[index]);
    return raw.parked[index]!;
  };
  return { ...raw, client, received, parked };
}

describe('our server', () => {
  it.each([
    ['an empty DATA header', nothing, REPLY],
    ['NO_REPLY if the handler sends none', () => undefined, NO_REPLY],
  ])('answers the smallest request with %s', async (_, handler, expected) => {
    const { server, send } = await ourServer();
    server.reply('/t', handler);
    expect(await send(DATA)).toEqual(expected);
  });

  it('confirms a message for a queue, and reports that it has accepted 64 bytes', async () => {
    const { server, send, park } = await ourServer();
    new Broker(server, { '/t': {} });
    const parked = park();
    expect(await send(ORDER, Buffer.alloc(64))).toEqual(CONFIRM);
    expect(await parked.ended()).toEqual(plain(CURSOR, ACCEPTED_64));
  });

  it('sends only the last record of a final-only report', async () => {
    const { server, send, park } = await ourServer();
    const jobs = server.pull('/t');
    const parked = park();
    await send(FINAL_ONLY_ORDER);
    const job = await take(jobs);
    job.report(3, 64);
    await settle();
    job.report(3, 1_000_000);
    await job.endReport();
    expect(await parked.ended()).toEqual(plain(CURSOR, STORED_1000000));
  });

  it('negotiates ordering, and passes on the sequence number and the producer', async () => {
    const { server, send } = await ourServer(ORDERED_HELLO);
    const jobs = server.pull('/t');
    await send(SEQUENCED);
    expect((await take(jobs)).header).toEqual({ kind: 'DATA', endpoint: '/t', sequence: 1 });
    await send(RELAYED);
    const { producer } = (await take(jobs)).header;
    expect(Buffer.from(producer!).toString('hex')).toBe(hash('sha256', 'test'));
  });

  const TOPICS = ['a', 'a.b', 'a.b.c', 'ctl', 'px.', 'px.*', 'px.eur', 'sensors.1.temp'];
  const subscribeTo = (filter: string) => plain({ kind: 'SUBSCRIBE', endpoint: '/md', filter });

  it.each([
    ['px.', SUBSCRIBE['px.'], ['px.']],
    ['px.eur', SUBSCRIBE['px.eur'], ['px.eur']],
    ['sensors.*.temp', SUBSCRIBE['sensors.*.temp'], ['sensors.1.temp']],
    ['ctl.#', SUBSCRIBE['ctl.#'], ['ctl']],
    ['', SUBSCRIBE[''], TOPICS],
    ['#', subscribeTo('#'), TOPICS],
    ['a.#', subscribeTo('a.#'), ['a', 'a.b', 'a.b.c']],
    ['px.*', subscribeTo('px.*'), ['px.', 'px.*', 'px.eur']],
    ['px.#', subscribeTo('px.#'), ['px.', 'px.*', 'px.eur']],
  ])('publishes the topics that the filter "%s" selects', async (_, frame, expected) => {
    const { server, send, park } = await ourServer();
    const publisher = server.publisher('/md');
    TOPICS.forEach(() => park());
    await send(frame);
    await settle();
    expect(TOPICS.filter((topic) => publisher.publish(topic, ''))).toEqual(expected);
  });

  it.each([
    ['px.eur', COPY],
    ['px.*', STAR_COPY],
  ])('writes a copy of a publication on the topic %s', async (topic, expected) => {
    const { server, send, park } = await ourServer();
    const parked = park();
    await send(SUBSCRIBE['']);
    await server.publisher('/md').stream(topic, nothing());
    expect(await parked.ended()).toEqual(expected);
  });

  it('ends a subscription on UNSUBSCRIBE', async () => {
    const { server, send } = await ourServer();
    const publisher = server.publisher('/md');
    await send(SUBSCRIBE['px.']);
    expect(publisher.subscribers).toBe(1);
    await send(UNSUBSCRIBE);
    expect(publisher.subscribers).toBe(0);
  });

  it.each([
    [5, 'px.eur', CREDIT_5],
    [0, '', CREDIT_0],
  ])('delivers %i messages of a queue for that much credit', async (limit, filter, credit) => {
    const { server, peer, send, park, errors } = await ourServer();
    const broker = new Broker(server, { '/jobs': {} });
    for (let i = 0; i < 6; i++) {
      park();
      await peer.request('/jobs', '', { topic: 'px.eur' });
    }
    await send({ kind: 'SUBSCRIBE', endpoint: '/jobs', filter });
    await send(credit);
    expect([broker.stats('/jobs')?.unsettled, errors]).toEqual([limit, []]);
  });

  it.each([
    ['the filter a*b', hex('57 03 0B  A2 00 63 2F 6D 64 01 63 61 2A 62')],
    ['the reserved level 15', hex('57 01 0D  A4 00 62 2F 74 09 01 0A 82 03 0F 0B 01')],
  ])('closes the connection for %s', async (_, frame) => {
    const { send, errors } = await ourServer();
    await send(frame);
    expect(errors).toEqual(['protocol-violation']);
  });
});

describe('our client', () => {
  it('sends the smallest request, and reads a reply, a confirm and NO_REPLY', async () => {
    const { client, received, transfer } = await ourClient();
    const peer = client();
    const exchange = async (index: number, response: Buffer) => {
      const reply = peer.request('/t', nothing());
      expect(await received(index)).toEqual(DATA);
      (await transfer(index)).socket.end(response);
      return reply;
    };
    expect(await textOf(exchange(0, REPLY))).toBe('');
    expect((await exchange(1, CONFIRM)).header.achieved).toBe(2);
    expect(await codeOf(exchange(2, NO_REPLY))).toBe('no-reply');
  });

  it('asks for ordering in its HELLO, and numbers its pushes', async () => {
    const { client, received, controls } = await ourClient(ORDERED_HELLO);
    const peer = client({ ordering: 'detect' });
    await peer.push('/t', nothing());
    await peer.push('/t', nothing());
    expect(await received(1)).toEqual(SEQUENCED);
    expect(controls[0]!.bytes).toEqual(plain(hex('01'), ORDERED_HELLO));
  });

  it('orders a report, and reads its record', async () => {
    const { client, received, parked } = await ourClient();
    const records: unknown[] = [];
    const ended = Promise.withResolvers<unknown>();
    await client().push('/t', nothing(), {
      report: { levels: [2], onRecord: (record) => records.push(record), onEnd: ended.resolve },
    });
    expect(await received(0)).toEqual(ORDER);
    (await parked(0)).socket.end(plain(CURSOR, ACCEPTED_64));
    expect([await ended.promise, records]).toEqual([undefined, [{ level: 2, offset: 64 }]]);
  });

  it.each(Object.entries(SUBSCRIBE))('subscribes with the filter "%s"', async (filter, frame) => {
    const { client, received } = await ourClient();
    client().subscribe('/md', filter);
    expect(await received(0)).toEqual(frame);
  });

  it('reads the copies of publications', async () => {
    const { client, parked } = await ourClient();
    const prices = client().subscribe('/md', 'px.*');
    (await parked(0)).socket.end(COPY);
    expect((await take(prices)).topic).toBe('px.eur');
    (await parked(1)).socket.end(STAR_COPY);
    expect((await take(prices)).topic).toBe('px.*');
  });
});
