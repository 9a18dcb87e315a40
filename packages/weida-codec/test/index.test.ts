import { readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

import * as weida from '../src/index.js';
import { readPieces } from './support.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

describe('the package', () => {
  it('root entry exports only the codec', () => {
    expect(Object.keys(weida).sort()).toEqual([
      'ALPN',
      'APPLICATION_CODE',
      'BACKPRESSURE',
      'DEDUPLICATION',
      'DELIVERY',
      'ERROR_CODE',
      'FRAME_KINDS',
      'FrameReader',
      'LEVEL',
      'ORDERING',
      'TopicFilter',
      'TopicFilterIndex',
      'WeidaDecodeError',
      'WeidaEncodeError',
      'decodeFrame',
      'decodeHeader',
      'encodeFrame',
      'encodeRecord',
      'hello',
      'inspectStreams',
      'negotiate',
      'readFrame',
    ]);
  });

  it('package has no dependencies', () => {
    const manifest = JSON.parse(read('../package.json')) as Record<string, unknown>;
    for (const kind of ['dependencies', 'peerDependencies', 'optionalDependencies']) {
      expect(manifest[kind]).toBeUndefined();
    }
  });

  it('package uses version 0 and the token weida/0 [W-001, W-007]', () => {
    expect([weida.hello().versions, weida.ALPN]).toEqual([[0], 'weida/0']);
  });

  it('exported tables are frozen', () => {
    for (const table of [
      weida.FRAME_KINDS,

      weida.APPLICATION_CODE,
      weida.ERROR_CODE,
      weida.LEVEL,
      weida.ORDERING,
      weida.DELIVERY,
      weida.DEDUPLICATION,
      weida.BACKPRESSURE,
    ]) {
      expect(Object.isFrozen(table)).toBe(true);
    }
  });
});

describe('the limits', () => {
  it('64 hostile headers, the default maxHeaderStreams, take at most 1 MiB [W-422]', () => {
    const asked: number[] = [];
    // A stream that announces the longest header and sends one byte of it.
    for (let i = 0; i < 64; i++) {
      readPieces([Uint8Array.of(0x57, 1, 0x80, 0, 0x40, 0, 0xa1)], {
        fin: false,
        allocate: (length) => {
          asked.push(length);
          return new Uint8Array(1);
        },
      });
    }
    expect(asked.reduce((sum, length) => sum + length, 0)).toBe(1024 ** 2);
  });
});
