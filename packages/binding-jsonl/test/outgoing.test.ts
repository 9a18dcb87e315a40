import { buildEvent, buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { outgoingLines } from '../src/outgoing.js';

describe('outgoingLines', () => {
  it('outgoingLines uses the original text of an Event, or creates one, on one line each [B-012]', () => {
    const wire = buildWire({ data: { text: 'ä\u2028' } });
    const event = buildEvent();
    const lines = outgoingLines([wire, event], 1_000);
    expect(lines.map((line) => line.json)).toEqual([wire.json, JSON.stringify(event)]);
    expect(lines.map(({ size }) => size)).toEqual(
      lines.map((line) => Buffer.byteLength(`${line.json}\n`)),
    );
    expect(outgoingLines(wire, 1_000)).toEqual(lines.slice(0, 1));
    expect(outgoingLines([], 1_000)).toEqual([]);
  });

  it('outgoingLines never creates blank or additional lines [B-012]', () => {
    const { event, json: line } = buildWire();
    expect(() => outgoingLines({ event, json: '' }, 1_000)).toThrow('not one JSON value');
    for (const json of [JSON.stringify(event, null, 1), `${line}\r`, `${line}\n`]) {
      expect(() => outgoingLines({ event, json }, 1_000)).toThrow(
        expect.objectContaining({
          name: 'JsonlWriteError',
          code: 'not-one-line',
          failed: undefined,
        }),
      );
    }
  });

  it('outgoingLines rejects frames of other bindings [B-011]', () => {
    expect(() => outgoingLines({ frame: 'hello', versions: ['0.1'] } as never, 1_000)).toThrow(
      expect.objectContaining({ name: 'EnvelopeError' }),
    );
  });

  it('outgoingLines measures lines in bytes', () => {
    const wire = buildWire({ data: { text: '漢' } });
    const size = Buffer.byteLength(wire.json);
    for (const limit of [size, size + 1, Infinity]) {
      expect(outgoingLines(wire, limit)).toHaveLength(1);
    }
    for (const event of [wire, wire.event]) {
      expect(() => outgoingLines(event, size - 1)).toThrow(
        expect.objectContaining({ code: 'too-large' }),
      );
    }
    const large = buildEvent({ data: { text: 'x'.repeat(1_100_000) } });
    expect(() => outgoingLines(large, 1_048_576)).toThrow(
      expect.objectContaining({ name: 'JsonlWriteError', code: 'too-large' }),
    );
    expect(outgoingLines(large, Infinity)).toHaveLength(1);
  });
});
