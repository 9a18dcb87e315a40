import '@aepkit/testkit/home-guard';

import { adapter as definition } from '@aepkit/adapters/claude-code';
import { captureOptions } from '@aepkit/agents/hook-client/protocol';
import { SessionSecrets } from '@aepkit/redaction';
import { expect, it, onTestFinished, vi } from 'vitest';

import { FROM_HOOKS } from '../../../../src/live/ingest/hook-principal.js';
import { LARGE_CALL_BYTES, LargeCalls } from '../../../../src/live/ingest/large-calls.js';

const SETTINGS = {
  capture: 'redacted',
  'capture-category': [],
  'redact-env': [],
  'redact-file': undefined,
  'redact-prefix': [],
  'redact-pattern': [],
  'redact-home': [],
  'redact-pii': true,
} as const;

it('a large step of a transcript is redacted in a thread, with the same result', async () => {
  const adapter = definition.create({ host: 'box', ...captureOptions(SETTINGS) });
  const prompt = `DB_PASSWORD=731942 ${'word '.repeat(LARGE_CALL_BYTES / 4)}`;
  const payload = { session_id: 's', hook_event_name: 'UserPromptSubmit', prompt };
  const expected = adapter.read(payload, { time: 1000 });
  const read = vi.spyOn(adapter, 'read');
  const calls = new LargeCalls(new SessionSecrets(), () => SETTINGS);
  onTestFinished(() => calls.close());

  const reading = { adapter, caller: FROM_HOOKS.principal, options: {} };
  expect(await calls.readStep({ time: 1000, payload }, reading)).toEqual(expected);
  expect(JSON.stringify(expected)).not.toContain('731942');
  expect(read).not.toHaveBeenCalled();
});

it('a thread redacts the secrets that the server has read, even if redact-file is gone', async () => {
  const settings = { ...SETTINGS, 'redact-file': '/no/such/file', fileSecrets: ['blue-horse'] };
  const calls = new LargeCalls(new SessionSecrets(), () => settings);
  onTestFinished(() => calls.close());

  const payload = { session_id: 's', hook_event_name: 'UserPromptSubmit', prompt: 'a blue-horse' };
  const call = {
    agent: definition.agent,
    bytes: Buffer.from(JSON.stringify(payload)),
    options: {},
  };
  const read = await calls.read(call, FROM_HOOKS.principal);
  expect(JSON.stringify(read?.record)).toContain('a [REDACTED:secret]');
});
