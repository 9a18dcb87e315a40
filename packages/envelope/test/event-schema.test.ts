import { Ajv2020 } from 'ajv/dist/2020.js';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { eventSchema, parseEvent, validateEvent } from '../src/index.js';
import { CORE_ATTRIBUTES } from '../src/internal.js';
import { dateTime, ODD_NAMES, ODD_VALUES, validEvent } from './arbitraries.js';
import { full, type Loose, minimal, runs, thrownBy, without } from './support.js';

/** RFC 3339 in a second implementation: the calendar comes from `Date`. */
function isDateTime(text: string): boolean {
  const parts =
    /^(\d{4})-(\d\d)-(\d\d)[Tt](\d\d):(\d\d):(\d\d)(?:\.\d+)?(?:[Zz]|[+-](\d\d):(\d\d))$/.exec(
      text,
    );
  if (parts === null) return false;
  const [year, month, day, hour, minute, second, zoneHour, zoneMinute] = parts.slice(1).map(Number);
  const isZoneValid = parts[7] === undefined || (zoneHour! < 24 && zoneMinute! < 60);
  const isTimeValid = hour! < 24 && minute! < 60 && second! <= 60;
  return isDate(year!, month!, day!) && isTimeValid && isZoneValid;
}

function isDate(year: number, month: number, day: number): boolean {
  const date = new Date(Date.UTC(2000, month - 1, 1));
  date.setUTCFullYear(year, month - 1, day);
  return (
    date.getUTCFullYear() === year && date.getUTCMonth() === month - 1 && date.getUTCDate() === day
  );
}

const ajv = new Ajv2020({
  ownProperties: true,
  strict: true,
  validateFormats: true,
  formats: { 'date-time': isDateTime },
});
const bySchema = ajv.compile(eventSchema);

/** Checks the schema, the value and the text. All three must agree. */
function verdicts(event: unknown): { schema: boolean; value: boolean; text: boolean } {
  let text = true;
  const issue = validateEvent(event);
  try {
    parseEvent(JSON.stringify(event));
  } catch {
    text = false;
  }
  return { schema: bySchema(event), value: issue === undefined, text };
}

function expectAgreement(event: unknown): boolean {
  const { schema, value, text } = verdicts(event);
  // Tens of thousands of calls of `expect` would take longer than the checks.
  if (value !== schema || text !== schema) {
    expect({ value, text }, JSON.stringify(event)).toEqual({ value: schema, text: schema });
  }
  return schema;
}

const set = (event: object, name: string, value: unknown): Loose => {
  const copy: Loose = { ...event };
  // `__proto__` has to be an ordinary member.
  Object.defineProperty(copy, name, {
    value,
    enumerable: true,
    configurable: true,
    writable: true,
  });
  return copy;
};

