import { type JsonObject, parseEvent } from '@aepkit/envelope';
import { withoutHanging } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { gateTrusted } from '../src/gate.js';
import {
  checkEmission,
  type FieldSpec,
  gate,
  gateData,
  StreamValidator,
  validatePayload,
} from '../src/index.js';
import { event, wire, wireText } from './events.js';

const unlimited = { maxBytes: Infinity, maxDepth: Infinity };

describe('depth', () => {
  it('gate skips deep values without recursion', () => {
    const deep = '['.repeat(200_000) + ']'.repeat(200_000);
    const json = `{"aep":"0.1","id":"e","type":"run.started","time":"2026-01-02T03:04:05Z","source":"a:b","agent":"a","session":"s","seq":1,"capture":"full","data":{"prompt":${deep},"x":1}}`;
    const made = {
      event: event('run.started', { capture: 'full', data: { prompt: 'deep', x: 1 } }),
      json,
    };
    expect(gateTrusted(made, 'metadata').json).toMatch(/"capture":"metadata","data":\{"x":1\}\}$/);
    expect(gateTrusted(made, 'none').json).toMatch(/"capture":"none"\}$/);
  });

  it('gate keeps deep values without recursion', () => {
    const deep = '{"a":'.repeat(60) + '1' + '}'.repeat(60);
    expect(
      gate(
        wireText('run.started', `,"capture":"full","data":{"x":${deep},"prompt":"S"}`),
        'metadata',
      ).json,
    ).toContain(`"data":{"x":${deep}}`);
  });
});

describe('hostile names', () => {
  it.each(['__proto__', 'constructor', 'toString', 'hasOwnProperty'])(
    'gate treats %s as an ordinary member',
    (name) => {
      const original = wireText(
        'tool.failed',
        `,"capture":"full","data":{"${name}":{"message":"kept"},"error":{"${name}":1,"message":"S"},"tool":{"name":"B"}}`,
      );
      const gated = gate(original, 'metadata');
      expect(gated.json).toContain(
        `"data":{"${name}":{"message":"kept"},"error":{"${name}":1},"tool":{"name":"B"}}`,
      );
      expect(JSON.stringify(gated.event.data)).toBe(/"data":(.*)\}$/.exec(gated.json)![1]);
      expect(validatePayload(original.event)).toEqual([]);
      expect(checkEmission(original.event)).toEqual([]);
      expect(
        Object.getOwnPropertyNames(
          gateData('tool.failed', original.event.data!, 'metadata', { agent: 'a' }),
        ),
      ).toContain(name);
    },
  );

  it('hostile names have no effect on types, units and sessions', () => {
    const validator = new StreamValidator();
    for (const name of ['__proto__', 'constructor']) {
      const made = (type: string, seq: number, more: object = {}): ReturnType<typeof event> =>
        event(type, { session: name, seq, run: name, ...more });
      expect(validator.push(made('run.finished', 1))).toEqual([]);
      expect(validator.push(made('run.finished', 2))).toHaveLength(1);
      expect(validator.push(made('session.ended', 3))).toEqual([]);
      expect(validator.push(made('attention.resolved', 4, { subject: name, cause: name }))).toEqual(
        [],
      );
    }
    expect(gateTrusted({ ...wire('x.a.b.c'), event: event('__proto__') }, 'full')).toBeDefined();
  });

  it('hostile names in answers of a form do not collide', () => {
    const values = JSON.parse('{"__proto__":"S","constructor":1}') as JsonObject;
    const fields = [{ id: '__proto__', type: 'string', label: 'l' }] as const;
    expect(
      gateData('attention.answered', { answer: { values } }, 'metadata', { agent: 'a', fields }),
    ).toEqual({ answer: { values: {} } });
    const gated = gate(
      wire('attention.answered', { capture: 'full', data: { answer: { values } } }),
      'metadata',
    );
    expect(gated.json).toContain('"values":{"constructor":1}');
  });
});

describe('hostile texts', () => {
  it.each([
    ['brackets, quotes and commas', '"]}{[,:'],
    ['backslashes', '\\\\\\'],
    ['line and paragraph separators', '\u2028\u2029'],
    ['NUL and others', '\u0000\u001f\u007f'],
    ['a pair of surrogates', '😀'],
    ['a member of its own', '","capture":"none","x":"'],
  ])('gate handles strings with %s', (_what, text) => {
    const original = wire('tool.completed', {
      capture: 'full',
      subject: text,
      xnote: text,
      data: { tool: { name: text, [text]: text }, result: { [text]: text }, status: text },
    });
    const gated = gate(original, 'metadata');
    expect(JSON.parse(gated.json)).toEqual(gated.event);
    expect(gated.event).toEqual({
      ...original.event,
      capture: 'metadata',
      data: { tool: { name: text, [text]: text }, status: text },
    });
    const asked = gate(
      wire('attention.requested', {
        capture: 'full',
        agent: text,
        subject: text,
        data: { kind: 'input', prompt: 'S', options: [{ id: text, label: 'S' }] },
      }),
      'metadata',
    );
    expect(asked.event.data).toEqual({
      kind: 'input',
      prompt: `${text} requests input: ${text}`,
      options: [{ id: text, label: text }],
    });
    expect(asked.json).not.toMatch(/[\r\n]/);
    expect(parseEvent(asked.json)).toEqual(asked);
  });

  it('gate returns one line for one line', () => {
    const gated = gate(
      wire('attention.requested', {
        capture: 'full',
        subject: 'a\r\nb',
        data: { kind: 'other', prompt: 'p' },
      }),
      'metadata',
    );
    expect(gated.json).not.toMatch(/[\r\n]/);
  });
});

