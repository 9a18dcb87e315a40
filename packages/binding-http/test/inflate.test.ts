import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';

import { describe, expect, it } from 'vitest';

import { inflate as undo } from '../src/inflate.js';
import { outcome } from './support.js';

const inflate = (...given: Parameters<typeof undo>): Promise<unknown> =>
  outcome(() => undo(...given));
const bounds = (maxBytes: number, reserve = (_bytes: number): boolean => true) => ({
  maxBytes,
  reserve,
});
const text = Buffer.from('{"text":"é\u2028"}\n'.repeat(200));

describe('inflate', () => {
  it.each([
    ['gzip', gzipSync(text)],
    ['deflate', deflateSync(text)],
    ['br', brotliCompressSync(text)],
  ] as const)('inflate decompresses %s', async (coding, bytes) => {
    expect(await inflate(bytes, coding, bounds(text.length))).toEqual(text);
  });

  it.each([
    ['gzip', gzipSync(text)],
    ['deflate', deflateSync(text)],
    ['br', brotliCompressSync(text)],
  ] as const)('inflate accepts %s up to the limit and not one byte more', async (coding, bytes) => {
    expect(await inflate(bytes, coding, bounds(text.length + 1))).toEqual(text);
    expect(await inflate(bytes, coding, bounds(text.length - 1))).toMatchObject({
      status: 413,
      error: 'too-large',
    });
  });

  it('inflate treats several gzip members as one body', async () => {
    const bytes = Buffer.concat([gzipSync('{"a":'), gzipSync(''), gzipSync('1}')]);
    expect(await inflate(bytes, 'gzip', bounds(7))).toEqual(Buffer.from('{"a":1}'));
    expect(await inflate(bytes, 'gzip', bounds(6))).toMatchObject({ status: 413 });
  });

  it('inflate stops at the limit, whatever length the body states', async () => {
    const bomb = gzipSync(Buffer.alloc(4 * 1024 * 1024, 0x20));
    bomb.writeUInt32LE(3, bomb.length - 4);
    expect(await inflate(bomb, 'gzip', bounds(1_000_000))).toMatchObject({
      status: 413,
      code: 'body-too-large',
    });
  });

  it('inflate rejects with 503 if all bodies together are too large', async () => {
    expect(
      await inflate(
        gzipSync(text),
        'gzip',
        bounds(Infinity, (bytes) => bytes <= 100),
      ),
    ).toMatchObject({ status: 503 });
  });

  const valid = gzipSync(text);
  const wrongLength = Buffer.from(valid);
  wrongLength.writeUInt32LE(7, wrongLength.length - 4);
  it.each([
    ['other data', Buffer.from('{"aep":"0.1"}')],
    ['nothing', Buffer.alloc(0)],
    ['only one half', valid.subarray(0, valid.length >> 1)],
    ['a body with a wrong length', wrongLength],
    ['another coding', deflateSync(text)],
    ['a body followed by zeros', Buffer.concat([valid, Buffer.alloc(3)])],
    ['a body followed by zeros and another member', Buffer.concat([valid, Buffer.alloc(3), valid])],
    ['a body followed by half a member', Buffer.concat([valid, valid.subarray(0, 9)])],
  ])('inflate rejects %s as gzip with 400', async (_name, bytes) => {
    expect(await inflate(bytes, 'gzip', bounds(Infinity))).toMatchObject({
      status: 400,
      error: 'invalid-event',
      code: 'invalid-encoding',
    });
  });

  it.each([
    ['deflate', deflateSync(text)],
    ['br', brotliCompressSync(text)],
  ] as const)(
    'inflate rejects %s with a second body after it, instead of losing it',
    async (coding, bytes) => {
      expect(await inflate(Buffer.concat([bytes, bytes]), coding, bounds(Infinity))).toMatchObject({
        status: 400,
        code: 'invalid-encoding',
      });
    },
  );
});
