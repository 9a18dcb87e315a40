import { expect, it } from 'vitest';

import { adapter } from '../../src/qwen-code/index.js';

const shell = (command: string) => ({ tool_name: 'run_shell_command', tool_input: { command } });
const call = (hook: string, members: object) => ({
  session_id: 's',
  hook_event_name: hook,
  ...members,
});

it('two prompts about the same tool each get their own answer, and each call counts once', () => {
  const qwen = adapter.create({ host: 'laptop' });
  const events = [
    call('PermissionRequest', shell('a')),
    call('PermissionRequest', shell('b')),
    call('PreToolUse', { ...shell('b'), tool_call_id: '2' }),
    call('PostToolUse', { ...shell('b'), tool_call_id: '2' }),
    call('PostToolBatch', {
      tool_calls: [{ ...shell('a'), tool_response: { execution_status: 'not_started' } }],
    }),
  ].flatMap((payload) => qwen.handle(payload).map(({ event }) => event));
  const all = (type: string) => events.filter((event) => event.type === type);
  const [a, b] = all('attention.requested').map(({ id }) => id);
  expect(all('attention.answered').map(({ subject, data }) => [subject, data?.answer])).toEqual([
    [b, { option: 'allow' }],
    [a, { option: 'deny' }],
  ]);
  expect(all('tool.requested')).toHaveLength(2);
});

it('a hook can answer a permission prompt of Qwen Code, but not a question', () => {
  const decision = { behavior: 'deny', message: 'not now' } as const;
  expect(JSON.parse(adapter.output(call('PermissionRequest', shell('a')), decision))).toEqual({
    hookSpecificOutput: { hookEventName: 'PermissionRequest', decision },
  });
  expect(
    adapter.terminalPrompt(call('PermissionRequest', { tool_name: 'ask_user_question' })),
  ).toBeUndefined();
});

it('a step of a to-do list counts only after Qwen Code has written it [T-244]', () => {
  const qwen = adapter.create({ host: 'laptop', ceiling: 'redacted' });
  const events = ['TodoCreated', 'TodoCompleted'].flatMap((hook) =>
    ['validation', 'postWrite'].flatMap((phase) => {
      const todo = { todo_id: '1', todo_content: 'Build', phase };
      return qwen.handle({ session_id: 's', hook_event_name: hook, ...todo });
    }),
  );
  expect(events.map(({ event }) => event)).toMatchObject([
    { type: 'progress.task.planned', subject: '1', data: { task: { title: 'Build' } } },
    { type: 'progress.task.completed', subject: '1' },
  ]);
});
