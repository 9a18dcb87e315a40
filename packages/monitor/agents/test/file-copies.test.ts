import type { Capture } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import { loadAgent } from '../src/index.js';

const FILE = 'all lines of the file';
const SHOWN = { returnDisplay: { fileDiff: '+kept', originalContent: FILE, newContent: FILE } };

it.each([
  ['claude-code', 'PostToolUse', 'Read', { type: 'text', file: { content: FILE } }],
  ['claude-code', 'PostToolUse', 'Edit', { originalFile: FILE, structuredPatch: ['+kept'] }],
  ['claude-code', 'PostToolUse', 'Write', { content: FILE, structuredPatch: ['+kept'] }],
  ['gemini-cli', 'AfterTool', 'read_file', { llmContent: FILE }],
  ['gemini-cli', 'AfterTool', 'replace', SHOWN],
  ['qwen-code', 'PostToolUse', 'read_file', { llmContent: FILE }],
  ['qwen-code', 'PostToolUse', 'edit', SHOWN],
  ['copilot-cli', 'PostToolUse', 'Read', FILE],
  ['opencode', 'PostToolUse', 'read', FILE],
  ['kilocode', 'PostToolUse', 'read', FILE],
  ['kimi-code', 'PostToolUse', 'Read', FILE],
  ['cursor', 'postToolUse', 'Read', JSON.stringify({ content: FILE })],
  ['vscode', 'PostToolUse', 'read_file', FILE],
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
  expect(redacted).toMatch(/OMITTED:file|\+kept/);
  // The digest of a file could give away a secret in it.
  expect(redacted).not.toMatch(new RegExp(`${FILE}|result_digest`));
});
