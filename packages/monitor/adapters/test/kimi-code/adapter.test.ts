import { expect, it } from 'vitest';

import { adapter, observe } from '../../src/kimi-code/index.js';
import type { Sources } from '../../src/kit/index.js';

const BASH = { tool_name: 'Bash', tool_call_id: 'c1', tool_input: { command: 'rm -r shop' } };

/** Starts a turn. The result sends a further hook call, and returns its Events. */
function startTurn() {
  const hooks = adapter.create({ host: 'laptop', ceiling: 'full' });
  const send = (hook: string, members: object = {}, isObserved = false) => {
    const record = hooks.read({ session_id: 's', hook_event_name: hook, ...members });
    return hooks.place(record, { isObserved }).map(({ event }) => event);
  };
  send('UserPromptSubmit', { prompt: [{ type: 'text', text: 'Tidy up' }] });
  return send;
}

it('a denial stays one if the failure of its call arrives first', () => {
  const send = startTurn();
  send('PreToolUse', BASH);
  send('PermissionRequest', BASH);
  const message = 'Tool "Bash" was not run because the user rejected the approval request.';

  const events = [
    ...send('PostToolUseFailure', { ...BASH, error: { message } }),
    ...send('PermissionResult', { ...BASH, decision: 'rejected' }),
  ];

  expect(events[0]).toMatchObject({ data: { answer: { option: 'deny' } } });
});

it('a permission prompt offers no options, and is dismissed if Kimi Code cancels it', () => {
  const send = startTurn();
  send('PreToolUse', BASH);
  const [request] = send('PermissionRequest', BASH);
  expect(request?.data).toMatchObject({ kind: 'permission', respond_via: ['oob'] });
  expect(request?.data).not.toHaveProperty('options');

  const [end] = send('PermissionResult', { ...BASH, decision: 'cancelled' });
  expect(end).toMatchObject({ type: 'attention.resolved', data: { resolution: 'dismissed' } });
});

it.each([
  ['StopFailure', 'run.failed'],
  ['Interrupt', 'run.cancelled'],
])('%s may be that of a subagent, so it counts only without a transcript', (hook, type) => {
  const send = startTurn();
  expect(send(hook, {}, true)).toEqual([]);
  expect(send(hook)).toMatchObject([{ type }]);
});

it('a prompt that steers a turn starts no other', () => {
  const events = startTurn()('UserPromptSubmit', { prompt: [{ text: 'Faster' }], is_steer: true });
  expect(events).toMatchObject([{ type: 'x.kimi-code.message.submitted' }]);
});

it.each([
  ['/home/dev/.kimi-code/sessions/wd_shop/s', 'custom', 'billing-fix'],
  ['C:\\Users\\dev\\.kimi-code\\sessions\\wd_shop\\s', 'generated', 'billing-fix'],
  ['/home/dev/.kimi-code/sessions/wd_shop/s', 'replaceable', undefined],
])('a session in %s with a %s title has the name %s', (sessionDir, titleKind, name) => {
  const files: Record<string, object> = {
    'session_index.jsonl': { sessionId: 's', sessionDir },
    'sessions/wd_shop/s/state.json': { title: 'billing-fix', titleKind },
  };
  const sources: Sources = {
    session: 's',
    pid: undefined,
    turn: undefined,
    readFile: (path) => `${JSON.stringify(files[path])}\n`,
    findCommands: () => undefined,
  };
  expect(observe(sources)).toEqual({ state: 'unknown', since: 0, name });
});
