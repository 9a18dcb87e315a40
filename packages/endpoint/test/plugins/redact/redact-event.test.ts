import { parseEvent } from '@aepkit/envelope';
import { createRedactor } from '@aepkit/redaction';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { redactEvent } from '../../../src/plugins/redact/redact-event.js';

const redactor = createRedactor();
const SECRET = 'password=hunter2hunter2';
const full = (type: string, data: object) => buildWire({ type, capture: 'full', data });
const redact = (type: string, data: object, maxBytes = 1_048_576) =>
  parseEvent(redactEvent(full(type, data), redactor, maxBytes), { maxBytes }).event;

it('a redacted copy has no verbatim member, and all its text has passed the pipeline [B-144] [E-104]', () => {
  const copies = [
    redact('tool.requested', {
      tool: { name: 'Bash' },
      args: { command: `login ${SECRET}` },
      args_digest: '0'.repeat(32),
    }),
    redact('tool.completed', { tool: { name: 'Bash' }, result: 'ok', result_redacted: SECRET }),
    redact('attention.requested', {
      kind: 'input',
      prompt: SECRET,
      options: [{ id: 'a', label: SECRET }],
    }),
    redact('attention.answered', { answer: { text: SECRET, values: { note: SECRET } } }),
  ];
  expect(copies.map(({ capture }) => capture)).toEqual(Array(4).fill('redacted'));
  expect(JSON.stringify(copies)).not.toContain('hunter2');
  // The digest would let a reader try passwords.
  expect(copies[0]?.data).toEqual({
    tool: { name: 'Bash' },
    args_redacted: { command: 'login password=[REDACTED:secret]' },
  });
  expect(copies[1]?.data).not.toHaveProperty('result');
});

it('a redacted copy keeps the digits of numbers, and the text of its attributes', () => {
  const { json } = full('tool.completed', {
    tool: { name: 'a' },
    duration_ms: 11,
    result: { id: 22 },
  });
  const exact = json
    .replace('"duration_ms":11', '"duration_ms":9007199254740993')
    .replace('"id":22', '"id":[1.50]')
    .replace('"aep":"0.1"', String.raw`"aep" : "\u0030.1"`);
  const copy = redactEvent(parseEvent(exact), redactor, 4096);
  expect(copy).toContain('"duration_ms":9007199254740993');
  expect(copy).toContain('"result_redacted":{"id":[1.50]}');
  expect(copy).toContain(String.raw`"aep" : "\u0030.1"`);
});

it('a copy is at metadata if its type has no schema, or if the pipeline fails [E-102]', () => {
  const vendor = redact('x.acme.note.taken', { text: SECRET });
  expect([vendor.capture, vendor.data]).toEqual(['metadata', undefined]);

  const fail = (): never => {
    throw new Error('broken');
  };
  const wire = full('run.started', { trigger: 'user', prompt: SECRET });
  const { event } = parseEvent(redactEvent(wire, { text: fail, value: fail }, 4096));
  expect([event.capture, event.data]).toEqual(['metadata', { trigger: 'user' }]);
});

it('a copy stays within the size limit, although placeholders are longer than their secrets', () => {
  const copy = redact('run.started', { trigger: 'user', prompt: 'token=ab '.repeat(300) }, 4096);
  expect(copy.data?.prompt).toMatch(/^token=\[REDACTED:secret\].*…$/);
});

it("a number beyond the range of a double doesn't cost a copy its text", () => {
  const { json } = full('tool.requested', { tool: { name: 'a' }, args: { n: 22, text: SECRET } });
  const wire = parseEvent(json.replace('"n":22', '"n":1e999'));
  expect(redactEvent(wire, redactor, 4096)).toContain('"text":"password=[REDACTED:secret]"');
});

it("a copy keeps the members that its schema doesn't list, but not their secrets", () => {
  const error = { type: 'exit', message: 'failed', stack: `at login ${SECRET}` };
  expect(redact('run.failed', { reason: 'error', error, attempt: 2 }).data).toEqual({
    reason: 'error',
    error: { ...error, stack: 'at login password=[REDACTED:secret]' },
    attempt: 2,
  });
});

it('a copy has no payload if the placeholders in unlisted members exceed the size limit', () => {
  const copy = redact('run.started', { trigger: 'user', note: 'token=ab '.repeat(300) }, 4096);
  expect([copy.capture, copy.data]).toEqual(['none', undefined]);
});
