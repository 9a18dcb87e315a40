import { readRecording } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { adapter } from '../../src/copilot-cli/index.js';

it('a subagent of Copilot CLI starts and stops in the session that asked it', () => {
  const copilot = adapter.create({ host: 'laptop' });
  const recorded = readRecording(
    new URL('../../recordings/copilot-cli/sessions.jsonl', import.meta.url),
  );
  const events = recorded.flatMap(({ payload }) =>
    copilot.handle(payload).map(({ event }) => event),
  );
  expect(new Set(events.map(({ session }) => session)).size).toBe(1);
  expect(events.map(({ type }) => type).filter((type) => type.startsWith('delegation.'))).toEqual([
    'delegation.subagent.started',
    'delegation.subagent.stopped',
  ]);
});

it.each([
  ['no\n<shellId: 1 completed with exit code 10>', 'tool.failed'],
  ['no\n<exited with exit code 1>', 'tool.failed'],
  ['<exited with exit code 1>\n<shellId: 1 completed with exit code 0>', 'tool.completed'],
])('a command with the output %j gives %s', (text, type) => {
  const payload = {
    session_id: 's',
    hook_event_name: 'PostToolUse',
    tool_name: 'Bash',
    tool_result: { text_result_for_llm: text },
  };
  expect(adapter.create({ host: 'laptop' }).handle(payload)[0]?.event.type).toBe(type);
});

it.each([
  ['success', 'tool.completed', undefined],
  ['failure', 'tool.failed', undefined],
  ['postponed', 'tool.completed', 'unknown'],
  [undefined, 'tool.completed', 'unknown'],
])('a result of the type %s gives %s with the status %s', (resultType, type, status) => {
  const payload = {
    session_id: 's',
    hook_event_name: 'PostToolUse',
    tool_name: 'Bash',
    tool_result: { result_type: resultType, text_result_for_llm: 'ok' },
  };
  const event = adapter.create({ host: 'laptop' }).handle(payload)[0]?.event;
  expect([event?.type, event?.data?.status]).toEqual([type, status]);
});