describe('eventSchema and validateEvent', () => {
  it('eventSchema and validateEvent accept the same minimal Events', () => {
    for (const event of [...Object.values(minimal), full]) {
      expect(verdicts(event)).toEqual({ schema: true, value: true, text: true });
    }
  });

  it('eventSchema and validateEvent agree on unusual values of every attribute', () => {
    let valid = 0;
    let invalid = 0;
    for (const event of [...Object.values(minimal), full]) {
      for (const name of [...CORE_ATTRIBUTES, 'acmeext']) {
        for (const value of ODD_VALUES) {
          if (expectAgreement(set(event, name, value))) valid += 1;
          else invalid += 1;
        }
      }
    }
    expect(valid).toBeGreaterThan(1000);
    expect(invalid).toBeGreaterThan(5000);
  });

  it('eventSchema and validateEvent agree on every missing attribute', () => {
    for (const event of [...Object.values(minimal), full]) {
      for (const name of Object.keys(event)) expectAgreement(without(event, name));
    }
  });

  it('eventSchema and validateEvent agree on unusual names with unusual values', () => {
    for (const name of ODD_NAMES) {
      for (const value of ODD_VALUES) expectAgreement(set(minimal.session, name, value));
    }
  });

  it('eventSchema and validateEvent agree on values that are not objects', () => {
    for (const value of ODD_VALUES) expect(expectAgreement(value)).toBe(false);
  });

  it('eventSchema and validateEvent accept generated valid Events', () => {
    fc.assert(
      fc.property(validEvent, (event) => {
        expect(expectAgreement(event)).toBe(true);
      }),
      runs(300),
    );
  });

  it('eventSchema and validateEvent agree on generated Events with up to three changes', () => {
    const change = fc.record({
      name: fc.oneof(fc.constantFrom(...CORE_ATTRIBUTES), fc.constantFrom(...ODD_NAMES)),
      value: fc.oneof(fc.constantFrom(...ODD_VALUES), fc.constant(undefined)),
    });
    fc.assert(
      fc.property(
        validEvent,
        fc.array(change, { minLength: 1, maxLength: 3 }),
        (event, changes) => {
          let changed: Loose = event;
          for (const { name, value } of changes) {
            changed = value === undefined ? without(changed, name) : set(changed, name, value);
          }
          expectAgreement(changed);
        },
      ),
      runs(800),
    );
  });

  it('eventSchema and validateEvent agree on times, for real days and others', () => {
    fc.assert(
      fc.property(dateTime, (time) => {
        expectAgreement({ ...minimal.agent, time });
      }),
      runs(500),
    );
  });

  it('eventSchema and validateEvent agree on strings that are one character away from a valid value', () => {
    const start = {
      type: 'x.ac-me.control.b_1',
      time: '2024-02-29T23:59:60.5+01:00',
      source: 'aep://h/agent/a',
      traceparent: full.traceparent,
      session: 's',
    };
    const edit = fc.record({
      at: fc.nat(80),
      unit: fc.string({ unit: 'binary', minLength: 0, maxLength: 1 }),
      remove: fc.nat(1),
    });
    fc.assert(
      fc.property(
        fc.constantFrom('type', 'time', 'source', 'traceparent'),
        edit,
        (name, { at, unit, remove }) => {
          const event: Loose = { ...minimal.vendorCommand, ...start };
          const value = String(event[name]);
          event[name] = value.slice(0, at) + unit + value.slice(at + remove);
          if (JSON.stringify(event).isWellFormed()) expectAgreement(event);
        },
      ),
      runs(1500),
    );
  });

  it('eventSchema and validateEvent read own properties only', () => {
    const inherited: Loose = Object.create(minimal.session) as Loose;
    expect(bySchema(inherited)).toBe(false);
    expect(validateEvent(inherited)?.code).toBe('missing-attribute');
    for (const name of Object.keys(minimal.session)) {
      const event = without(minimal.session, name);
      Object.setPrototypeOf(event, { [name]: (minimal.session as Loose)[name] });
      expect(bySchema(event)).toBe(false);
      expect(validateEvent(event)?.path).toBe(`$.${name}`);
    }
  });

  it('eventSchema is frozen plain JSON with the version in its id', () => {
    expect(JSON.parse(JSON.stringify(eventSchema))).toEqual(eventSchema);
    expect(eventSchema.$schema).toBe('https://json-schema.org/draft/2020-12/schema');
    expect(eventSchema.$id).toBe('urn:aepkit:schema:event:0.1');
    expect(() => {
      (eventSchema as Loose).type = 'array';
    }).toThrow(TypeError);
    expect(Object.keys(eventSchema.properties as object)).toEqual(CORE_ATTRIBUTES);
  });

  it('eventSchema rejects an invalid time even if a validator ignores formats', () => {
    const lax = new Ajv2020({ validateFormats: false }).compile(eventSchema);
    expect(lax({ ...minimal.agent, time: 'junk' })).toBe(false);
    expect(lax({ ...minimal.agent, time: '2026-01-01T00:00:00' })).toBe(false);
    expect(lax(minimal.agent)).toBe(true);
  });

  it('parseEvent returns the same code and path as validateEvent', () => {
    for (const name of [...CORE_ATTRIBUTES, 'acme_x']) {
      for (const value of ODD_VALUES) {
        const event = set(minimal.session, name, value);
        const issue = validateEvent(event);
        if (issue === undefined) continue;
        const error = thrownBy(() => parseEvent(JSON.stringify(event)));
        expect({ code: error.code, path: error.path }).toEqual({
          code: issue.code,
          path: issue.path,
        });
      }
    }
  });
});
