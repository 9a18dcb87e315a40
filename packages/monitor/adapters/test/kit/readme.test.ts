import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { StreamValidator, validatePayload } from '@aepkit/taxonomy';
import { build } from 'esbuild';
import { expect, it } from 'vitest';

import { adapter as newAdapter } from './new-adapter.js';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');
const published = (name: string): string =>
  `\`\`\`ts\n${read(name).replace("'../../src/kit/index.js'", "'@aepkit/adapters/kit'").trim()}\n\`\`\``;

it('the guide shows a whole adapter, which makes a valid session of real hooks', () => {
  expect(read('../../../../../docs/contributing/adapters.md')).toContain(
    published('./new-adapter.ts'),
  );
  const adapter = newAdapter.create({ host: 'box' });
  const tool = {
    tool_name: 'run_shell_command',
    tool_input: { command: 'touch x' },
    tool_use_id: 'toolu_1',
  };
  const validator = new StreamValidator();
  const types = [
    ['SessionStart', { cwd: '/x', source: 'startup' }],
    ['Notification', { notification_type: 'auth_success', message: 'signed in' }],
    ['UserPromptSubmit', { prompt: 'Do it' }],
    ['PreToolUse', tool],
    ['PermissionRequest', { ...tool, tool_use_id: undefined }],
    ['PostToolUse', { ...tool, tool_response: 'done' }],
    ['UserPromptSubmit', { prompt: '' }],
    ['PreToolUse', { ...tool, tool_use_id: 'toolu_2' }],
    ['PostToolUseFailure', { ...tool, tool_use_id: 'toolu_2', error: 'no' }],
    ['MessageDisplay', { delta: 'x' }],
    ['Stop', { last_assistant_message: 'Done.' }],
    ['Notification', { notification_type: 'idle_prompt', message: 'waiting' }],
    ['SessionEnd', { reason: 'prompt_input_exit' }],
  ].flatMap(([hook_event_name, members]) =>
    adapter
      .handle({ ...(members as object), session_id: 's', hook_event_name })
      .map(({ event }) => {
        expect([validatePayload(event), validator.push(event)]).toEqual([[], []]);
        return event.type;
      }),
  );
  expect(validator.end()).toEqual([]);
  expect(types).toEqual([
    'session.started',
    'progress.status',
    'run.started',
    'tool.requested',
    'attention.requested',
    'attention.answered',
    'attention.resolved',
    'tool.completed',
    'tool.requested',
    'tool.failed',
    'x.qwen-code.session.message_display',
    'run.finished',
    'attention.requested',
    'attention.resolved',
    'session.ended',
  ]);
});

it('the entry for hooks uses no Node built-in', async () => {
  const result = await build({
    entryPoints: [fileURLToPath(new URL('../../src/kit/index.ts', import.meta.url))],
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'esm',
  });
  expect(result.outputFiles[0]?.text).toContain('session.ended');
});
