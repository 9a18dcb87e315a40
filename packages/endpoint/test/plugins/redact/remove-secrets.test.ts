import { parseEvent } from '@aepkit/envelope';
import { SHOWN_IN } from '@aepkit/taxonomy/internal';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type RemovalOptions, removeSecrets } from '../../../src/plugins/redact/remove-secrets.js';

const SECRET = '[REDACTED:secret]';
const OPTIONS: RemovalOptions = {
  replace: (json) => json.replaceAll('hush', SECRET),
  maxBytes: 1000,
  hasPreviews: true,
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

it.each([
  ['prompt', { prompt: 'run hush' }, true, 'preview'],
  ['prompt, on a server without previews', { prompt: 'run hush' }, false, 'terminal'],
  [
    'prompt, which a hook said was whole',
    { prompt: 'hush', [SHOWN_IN]: 'prompt' },
    true,
    'preview',
  ],
  ['prompt, which was hidden before', { prompt: 'hush', [SHOWN_IN]: 'nowhere' }, true, 'nowhere'],
  ['label', { options: [{ id: 'a', label: 'hush' }] }, true, 'preview'],
  ['option id', { options: [{ id: 'hush', label: 'Yes' }] }, true, 'terminal'],
  ['context, which is not shown', { context: { a: 'hush' } }, true, undefined],
])('a question with a secret in its %s is marked accordingly', (_, more, hasPreviews, location) => {
  const data = { kind: 'permission', prompt: 'Run?', ...more };
  expect(remove('attention.requested', data, { hasPreviews }).data?.[SHOWN_IN]).toBe(location);
});

it('an Event that its placeholders would make too large is lowered', () => {
  const text = 'hush '.repeat(100);
  expect(remove('run.started', { trigger: 'user', prompt: text })).toMatchObject({
    capture: 'metadata',
    data: { trigger: 'user' },
  });
  expect(remove('attention.requested', { kind: 'permission', prompt: text }).data).toMatchObject({
    [SHOWN_IN]: 'preview',
  });
  expect(remove('run.started', { unlisted: text })).not.toHaveProperty('data');
});

it('an Event loses its payload if the search fails', () => {
  const replace = (): string => {
    throw new RangeError('too much work');
  };
  expect(remove('run.started', { prompt: 'hush' }, { replace })).not.toHaveProperty('data');
});
