import { type Capture, parseEvent, type WireEvent } from '@aepkit/envelope';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { gate, payloadSchemas } from '../src/index.js';
import { event, TYPES } from './events.js';
import { followsSchema, likeSchema } from './like-schema.js';
import { lowerPlainly } from './oracle.js';
import { rawScalars, spelled } from './spelled.js';

const LEVELS = ['none', 'metadata', 'redacted', 'full'] as const;
const RUNS = { numRuns: 600 };

const vendor = fc.dictionary(
  fc.constantFrom('x_note', 'capture', 'data', 'label', '__proto__'),
  fc.constantFrom<unknown>(1, 'text', { a: ['b'] }, [], null),
  { maxKeys: 2 },
);

/** Events of every kind in any JSON form. `member` creates the members of payloads. */
function wires(member: typeof likeSchema): fc.Arbitrary<WireEvent> {
  const payload = (type: string): fc.Arbitrary<unknown> => {
    const schema = Object.hasOwn(payloadSchemas, type)
      ? payloadSchemas[type as keyof typeof payloadSchemas]
      : undefined;
    const known =
      schema === undefined ? fc.constant({ any: 'thing' }) : followsSchema(schema, member);
    return fc
      .tuple(known, vendor, fc.boolean())
      .map(([data, extra, first]) =>
        Object.fromEntries(
          first
            ? [...Object.entries(extra), ...Object.entries(data as object)]
            : [...Object.entries(data as object), ...Object.entries(extra)],
        ),
      );
  };
  return fc
    .record({
      type: fc.constantFrom(
        ...TYPES,
        'x.acme.session.synced',
        'tool.exploded',
        'attention.requested',
        'attention.answered',
      ),
      capture: fc.constantFrom<Capture | undefined>(...LEVELS, undefined, 'full', 'redacted'),
      subject: fc.option(fc.string({ minLength: 1 }), { nil: undefined }),
      note: fc.constantFrom<string | undefined>('x', undefined),
      withData: fc.constantFrom(true, true, true, false),
    })
    .chain(({ type, capture, subject, note, withData }) =>
      (withData ? payload(type) : fc.constant(undefined)).chain((data) => {
        const made = event(type, { capture, subject, xnote: note });
        return spelled(data === undefined ? made : { ...made, data });
      }),
    )
    .map((text) => parseEvent(text));
}

const ceiling = fc.constantFrom(...LEVELS);
/** Creating the cases takes much longer than checking them, so the tests share them. */
const CASES = fc.sample(fc.tuple(wires(likeSchema), ceiling, ceiling), RUNS);

describe('gate, on any Event', () => {
  it('gate agrees with a second implementation that follows the annotations [T-028, T-031, T-032, T-033, B-139, B-145]', () => {
    for (const [wire, level] of CASES) {
      expect(gate(wire, level).event).toEqual(lowerPlainly(wire.event, level));
    }
  });

  it('gate returns text and Event that agree', () => {
    for (const [wire, level] of CASES) {
      const gated = gate(wire, level);
      expect(JSON.parse(gated.json)).toEqual(gated.event);
      expect(parseEvent(gated.json)).toEqual(gated);
    }
  });

  it('gate returns the same object, or another text', () => {
    for (const [wire, level] of CASES) {
      const gated = gate(wire, level);
      expect(gated === wire).toBe(gated.json === wire.json);
    }
  });

  it('gate keeps the text of everything that stays exactly as it was [B-210]', () => {
    fc.assert(
      fc.property(wires(followsSchema), ceiling, (wire, level) => {
        const before = rawScalars(wire.json);
        const after = rawScalars(gate(wire, level).json);
        for (const [path, raw] of after) {
          const replaced =
            path === '/capture' ||
            /\/data\/(prompt|(options|fields)\/.*label)$/.test(path) ||
            (path === '/capture name' && !before.has(path));
          if (!replaced) expect([path, raw]).toEqual([path, before.get(path)]);
        }
      }),
      RUNS,
    );
  });

  it('gate changes no attribute except capture, and never raises that [E-003, E-058, E-099, B-005, B-140]', () => {
    for (const [wire, level] of CASES) {
      const { data: _before, capture: from = 'metadata', ...attributes } = wire.event;
      const { data: _after, capture: to = 'metadata', ...left } = gate(wire, level).event;
      expect(left).toEqual(attributes);
      expect(LEVELS.indexOf(to)).toBeLessThanOrEqual(LEVELS.indexOf(from));
      expect(LEVELS.indexOf(to)).toBeLessThanOrEqual(LEVELS.indexOf(level));
    }
  });

  it('gate changes nothing when called a second time', () => {
    for (const [wire, level] of CASES) {
      const once = gate(wire, level);
      expect(gate(once, level)).toBe(once);
    }
  });

  it('gate returns the same text over any number of relays, also if full becomes metadata [B-142]', () => {
    for (const [wire, first, second] of CASES) {
      const low = LEVELS.indexOf(first) < LEVELS.indexOf(second) ? first : second;
      const landsLower = wire.event.capture === 'full' && low === 'redacted';
      expect(gate(gate(wire, first), second).json).toBe(
        gate(wire, landsLower ? 'metadata' : low).json,
      );
    }
  });
});
