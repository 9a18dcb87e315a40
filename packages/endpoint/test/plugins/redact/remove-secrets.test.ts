import { parseEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type RemovalOptions, removeSecrets } from '../../../src/plugins/redact/remove-secrets.js';

const SECRET = '[REDACTED:secret]';
const OPTIONS: RemovalOptions = {
  replace: (json) => json.replaceAll('hush', SECRET),
  maxBytes: 1000,
};

function remove(type: string, data: object, options: Partial<RemovalOptions> = {}) {
  const { json } = buildWire({ type, capture: 'full', data });
  return parseEvent(removeSecrets(json, { ...OPTIONS, ...options }) ?? json).event;
}

it('only the payload changes, and its other values stay exact', () => {
  const { json } = buildWire({ subject: 'hush', data: { a: 0 } });
  const withData = (text: string) =>
    json.replace('{"a":0}', `{"2": 1497549923779084301,"1":"${text}"}`);
  expect(removeSecrets(withData('hush'), OPTIONS)).toBe(withData(SECRET));
  expect(removeSecrets(withData('fine'), OPTIONS)).toBeUndefined();
});

it('a digest is dropped, unless its content is there and unchanged', () => {
  const call = (more: object) =>
    remove('tool.requested', { tool: { name: 'sh' }, args_digest: 'd', ...more }).data?.args_digest;
  expect(call({ args: { command: 'hush' } })).toBeUndefined();
  expect(call({ args_redacted: { command: 'hush' } })).toBeUndefined();
  expect(call({ note: 'hush' })).toBeUndefined();
  expect(call({ args: { command: 'ls' }, note: 'hush' })).toBe('d');
});

it('an Event that its placeholders would make too large is lowered', () => {
  const text = 'hush '.repeat(100);
  expect(remove('run.started', { trigger: 'user', prompt: text })).toMatchObject({
    capture: 'metadata',
    data: { trigger: 'user' },
  });
  expect(remove('run.started', { unlisted: text })).not.toHaveProperty('data');
});

it('a question leaves room for its mark', () => {
  const data = { kind: 'permission', prompt: `hush ${'a'.repeat(200)}` };
  const maxBytes = JSON.stringify(remove('attention.requested', data)).length;
  expect(remove('attention.requested', data, { maxBytes }).capture).toBe('metadata');
  expect(remove('attention.requested', data, { maxBytes: maxBytes + 30 }).capture).toBe('full');
});

it('an Event loses its payload if the search fails', () => {
  const replace = (): string => {
    throw new RangeError('too much work');
  };
  expect(remove('run.started', { prompt: 'hush' }, { replace })).not.toHaveProperty('data');
});
