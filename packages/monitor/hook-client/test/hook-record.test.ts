import { createId } from '@aepkit/envelope';
import { expect, it, vi } from 'vitest';

import { passRecord } from '../src/hook-record.js';
import { findHookTarget, type HookCall } from '../src/hook-target.js';
import { sendCall } from '../src/send-call.js';

vi.mock('../src/send-call.js', () => ({ sendCall: vi.fn(() => Promise.resolve('taken')) }));

it.each([
  ['your own collector', true],
  ['a collector elsewhere', false],
])('%s gets the real text of a request that waits: %s', async (_name, isOwn) => {
  const env = { AEP_URL: 'https://team.invalid', AEP_TOKEN: 'token', AEP_SPOOL: 'off' };
  const payload = {
    session_id: 's',
    hook_event_name: 'PermissionRequest',
    tool_name: 'Bash',
    tool_input: { command: 'PASSWORD=papaya42 make' },
  };
  const call: Partial<HookCall> = {
    agent: 'claude-code',
    target: { ...(await findHookTarget('claude-code', env)), isOwn },
    payload: () => Promise.resolve(payload),
    idempotencyKey: createId(),
    approvalWaitMs: 60_000,
  };
  await passRecord(call as HookCall, { maySend: true });

  const body = Buffer.from(vi.mocked(sendCall).mock.lastCall![1].body).toString();
  expect(body).toContain('PASSWORD=[REDACTED:secret] make');
  expect(body.includes('papaya42')).toBe(isOwn);
});

it.each([true, false])(
  'found secrets go only to your own collector (%s), and a plugin remembers them',
  async (isOwn) => {
    const env = { AEP_URL: 'https://team.invalid', AEP_SPOOL: 'off', AEP_CAPTURE: 'redacted' };
    const target = { ...(await findHookTarget('claude-code', env)), isOwn };
    const session_id = createId();
    async function send(prompt: string): Promise<unknown> {
      const payload = () =>
        Promise.resolve({ session_id, hook_event_name: 'UserPromptSubmit', prompt });
      const call = { agent: 'claude-code', target, payload, idempotencyKey: createId() };
      await passRecord(call as Partial<HookCall> as HookCall, { maySend: true });
      return JSON.parse(Buffer.from(vi.mocked(sendCall).mock.lastCall![1].body).toString());
    }
    expect(JSON.stringify(await send('PASSWORD=tiger-42')).includes('tiger')).toBe(isOwn);
    expect(await send('Use tiger-42')).toMatchObject({
      events: [{ data: { prompt: 'Use [REDACTED:secret]' } }],
    });
  },
);
