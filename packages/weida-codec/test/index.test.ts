import { readFileSync } from 'node:fs';

import { describe, expect, it } from 'vitest';

import * as weida from '../src/index.js';
import { readPieces } from './support.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

describe('the package', () => {
  it('package has no dependencies', () => {
    const manifest = JSON.parse(read('../package.json')) as Record<string, unknown>;
    for (const kind of ['dependencies', 'peerDependencies', 'optionalDependencies']) {
      expect(manifest[kind]).toBeUndefined();
    }
  });

  it('package uses version 0 and the token weida/0 [W-001, W-007]', () => {
    expect([weida.WIRE_VERSION, weida.ALPN, weida.MAX_UINT, weida.APPLICATION_LEVEL_FLOOR]).toEqual(
      [0, 'weida/0', 2n ** 64n - 1n, 16],
    );
  });

  it('exported tables are frozen', () => {
    for (const table of [
      weida.FRAME_KINDS,
      weida.DEFAULT_CONNECTION_LIMITS,
      weida.DEFAULT_RUNTIME_LIMITS,
      weida.DEFAULT_BROKER_LIMITS,
      weida.APPLICATION_CODE,
      weida.ERROR_CODE,
      weida.LEVEL,
      weida.ORDERING,
      weida.DELIVERY,
      weida.DEDUPLICATION,
      weida.BACKPRESSURE,
      weida.NO_REPLY,
    ]) {
      expect(Object.isFrozen(table)).toBe(true);
    }
  });
});

describe('the limits', () => {
  it('limits of a connection have these defaults [W-069, W-118, W-403, W-404, W-405, W-406, W-411]', () => {
    expect(weida.DEFAULT_CONNECTION_LIMITS).toEqual({
      maxHeaderBytes: 16_384,
      maxHeaderStreams: 64,
      headerTimeoutMs: 10_000,
      maxConcurrentUniStreams: 2048,
      maxConcurrentBidiStreams: 1024,
      streamReceiveWindowBytes: 1024 ** 2,
      connectionReceiveWindowBytes: 16 * 1024 ** 2,
      keepAliveMs: 10_000,
      idleTimeoutMs: 30_000,
      helloTimeoutMs: 10_000,
      maxSubscriptions: 256,
      subscriberBufferBytes: 8 * 1024 ** 2,
      maxSequenceScopes: 1024,
      maxReorderHold: 256,
      maxDedupEntries: 4096,
      maxLocalStreams: 255,
      maxParkedReverse: 8,
    });
  });

  it('limits of a process and a broker have these defaults [W-421]', () => {
    expect(weida.DEFAULT_RUNTIME_LIMITS).toEqual({
      maxConnections: 1024,
      maxConnectionsPerPeer: 64,
      maxHandshakes: 256,
      retryAboveHandshakes: 64,
      endpointQueue: 256,
      maxResolvedAddresses: 8,
      connectAttemptTimeoutMs: 250,
      shutdownTimeoutMs: 1000,
    });
    expect(weida.DEFAULT_BROKER_LIMITS).toEqual({
      queueBytes: 8 * 1024 ** 2,
      maxQueues: 64,
      maxUnsettled: 256,
    });
  });

  it('default limits keep the headers of a hostile connection within 1 MiB [W-422]', () => {
    const asked: number[] = [];
    // A stream that announces the longest header and sends one byte of it.
    for (let i = 0; i < weida.DEFAULT_CONNECTION_LIMITS.maxHeaderStreams; i++) {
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

  it('limits must be positive integers or Infinity', () => {
    for (const bad of [0, -1, 1.5, NaN, '5' as unknown as number]) {
      for (const make of [
        () => new weida.SubscriptionTable({ maxSubscriptions: bad }),
        () => new weida.ReorderBuffer({ maxWaiting: bad === 0 ? -1 : bad }),
        () => new weida.DedupWindow(1, { maxEntries: bad }),
      ]) {
        expect(make).toThrow(RangeError);
      }
    }
  });
});
