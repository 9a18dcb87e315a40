import { expect, it } from 'vitest';

import { adapter } from '../../src/vscode/index.js';
import { transcript } from '../../src/vscode/transcript.js';

it('a call of VS Code has the id that its transcript uses, also without a session', () => {
  const [call] = adapter.create({ host: 'laptop' }).handle({
    hook_event_name: 'PreToolUse',
    tool_name: 'read_file',
    tool_use_id: 'call_1__vscode-1790000000001',
  });
  expect(call?.event).toMatchObject({ session: 'unknown', data: { tool: { call_id: 'call_1' } } });
});

it.for([
  ['{"folder":"file:///home/Ren%C3%A9e/my%20shop"}', '/home/Renée/my shop'],
  ['{"folder":"file:///c%3A/shop"}', 'c:/shop'],
  ['{"workspace":"file:///a.code-workspace"}', undefined],
  ['{', undefined],
])('a past session in the workspace %s has the folder %s', ([workspace, folder]) => {
  const startTime = '2026-12-25T10:00:00Z';
  const line = { id: 'e', timestamp: startTime, data: { sessionId: 's', startTime } };
  const [start] = transcript.createReader('', workspace).read(JSON.stringify(line)) ?? [];
  expect([start?.payload.session_id, start?.payload.cwd]).toEqual(['s', folder]);
});
