import { captureOptions } from '@aepkit/agents/hook-client/protocol';
import type { Capture, JsonObject } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { lowerCommand } from '../../../src/live/ingest/stored-commands.js';

function lower(capture: Capture, data: JsonObject, type = 'control.attention.respond') {
  const options = captureOptions({
    capture,
    'capture-category': [],
    'redact-env': [],
    'redact-file': undefined,
    'redact-prefix': [],
    'redact-pattern': [],
    'redact-home': [],
    'redact-pii': true,
  });
  const command = buildWire({ type, subject: 'r', seq: undefined, capture: 'full', data });
  const { event } = lowerCommand(command, options);
  return [event.capture, event.data];
}

const FORM = { answer: { values: { password: 'papaya', port: 5432 } } };

it.each([
  ['full', 'full', FORM.answer.values],
  ['redacted', 'redacted', { password: '[REDACTED:secret]', port: 5432 }],
  ['metadata', 'metadata', { port: 5432 }],
  ['none', 'metadata', { port: 5432 }],
] as const)('at %s, the answers to a form are stored at %s', (level, capture, values) => {
  expect(lower(level, FORM)).toEqual([capture, { answer: { values } }]);
});

it('at metadata, neither the reason of a denial nor that of a cancel is stored', () => {
  const denial = { answer: { option: 'deny', text: 'papaya' } };
  expect(lower('metadata', denial)[1]).toEqual({ answer: { option: 'deny' } });
  const cancel = { scope: 'session', reason: 'papaya' };
  expect(lower('metadata', cancel, 'control.cancel')[1]).toEqual({ scope: 'session' });
});

it.each(['none', 'metadata', 'redacted', 'full'] as const)(
  'at %s, a vendor command is stored with its members and its own capture level',
  (level) => {
    const data = { target: 'kim@example.com', steps: 3 };
    expect(lower(level, data, 'x.acme.control.notify')).toEqual(['full', data]);
  },
);
