// What an import keeps of a transcript's text, as search and the exports show it.
import { expect, it } from 'vitest';

import {
  api,
  hook,
  importAndShow,
  readItems,
  runImport,
  show,
  useImports,
  write,
} from '../../../live/transcripts/imported-home.js';
import { claude, newId, pi } from '../../../live/transcripts/transcript-lines.js';

useImports();

type Claude = ReturnType<typeof claude>;

const shell = (s: Claude, seconds: number, command: string, output: string, members = {}) => [
  s.user(seconds, `<bash-input>${command}</bash-input>`),
  s.user(seconds + 1, `<bash-stdout>${output}</bash-stdout><bash-stderr></bash-stderr>`, members),
];

function call(s: Claude, seconds: number, name: string, input: object, result: object) {
  const id = newId();
  const { content = 'ok', is_error, ...members } = result as Record<string, unknown>;
  return [
    s.answer(seconds, { content: [{ type: 'tool_use', id, name, input }], stop: 'tool_use' }),
    s.user(seconds + 9, [{ type: 'tool_result', tool_use_id: id, content, is_error }], members),
  ];
}

async function exportSession(s: { readonly id: string }) {
  const { sessionId } = await importAndShow(s);
  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  const { parts } = await api.call('GET /api/sessions/{sessionId}/document', { sessionId });
  const outputs = parts.flatMap(({ calls }) => calls.map(({ output }) => output?.text));
  return { markdown, outputs };
}

it('a ! command of Claude Code is a turn with its output, whether or not the model answers', async () => {
  const s = claude();
  write(
    s.file,
    shell(s, 1, 'ls', 'a &amp; b'),
    shell(s, 10, 'npm test', 'It broke', { turnOrigin: 'human' }),
    s.answer(12),
    s.user(20, '<command-name>/model</command-name>'),
    s.user(20, '<local-command-stdout>Set</local-command-stdout>'),
    shell(s, 30, 'pwd', '/srv'),
  );
  expect((await exportSession(s)).outputs).toEqual(['a & b', 'It broke', '/srv']);
  const { turns, calls } = await show(s);
  expect(turns.map(({ prompt, outcome }) => `${prompt}: ${outcome}`)).toEqual([
    '! ls: finished',
    '! npm test: finished',
    '! pwd: finished',
  ]);
  // Nothing says how it exited.
  expect(calls.map(({ tests }) => tests)).toEqual([null, null, null]);
});

it("a fork doesn't take the ! commands that it has copied", async () => {
  const s = claude();
  const copy = [s.user(5, 'Go'), s.answer(6, {}, { requestSessionId: 'other' })];
  write(s.file, shell(s, 1, 'ls', 'a'), copy, shell(s, 10, 'pwd', '/srv'));
  expect((await importAndShow(s)).calls.map(({ text }) => text)).toEqual(['pwd']);
});

it('a ! command of pi is a turn with its output and its exit code', async () => {
  const s = pi();
  const run = (seconds: number, command: string, exitCode: number) =>
    s.message(seconds, { role: 'bashExecution', command, output: 'Some text', exitCode });
  write(s.file, s.header, run(1, 'ls', 0), s.turn(10), run(20, 'make', 2));
  expect((await exportSession(s)).outputs[0]).toBe('Some text');
  const { turns, calls } = await show(s);
  expect(turns.map(({ prompt }) => prompt)).toEqual(['! ls', 'Count the orders.', '! make']);
  expect(calls.map(({ exitCode }) => exitCode)).toEqual([null, 2]);
});

it.each([
  [5000, false, 'Last'],
  [30_000, true, 'Last'],
  // This one is too long to be redacted whole.
  [150_000, true, 'd]\n…'],
])('an output of %i lines keeps its start, and says if it was cut', async (lines, isCut, end) => {
  const s = claude();
  const stdout = `First\n${'a line of "text" é\n'.repeat(lines)}Last`;
  const run = call(s, 2, 'Bash', { command: 'make' }, { toolUseResult: { stdout } });
  write(s.file, s.user(1, 'Go'), run, s.answer(20));
  const [output = ''] = (await exportSession(s)).outputs;
  expect([output.slice(0, 5), output.slice(-4)]).toEqual(['First', end]);
  expect(output.split('[output truncated]')).toHaveLength(isCut ? 2 : 1);
});

it('an export has what a subagent says between its calls, and its report once', async () => {
  const s = claude();
  const result = { toolUseResult: { agentId: 'a1', content: [{ type: 'text', text: 'Twelve' }] } };
  write(s.file, s.user(1, 'Go'), call(s, 2, 'Agent', { prompt: 'Count' }, result), s.answer(20));
  const own = { isSidechain: true, agentId: 'a1' };
  const say = (seconds: number, text: string) =>
    s.answer(seconds, { content: [{ type: 'text', text }], stop: null }, own);
  const steps = [s.call(3, 'Glob', own), say(5, 'Not there'), s.call(6, 'Grep', own)];
  write(s.subagentFile, steps, say(9, 'Twelve'));

  const { markdown } = await exportSession(s);
  expect(markdown?.match(/Twelve|Glob|Not there|Grep/g)).toEqual([
    'Twelve',
    'Glob',
    'Not there',
    'Grep',
  ]);
  expect(await readItems(s)).toEqual(['prompt: Go', 'subagent: Twelve', 'text: Done.']);
});

it('an export has the whole reason for a rejection', async () => {
  const s = claude();
  const userFeedback = `${'Use the other folder. '.repeat(100)}Last words`;
  const denial = { toolDenialKind: 'user-rejected', toolDenialBeforeRun: true, userFeedback };
  write(s.file, s.user(1, 'Go'), call(s, 2, 'Bash', { command: 'ls' }, denial), s.answer(20));
  expect((await exportSession(s)).markdown).toContain(userFeedback);
});

it.each([
  ['none', false],
  ['metadata', false],
  ['redacted', true],
])('an import stores no more of a turn than hooks did at %s', async (level, hasText) => {
  const start = Date.now();
  const s = claude((seconds) => new Date(start + seconds * 1000).toISOString());
  const promptId = newId();
  for (const name of ['SessionStart', 'UserPromptSubmit', 'Stop', 'SessionEnd']) {
    const members = { session_id: s.id, prompt_id: promptId, prompt: 'Go', cwd: '/srv/shop' };
    await hook(
      'claude-code',
      { ...members, hook_event_name: name },
      { headers: { 'aep-capture': level } },
    );
  }
  write(
    s.file,
    [s.user(-100, 'Before hooks'), s.answer(-99)],
    [s.user(0, 'Go', { promptId }), call(s, 1, 'Bash', { command: 'ls missed' }, {}), s.answer(11)],
    shell(s, 2, 'ls typed', 'a'),
    [s.user(100, 'After hooks'), s.answer(101)],
  );
  await runImport();
  await api.call('POST /api/import', { body: { capture: 'redacted' } });
  await expect.poll(async () => (await api.call('GET /api/import')).import?.state).toBe('done');

  const { turns, calls } = await show(s);
  expect(turns.map(({ prompt }) => prompt)).toContain('Before hooks');
  expect(turns.map(({ prompt }) => prompt)).toContain('After hooks');
  expect(calls.map(({ text }) => text)).toEqual(hasText ? ['ls missed', 'ls typed'] : [null, null]);
});
