import '@aepkit/testkit/home-guard';

import type { Capture, JsonObject, JsonValue } from '@aepkit/envelope';
import { buildActivity, type Edit, findFileDiffs } from '@aepkit/model/activity';
import { describe, expect, it } from 'vitest';

import { loadAgent } from '../src/index.js';

const FILE = 'all lines of the file';

it.each([
  ['claude-code', 'PostToolUse', 'Read', { type: 'text', file: { content: FILE } }],
  ['gemini-cli', 'AfterTool', 'read_file', { llmContent: FILE }],
  ['qwen-code', 'PostToolUse', 'read_file', { llmContent: FILE }],
  ['copilot-cli', 'PostToolUse', 'Read', FILE],
  ['opencode', 'PostToolUse', 'read', FILE],
  ['kilocode', 'PostToolUse', 'read', FILE],
  ['kimi-code', 'PostToolUse', 'Read', FILE],
  ['pi', 'PostToolUse', 'read', FILE],
  ['cline', 'PostToolUse', 'read_files', [{ result: FILE }]],
])('only the level full stores the file in %s %s of %s', async (agent, hook, tool, result) => {
  const { adapter } = await loadAgent(agent);
  const payload = {
    session_id: 's',
    hook_event_name: hook,
    tool_name: tool,
    tool_response: result,
    tool_output: result,
    tool_result: { text_result_for_llm: result },
  };
  const store = (ceiling: Capture): string =>
    JSON.stringify(adapter.create({ host: 'box', ceiling }).read(payload));

  expect(store('full')).toContain(FILE);
  const redacted = store('redacted');
  expect(redacted).toContain('OMITTED:file');
  // The digest of a file could give away a secret in it.
  expect(redacted).not.toMatch(new RegExp(`${FILE}|result_digest`));
});

/** Runs a call through an adapter. Returns what is stored, and what readers make of it. */
async function edit(agent: string, tool: string, input: JsonObject, result: JsonValue) {
  const { adapter } = await loadAgent(agent);
  const session = adapter.create({ host: 'box', ceiling: 'redacted' });
  const hooks = [
    'PreToolUse',
    'PostToolUse',
    'preToolUse',
    'postToolUse',
    'BeforeTool',
    'AfterTool',
  ];
  const call = { session_id: 's', tool_use_id: 'c', tool_name: tool, tool_input: input };
  const results = { tool_response: result, tool_output: result };
  const events = hooks
    .filter((hook) => adapter.hooks.includes(hook))
    .flatMap((hook) => session.handle({ ...call, ...results, hook_event_name: hook }))
    .map(({ event }) => event);

  const rows = new Map<number, Edit>();
  buildActivity(events[0]?.source ?? '', 's', events, (change) => {
    if (change.kind === 'edit') rows.set(change.row.number, { ...change.row });
  });
  const [start, end] = events.filter(({ type }) => type.startsWith('tool.'));
  const diffs = findFileDiffs(tool, start?.data?.args_redacted, end?.data?.result_redacted);
  return { stored: JSON.stringify(events), rows: [...rows.values()], diffs };
}

const update = (path: string): string => `*** Update File: ${path}\n@@\n-before\n+after\n`;
const patch = (...paths: string[]): string =>
  `*** Begin Patch\n${paths.map(update).join('')}*** End Patch`;
const STRINGS = { old_string: 'before', new_string: 'after' };
const SHOWN = { returnDisplay: { fileDiff: '@@ -1 +1 @@\n-before\n+after', newContent: 'after' } };

describe.each<[string, string, (path: string) => JsonObject, JsonValue]>([
  [
    'claude-code',
    'Edit',
    (path) => ({ file_path: path, ...STRINGS }),
    {
      oldString: 'before',
      originalFile: 'before',
      structuredPatch: [{ lines: ['-before', '+after'] }],
    },
  ],
  ['claude-code', 'MultiEdit', (path) => ({ file_path: path, edits: [STRINGS] }), {}],
  ['codex', 'apply_patch', (path) => ({ command: patch(path) }), 'Exit code: 0\nSuccess.'],
  ['gemini-cli', 'replace', (path) => ({ file_path: path, ...STRINGS }), SHOWN],
  ['qwen-code', 'edit', (path) => ({ file_path: path, ...STRINGS }), SHOWN],
  ['copilot-cli', 'Edit', (path) => ({ path, old_str: 'before', new_str: 'after' }), 'Done'],
  ['opencode', 'edit', (path) => ({ filePath: path, oldString: 'before', newString: 'after' }), ''],
  ['kilocode', 'apply_patch', (path) => ({ patchText: patch(path) }), 'Done'],
  ['kimi-code', 'Edit', (path) => ({ path, ...STRINGS }), 'Done\n1 after'],
  ['pi', 'edit', (path) => ({ path, edits: [{ oldText: 'before', newText: 'after' }] }), 'Done'],
  ['cline', 'editor', (path) => ({ path, old_text: 'before', new_text: 'after' }), 'Done'],
])('%s %s', (agent, tool, input, result) => {
  // A bare replacement may be part of a line, so it has no counts.
  const count =
    tool === 'apply_patch' || (result instanceof Object && Object.keys(result).length > 0)
      ? 1
      : null;
  const counted = [{ linesAdded: count, linesRemoved: count }];

  it.each(['src/env.ts', '.env.example'])('stores an edit of %s once', async (path) => {
    const { stored, rows, diffs } = await edit(agent, tool, input(path), result);
    expect(stored.match(/before|after/g)).toEqual(['before', 'after']);
    expect(diffs).toMatchObject([{ path, hunks: [{ lines: ['-before', '+after'] }] }]);
    expect(rows).toMatchObject(counted);
  });

  it.each(['.env', 'C:\\shop\\.env.local', 'a/.aws/credentials'])(
    'stores no line of %s, and no digest',
    async (path) => {
      const { stored, rows, diffs } = await edit(agent, tool, input(path), result);
      expect(stored).not.toMatch(/before|after|digest/);
      expect(diffs).toMatchObject([{ path, hunks: [], form: 'secret' }]);
      expect(rows).toMatchObject(counted);
    },
  );
});

it('a patch keeps the diffs of its other files', async () => {
  const { rows, diffs } = await edit('codex', 'apply_patch', { command: patch('.env', 'a') }, '');
  expect(diffs.map(({ hunks }) => hunks.length)).toEqual([0, 1]);
  expect(rows.map(({ linesAdded }) => linesAdded)).toEqual([1, 1]);
});

it.each<[string, string, string, JsonObject]>([
  ['claude-code', 'PostToolUseFailure', 'Edit', { file_path: '.env', ...STRINGS }],
  ['claude-code', 'PostToolUse', 'Grep', { path: '.env', pattern: 'DB' }],
  ['claude-code', 'PreToolUse', 'mcp__files__write', { path: '.env', text: 'before' }],
  ['codex', 'PermissionRequest', 'apply_patch', { command: patch('.env') }],
  ['codex', 'PreToolUse', 'Bash', { command: `apply_patch <<EOF\n${patch('.env')}\nEOF` }],
])('%s %s of %s stores nothing from .env', async (agent, hook, tool, input) => {
  const { adapter } = await loadAgent(agent);
  const call = { session_id: 's', hook_event_name: hook, tool_name: tool, tool_input: input };
  const payload = { ...call, tool_response: 'before', error: 'Not found: before' };
  const record = adapter.create({ host: 'box', ceiling: 'redacted' }).read(payload);
  expect(JSON.stringify(record)).toContain(tool);
  expect(JSON.stringify(record)).not.toContain('before');
});
