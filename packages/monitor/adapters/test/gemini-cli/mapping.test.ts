import { digest } from '@aepkit/envelope';
import { describe, expect, it } from 'vitest';

import { adapter } from '../../src/gemini-cli/index.js';
import { data, feeder, testAdapter, types } from './support.js';

const shell = {
  tool_name: 'run_shell_command',
  tool_input: { command: 'ls', description: 'Look' },
};
const report = (...lines: readonly string[]): { llmContent: string } => ({
  llmContent: [
    '<untrusted_context>',
    'Output: oops',
    ...lines,
    'Process Group PGID: 105',
    '</untrusted_context>',
  ].join('\n'),
});

describe('a session', () => {
  it('a session begins with its client and trigger [T-217]', () => {
    const [started] = feeder()('SessionStart', {
      source: 'startup',
      cwd: '/home/dev/project',
      timestamp: '2026-11-30T06:53:17.905Z',
    });
    expect(started).toMatchObject({
      type: 'session.started',
      session: 's1',
      seq: 0,
      agent: 'gemini-cli',
      source: 'aep://box/agent/gemini-cli/session/s1',
      capture: 'metadata',
    });
    expect(data(started)).toEqual({ client: { name: 'gemini-cli' }, trigger: 'startup' });
  });

  it.each(['exit', 'clear', 'logout', 'prompt_input_exit', 'other', 5, undefined])(
    'a session ends normally for any reason (%s), and only once [T-218, T-235]',
    (reason) => {
      const hook = feeder();
      hook('SessionStart');
      expect(hook('SessionEnd', { reason })).toMatchObject([
        { type: 'session.ended', data: { reason: 'normal' } },
      ]);
      for (let again = 0; again < 4; again += 1) expect(hook('SessionEnd', { reason })).toEqual([]);
    },
  );

  it('adapter accepts hook calls of a session before its start', () => {
    const hook = feeder();
    expect(
      types([
        ...hook('BeforeAgent'),
        ...hook('SessionStart', { source: 'startup' }),
        ...hook('AfterAgent'),
      ]),
    ).toEqual(['run.started', 'session.started', 'run.finished']);
  });

  it('the end of a session closes everything that is open', () => {
    const hook = feeder();
    const [started] = hook('BeforeAgent');
    const [requested] = hook('BeforeTool', shell);
    const [asked] = hook('Notification', { notification_type: 'ToolPermission' });
    expect(hook('SessionEnd')).toMatchObject([
      { type: 'attention.resolved', subject: asked?.id, data: { resolution: 'dismissed' } },
      {
        type: 'x.gemini-cli.tool.unfinished',
        subject: 'run_shell_command',
        cause: requested?.id,
        data: { tool: { name: 'run_shell_command' }, inferred: true },
      },
      { type: 'run.cancelled', run: started?.run, cause: started?.id },
      { type: 'session.ended' },
    ]);
  });
});

describe('a turn', () => {
  it('a turn becomes a run with a generated name, from BeforeAgent to AfterAgent, without the answer [T-216, T-219]', () => {
    const hook = feeder();
    const [started] = hook('BeforeAgent', { prompt: 'secret' });
    expect(started).toMatchObject({ type: 'run.started', data: { trigger: 'user' } });
    expect(started?.run).toMatch(/^[A-Za-z0-9][A-Za-z0-9._-]*$/);
    const events = feeder(testAdapter({ ceiling: 'full' }));
    events('BeforeAgent');
    expect(events('AfterAgent', { prompt: 'secret', prompt_response: 'secret' })).toMatchObject([
      { type: 'run.finished', capture: 'metadata', data: {} },
    ]);
    expect(hook('AfterAgent')).toMatchObject([
      { type: 'run.finished', run: started?.run, cause: started?.id },
    ]);
    expect(hook('AfterAgent')).toEqual([]);
    expect(hook('BeforeAgent')[0]?.run).not.toBe(started?.run);
  });

  it('the next prompt cancels a turn without an end', () => {
    const hook = feeder();
    const [started] = hook('BeforeAgent');
    hook('BeforeTool', shell);
    expect(types(hook('BeforeAgent'))).toEqual([
      'x.gemini-cli.tool.unfinished',
      'run.cancelled',
      'run.started',
    ]);
    expect(hook('AfterAgent')[0]?.run).not.toBe(started?.run);
  });
});

