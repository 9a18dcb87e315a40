import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { decodeMessage } from '../src/decode-message.js';
import { encodeFrame, type Frame } from '../src/frame.js';
import { FRAME_READERS } from '../src/read-frame.js';

const BASE = {
  aep: '0.1',
  id: 'e',
  type: 'tool.requested',
  time: '2026-01-01T00:00:00Z',
  source: 'x:a',
  agent: 'a',
  session: 's',
  seq: 0,
};
const EVENT = JSON.stringify(BASE);
const FRAMES: readonly Frame[] = [
  { type: 'aepkit-cursor', sub: 's', cursor: 'log:7' },
  {
    type: 'hello',
    versions: ['0.1'],
    role: 'both',
    identity: { agent: 'a', instance: 'i', card: null },
    capabilities: { filters: ['attr-match'], n: 12345678901234567890n },
  },
  {
    type: 'subscribe',
    id: 's',
    filter: { severity: { gte: 'error' }, acmecount: 9007199254740993n },
    from: [{ session: 'x', epoch: 0, seq: 1 }],
    capture: 'none',
  },
  { type: 'subscribed', id: 's' },
  { type: 'unsubscribe', id: 's' },
  { type: 'unsubscribed', id: 's' },
  { type: 'roster', id: 'r' },
  { type: 'roster', id: 'r', entries: [{ session: 's', agent: 'a', control: { accepts: [] } }] },
  { type: 'error', code: 'x', id: 'i', cause: 'c', versions: ['0.1'], detail: 'd' },
  { type: 'replay-exhausted', sub: 's', session: 'x', earliest: { epoch: 1, seq: 2 } },
  { type: 'closing', reason: 'shutdown' },
  { type: 'ping', t: [1, 'x', null] },
  { type: 'pong' },
];

