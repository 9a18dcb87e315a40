import { describe, expect, it } from 'vitest';

import { adapter, hookSettings } from '../../src/claude-code/index.js';
import { recorded, testAdapter } from './support.js';

const asking = recorded
  .filter(({ hook }) => hook === 'PermissionRequest')
  .map(({ payload }) => payload);
const options = (...labels: string[]) => labels.map((label) => ({ label, description: '' }));
const questions = {
  session_id: 's',
  hook_event_name: 'PermissionRequest',
  tool_name: 'AskUserQuestion',
  tool_input: {
    questions: [
      {
        question: 'Which region?',
        header: 'Region',
        multiSelect: false,
        options: options('EU', 'US'),
      },
      {
        question: 'Which features?',
        header: 'Features',
        multiSelect: true,
        options: options('Logs', 'Traces', 'Metrics'),
      },
      { question: 'Which name?', header: 'Name', options: options('a', 'b') },
    ],
  },
};
const elicitation = {
  session_id: 's',
  hook_event_name: 'Elicitation',
  mcp_server_name: 'demo',
  mode: 'form',
  message: 'Where?',
  requested_schema: {
    type: 'object',
    properties: { region: { type: 'string', enum: ['eu', 'us'] }, count: { type: 'integer' } },
  },
};

describe('a question of Claude Code', () => {
  it('a hook can answer a question while the terminal shows it, and a question of an MCP server before that', () => {
    for (const payload of [...asking, questions]) {
      expect(adapter.terminalPrompt(payload)).toBe('meanwhile');
    }
    expect(adapter.terminalPrompt(elicitation)).toBe('afterwards');
    for (const { hook, payload } of recorded) {
      if (hook !== 'PermissionRequest') expect(adapter.terminalPrompt(payload)).toBeUndefined();
    }
    expect(adapter.terminalPrompt({ ...elicitation, mode: 'url' })).toBeUndefined();
  });

  it('the question of a subagent may reach the terminal only after the hook', () => {
    expect(adapter.terminalPrompt({ ...(asking[0] as object), agent_id: 'a1' })).toBe('either');
  });

  it('a question of Claude Code says that it is answered through control only while its hook waits [T-125]', () => {
    const claude = testAdapter();
    const dataOf = (payload: unknown, isWaiting: boolean) =>
      claude.handle(payload, { isWaiting, expiresAt: Date.UTC(2026, 0, 1) })[0]?.event.data;
    expect(dataOf(asking[0], true)).toMatchObject({
      respond_via: ['control'],
      options: [{ id: 'allow' }, { id: 'deny' }],
    });
    expect(dataOf(asking[1], false)).toMatchObject({ respond_via: ['oob'] });
    expect(dataOf(questions, true)).toMatchObject({ kind: 'form', respond_via: ['control'] });
    expect(dataOf(elicitation, true)).toMatchObject({
      kind: 'form',
      respond_via: ['control'],
      expires_at: '2026-01-01T00:00:00.000Z',
    });
  });

  it.each([
    [{ behavior: 'allow' }, { behavior: 'allow' }],
    [{ behavior: 'allow', message: 'fine' }, { behavior: 'allow' }],
    [{ behavior: 'deny' }, { behavior: 'deny' }],
    [
      { behavior: 'deny', message: 'Not on a "Friday"\n' },
      { behavior: 'deny', message: 'Not on a "Friday"\n' },
    ],
  ] as const)('is answered in the form that the agent reads: %j', (decision, told) => {
    expect(JSON.parse(adapter.output(asking[0], decision))).toEqual({
      hookSpecificOutput: { hookEventName: 'PermissionRequest', decision: told },
    });
  });

  it('output gives the labels of the choices and free text by question', () => {
    const answers = {
      'Which region?': 'US',
      'Which features?': 'Logs, Metrics',
      'Which name?': '1.0',
    };
    expect(
      JSON.parse(
        adapter.output(questions, {
          behavior: 'allow',
          values: { 1: '2', 2: ['1', '3'], 3: '1.0' },
        }),
      ),
    ).toEqual({
      hookSpecificOutput: {
        hookEventName: 'PermissionRequest',
        decision: { behavior: 'allow', updatedInput: { ...questions.tool_input, answers } },
      },
    });
  });

  it('free text that equals the id of a choice is not recorded as that choice', () => {
    const answers = { 'Which region?': '2', 'Which features?': '3', 'Which name?': 'b' };
    const claude = testAdapter({ ceiling: 'full' });
    claude.handle({ ...questions, hook_event_name: 'PreToolUse', tool_use_id: 't' });
    claude.handle(questions);
    const [answered] = claude.handle({
      ...questions,
      hook_event_name: 'PostToolUse',
      tool_use_id: 't',
      tool_response: { answers },
    });
    expect(answered?.event.data?.answer).toEqual({ values: { 1: '2 ', 2: ['3 '], 3: '2' } });
  });

  it('output gives the values of a form', () => {
    const values = { region: 'us', count: 3 };
    expect(JSON.parse(adapter.output(elicitation, { behavior: 'allow', values }))).toEqual({
      hookSpecificOutput: { hookEventName: 'Elicitation', action: 'accept', content: values },
    });
  });

  it('output throws if the decision does not answer the call', () => {
    for (const payload of [
      questions,
      elicitation,
      { session_id: 's', hook_event_name: 'Stop' },
      {},
    ]) {
      expect(() => adapter.output(payload, { behavior: 'allow' })).toThrow(
        expect.objectContaining({ code: 'invalid-payload' }),
      );
    }
  });
});

it.each([
  [{ CLAUDE_CODE_ENTRYPOINT: 'cli', CLAUDE_CODE_SESSION_ATTENDED: '1' }, true],
  [{ CLAUDE_CODE_ENTRYPOINT: 'cli', CI: 'false' }, true],
  [{ CLAUDE_CODE_ENTRYPOINT: 'sdk-cli' }, false],
  [{ CLAUDE_CODE_ENTRYPOINT: 'claude-vscode' }, false],
  [{ CLAUDE_CODE_ENTRYPOINT: 'cli', CLAUDE_CODE_SESSION_ATTENDED: '0' }, false],
  [{ CLAUDE_CODE_SESSION_ATTENDED: '0', CLAUDE_JOB_DIR: '/jobs/1' }, true],
  [{ CLAUDE_CODE_ENTRYPOINT: 'sdk-cli', CLAUDE_JOB_DIR: '/jobs/1' }, false],
  [{ CLAUDE_CODE_ENTRYPOINT: 'cli', CI: 'true' }, false],
])('a hook with the environment %j has a person at the terminal: %s', (env, attended) => {
  expect(hookSettings.isAttended?.(env)).toBe(attended);
});

it('the approval of a plan returns its input unchanged, and a denial does not', () => {
  const tool_input = { plan: '# Move the shop' };
  const call = {
    session_id: 's1',
    hook_event_name: 'PermissionRequest',
    tool_name: 'ExitPlanMode',
    tool_input,
  };
  const output = (behavior: 'allow' | 'deny'): unknown =>
    JSON.parse(testAdapter().output(call, { behavior }));
  expect(output('allow')).toHaveProperty('hookSpecificOutput.decision', {
    behavior: 'allow',
    updatedInput: tool_input,
  });
  expect(output('deny')).toHaveProperty('hookSpecificOutput.decision', { behavior: 'deny' });
});
