import { readRecording, testHost } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { hookSettings } from '../../src/cline/index.js';
import { createPlugin } from '../../src/cline/plugin.js';
import { transcript } from '../../src/cline/transcript.js';
import { SessionCalls } from '../../src/kit/index.js';

it('the plugin turns what Cline gave it into the recorded hook calls', async () => {
  const host = testHost(SessionCalls);
  const { setup, hooks } = createPlugin(host);
  const recorded = readRecording(new URL('../../recordings/cline/plugin.jsonl', import.meta.url));
  const text = await host.play(recorded, ({ hook, payload }) =>
    hook === 'setup' ? setup({}, payload) : hooks[hook]?.(payload),
  );
  await expect(text).toMatchFileSnapshot('../../recordings/cline/sessions.jsonl');
});

it('a past run without a person is one turn, which submit_and_exit finishes', () => {
  const reader = transcript.createReader();
  const lines = [
    { session_id: 's', started_at: '1970-01-01T00:00:01Z' },
    { id: 'a', role: 'user', content: '<user_input mode="yolo">Go</user_input>' },
    { id: 'b', role: 'user', content: '[SYSTEM] A reminder' },
    {
      id: 'c',
      role: 'assistant',
      content: [{ type: 'tool_use', id: 't', name: 'submit_and_exit', input: { summary: 'Gone' } }],
    },
    { id: 'd', role: 'user', content: [{ type: 'tool_result', tool_use_id: 't', content: 'ok' }] },
  ];
  const steps = [
    ...lines.flatMap((line) => reader.read(JSON.stringify({ ...line, ts: 2000 })) ?? []),
    ...reader.end(),
  ];
  expect(
    steps.map(
      ({ payload }) => payload.prompt ?? payload.last_assistant_message ?? payload.hook_event_name,
    ),
  ).toEqual(['SessionStart', 'Go', 'PreToolUse', 'PostToolUse', 'Gone']);
});

it('the status names the setting that turns this plugin off, and no other plugin', () => {
  const problemsWith = (disabled: string) =>
    hookSettings.problems?.({
      files: ['/aepkit.js'],
      settings: {},
      hooks: [],
      findValues: () => [{ file: 'f', value: [disabled] }],
    });
  expect([problemsWith('/other.js'), problemsWith('/aepkit.js')]).toEqual([
    [],
    [{ code: 'turned-off', message: 'the plugin is turned off: "disabledPlugins" in f' }],
  ]);
});