describe('decodeMessage', () => {
  it('decodeMessage supports these frames [B-007]', () => {
    expect(Object.keys(FRAME_READERS)).toEqual([
      'hello',
      'subscribe',
      'subscribed',
      'unsubscribe',
      'unsubscribed',
      'roster',
      'error',
      'aepkit-cursor',
      'replay-exhausted',
      'closing',
      'ping',
      'pong',
    ]);
    expect(new Set(FRAMES.map(({ type }) => type))).toEqual(new Set(Object.keys(FRAME_READERS)));
  });

  it.each(FRAMES.map((frame) => [frame.type, frame]))(
    'decodeMessage reads the result of encodeFrame: %s [B-007]',
    (_, frame) => {
      const text = encodeFrame(frame);
      expect(decodeMessage(text)).toEqual({ type: 'frame', frame });
      expect(decodeMessage(new TextEncoder().encode(text))).toEqual({ type: 'frame', frame });
      expect(text).toBe(encodeFrame(frame));
    },
  );

  it('decodeMessage returns an Event with its original text, whatever the order of its members [B-004, B-006]', () => {
    const big = EVENT.replace('"data":{', '"data":{"n":1e400,"m":12345678901234567890,');
    expect(decodeMessage(big)).toMatchObject({ type: 'event', json: big });
    const escaped = EVENT.replace('"aep"', '"\\u0061ep"');
    expect(decodeMessage(escaped)).toMatchObject({
      type: 'event',
      json: escaped,
      event: { aep: '0.1' },
    });
    expect(decodeMessage(`\n ${EVENT}\t`)).toMatchObject({ type: 'event', json: EVENT });
  });

  it('decodeMessage treats a frame that contains an Event as a frame [B-006]', () => {
    expect(decodeMessage('{"type":"ping","aep":"0.1","t":"tool.requested"}')).toEqual({
      type: 'frame',
      frame: { type: 'ping', t: 'tool.requested' },
    });
    expect(decodeMessage('{"type":"later","aep":"0.1"}')).toEqual({ type: 'unknown' });
  });

  it.each([
    ['', 'invalid-message'],
    ['x', 'invalid-message'],
    ['{', 'invalid-message'],
    ['null', 'invalid-message'],
    ['1', 'invalid-message'],
    ['"hello"', 'invalid-message'],
    ['[{"type":"ping"}]', 'invalid-message'],
    ['{}', 'invalid-message'],
    ['{"type":null}', 'invalid-message'],
    ['{"type":["ping"]}', 'invalid-message'],
    ['{"type":"ping"}{"type":"ping"}', 'invalid-message'],
    ['\uFEFF{"type":"ping"}', 'invalid-message'],
    ['{"__proto__":{"type":"ping"}}', 'invalid-message'],
    ['{"type":"ping","type":"ping"}', 'invalid-request'],
    ['{"type":"ping","t":"\\ud800"}', 'invalid-request'],
    [`{"type":"ping","t":${'['.repeat(64)}${']'.repeat(64)}}`, 'invalid-request'],
    ['{"type":"subscribe","id":"a","id":"b"}', 'invalid-filter'],
    ['{"type":"subscribe"}', 'invalid-filter'],
    ['{"type":"subscribe","__proto__":{"id":"x"}}', 'invalid-filter'],
    ['{"type":"hello","role":"consumer"}', 'version-unsupported'],
    ['{"type":"hello","versions":["0.1"],"role":"boss"}', 'invalid-hello'],
    ['{"type":"hello","versions":["0.1"],"role":"consumer","a":1,"a":2}', 'invalid-hello'],
    ['{"type":"unsubscribe"}', 'invalid-request'],
    ['{"type":"subscribed","id":1}', 'invalid-request'],
    ['{"type":"roster","id":"r","entries":[{}]}', 'invalid-request'],
    ['{"type":"roster","id":"r","entries":{}}', 'invalid-request'],
    ['{"type":"error"}', 'invalid-request'],
    [
      '{"type":"replay-exhausted","sub":"s","session":"x","earliest":{"epoch":0}}',
      'invalid-request',
    ],
    [
      '{"type":"replay-exhausted","sub":"s","session":"x","earliest":{"epoch":0,"seq":-1}}',
      'invalid-request',
    ],
    [
      '{"type":"replay-exhausted","sub":"s","session":"","earliest":{"epoch":0,"seq":1}}',
      'invalid-request',
    ],
    ['{"type":"tool.requested"}', 'invalid-event'],
    ['{"type":"a.b","aep":"0.1"}', 'invalid-event'],
    ['{"type":"."}', 'invalid-event'],
    ['{"type":"tool.requested","type":"tool.requested"}', 'invalid-event'],
  ])('decodeMessage rejects %j with %s', (text, code) => {
    expect(decodeMessage(text)).toMatchObject({ type: 'invalid', code });
  });

  it('decodeMessage reports the id of an invalid message, and no other content', () => {
    expect(decodeMessage('{"type":"tool.requested","id":"e1","data":{"secret":"s3cr3t"}}')).toEqual(
      {
        type: 'invalid',
        code: 'invalid-event',
        cause: 'e1',
        issue: { code: 'missing-attribute', path: '$.aep' },
        detail: expect.not.stringContaining('s3cr3t'),
      },
    );
    expect(decodeMessage('{"type":"subscribe","id":"s","filter":{"a":"s3cr3t","a":1}}')).toEqual({
      type: 'invalid',
      issue: { code: 'duplicate-member', path: '$.filter.a' },
      code: 'invalid-filter',
      frame: 'subscribe',
      id: 's',
      detail: expect.not.stringContaining('s3cr3t'),
    });
    for (const id of ['7', '""', `"${'x'.repeat(1_025)}"`, '"\\ud800"']) {
      expect(decodeMessage(`{"type":"tool.requested","id":${id}}`)).toEqual({
        issue: expect.any(Object),
        type: 'invalid',
        code: 'invalid-event',
        detail: expect.any(String),
      });
    }
  });

  it('decodeMessage ignores inherited members', () => {
    Object.defineProperty(Object.prototype, 'id', { value: 'inherited', configurable: true });
    try {
      expect(decodeMessage('{"type":"subscribe"}')).toMatchObject({
        type: 'invalid',
        code: 'invalid-filter',
      });
      expect(Object.hasOwn(decodeMessage('{"type":"error","code":"x"}'), 'id')).toBe(false);
    } finally {
      Reflect.deleteProperty(Object.prototype, 'id');
    }
  });

  it('decodeMessage rejects invalid UTF-8', () => {
    for (const bytes of [[0xff], [0x22, 0xc3], [0xed, 0xa0, 0x80], [0xc0, 0x80]]) {
      expect(decodeMessage(new Uint8Array(bytes))).toMatchObject({
        type: 'invalid',
        code: 'invalid-message',
      });
    }
  });

  it('decodeMessage limits the size of an Event in bytes', () => {
    const text = JSON.stringify({ ...BASE, data: { text: 'é'.repeat(100) } });
    const bytes = Buffer.byteLength(text);
    expect(decodeMessage(text, { maxEventBytes: bytes })).toMatchObject({ type: 'event' });
    expect(decodeMessage(text, { maxEventBytes: bytes - 1 })).toMatchObject({
      type: 'invalid',
      code: 'invalid-event',
      cause: 'e',
    });
    expect(
      decodeMessage(JSON.stringify({ type: 'ping', t: 'x'.repeat(500) }), { maxEventBytes: 100 }),
    ).toMatchObject({ type: 'frame' });
    const large = text.replace('é', 'x'.repeat(1024 * 1024));
    expect(decodeMessage(large)).toMatchObject({
      type: 'invalid',
      code: 'invalid-event',
      cause: 'e',
    });
    expect(decodeMessage(large, { maxEventBytes: Infinity })).toMatchObject({ type: 'event' });
    expect(
      decodeMessage(large.replace('"aep"', '"\\u0061ep"'), { maxEventBytes: Infinity }),
    ).toMatchObject({ type: 'event' });
  });

  it('decodeMessage limits the length of frames, and more strictly of pings, because answers can be longer', () => {
    const pad = 'x'.repeat(1024 * 1024);
    expect(
      decodeMessage(JSON.stringify({ type: 'subscribe', id: 's', pad: pad.slice(100) })),
    ).toMatchObject({ type: 'frame' });
    expect(decodeMessage(JSON.stringify({ type: 'subscribe', id: 's', pad }))).toMatchObject({
      type: 'invalid',
      code: 'limit-exceeded',
      id: 's',
    });
    expect(decodeMessage(JSON.stringify({ type: 'roster', id: 'r', pad }))).toMatchObject({
      type: 'invalid',
      code: 'invalid-request',
      id: 'r',
    });
    expect(decodeMessage(JSON.stringify({ type: 'later', pad }))).toEqual({ type: 'unknown' });
    expect(decodeMessage(`{"type":"later","a":1,"a":2}`)).toEqual({ type: 'unknown' });
    const ping = (zeros: number): string =>
      `{"type":"ping","t":[${Array.from({ length: zeros }, () => '1e308').join(',')}]}`;
    const read = decodeMessage(ping(10_000));
    expect(read.type === 'frame' ? encodeFrame(read.frame).length : 0).toBe(ping(10_000).length);
    expect(decodeMessage(ping(20_000))).toMatchObject({ type: 'invalid', code: 'invalid-request' });
  });

  it("a frame that's too long is told the limit for frames", () => {
    const text = JSON.stringify({ type: 'subscribe', id: 's', pad: 'x'.repeat(100) });
    expect(decodeMessage(text, { maxFrameLength: 100 })).toMatchObject({
      code: 'limit-exceeded',
      detail: '$: more than 100 characters',
    });
  });

  it('decodeMessage says if a roster was cut short', () => {
    const frame = { type: 'roster', id: 'r', entries: [], truncated: true };
    expect(decodeMessage(JSON.stringify(frame))).toEqual({ type: 'frame', frame });
  });

  it('decodeMessage accepts a closing with invalid members', () => {
    expect(decodeMessage('{"type":"closing","reason":5,"delivered":7}')).toEqual({
      type: 'frame',
      frame: { type: 'closing' },
    });
  });

  it('decodeMessage omits invalid members of an error', () => {
    expect(
      decodeMessage('{"type":"error","code":"x","id":1,"cause":null,"versions":[1],"detail":{}}'),
    ).toEqual({ type: 'frame', frame: { type: 'error', code: 'x' } });
  });

  it('decodeMessage returns the same for text and bytes, and never throws', () => {
    const anything = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.json(),
      fc
        .record(
          {
            type: fc.oneof(
              fc.constantFrom(...Object.keys(FRAME_READERS), 'a.b', 'tool.requested'),
              fc.string(),
            ),
            id: fc.anything(),
            versions: fc.anything(),
            role: fc.anything(),
          },
          { requiredKeys: [] },
        )
        .map((value) => {
          try {
            return JSON.stringify(value);
          } catch {
            return '';
          }
        }),
    );
    fc.assert(
      fc.property(anything, (text) => {
        const read = decodeMessage(text);
        if (text.isWellFormed()) {
          expect(decodeMessage(new TextEncoder().encode(text))).toEqual(read);
        }
        if (read.type === 'frame') expect(decodeMessage(encodeFrame(read.frame))).toEqual(read);
      }),
      { numRuns: 300 },
    );
  });
});
