import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { expect, it } from 'vitest';

import {
  applyTodoChange,
  buildActivity,
  type Change,
  findFileDiffs,
  findQuestions,
  findSubagentReport,
  findTodoChange,
  shortenPaths,
  type Todo,
} from '../../src/activity/index.js';
import { SOURCE, writer } from './events.js';

/** Returns the rows of one kind after a call in the folder `/shop`. */
function rowsOf(kind: Change['kind'], name: string, args: JsonObject, end: JsonObject): object[] {
  const event = writer();
  const tool = { name, call_id: 'c' };
  const events = [
    event('session.started', { data: { cwd: '/shop' } }),
    event('tool.requested', { data: { tool, args } }),
    event('error' in end ? 'tool.failed' : 'tool.completed', { data: { tool, ...end } }),
  ];
  const rows = new Map<number, object>();
  buildActivity(SOURCE, 's', events, (change) => {
    if (change.kind === kind) rows.set(change.row.number, structuredClone(change.row));
  });
  return [...rows.values()];
}

it.each<[string, JsonObject]>([
  ['Edit', { file_path: 'a', old_string: 'x\ny', new_string: 'x\nz' }],
  ['MultiEdit', { file_path: 'a', edits: [{ old_string: 'x\ny', new_string: 'x\nz' }] }],
  ['edit', { filePath: 'a', oldString: 'x\ny', newString: 'x\nz' }],
  ['edit', { path: 'a', edits: [{ oldText: 'x\ny', newText: 'x\nz' }] }],
  ['Edit', { path: 'a', old_str: 'x\r\ny', new_str: 'x\r\nz' }],
  ['editor', { path: 'a', old_text: 'x\ny', new_text: 'x\nz' }],
  [
    'apply_patch',
    { patchText: '*** Begin Patch\n*** Update File: a\n@@ f\n x\n-y\n+z\n*** End Patch' },
  ],
  [
    'Bash',
    {
      command:
        "apply_patch <<'E'\n*** Begin Patch\n*** Update File: a\n x\n-y\n+z\n*** End Patch\nE",
    },
  ],
])('the input of %s gives a diff: %j', (tool, input) => {
  expect(findFileDiffs(tool, input)).toMatchObject([
    { path: 'a', change: 'modified', hunks: [{ lines: [' x', '-y', '+z'] }] },
  ]);
});

it('a line of megabytes that repeats apply_patch does not stop the reading', () => {
  expect(findFileDiffs('Bash', { command: 'apply_patch '.repeat(200_000) })).toEqual([]);
});

it('a tool that only looks like an edit changes no file', () => {
  expect(findFileDiffs('Read', { file_path: 'a' })).toEqual([]);
  expect(findFileDiffs('mcp__wiki__write', { path: 'a', content: 'b' })).toEqual([]);
});

it('the result of an edit gives the numbers of its lines, and says whether the file is new', () => {
  const input = { file_path: 'a', content: 'x\nz\n' };
  const structuredPatch = [
    { oldStart: 7, newStart: 8, lines: ['-y', '+z', '\\ No newline'] },
    null,
  ];
  const fileDiff = '--- a\n+++ a\n@@ -7,1 +8,1 @@\n-y\n+z\n';
  for (const result of [{ structuredPatch }, { returnDisplay: { fileDiff } }]) {
    expect(findFileDiffs('Write', input, result)[0]?.hunks[0]).toEqual({
      oldStart: 7,
      newStart: 8,
      lines: ['-y', '+z'],
    });
    expect(rowsOf('edit', 'Write', input, { result })).toMatchObject([
      { path: '/shop/a', change: 'modified', linesAdded: 1, linesRemoved: 1 },
    ]);
  }
  expect(rowsOf('edit', 'write', input, { result: 'Created file successfully: a' })).toMatchObject([
    { change: 'added' },
  ]);
});

it('a patch has an edit for each file, and its call has their names', () => {
  const files =
    '*** Add File: ../n\n+1\n*** Delete File: d\n*** Update File: m\n*** Move to: o\n-2\n+3';
  const input = { command: `*** Begin Patch\n${files}\n*** End Patch\n` };
  expect(rowsOf('edit', 'apply_patch', input, {})).toMatchObject([
    { path: '/n', change: 'added' },
    { path: '/shop/d', change: 'deleted' },
    { path: '/shop/m', change: 'deleted' },
    { path: '/shop/o', change: 'added' },
  ]);
  expect(rowsOf('call', 'apply_patch', input, {})).toMatchObject([
    // The patch doesn't say how many lines the deleted file had.
    { text: '../n, d, m, o', linesAdded: 0, linesRemoved: 0 },
  ]);
});

