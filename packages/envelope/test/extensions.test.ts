import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import {
  type AepEvent,
  captureOf,
  dedupeKey,
  EnvelopeError,
  positionOf,
  severityOf,
  wireEvent,
} from '../src/index.js';
import { checkExtensions, CORE_ATTRIBUTES, epochOf, isExtensionName } from '../src/internal.js';
import { validEvent } from './arbitraries.js';
import { brief, full, minimal, runs, thrownBy } from './support.js';

/** Merges the extension attributes of a caller as an emitting library does. */
function emit(extensions: Record<string, unknown>): string {
  const fault = checkExtensions(extensions);
  if (fault !== undefined) throw new EnvelopeError(fault);
  return wireEvent({ ...minimal.session, ...extensions }).json;
}

describe('isExtensionName', () => {
  it('isExtensionName accepts 1 to 20 characters of a-z and 0-9, except core attributes', () => {
    for (const name of ['a', '0', 'acme', 'acmecount2', 'a'.repeat(20)]) {
      expect(isExtensionName(name)).toBe(true);
    }
    for (const name of [
      '',
      'a'.repeat(21),
      'Acme',
      'a_b',
      'a-b',
      'a.b',
      'é',
      'a\n',
      '__proto__',
      ...CORE_ATTRIBUTES,
    ]) {
      expect(isExtensionName(name)).toBe(false);
    }
  });
});

describe('checkExtensions', () => {
  it('checkExtensions accepts strings, integers and booleans [E-052]', () => {
    for (const value of ['', 'x', 0, -1, 1.0, 2 ** 60, 2n ** 80n, true, false]) {
      expect(checkExtensions({ acme: value })).toBeUndefined();
    }
    expect(checkExtensions({})).toBeUndefined();
    expect(
      checkExtensions(Object.assign(Object.create(null) as object, { acme: 1 })),
    ).toBeUndefined();
  });

  it('checkExtensions rejects each core attribute, so that none is overwritten [E-050, E-053]', () => {
    expect(CORE_ATTRIBUTES).toEqual([
      'aep',
      'id',
      'type',
      'subject',
      'time',
      'source',
      'agent',
      'session',
      'run',
      'step',
      'seq',
      'epoch',
      'cause',
      'traceparent',
      'severity',
      'capture',
      'data',
    ]);
    for (const name of CORE_ATTRIBUTES) {
      expect(brief(checkExtensions({ [name]: 'x' }))).toBe(`reserved-name $.${name}`);
      expect(
        thrownBy(() => emit({ acmefirst: 1, [name]: (full as Record<string, unknown>)[name] }))
          .code,
      ).toBe('reserved-name');
    }
  });

  it('checkExtensions rejects an invalid name [E-049, E-054]', () => {
    for (const name of [
      '',
      'a'.repeat(21),
      'Acme',
      'acme_x',
      'acme-x',
      'acme.x',
      'ä',
      ' acme',
      'acme\n',
      '__proto__',
      'hasOwnProperty',
    ]) {
      const extensions = Object.defineProperty({}, name, { value: 'x', enumerable: true });
      expect(checkExtensions(extensions)?.code).toBe('invalid-name');
      expect(
        thrownBy(() =>
          wireEvent(
            Object.defineProperty({ ...minimal.session }, name, { value: 'x', enumerable: true }),
          ),
        ).code,
      ).toBe('invalid-name');
    }
    expect(checkExtensions({ ['a'.repeat(20)]: 'x' })).toBeUndefined();
  });

  it('checkExtensions rejects objects, arrays, null and fractions [E-055]', () => {
    for (const value of [{}, [], ['x'], null, 1.5, NaN, Infinity, () => 1, Symbol('x')]) {
      expect(brief(checkExtensions({ acme: value }))).toBe('invalid-extension $.acme');
      expect(
        brief(
          thrownBy(() => wireEvent({ ...minimal.session, acme: value } as unknown as AepEvent)),
        ),
      ).toBe('invalid-extension $.acme');
    }
  });

  it('checkExtensions returns an issue if one of several attributes is invalid [E-056]', () => {
    for (const bad of [{ seq: 5 }, { acme_x: 1 }, { acmeobj: {} }]) {
      const extensions = { acmeone: 1, ...bad, acmetwo: 2 };
      expect(thrownBy(() => emit(extensions))).toBeInstanceOf(EnvelopeError);
    }
    expect(emit({ acmeone: 1, acmetwo: 2 })).toContain('"acmeone":1,"acmetwo":2');
  });

  it('checkExtensions rejects lone surrogates, and an argument that is not an object', () => {
    expect(brief(checkExtensions({ acme: '\ud83d' }))).toBe('lone-surrogate $.acme');
    for (const map of [null, undefined, [], 'x', 1]) {
      expect(brief(checkExtensions(map))).toBe('not-an-object $');
    }
  });
});

describe('extension attributes', () => {
  it('extension attributes do not change how core attributes are read [E-059]', () => {
    fc.assert(
      fc.property(validEvent, (generated) => {
        const event = generated as unknown as AepEvent;
        const bare = Object.fromEntries(
          Object.entries(event).filter(([name]) => CORE_ATTRIBUTES.includes(name)),
        ) as unknown as AepEvent;
        const read = (from: AepEvent): unknown => [
          positionOf(from),
          severityOf(from),
          captureOf(from),
          epochOf(from),
          dedupeKey(from),
        ];
        expect(read(event)).toEqual(read(bare));
        expect(read(wireEvent(event).event)).toEqual(read(wireEvent(bare).event));
      }),
      runs(200),
    );
  });
});