describe('a call of a tool', () => {
  it('a tool call has the digest of its input, but no id [T-189, T-191, T-220]', () => {
    const [requested] = feeder()('BeforeTool', shell);
    expect(requested).toMatchObject({ type: 'tool.requested', subject: 'run_shell_command' });
    expect(data(requested)).toEqual({
      tool: { name: 'run_shell_command' },
      args_digest: digest(shell.tool_input),
    });
  });

  it('a tool call completes with the digest of its response, whatever form that has [T-221]', () => {
    const grid = {
      llmContent: report().llmContent,
      returnDisplay: [[{ text: 'secret', bold: false, fg: '' }]],
    };
    for (const tool_response of [
      report(),
      grid,
      'text',
      ['a'],
      null,
      { error: null },
      { error: false },
      { error: '' },
    ]) {
      const hook = feeder();
      const [requested] = hook('BeforeTool', shell);
      const [completed] = hook('AfterTool', { ...shell, tool_response });
      expect(completed).toMatchObject({
        type: 'tool.completed',
        subject: 'run_shell_command',
        cause: requested?.id,
        capture: 'metadata',
      });
      expect(data(completed)).toEqual({
        tool: { name: 'run_shell_command' },
        result_digest: digest(tool_response),
      });
    }
  });

  it.each([
    [{ type: 'shell_execute_error', message: 'secret' }, { type: 'shell_execute_error' }],
    [{ message: 'secret' }, {}],
    [{ type: 'not a word', message: 5 }, {}],
    ['secret', {}],
    [{}, {}],
    [true, {}],
  ])('a tool call fails if its response has an error: %j [T-221]', (error, told) => {
    const hook = feeder();
    const [requested] = hook('BeforeTool', shell);
    const [failed] = hook('AfterTool', {
      ...shell,
      tool_response: { llmContent: 'secret', error },
    });
    expect(failed).toMatchObject({
      type: 'tool.failed',
      subject: 'run_shell_command',
      cause: requested?.id,
    });
    expect(data(failed)).toEqual({ tool: { name: 'run_shell_command' }, error: told });
  });

  it.each([
    ['an exit code', report('Exit Code: 1'), 'error'],
    ['a negative exit code', report('Exit Code: -1'), 'error'],
    ['a signal', report('Signal: SIGKILL', 'Background PIDs: 12, 13'), 'error'],
    ['an exit code without the frame', { llmContent: 'Output: oops\nExit Code: 127' }, 'error'],
    [
      'a cancellation',
      {
        llmContent:
          '<untrusted_context>\nCommand was cancelled by user before it could complete. There was no output before it was cancelled.',
      },
      'cancelled',
    ],
    [
      'a timeout',
      {
        llmContent:
          'Command was automatically cancelled because it exceeded the timeout of 5.0 minutes without output.',
      },
      'error',
    ],
  ])(
    'a failed command is recognised by %s in the text for the model',
    (_, tool_response, status) => {
      expect(data(feeder()('AfterTool', { ...shell, tool_response })[0]).status).toBe(status);
    },
  );

  it.each([
    ['in the middle of the output', report('Exit Code: 1', 'and more')],
    ['in the line of something else', report('My Exit Code: 1')],
    ['of 0', report('Exit Code: 0')],
    [
      'of a text that is far too long',
      { llmContent: `Exit Code: 1\n${'Process Group PGID: 1\n'.repeat(500)}` },
    ],
    ['that is no text', { llmContent: [{ text: 'Exit Code: 1' }] }],
  ])('adapter ignores an exit code %s', (_, tool_response) => {
    expect(data(feeder()('AfterTool', { ...shell, tool_response })[0])).not.toHaveProperty(
      'status',
    );
  });

  it('the text of other tools does not change their status', () => {
    expect(
      data(
        feeder()('AfterTool', { tool_name: 'read_file', tool_response: report('Exit Code: 1') })[0],
      ),
    ).not.toHaveProperty('status');
  });

  it('adapter finds a call by its tool, its input and the order of calls [T-220]', () => {
    const hook = feeder();
    hook('BeforeAgent');
    const other = { ...shell, tool_input: { command: 'cat' } };
    const [first, second, third] = [
      hook('BeforeTool', shell)[0],
      hook('BeforeTool', other)[0],
      hook('BeforeTool', shell)[0],
    ];
    const causes = [other, shell, shell, shell].map(
      (call) => hook('AfterTool', { ...call, tool_response: {} })[0]?.cause,
    );
    expect(causes).toEqual([second?.id, first?.id, third?.id, undefined]);
  });

  it('the end of a call does not belong to an earlier call that was cancelled', () => {
    const hook = feeder();
    hook('BeforeAgent');
    hook('BeforeTool', shell);
    hook('BeforeAgent');
    const [again] = hook('BeforeTool', shell);
    expect(hook('AfterTool', { ...shell, tool_response: {} })[0]?.cause).toBe(again?.id);
  });
});

