import { describe, expect, it } from 'vitest';

import { decodeFrame, FrameReader } from '../src/index.js';
import {
  decodeLocalPreamble,
  encodeLocalPreamble,
  encodePipeChunk,
  GROUP_TOKEN_BYTES,
  type PipeEvent,
  PipeReader,
} from '../src/local.js';
import { allSplits, errorOf, hex, toHex } from './support.js';

const TOKEN = hex('000102030405060708090a0b0c0d0e0f');

describe('a local preamble', () => {
  it('local preamble has one byte, followed by the token for transfer and reverse [W-028, W-030, W-032, W-033]', () => {
    expect(GROUP_TOKEN_BYTES).toBe(16);
    expect(toHex(encodeLocalPreamble({ role: 'control' }))).toBe('01');
    expect(toHex(encodeLocalPreamble({ role: 'transfer', token: TOKEN }))).toBe(
      `02${toHex(TOKEN)}`,
    );
    expect(toHex(encodeLocalPreamble({ role: 'reverse', token: TOKEN }))).toBe(`03${toHex(TOKEN)}`);
    for (const length of [0, 15, 17]) {
      expect(() =>
        encodeLocalPreamble({ role: 'transfer', token: new Uint8Array(length) }),
      ).toThrow(RangeError);
    }
  });

  it('a token of sixteen characters is rejected instead of being sent as zeros', () => {
    const token = 'abcdefghijklmnop' as unknown as Uint8Array;
    expect(() => encodeLocalPreamble({ role: 'transfer', token })).toThrow(TypeError);
  });

  it('data after a local preamble is returned unchanged', () => {
    for (const preamble of [
      { role: 'control' },
      { role: 'transfer', token: TOKEN },
      { role: 'reverse', token: TOKEN },
    ] as const) {
      for (const pieces of allSplits(Uint8Array.of(...encodeLocalPreamble(preamble), 0x57, 0x01))) {
        let bytes = hex('');
        for (const piece of pieces) {
          bytes = Uint8Array.of(...bytes, ...piece);
          const length = preamble.role === 'control' ? 1 : 17;
          expect(decodeLocalPreamble(bytes)).toEqual(
            bytes.length < length ? undefined : { preamble, rest: bytes.slice(length) },
          );
        }
        expect(toHex(decodeLocalPreamble(bytes)!.rest)).toBe('5701');
      }
    }
  });

  it('unknown first byte of a local connection is rejected [W-028]', () => {
    for (const octet of [0, 4, 0x57, 255]) {
      expect(errorOf(() => decodeLocalPreamble(Uint8Array.of(octet)))).toMatchObject({
        code: 'local-preamble',
        offset: 0,
      });
    }
  });

  it('local preamble differs from the start of a QUIC stream [W-029]', () => {
    for (const preamble of ['01', `02${toHex(TOKEN)}`, `03${toHex(TOKEN)}`]) {
      expect(errorOf(() => new FrameReader({ stream: 'uni' }).push(hex(preamble))).code).toBe(
        'bad-magic',
      );
    }
  });
});

