import { readFileSync } from 'node:fs';

import type { JsonValue } from '@aepkit/envelope';
import protobuf from 'protobufjs';
import { describe, expect, it } from 'vitest';

import {
  decodeResponse,
  decodeTraces,
  encodeFailure,
  encodeResponse,
  encodeTraces,
  isAcknowledgement,
} from '../../src/otlp/index.js';
import { buildSpan, idOf, TRACE_ID } from './support.js';

const read = (name: string) => readFileSync(new URL(`./recordings/${name}`, import.meta.url));
const toBody = (spans: unknown) =>
  Buffer.from(JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans }] }] }));
/** Returns a field of protobuf that contains other bytes. */
const wrap = (field: number, bytes: Uint8Array) =>
  protobuf.Writer.create()
    .uint32(field * 8 + 2)
    .bytes(bytes)
    .finish();
const inSpans = (bytes: Uint8Array) => wrap(1, wrap(2, bytes));

it.each(['ai-sdk/01', 'ai-sdk/02', 'langchain/01'])(
  'both encodings of %s give the same',
  (name) => {
    const fromJson = decodeTraces(read(`${name}-traces.json`), 'json');
    expect(fromJson.spans.length).toBeGreaterThan(4);
    expect(decodeTraces(read(`${name}-traces.pb`), 'protobuf')).toEqual(fromJson);
  },
);

it('reads from protobuf that a span has lost attributes', () => {
  const span = Buffer.concat([
    wrap(1, Buffer.from(TRACE_ID, 'hex')),
    wrap(2, Buffer.from(idOf(1), 'hex')),
    // The start and end times, then `dropped_attributes_count`.
    protobuf.Writer.create().uint32(0x39).fixed64(1).uint32(0x41).fixed64(1).finish(),
    Buffer.from([0x50, 40]),
  ]);
  const { spans } = decodeTraces(inSpans(wrap(2, span)), 'protobuf');
  expect(spans).toMatchObject([{ hasDroppedAttributes: true }]);
});

describe.each(['protobuf', 'json'] as const)('in %s', (encoding) => {
  it('a span is read as it was written', () => {
    const attributes = { zero: 0, no: false, empty: '', minus: -5, nested: { list: [0.5, null] } };
    const events = [{ name: 'tool.output', attributes: { output: 'ä' } }];
    const span = buildSpan(2, 1, attributes, { error: '', events });
    expect(decodeTraces(encodeTraces([span], encoding), encoding)).toEqual({
      spans: [{ ...span, hasDroppedAttributes: false }],
      rejected: 0,
    });
  });

  it('a value that is too deep for receivers is written as JSON text', () => {
    let deep: JsonValue = 'core';
    for (let level = 0; level < 200; level += 1) deep = { deep };
    const { spans } = decodeTraces(encodeTraces([buildSpan(1, 0, { deep })], encoding), encoding);
    expect(JSON.stringify(spans[0]?.attributes)).toContain(String.raw`\"core\"`);
  });

  it('a text that is cut inside a character costs only that character', () => {
    const whole = Buffer.from(encodeTraces([buildSpan(1, 0, { text: 'price: @@' })], encoding));
    const cut = Buffer.from(whole.toString('latin1').replace('@@', '\xe2\x82'), 'latin1');
    for (const body of [cut, new Uint8Array(cut)]) {
      expect(decodeTraces(body, encoding).spans[0]?.attributes).toEqual({ text: 'price: \ufffd' });
    }
  });

  it('a request without anything is fine', () => {
    expect(decodeTraces(encodeTraces([], encoding), encoding)).toEqual({ spans: [], rejected: 0 });
  });

  it('responses are read as they were written', () => {
    const rejection = { rejected: 2, message: 'too old' };
    expect(decodeResponse(encodeResponse(encoding, rejection), encoding, 200)).toEqual(rejection);
    expect(decodeResponse(encodeFailure(encoding, 'no'), encoding, 400).message).toBe('no');
    expect(decodeResponse(Buffer.from('OK'), encoding, 200)).toEqual({ rejected: 0, message: '' });
  });
});

it.each<[string | Uint8Array, string | null, boolean]>([
  ['', null, true],
  [encodeResponse('protobuf', { rejected: 0, message: '' }), 'application/x-protobuf', true],
  [encodeResponse('protobuf', { rejected: 2, message: 'too old' }), null, true],
  ['{"partialSuccess":{"errorMessage":"deprecated"}}', 'application/json', true],
  ['{"id":"job-1","error":null}', 'application/json', true],
  ['OK\n', 'text/plain', true],
  ['\n<html>Sign in</html>', 'text/html', false],
  ['<html>Sign in</html>', 'application/x-protobuf', false],
  ['Please log in', null, false],
  ['{"error":"unauthorized"}', 'application/json', false],
  ['{"loginUrl":"/sso"}', 'application/json', false],
])('isAcknowledgement of %j in %s is %s', (body, type, expected) => {
  const headers = new Headers(type === null ? {} : { 'content-type': type });
  expect(isAcknowledgement({ status: 200, headers }, Buffer.from(body))).toBe(expected);
});

