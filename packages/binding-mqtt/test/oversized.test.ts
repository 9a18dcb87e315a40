import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';

import { tick } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { OVERSIZED_TOPIC, skipOversized } from '../src/oversized.js';

const PING = [0xc0, 0];
const SMALL = [0x30, 4, 0, 1, 0x74, 0x78];
/** QoS 1, topic `t`, packet id 7, and a length of 130 in two bytes. */
const LARGE = [0x32, 0x82, 0x01, 0, 1, 0x74, 0, 7, ...Buffer.alloc(125, 0xff)];
const STAND_IN = [0x32, 17, 0, 13, ...Buffer.from(OVERSIZED_TOPIC), 0, 7];

it('replaces only the oversized message, wherever the input is split', async () => {
  const input = Buffer.from([...SMALL, ...LARGE, ...PING]);
  const splits = [...input.keys()].map((at) => [input.subarray(0, at), input.subarray(at)]);
  for (const chunks of [...splits, [...input].map((byte) => Buffer.of(byte))]) {
    const output = await buffer(Readable.from(chunks).pipe(skipOversized(129)));
    expect([...output]).toEqual([...SMALL, ...STAND_IN, ...PING]);
  }
});

it('joins the tiny chunks of a packet, but passes on its start and its end at once', async () => {
  // A length of 16,384 in three bytes.
  const input = [0x30, 0x80, 0x80, 0x01, 0, 1, 0x74, ...Buffer.alloc(16_381, 0x78)];
  const stream = skipOversized(20_000);
  const chunks: Buffer[] = [];
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  await tick();
  for (const byte of input) stream.write(Buffer.of(byte));
  await tick();
  expect(chunks.map(({ length }) => length)).toEqual([4, 4096, 4096, 4096, 4096]);
  expect(Buffer.concat(chunks).equals(Buffer.from(input))).toBe(true);
});
