import { describe, expect, it } from 'vitest';

import { type AepEvent, isEvent, parseEvent, validateEvent } from '../src/index.js';
import { brief, full, minimal, thrownBy, without } from './support.js';

const CONTEXT = [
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
];

/** The result of every function that checks the object. */
function verdict(event: object): string {
  const issue = brief(validateEvent(event));
  expect(isEvent(event)).toBe(issue === 'valid');
  if (issue === 'valid') parseEvent(JSON.stringify(event));
  else expect(brief(thrownBy(() => parseEvent(JSON.stringify(event))))).toBe(issue);
  return issue;
}

describe('validateEvent', () => {
  it('validateEvent accepts the smallest Event of each class, and one with all attributes', () => {
    for (const event of [...Object.values(minimal), full]) expect(verdict(event)).toBe('valid');
  });

  it('validateEvent rejects a missing aep, and every value except the string 0.1 [E-009]', () => {
    expect(verdict(without(full, 'aep'))).toBe('missing-attribute $.aep');
    for (const aep of ['0.2', '1.0', '0.1.0', '', ' 0.1', '0.1 ']) {
      expect(verdict({ ...full, aep })).toBe('unsupported-version $.aep');
    }
    for (const aep of [0.1, null, true, ['0.1'], {}]) {
      expect(verdict({ ...full, aep })).toBe('invalid-attribute $.aep');
    }
  });

  it('validateEvent reports the version before other problems', () => {
    expect(verdict({ odd_name: {}, type: 'new', aep: '0.2' })).toBe('unsupported-version $.aep');
  });

  it('validateEvent rejects an Event without one of the required attributes [B-176]', () => {
    for (const name of ['id', 'type', 'time', 'source', 'agent']) {
      for (const event of Object.values(minimal)) {
        expect(verdict(without(event, name))).toBe(`missing-attribute $.${name}`);
      }
    }
  });

  it('validateEvent rejects null for every attribute and for data [E-031]', () => {
    for (const name of CONTEXT) {
      expect(verdict({ ...full, [name]: null })).toMatch(
        new RegExp(`^invalid-(attribute|type) \\$\\.${name}$`),
      );
    }
    expect(verdict({ ...full, acmeext: null })).toBe('invalid-extension $.acmeext');
  });

  it('validateEvent rejects empty strings and other types for ids and names', () => {
    for (const name of ['id', 'subject', 'agent', 'session', 'run', 'step', 'cause']) {
      for (const value of ['', 0, 1, true, [], {}, ['x']]) {
        expect(verdict({ ...full, [name]: value })).toBe(`invalid-attribute $.${name}`);
      }
    }
  });

  it('validateEvent accepts any string that is not empty for session, run, step and subject [E-121]', () => {
    for (const value of [
      ' ',
      '../../etc/passwd',
      'a/b?c#d',
      '\u0000',
      '\n\r',
      '日本',
      '😀',
      '__proto__',
      'x'.repeat(5000),
      '\u202e',
      '%2F',
    ]) {
      expect(verdict({ ...full, session: value, run: value, step: value, subject: value })).toBe(
        'valid',
      );
    }
  });

  it('validateEvent rejects a time without a zone, or in another format than RFC 3339 [E-016]', () => {
    for (const time of [
      'junk',
      '2026-01-01',
      '2026-01-01T00:00:00',
      '2026-01-01 00:00:00Z',
      '2026-02-30T00:00:00Z',
      '2026-01-01T24:00:00Z',
      '',
      1767225600,
    ]) {
      expect(verdict({ ...full, time })).toBe('invalid-attribute $.time');
    }
  });

  it('validateEvent rejects a source without a scheme, or with white space or control characters', () => {
    for (const source of [
      '',
      'x',
      'not a uri',
      '/a/b',
      ':a',
      '1a:b',
      'aep://h/a b',
      'a:\n',
      'a:\u0000',
      'a:\u0085',
      'a:\u00a0',
      'a:\u2028',
    ]) {
      expect(verdict({ ...full, source })).toBe('invalid-attribute $.source');
    }
    for (const source of ['a:', 'urn:uuid:1', 'aep://h/agent/a', 'aep://höst/😀', 'x+y.z-1:?#[]']) {
      expect(verdict({ ...full, source })).toBe('valid');
    }
  });

  it('validateEvent checks each source again after a valid one', () => {
    for (const source of [
      'aep://one',
      'aep://one',
      'aep://o ne',
      'aep://one',
      'aep://two',
      '',
      `a:${'x'.repeat(600)}`,
      `a:${'x'.repeat(600)} `,
    ]) {
      expect(verdict({ ...full, source })).toBe(
        /^a[a-z]*:\S+$/.test(source) ? 'valid' : 'invalid-attribute $.source',
      );
    }
  });

  it('validateEvent rejects an invalid traceparent [E-026]', () => {
    const good = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01';
    // Each of the four parts: too short, in capitals, not hex.
    const parts = ['0a', '0af7651916cd43dd8448eb211c80319c', 'b7ad6b7169203331', '0b'];
    const spoilt = parts.flatMap((part, at) =>
      [part.slice(1), part.toUpperCase(), `g${part.slice(1)}`].map((other) =>
        parts.with(at, other).join('-'),
      ),
    );
    for (const traceparent of [
      ...spoilt,
      good.toUpperCase(),
      good.slice(1),
      `${good}-x`,
      `${good}\n`,
      good.replaceAll('-', ''),
      'x',
      '',
      1,
    ]) {
      expect(verdict({ ...full, traceparent })).toBe('invalid-attribute $.traceparent');
    }
    for (const traceparent of [good, `ff-${'0'.repeat(32)}-${'0'.repeat(16)}-00`]) {
      expect(verdict({ ...full, traceparent })).toBe('valid');
    }
  });

  it('validateEvent rejects unknown severities and capture levels', () => {
    for (const value of ['INFO', 'warn', 'fatal', '', 0, true]) {
      expect(verdict({ ...full, severity: value })).toBe('invalid-attribute $.severity');
    }
    for (const value of ['Full', 'all', 'meta', '', 3, false]) {
      expect(verdict({ ...full, capture: value })).toBe('invalid-attribute $.capture');
    }
  });

  it('validateEvent rejects data that is not an object', () => {
    for (const data of [[], '', 'x', 0, true]) {
      expect(verdict({ ...full, data })).toBe('invalid-attribute $.data');
    }
    expect(verdict({ ...full, data: {} })).toBe('valid');
  });

  it('validateEvent rejects a session-scoped Event without session or seq [E-035]', () => {
    for (const type of [
      'tool.completed',
      'session.ended',
      'x.acme.session.a',
      'x.acme.agent.foo',
      'control.accepted',
      'control.later',
      'attention.requested',
      'x.acme.foo.control',
    ]) {
      const event = { ...minimal.session, type };
      expect(verdict(event)).toBe('valid');
      expect(verdict(without(event, 'session'))).toBe('missing-attribute $.session');
      expect(verdict(without(event, 'seq'))).toBe('missing-attribute $.seq');
    }
  });

  it('validateEvent rejects an agent.* Event with session, run, step or seq [E-037]', () => {
    for (const [name, value] of Object.entries({ session: 's', run: 'r', step: 'st', seq: 0 })) {
      expect(verdict({ ...minimal.agent, [name]: value })).toBe(`forbidden-attribute $.${name}`);
    }
    expect(verdict({ ...minimal.agent, epoch: 1, subject: 'x', cause: 'y' })).toBe('valid');
  });

  it('validateEvent rejects commands and attention.routed with seq or without session [E-040]', () => {
    for (const type of [
      'control.attention.respond',
      'control.cancel',
      'control.pause',
      'control.resume',
      'attention.routed',
      'x.acme.control.reload',
      'x.a-b.control.c.d',
    ]) {
      const event = { ...minimal.command, type };
      expect(verdict(event)).toBe('valid');
      expect(verdict({ ...event, run: 'r', step: 'st', epoch: 1 })).toBe('valid');
      expect(verdict({ ...event, seq: 0 })).toBe('forbidden-attribute $.seq');
      expect(verdict(without(event, 'session'))).toBe('missing-attribute $.session');
    }
  });

  it('validateEvent accepts acks only with session and seq [E-041]', () => {
    for (const type of ['control.accepted', 'control.rejected']) {
      expect(verdict({ ...minimal.session, type })).toBe('valid');
      expect(verdict({ ...minimal.command, type })).toBe('missing-attribute $.seq');
    }
  });

  it('validateEvent rejects invalid names and values of extension attributes [E-060]', () => {
    for (const name of [
      '',
      'Acme',
      'acme_x',
      'acme-x',
      'acme.x',
      'é',
      'a'.repeat(21),
      ' ',
      '__proto__',
      'acme\n',
    ]) {
      const event = Object.defineProperty({ ...full }, name, { value: 1, enumerable: true });
      expect(verdict(event)).toMatch(/^invalid-name /);
    }
    for (const value of [null, 1.5, -0.1, [], {}, ['a'], { a: 1 }]) {
      expect(verdict({ ...full, acmeext: value })).toBe('invalid-extension $.acmeext');
    }
    for (const value of ['', 'x', 0, -7, 7.0, 1e3, 1e300, true, false]) {
      expect(verdict({ ...full, ['a'.repeat(20)]: value, 0: value })).toBe('valid');
    }
  });

  it('validateEvent accepts a bigint only as an extension attribute', () => {
    expect(validateEvent({ ...full, acmebig: 2n ** 70n })).toBeUndefined();
    expect(brief(validateEvent({ ...full, seq: 1n }))).toBe('unsafe-integer $.seq');
    expect(brief(validateEvent({ ...full, epoch: -1n }))).toBe('invalid-attribute $.epoch');
    expect(brief(validateEvent({ ...full, id: 1n }))).toBe('invalid-attribute $.id');
  });

  it('validateEvent reads own properties only', () => {
    const pollution = { session: 's', seq: 5, severity: 'loud', acme_bad: {}, aep: '0.1' };
    Object.assign(Object.prototype, pollution);
    try {
      expect(brief(validateEvent(JSON.parse(JSON.stringify(minimal.session))))).toBe('valid');
      expect(brief(validateEvent(JSON.parse(JSON.stringify(minimal.agent))))).toBe('valid');
      expect(brief(validateEvent(without(minimal.session, 'seq')))).toBe('missing-attribute $.seq');
      expect(brief(validateEvent(without(minimal.session, 'aep')))).toBe('missing-attribute $.aep');
    } finally {
      for (const name of Object.keys(pollution)) Reflect.deleteProperty(Object.prototype, name);
    }
    expect(brief(validateEvent(Object.create(full)))).toBe('missing-attribute $.aep');
  });

  it('validateEvent accepts objects without a prototype', () => {
    const bare = Object.assign(Object.create(null) as AepEvent, full);
    expect(validateEvent(bare)).toBeUndefined();
  });

  it('validateEvent treats an undefined attribute as missing', () => {
    expect(
      validateEvent({ ...minimal.agent, session: undefined, severity: undefined }),
    ).toBeUndefined();
    expect(brief(validateEvent({ ...minimal.session, seq: undefined }))).toBe(
      'missing-attribute $.seq',
    );
    expect(brief(validateEvent({ ...minimal.session, aep: undefined }))).toBe(
      'missing-attribute $.aep',
    );
    expect(brief(validateEvent({ ...minimal.session, acmeext: undefined }))).toBe('valid');
  });

  it('validateEvent finds lone surrogates and too many levels, like parseEvent', () => {
    expect(brief(validateEvent({ ...full, subject: '\ud83d' }))).toBe('lone-surrogate $.subject');
    expect(validateEvent({ ...full, '\ud83d': 1 })?.code).toBe('lone-surrogate');
    expect(validateEvent({ ...full, data: { a: [{ '\ude00': 1 }] } })).toBeUndefined();
    const nest = (levels: number): object =>
      JSON.parse(`${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`) as object;
    expect(verdict({ ...full, data: nest(63) })).toBe('valid');
    expect(verdict({ ...full, data: nest(64) })).toMatch(/^too-deep \$\.data\.a/);
    expect(validateEvent({ ...full, data: nest(64) }, { maxDepth: 65 })).toBeUndefined();
    expect(brief(validateEvent({ ...full, data: nest(65) }, { maxDepth: 65 }))).toMatch(
      /^too-deep /,
    );
    expect(validateEvent({ ...full, data: nest(3000) }, { maxDepth: Infinity })).toBeUndefined();
  });

  it('validateEvent reports a lone surrogate in any attribute, or in an undefined name', () => {
    for (const name of [...CONTEXT, 'acmeregion']) {
      expect(brief(validateEvent({ ...full, [name]: 'aep:\ud83d' }))).toBe(
        `lone-surrogate $.${name}`,
      );
    }
    expect(validateEvent({ ...full, '\ud83d': undefined })?.code).toBe('lone-surrogate');
  });

  it('validateEvent rejects a value that contains itself', () => {
    const data: Record<string, unknown> = {};
    data.self = { again: [data] };
    expect(brief(validateEvent({ ...full, data }))).toBe('not-json $.data.self.again[0]');
  });

  it('validateEvent names the section with the rule', () => {
    expect(validateEvent([])?.section).toBe('AEP-0001 §5');
    expect(validateEvent({ ...full, type: 'tool' })?.section).toBe('AEP-0001 §6');
    expect(validateEvent({ ...full, acme_x: 1 })?.section).toBe('AEP-0001 §5.4');
    expect(validateEvent({ ...minimal.agent, seq: 1 })?.section).toBe('AEP-0001 §5.2');
    expect(validateEvent({ ...full, seq: 2 ** 53 })).toEqual({
      code: 'unsafe-integer',
      path: '$.seq',
      section: 'AEP-0001 §7.1',
      message: '$.seq: must be at most 2^53-1 (AEP-0001 §7.1)',
    });
  });
});

it.each([
  [{}, '$.aep', 'id, type, time, source, agent, session, seq'],
  [{ aep: '0.1', type: 'agent.idle' }, '$.id', 'time, source, agent'],
  [{ aep: '0.1', type: 'control.cancel' }, '$.id', 'time, source, agent, session'],
  [{ aep: '0.1', id: 1, type: 'run.started', seq: 0 }, '$.id', 'time, source, agent, session'],
  [{ aep: '0.2' }, '$.aep', undefined],
])('the issue with %j lists every other attribute that its type needs', (event, path, others) => {
  const issue = validateEvent(event);
  expect([issue?.path, issue?.message.split('. Also missing: ')[1]]).toEqual([path, others]);
});