describe('hooks of the model', () => {
  it.each([
    ['BeforeModel', 'before_model', undefined],
    ['BeforeToolSelection', 'before_tool_selection', undefined],
    ['AfterModel', 'after_model', 'debug'],
  ])(
    '%s becomes a vendor Event with the name of the model and without content [T-222, T-223]',
    (name, token, severity) => {
      const llm_request = {
        model: 'gemini-2.5-flash',
        messages: [{ role: 'user', content: 'secret' }],
      };
      const hook = feeder(testAdapter({ ceiling: 'full' }));
      const [event] = hook(name, { llm_request, llm_response: { text: 'secret' } });
      expect(event).toMatchObject({
        type: `x.gemini-cli.session.${token}`,
        data: { model: 'gemini-2.5-flash' },
      });
      expect([event?.severity, JSON.stringify(event).includes('secret')]).toEqual([
        severity,
        false,
      ]);
      for (const odd of [{ model: 'a sentence' }, { model: 5 }, [], 'x', null]) {
        expect(hook(name, { llm_request: odd })[0]?.data).toEqual({});
      }
    },
  );

  it('PreCompress creates session.compacted if a person asked for it [T-224]', () => {
    expect(feeder()('PreCompress', { trigger: 'manual' })).toMatchObject([
      { type: 'session.compacted', data: { trigger: 'manual' } },
    ]);
    expect(feeder()('PreCompress')).toMatchObject([{ type: 'session.compacted', data: {} }]);
  });

  it('PreCompress before a request does not create session.compacted', () => {
    expect(feeder()('PreCompress', { trigger: 'auto' })).toMatchObject([
      { type: 'x.gemini-cli.session.pre_compress', severity: 'debug', data: { trigger: 'auto' } },
    ]);
  });
});

describe('a notification', () => {
  it('a permission notification becomes a request about the latest call, and ends with that call', () => {
    const hook = feeder(testAdapter({ ceiling: 'redacted' }));
    hook('BeforeAgent');
    const [call] = hook('BeforeTool', shell);
    const details = { type: 'exec', title: 'Confirm Shell Command', command: 'touch a' };
    const [request] = hook('Notification', {
      notification_type: 'ToolPermission',
      message: 'words',
      details,
    });
    const data = {
      kind: 'permission',
      prompt: 'Permission requested: Confirm Shell Command\ntouch a',
      respond_via: ['oob'],
    };
    expect(request).toMatchObject({
      type: 'attention.requested',
      subject: 'run_shell_command',
      cause: call?.id,
      severity: 'notice',
      data,
    });
    expect(types(hook('AfterTool', { ...shell, tool_response: {} }))).toEqual([
      'attention.answered',
      'attention.resolved',
      'tool.completed',
    ]);
  });

  it('a notification of another type becomes progress.status', () => {
    const [other] = feeder()('Notification', { notification_type: 'Other' });
    expect([other?.type, other?.subject, other?.severity]).toEqual([
      'progress.status',
      'Other',
      undefined,
    ]);
    expect(
      feeder()('Notification', { notification_type: 'a sentence of words' })[0],
    ).not.toHaveProperty('subject');
  });

  it('a notification cannot become a pending approval', () => {
    for (const hook_event_name of [...adapter.hooks, 'Unknown']) {
      expect(
        adapter.terminalPrompt({ session_id: 's', hook_event_name, tool_name: 't' }),
      ).toBeUndefined();
    }
    expect(() =>
      adapter.output(
        { session_id: 's', hook_event_name: 'BeforeTool', tool_name: 't' },
        { behavior: 'allow' },
      ),
    ).toThrow(expect.objectContaining({ code: 'invalid-payload' }));
  });
});

describe('the rest', () => {
  it.each([
    ['AfterToolSelection', 'after_tool_selection'],
    ['some-hook', 'some_hook'],
  ])('an unknown hook gets a vendor type and empty data: %s [T-188]', (name, token) => {
    const [event] = feeder()(name, { anything: 'secret' });
    expect([event?.type, event?.data]).toEqual([`x.gemini-cli.session.${token}`, {}]);
  });

  it.each([
    ['2026-11-30T06:53:17.905Z', '2026-11-30T06:53:17.905Z'],
    ['2026-11-30T06:53:17Z', '2026-11-30T06:53:17.000Z'],
    ['2026-13-40T06:53:17.905Z', '2026-01-01T00:00:00.000Z'],
    ['+275760-09-13T00:00:00.000Z', '2026-01-01T00:00:00.000Z'],
    ['yesterday', '2026-01-01T00:00:00.000Z'],
    ['1', '2026-01-01T00:00:00.000Z'],
    [1, '2026-01-01T00:00:00.000Z'],
    [undefined, '2026-01-01T00:00:00.000Z'],
  ])('an Event has the time of its hook call if %s is a valid time', (timestamp, time) => {
    expect(feeder()('SessionStart', { timestamp })[0]?.time).toBe(time);
  });
});