describe('large inputs', () => {
  const SIZE = 120_000;
  const list = (item: (index: number) => string): string =>
    Array.from({ length: SIZE }, (_, index) => item(index)).join(',');

  it.each([
    [
      'backslashes',
      'run.started',
      () => `{"prompt":"SECRET${'\\\\'.repeat(SIZE * 4)}","x":"${'\\"'.repeat(SIZE * 2)}"}`,
    ],
    ['escaped names', 'run.started', () => `{${list((i) => `"\\u0061${i}":1`)},"prompt":"SECRET"}`],
    [
      'elements with members to cut',
      'resource.retrieval.returned',
      () => `{"documents":[${list(() => '{"content":"SECRET","id":"i","content_redacted":"r"}')}]}`,
    ],
    [
      'elements to cut',
      'resource.retrieval.returned',
      () => `{"documents":[${list(() => '"SECRET",{}')}]}`,
    ],
    [
      'labels to replace',
      'attention.requested',
      () => `{"kind":"form","prompt":"p","options":[${list(() => '{"id":"i","label":"SECRET"}')}]}`,
    ],
  ])('gate needs linear time for %s', (_what, type, data) => {
    const head = wireText(type, ',"capture":"full"').json.slice(0, -1);
    const original = parseEvent(`${head},"data":${data()}}`, unlimited);
    expect(withoutHanging(() => gate(original, 'metadata')).json.includes('SECRET')).toBe(false);
  });

  it('validatePayload needs linear time for a payload full of problems', () => {
    const documents = Array.from({ length: SIZE }, () => ({ id: 5, score: 'x' }));
    const faulty = event('resource.retrieval.returned', { data: { documents } });
    expect(withoutHanging(() => validatePayload(faulty))).toHaveLength(101);
  });

  it('gateData and StreamValidator need linear time for answers and choices', () => {
    const ids = Array.from({ length: SIZE }, (_, i) => `c${i}`);
    const choices = ids.map((id) => ({ id, label: id }));
    const fields: FieldSpec[] = [{ id: 'f', type: 'select', multi: true, label: 'l', choices }];
    const data = { answer: { values: { f: ids } } };
    const validator = new StreamValidator();
    const findings = withoutHanging(() => {
      gateData('attention.answered', data, 'metadata', { agent: 'a', fields });
      validator.push(
        event('attention.requested', { id: 'q', data: { kind: 'form', prompt: 'p', fields } }),
      );
      return validator.push(event('attention.answered', { subject: 'q', cause: 'q', data }));
    });
    expect(findings).toEqual([]);
  });
});

describe('memory', () => {
  it('StreamValidator limits its memory also for long names', () => {
    const validator = new StreamValidator({
      maxEvents: 10,
      maxSessions: 10,
      maxUnits: 10,
      maxRequests: 10,
    });
    const long = 'n'.repeat(10_000);
    for (let n = 0; n < 50; n++) {
      expect(
        validator.push(
          event('run.started', { id: `${long}${n}`, session: `${long}${n}`, run: `${long}${n}` }),
        ),
      ).toEqual([]);
      expect(
        validator.push(
          event('attention.requested', { id: `q${long}${n}`, session: `${long}${n}` }),
        ),
      ).toEqual([]);
    }
    expect(validator.evictedCount).toBe(90 + 40 + 40 + 40);
    expect(
      validator.push(
        event('run.failed', {
          id: 'x',
          session: `${long}49`,
          run: `${long}49`,
          cause: `${long}49`,
        }),
      ),
    ).toEqual([]);
    expect(
      validator
        .push(
          event('run.failed', {
            id: 'y',
            session: `${long}49`,
            run: `${long}49`,
            cause: `${long}49`,
          }),
        )
        .map((issue) => issue.code),
    ).toEqual(['second-run-terminal']);
  });

  it('validatePayload limits its list of issues', () => {
    const data = { documents: Array.from({ length: 5_000 }, () => ({ content: 'c', id: 1 })) };
    expect(validatePayload(event('resource.retrieval.returned', { data }))).toHaveLength(101);
    expect(checkEmission(event('resource.retrieval.returned', { data }))).toHaveLength(101);
  });
});
