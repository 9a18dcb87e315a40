import { describe, expect, it } from 'vitest';

import {
  encodeFrame,
  FRAME_KINDS,
  type FrameKind,
  FrameReader,
  type StreamRole,
} from '../src/index.js';
import { errorOf, hex, readPieces, VECTORS } from './support.js';

const open = (stream: StreamRole, kind: FrameKind): unknown =>
  new FrameReader({ stream }).push(Uint8Array.of(0x57, FRAME_KINDS.indexOf(kind)));

const opens = (role: StreamRole): FrameKind[] =>
  FRAME_KINDS.filter((kind) => {
    try {
      open(role, kind);
      return true;
    } catch {
      return false;
    }
  });

describe('first frame of a stream', () => {
  it('one-way stream can start with every kind except ERROR [W-142, W-143]', () => {
    expect(opens('uni')).toEqual(['HELLO', 'DATA', 'SUBSCRIBE', 'UNSUBSCRIBE', 'CREDIT', 'CURSOR']);
    expect(errorOf(() => open('uni', 'ERROR'))).toMatchObject({
      code: 'frame-not-allowed',
      offset: 1,
      clause: 'W-143',
      scope: 'connection',
    });
  });

  it('initiating half can only start with DATA [W-144]', () => {
    expect(opens('initiating')).toEqual(['DATA']);
  });

  it('reply half has one DATA or ERROR [W-145, W-253]', () => {
    expect(opens('reply')).toEqual(['DATA', 'ERROR']);
  });

  it('bidirectional stream never has HELLO, SUBSCRIBE, UNSUBSCRIBE, CREDIT or CURSOR [W-146]', () => {
    for (const role of ['initiating', 'reply'] as const) {
      for (const kind of ['HELLO', 'SUBSCRIBE', 'UNSUBSCRIBE', 'CREDIT', 'CURSOR'] as const) {
        expect(errorOf(() => open(role, kind)).code).toBe('frame-not-allowed');
      }
    }
  });

  it('frame kind is checked before the header has arrived [W-127]', () => {
    for (const [role, kind] of [
      ['uni', 2],
      ['initiating', 0],
      ['initiating', 2],
      ['reply', 3],
      ['reply', 6],
    ] as const) {
      expect(
        errorOf(() => new FrameReader({ stream: role }).push(Uint8Array.of(0x57, kind))),
      ).toMatchObject({ code: 'frame-not-allowed', offset: 1 });
    }
  });

  it('local transport: HELLO on control, DATA or CURSOR on reverse, all but HELLO on transfer [W-014, W-030, W-044]', () => {
    expect(opens('control')).toEqual(['HELLO']);
    expect(opens('transfer')).toEqual(['DATA', 'SUBSCRIBE', 'UNSUBSCRIBE', 'CREDIT', 'CURSOR']);
    expect(opens('reverse')).toEqual(['DATA', 'CURSOR']);
    for (const role of ['control', 'transfer', 'reverse'] as const) {
      expect(readPieces([hex('58')], { stream: role }).error).toBe('bad-magic 0 W-119');
    }
  });

  it('each half of a stream has its own preamble [W-114]', () => {
    for (const role of ['initiating', 'reply'] as const) {
      expect(readPieces([hex('a100622f74')], { stream: role }).error).toBe('bad-magic 0 W-119');
    }
  });
});

describe('endpoint', () => {
  it('DATA that starts a transfer requires an endpoint [W-128, W-207, W-208]', () => {
    for (const role of ['uni', 'initiating', 'transfer', 'reverse'] as const) {
      expect(readPieces([hex('570101a0')], { stream: role }).error).toBe(
        `missing-endpoint 3 ${role === 'initiating' ? 'W-208' : 'W-207'}`,
      );
      expect(readPieces([hex('570104a1056161')], { stream: role }).error).toMatch(
        /^missing-endpoint/,
      );
      expect(readPieces([hex('570103a10060')], { stream: role }).error).toBeUndefined();
    }
  });

  it('endpoint in a reply is ignored [W-209]', () => {
    expect(readPieces([hex('570101a0')], { stream: 'reply' }).error).toBeUndefined();
    expect(readPieces([hex('570105a100622f78')], { stream: 'reply' }).error).toBeUndefined();
  });

  it('only DATA requires an endpoint', () => {
    for (const { hex: octets, frame } of VECTORS.vectors) {
      if (frame === 'RECORD' || frame === '-' || frame === 'DATA' || frame === 'ERROR') continue;
      expect(readPieces([hex(octets)], { stream: 'uni' }).error).toBeUndefined();
    }
  });
});

it('reply can request its own report, which adds no frame to it [W-147, W-243]', () => {
  const reply = encodeFrame({ kind: 'DATA', reportId: 1, report: [2, 5] });
  expect(readPieces([reply], { stream: 'reply' }).frame).toEqual({
    kind: 'DATA',
    reportId: 1,
    report: [2, 5],
  });
  expect(readPieces([hex('570603a10001')], { stream: 'reply' }).error).toBe(
    'frame-not-allowed 1 W-145',
  );
  // The following bytes are payload, and not searched for frames.
  expect(readPieces([reply, hex('570603a10001')], { stream: 'reply' }).payload).toBe(
    '570603a10001',
  );
});

it('datagrams are not supported [W-428]', () => {
  for (const role of ['datagram', 'datagrams', '__proto__', 'constructor']) {
    expect(() => new FrameReader({ stream: role as StreamRole })).toThrow(TypeError);
  }
});