describe('decodeTraces', () => {
  const valid = {
    traceId: TRACE_ID,
    spanId: idOf(1),
    startTimeUnixNano: '1000000',
    endTimeUnixNano: 2_000_000,
  };

  it.each([
    { traceId: 'CvdlGRbNQ92E' },
    { spanId: idOf(0) },
    { parentSpanId: 'abc' },
    { startTimeUnixNano: '0' },
    { startTimeUnixNano: '3000000' },
    { endTimeUnixNano: 'soon' },
  ])('counts a span with %j as rejected, and keeps the others', (fault) => {
    const { spans, rejected } = decodeTraces(toBody([{ ...valid, ...fault }, valid]), 'json');
    expect([spans.length, rejected]).toEqual([1, 1]);
  });

  it('reads JSON as generic writers of protobuf send it', () => {
    const span = {
      trace_id: Buffer.from(TRACE_ID, 'hex').toString('base64'),
      span_id: 'A1B2C3D4E5F60718',
      parent_span_id: 'obLD1OX2Bxg=',
      start_time_unix_nano: { low: 1_000_000, high: 0 },
      end_time_unix_nano: 2_000_000,
      attributes: [{ key: 'user_prompt', value: { string_value: 'half \ud83d' } }],
    };
    const body = JSON.stringify({ resource_spans: [{ scope_spans: [{ spans: [span] }] }] });
    expect(decodeTraces(Buffer.from(body), 'json').spans).toMatchObject([
      {
        traceId: TRACE_ID,
        spanId: 'a1b2c3d4e5f60718',
        // It names itself.
        parentSpanId: undefined,
        startMs: 1,
        endMs: 2,
        attributes: { user_prompt: 'half \ufffd' },
      },
    ]);
  });

  it.each([
    [{ resourceLogs: [{}] }, 'resourceSpans'],
    [{ hello: 'world' }, 'resourceSpans'],
    [{ resourceSpans: [{ instrumentationLibrarySpans: [{}] }] }, 'scopeSpans'],
  ])('does not take %j for an empty request', (body, name) => {
    expect(() => decodeTraces(Buffer.from(JSON.stringify(body)), 'json')).toThrow(name);
  });

  it('does not let a key set the prototype', () => {
    const value = { kvlistValue: { values: [{ key: 'polluted', value: { boolValue: true } }] } };
    const body = toBody([{ ...valid, attributes: [{ key: '__proto__', value }] }]);
    expect(decodeTraces(body, 'json').spans[0]?.attributes.polluted).toBeUndefined();
  });

  it('notes a remote parent', () => {
    const body = toBody(
      [0x301, 0x101].map((flags) => ({ ...valid, parentSpanId: idOf(2), flags })),
    );
    expect(decodeTraces(body, 'json').spans.map((span) => span.hasRemoteParent)).toEqual([
      true,
      false,
    ]);
  });

  let deep: Uint8Array = new Uint8Array();
  for (let level = 0; level < 100; level += 1) deep = wrap(5, wrap(1, deep));
  const repeat = (pair: number[]) => Buffer.alloc(1_000_000, Buffer.from(pair));

  it.each([
    ['cut protobuf', read('ai-sdk/01-traces.pb').subarray(0, 999), 'protobuf', 'invalid-body'],
    ['only unknown fields', Buffer.from([0x78, 0]), 'protobuf', 'invalid-body'],
    ['JSON as protobuf', toBody([valid]), 'protobuf', 'invalid-body'],
    ['deep protobuf', inSpans(wrap(2, wrap(9, wrap(2, deep)))), 'protobuf', 'invalid-body'],
    ['many empty spans', inSpans(repeat([0x12, 0])), 'protobuf', 'too-many-parts'],
    ['many unknown fields', repeat([0x78, 0]), 'protobuf', 'too-many-parts'],
    ['cut JSON', Buffer.from('{"resourceSpans":['), 'json', 'invalid-body'],
    ['JSON that is no object', Buffer.from('[]'), 'json', 'invalid-body'],
    ['spans that are no list', toBody(valid), 'json', 'invalid-body'],
    [
      'deep JSON',
      Buffer.from(`{"a":${'['.repeat(200)}${']'.repeat(200)}}`),
      'json',
      'invalid-body',
    ],
    ['many JSON values', toBody(new Array(500_000).fill(0)), 'json', 'too-many-parts'],
  ] as const)('rejects %s', (_name, body, encoding, code) => {
    expect(() => decodeTraces(body, encoding)).toThrow(expect.objectContaining({ code }));
  });
});

it.each(['protobuf', 'json'] as const)('half an emoji is exported as U+FFFD in %s', (encoding) => {
  const encode = (text: string) =>
    encodeTraces([buildSpan(1, 0, { [text]: [text] }, { name: text })], encoding);
  expect(encode('cut \ud83d')).toEqual(encode('cut \ufffd'));
});