it('a call that adds a step to the to-do list, or changes its status, says so', () => {
  const step = { subject: 'Mend', description: 'At length' };
  expect(rowsOf('call', 'TaskCreate', step, {})).toMatchObject([{ text: 'Mend' }]);
  const change = { taskId: '2', status: 'in_progress' };
  expect(rowsOf('call', 'TaskUpdate', change, {})).toMatchObject([{ text: 'step 2: in progress' }]);
});

it('commits and pull requests count only if the output of their own command shows them', () => {
  const find = (command: string, end: JsonObject) => rowsOf('commit', 'Bash', { command }, end);
  const line = '[fix/tax (root-commit) 1a2b3c4] Add the tax';
  const url = 'https://example.com/shop/cart/pull/7';
  expect(
    find('git commit -m x && git push', { error: { message: `Exit code 1\n${line}` } }),
  ).toMatchObject([{ kind: 'commit', ref: '1a2b3c4', branch: 'fix/tax', title: 'Add the tax' }]);
  expect(find('gh pr create --title "Tax"', { result: { stdout: url } })).toMatchObject([
    { kind: 'pull-request', ref: url, title: 'Tax' },
  ]);
  expect(find('cat log.txt', { result: `${line}\n${url}` })).toEqual([]);
  expect(find('gh pr create', { error: { message: `already exists:\n${url}` } })).toEqual([]);
});

it('a to-do list follows whole lists and changes of single steps', () => {
  let todos: readonly Todo[] = [];
  const change = (input: JsonObject, result?: JsonValue): string[] => {
    todos = applyTodoChange(todos, findTodoChange(input, result)!);
    return todos.map(({ text, status }) => `${text} ${status}`);
  };
  expect(change({ todos: '- [x] a\n- [ ] b' })).toEqual(['a completed', 'b pending']);
  expect(change({ plan: [{ step: 'c', status: 'completed' }] })).toEqual(['c completed']);
  expect(change({ subject: 'd' }, { task: { id: '1' } })).toEqual(['d pending']);
  change({ subject: 'e' }, 'Task #2 created');
  expect(change({ taskId: '2', status: 'in_progress' })).toEqual(['d pending', 'e in-progress']);
  expect(change({ taskId: '1', status: 'deleted' })).toEqual(['e in-progress']);
});

it.each<JsonValue>([
  { answers: { 'Which colour?': 'Red' } },
  '{"answers":{"colour":{"answers":["Red"]}}}',
  { llmContent: '{"answers":{"0":"Red"}}' },
  'User has answered your questions: "Which colour?"="Red". You can now continue.',
  { llmContent: 'User has provided the following answers:\n\n**Colour**: Red' },
])('a question has the answer in the result %j', (result) => {
  const questions = [{ question: 'Which colour?', id: 'colour', header: 'Colour' }];
  expect(findQuestions({ questions }, result)).toEqual([
    { question: 'Which colour?', answer: 'Red' },
  ]);
});

it('the result of a subagent is its report, unless it only says that the subagent has started', () => {
  expect(findSubagentReport({ content: [{ text: 'Two' }] })).toBe('Two');
  expect(findSubagentReport('<task id="s">\n<task_result>\nTwo\n</task_result>\n</task>')).toBe(
    'Two',
  );
  expect(findSubagentReport('{"agent_id":"a"}')).toBeUndefined();
  expect(
    findSubagentReport('<subagent sessionID="s" state="running">\nWait\n</subagent>'),
  ).toBeUndefined();
});

it('shortenPaths changes only whole paths inside the folder', () => {
  expect(shortenPaths('diff /a+b/x /a+bc/y /z/a+b/y "/a+b/"', '/a+b')).toBe(
    'diff x /a+bc/y /z/a+b/y "/a+b/"',
  );
  expect(shortenPaths('C:\\shop\\x', 'C:\\shop')).toBe('x');
});
