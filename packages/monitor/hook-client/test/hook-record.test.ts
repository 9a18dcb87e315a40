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
