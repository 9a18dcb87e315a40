import type { JsonObject } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { commonSpec, commonTool, defineAdapter, permissionRequest } from '../../src/kit/index.js';

const common = commonSpec('a');
const definition = defineAdapter({
  ...common,
  hooks: {
    ...common.hooks,
    PermissionRequest: (call) => permissionRequest(commonTool(call)),
    CallsEnded: () => ({ endedCalls: ['c1'] }),
  },
});

/** Returns an adapter whose call has asked, and has been sent an answer. */
function sendAnswer(answer: JsonObject) {
  const clock = { now: 1_000_000 };
  const adapter = definition.create({ host: 'box', ceiling: 'redacted', now: () => clock.now });
  const call = { session_id: 's', turn_id: 't', tool_name: 'Bash', tool_use_id: 'c1' };
  const hook = (name: string, members = {}, options = {}) =>
    adapter.handle({ ...call, hook_event_name: name, ...members }, options);
  hook('UserPromptSubmit');
  hook('PreToolUse');
  const request = hook('PermissionRequest')[0]!.event.id;
  adapter.acceptAnswer('s', { request, command: 'command', answer, by: 'desk' });
  return { adapter, hook, clock };
}

const confirmed = (option: string) => ({ answer: { option }, by: 'desk', via: 'control' });
const inTerminal = (option: string) => ({ answer: { option }, via: 'oob' });
const DISMISSED = { resolution: 'dismissed' };

it.each([
  ['allow', 'PostToolUse', {}, confirmed('allow')],
  ['allow', 'PostToolUseFailure', {}, confirmed('allow')],
  ['allow', 'PermissionReply', { allowed: true }, confirmed('allow')],
  ['allow', 'PermissionReply', { allowed: false }, inTerminal('deny')],
  ['allow', 'CallsEnded', {}, DISMISSED],
  ['allow', 'Stop', {}, DISMISSED],
  ['deny', 'CallsEnded', {}, confirmed('deny')],
  ['deny', 'Stop', {}, confirmed('deny')],
  ['deny', 'PermissionReply', { allowed: false }, confirmed('deny')],
  ['deny', 'PostToolUse', {}, inTerminal('allow')],
  ['deny', 'Interrupt', {}, DISMISSED],
  ['deny', 'SessionEnd', {}, DISMISSED],
])('a sent %s, followed by %s %j, is stored as %j [T-118]', (option, name, members, data) => {
  const { adapter, hook } = sendAnswer({ option });
  expect(adapter.requests('s')).toMatchObject([{ sent: { option } }]);
  expect(hook(name, members)[0]?.event.data).toEqual(data);
  expect(adapter.requests('s')).toEqual([]);
});

it('the reason of a denial is not stored above the capture level of the call that confirms it', () => {
  const answer = { option: 'deny', text: 'Not today' };
  const confirm = (ceiling: string) => sendAnswer(answer).hook('Stop', {}, { ceiling })[0]?.json;
  expect(confirm('redacted')).toContain('Not today');
  expect(confirm('metadata')).not.toContain('Not today');
});

it.each([
  ['allow', 'busy', confirmed('allow')],
  ['allow', 'waiting', undefined],
  ['allow', 'idle', DISMISSED],
  ['deny', 'busy', undefined],
  ['deny', 'gone', DISMISSED],
] as const)('a sent %s is stored, when the agent is %s, as %j', (option, state, data) => {
  const { adapter, clock } = sendAnswer({ option });
  clock.now += 2000;
  expect(adapter.reconcile('s', { state, since: clock.now - 1000 })[0]?.event.data).toEqual(data);
});
