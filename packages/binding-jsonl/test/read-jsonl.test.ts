import { Readable } from 'node:stream';

import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { type ByteSource, type JsonlItem, readJsonl } from '../src/reader.js';
import { ids } from './support.js';

const events = buildSession(3);
const text = Buffer.from(events.map(({ json }) => `${json}\n`).join('') + '{"aep"');

async function all(source: ByteSource): Promise<JsonlItem[]> {
  const items: JsonlItem[] = [];
  for await (const item of readJsonl(source)) items.push(item);
  return items;
}

describe('readJsonl', () => {
  it.each<[string, () => ByteSource]>([
    ['an array of chunks', () => [text.subarray(0, 300), text.subarray(300)]],
    ['a Node stream', () => Readable.from([text.subarray(0, 7), text.subarray(7)])],
    ['a web stream', () => new Blob([text]).stream()],
    // Some browsers cannot iterate over a web stream.
    [
      'a web stream without iterator',
      () => ({ getReader: () => new Blob([text]).stream().getReader() }) as unknown as ByteSource,
    ],
  ])('readJsonl reads %s', async (_name, source) => {
    const items = await all(source());
    expect(ids(items)).toEqual(events.map(({ event }) => event.id));
    expect(items.at(-1)).toEqual({
      type: 'tail',
      line: 4,
      start: text.length - 6,
      end: text.length,
    });
  });

  it('readJsonl passes on an error of the source after the items before it', async () => {
    const seen: JsonlItem[] = [];
    const source = (function* (): Generator<Uint8Array> {
      yield text;
      throw new Error('gone');
    })();
    await expect(async () => {
      for await (const item of readJsonl(source)) seen.push(item);
    }).rejects.toThrow('gone');
    expect(seen).toHaveLength(3);
  });

  it('readJsonl closes the source if the caller stops early', async () => {
    const cancelled: unknown[] = [];
    const stream = new ReadableStream<Uint8Array>({
      pull: (controller) => controller.enqueue(new Uint8Array(text)),
      cancel: (reason) => void cancelled.push(reason),
    });
    for await (const item of readJsonl({
      getReader: () => stream.getReader(),
    } as unknown as ByteSource)) {
      if (item.type === 'event') break;
    }
    expect(cancelled).toHaveLength(1);
    const node = Readable.from([text, text]);
    for await (const item of readJsonl(node)) if (item.type === 'event') break;
    expect(node.destroyed).toBe(true);
  });

  it('readJsonl starts at the given offset', async () => {
    const start = Buffer.byteLength(events[0]!.json) + 1;
    const items: JsonlItem[] = [];
    for await (const item of readJsonl([text.subarray(start)], { offset: start, line: 2 })) {
      items.push(item);
    }
    expect(items).toEqual((await all([text])).slice(1));
  });
});

it.each<[string, unknown]>([
  ['strings', [text.toString()]],
  ['ArrayBuffers', [new Uint8Array(text).buffer]],
  ['single bytes', text],
])('readJsonl rejects a source of %s', async (_, source) => {
  await expect(all(source as ByteSource)).rejects.toThrow('Uint8Array');
});

it('readJsonl yields a last Event without a line feed, but no part of one', async () => {
  const { json } = buildWire();
  const bytes = Buffer.from(`${json}\n${json}`);
  const start = bytes.indexOf('\n') + 1;
  for (let end = start + 1; end <= bytes.length; end += 1) {
    const last = end === bytes.length ? { type: 'event', json } : { type: 'tail' };
    const items = await Array.fromAsync(readJsonl([bytes.subarray(0, end)]));
    expect(items).toMatchObject([{ type: 'event' }, { ...last, line: 2, start, end }]);
  }
});