describe('the chunks of a pipe', () => {
  const read = (octets: string): readonly PipeEvent[] => new PipeReader().push(hex(octets));
  const joined = (pieces: Iterable<Uint8Array>): string => {
    const reader = new PipeReader();
    return [...pieces]
      .flatMap((piece) => reader.push(piece))
      .map((event) => {
        if (event.type === 'payload') return toHex(event.bytes);
        return event.type === 'fin' ? ' FIN' : ` RESET ${event.code}`;
      })
      .join('');
  };

  it('payload chunk has a length of four bytes, little-endian [W-049]', () => {
    expect(toHex(encodePipeChunk({ type: 'payload', bytes: hex('6869') }))).toBe('00020000006869');
    expect(
      toHex(encodePipeChunk({ type: 'payload', bytes: new Uint8Array(258) }).subarray(0, 5)),
    ).toBe('0002010000');
    expect(read('00020000006869')).toEqual([{ type: 'payload', bytes: hex('6869') }]);
  });

  it('FIN chunk has one byte and ends the stream [W-050, W-052]', () => {
    expect(toHex(encodePipeChunk({ type: 'fin' }))).toBe('01');
    const reader = new PipeReader();
    expect(reader.push(hex('01'))).toEqual([{ type: 'fin' }]);
    expect(reader.push(hex('0001000000ff'))).toEqual([]);
    expect(reader.push(new Uint8Array(30))).toEqual([]);
    expect(new PipeReader().push(hex(`01${'00'.repeat(30)}`))).toEqual([{ type: 'fin' }]);
    expect(new PipeReader().push(hex(`020300000000000000${'02'.repeat(30)}`))).toEqual([
      { type: 'reset', code: 3 },
    ]);
  });

  it('RESET chunk has a code of eight bytes, little-endian, which is returned [W-051, W-053]', () => {
    expect(toHex(encodePipeChunk({ type: 'reset', code: 3 }))).toBe('020300000000000000');
    expect(toHex(encodePipeChunk({ type: 'reset', code: 2n ** 63n + 258n }))).toBe(
      '020201000000000080',
    );
    for (const code of [3, 7, 0xffff_ffff, 2 ** 40 + 5, 2n ** 63n + 258n, 2n ** 64n - 1n]) {
      for (const pieces of allSplits(encodePipeChunk({ type: 'reset', code }))) {
        expect(joined(pieces)).toBe(` RESET ${code}`);
      }
    }
    for (const code of [-1, 2 ** 53, 2n ** 64n]) {
      expect(() => encodePipeChunk({ type: 'reset', code })).toThrow(RangeError);
    }
  });

  it('unknown chunks are rejected [W-054]', () => {
    for (let kind = 3; kind < 256; kind++) {
      expect(
        errorOf(() => read(`0001000000aa${kind.toString(16).padStart(2, '0')}`)),
      ).toMatchObject({ code: 'pipe-chunk', offset: 6, clause: 'W-054' });
    }
  });

  it('payload that looks like a chunk is returned as payload [W-055, W-056]', () => {
    for (const bytes of ['01', '02', '0102', '020300000000000000', '00']) {
      const whole = encodePipeChunk({ type: 'payload', bytes: hex(bytes) });
      for (const pieces of allSplits(Uint8Array.of(...whole, 1))) {
        expect(joined(pieces)).toBe(`${bytes} FIN`);
      }
    }
  });

  it('chunks can split a frame anywhere [W-057]', () => {
    const frame = hex('570105a100622f74abcd');
    for (let cut = 0; cut <= frame.length; cut++) {
      const octets = Uint8Array.of(
        ...encodePipeChunk({ type: 'payload', bytes: frame.subarray(0, cut) }),
        ...encodePipeChunk({ type: 'payload', bytes: frame.subarray(cut) }),
        1,
      );
      for (const pieces of [[octets], Array.from(octets, (octet) => Uint8Array.of(octet))]) {
        const stream = joined(pieces).replace(' FIN', '');
        expect(decodeFrame(hex(stream))).toMatchObject({
          frame: { endpoint: '/t' },
          payload: hex('abcd'),
        });
      }
    }
  });

  it('chunks can be empty, and lengths allocate no memory (NOTE-21)', () => {
    expect(read('000000000001')).toEqual([{ type: 'fin' }]);
    const reader = new PipeReader();
    expect(reader.push(hex('00ffffffff'))).toEqual([]);
    expect(reader.push(hex('aa'))).toEqual([{ type: 'payload', bytes: hex('aa') }]);
  });

  it('chunks start after the preamble, and the group token is sent without a chunk [W-031, W-048]', () => {
    const opened = decodeLocalPreamble(
      Uint8Array.of(
        ...encodeLocalPreamble({ role: 'transfer', token: TOKEN }),
        ...encodePipeChunk({ type: 'fin' }),
      ),
    );
    expect(new PipeReader().push(opened!.rest)).toEqual([{ type: 'fin' }]);
  });
});
