import type { TestEndpoint } from '@aepkit/endpoint/testing';
import {
  type Client,
  createClient,
  describeFold,
  describeItem,
  formatChange,
} from '@aepkit/model/api/client';
import { buildWire } from '@aepkit/testkit';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';

import { ndjson, post, startHistory } from '../../../core/support.js';

const CONVERSATION = 'GET /api/sessions/{sessionId}/conversation';
const DOCUMENT = 'GET /api/sessions/{sessionId}/document';
const START = Date.now() - 600_000;

let monitor: TestEndpoint;
let api: Client;

beforeAll(async () => {
  monitor = await startHistory();
  const { authorization = '' } = await monitor.authorize('owner');
  api = createClient({ url: monitor.url, token: authorization.slice('Bearer '.length) });
});

afterAll(() => monitor.close());

type Step = readonly [type: string, data: object, more?: object];

const say = (text: string, data = {}, more = {}): Step => [
  'x.a.message.replied',
  { text, ...data },
  more,
];
const ask = (name: string, args: object, data = {}): Step => [
  'tool.requested',
  { tool: { name, call_id: name }, args, args_digest: 'a'.repeat(32), ...data },
];
const done = (name: string, result: unknown = ''): Step => [
  'tool.completed',
  { tool: { name, call_id: name }, result },
];
const fail = (name: string): Step => [
  'tool.failed',
  { tool: { name, call_id: name }, error: { message: 'no rule' } },
];
const use = (name: string, args: object, result?: unknown) => [ask(name, args), done(name, result)];
const second = (n: number) => ({ time: new Date(START + n * 1000).toISOString() });

/** Starts a session in `/shop` with a turn. Its Events are a second apart. */
async function startSession(session: string, capture: 'full' | 'metadata' = 'full') {
  let next = 0;
  const add = async (...steps: readonly Step[]): Promise<void> => {
    const events = steps.map(([type, data, more]) => {
      const seq = next++;
      const id = `${session}-${seq}`;
      return buildWire({
        session,
        run: 'r',
        id,
        seq,
        type,
        data,
        capture,
        ...second(seq),
        ...more,
      });
    });
    expect((await post(monitor.url, ndjson(events))).status).toBe(202);
  };
  const hasText = capture === 'full';
  await add(
    ['session.started', hasText ? { cwd: '/shop' } : {}],
    ['run.started', hasText ? { prompt: 'Mend it' } : {}],
  );
  const sessionId = await findSessionId(session);
  return { sessionId, add, read: (query = {}) => readLines(sessionId, query) };
}

async function findSessionId(prefix: string): Promise<number> {
  return (await api.call('GET /api/sessions', { prefix })).sessions[0]!.sessionId;
}

async function readLines(sessionId: number, query = {}): Promise<string[]> {
  const { items } = await api.call(CONVERSATION, { sessionId, ...query });
  return items.map(
    (item) => `${item.kind}: ${describeItem(item, { code: String, plain: String })}`,
  );
}

it("the calls of a subagent that has failed aren't counted for an earlier one", async () => {
  const { add, read } = await startSession('failed-subagent');
  await add(
    ...use('Agent', { description: 'Audit' }),
    ask('Task', { description: 'Repair' }),
    ask('Read', { file_path: '/shop/a' }, { subagent: 'Task' }),
    done('Read'),
    fail('Task'),
  );
  expect(await read()).toContain('calls: Read a');
});

it('a conversation folds calls between texts, and puts a late message at its time', async () => {
  const { sessionId, add, read } = await startSession('story');
  await add(...use('Read', { file_path: '/shop/a' }), ask('Grep', { pattern: 'x' }));
  expect((await read()).slice(1)).toEqual(['calls: Read a', 'call: Running Grep x']);

  await add(
    done('Grep'),
    ...use('Edit', { file_path: '/shop/a', old_string: 'x', new_string: 'y' }),
    ...[1, 2].flatMap(() => [ask('Bash', { command: 'make /shop/all' }), fail('Bash')]),
    ...use('TodoWrite', { todos: [{ content: 'Test', status: 'pending' }] }),
    ...use('Agent', { description: 'Audit' }, { isAsync: true, agentId: 'sub' }),
    ask('Read', {}, { subagent: 'sub' }),
    done('Read'),
    ...use('AskUserQuestion', { questions: [{ question: 'Red?' }] }, { answers: { 'Red?': 'No' } }),
    ['x.a.run.end_proposed', { summary: 'Done.' }],
    say('Two faults.', { kind: 'report', subagent: 'sub' }),
    ['run.finished', { summary: 'Done.' }],
    say('Hm.', { kind: 'reasoning' }, second(2)),
    say('I look.', {}, second(2)),
  );
  expect(await read()).toEqual([
    'prompt: Mend it',
    'thinking: Hm.',
    'text: I look.',
    'calls: Read a',
    'calls: Searched x',
    'edits: Edited a',
    'call: make all failed 2 times: no rule',
    'subagent: Subagent: Audit (1 tool call, 7s)',
    'question: Asked: Red? You answered: No',
    'text: Done.',
    'end: Done in 21s · 1 file',
  ]);

  const fold = await api.call(`${CONVERSATION}/{item}/calls`, { sessionId, item: 'calls-1' });
  expect(fold.calls).toMatchObject([{ text: 'a' }]);
  const { results } = await api.call('GET /api/search', { text: 'Hm', sessionId: [sessionId] });
  const hits = results[0]?.hits ?? [];
  expect(hits).toMatchObject([{ place: 'thinking', turn: 1 }]);
  expect(await read({ at: hits[0]?.event, count: 1 })).toEqual(['thinking: Hm.']);

  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  expect(markdown).toMatch(
    /\*\*You:\*\*\n\n> Mend it\n\n\*\*Agent:\*\*\n\n> I look\.\n\n- Read `a`[^]* {2}> Two faults\.[^]*## Tasks\n\n- \[ \] Test\n\n## Changes\n/,
  );
  expect(markdown).not.toContain('Hm.');
});

const runs = (command: string, output = '') => use('Bash', { command }, output);

it('commands are named, with the results of tests, the error, the commit and the outcome', async () => {
  const { sessionId, add, read } = await startSession('outcome');
  const message =
    'Exit code 1\n✔ adds lines\nAssertionError: 3 is not 4\nTests: 1 failed, 2 passed';
  await add(
    ask('Bash', { command: 'npm test' }),
    ['tool.failed', { tool: { name: 'Bash', call_id: 'Bash' }, error: { message } }],
    ...use('Write', { file_path: 'money.ts', content: 'a\n' }, { type: 'create', content: 'a\n' }),
    ...use('mcp__aepkit__search_history', { query: 'cents' }),
    ...runs('npm test', 'Tests: 3 passed, 3 total'),
    ...runs('git add . && git commit -m Round', '[main f1995c8] Round'),
    ['run.finished', {}],
  );
  expect((await read()).slice(1)).toEqual([
    'call: npm test · 1 failed: AssertionError: 3 is not 4',
    'edits: Created money.ts (+1 −0)',
    'call: aepkit: search history cents',
    'call: npm test · 3 passed',
    'call: git add . && git commit -m Round',
    'commit: Committed f1995c8 Round',
    'end: Done in 11s · 3 tests passed · 1 file +1 −0',
  ]);
  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  expect(markdown).toMatch(
    /^# Mend it\n[^]*- Outcome: Done · 3 tests passed[^]*- `npm test` · 3 passed/,
  );

  const guest = await createClient({ url: monitor.url }).call(CONVERSATION, { sessionId });
  expect(JSON.stringify(guest)).not.toMatch(/npm|Assertion|money|f1995c8|Round/);
});

it('steps after the eighth fold, except for tests, failures and commits', async () => {
  const { sessionId, add } = await startSession('folds');
  const steps = (count: number) => Array.from({ length: count }, () => runs('ls')).flat();
  await add(
    ...steps(11),
    ...runs('npm test'),
    ...steps(2),
    ask('Bash', { command: 'make' }),
    fail('Bash'),
    ...runs('git commit -a', '[main f1995c8] Round'),
    say('Next.'),
    ...steps(9),
  );
  const { items } = await api.call(CONVERSATION, { sessionId });
  const shown = items.flatMap((item) => (item.fold ? (describeFold(item) ?? []) : item.kind));
  const calls = (count: number) => Array<string>(count).fill('call');
  expect(shown).toEqual([
    ...['prompt', ...calls(8), '3 more steps', 'call', '2 more steps', 'call', 'call', 'commit'],
    ...['text', ...calls(9)],
  ]);
  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  expect(markdown?.match(/^- `ls`$/gm)).toHaveLength(22);
});

it("a fold never hides a turn's first edit", async () => {
  const { sessionId, add } = await startSession('folded-edit');
  const look = (count: number) => Array.from({ length: count }, () => runs('ls')).flat();
  const edit = use('Edit', { file_path: '/shop/a', old_string: 'x', new_string: 'y' });
  await add(...look(10), ...edit, ...look(1), ...edit);
  const { items } = await api.call(CONVERSATION, { sessionId });
  const shown = items.flatMap((item) => (item.fold ? (describeFold(item) ?? []) : item.kind));
  expect(shown.slice(9)).toEqual(['2 more steps', 'edits', '2 more steps']);
});

it('a search lists three hits of a session, or all if it names only that one', async () => {
  const { sessionId, add } = await startSession('many-hits');
  const texts = [1, 2, 3, 4, 5].map((number) => `wombat ${number}`);
  await add(...texts.flatMap((text) => runs('ls', text)));
  const find = async (query = {}) => {
    const { results } = await api.call('GET /api/search', { text: 'wombat', ...query });
    return results[0]?.hits.map(({ text }) => text);
  };
  expect(await find()).toEqual(texts.slice(0, 3));
  expect(await find({ sessionId: [sessionId] })).toEqual(texts);
});

it("an export has every call in full, including a subagent's", async () => {
  const { sessionId, add } = await startSession('whole');
  const script = `cat <<EOF\n  a  \`b\`\n${'x'.repeat(2000)}\nEOF`;
  const output = 'line\n'.repeat(20_000);
  await add(
    ...['a', 'b', 'c', 'd'].flatMap((name) => use('Read', { file_path: `/shop/${name}` })),
    ...use('Bash', { command: script, description: 'Print it' }, output),
    ...use('TodoWrite', { todos: [{ content: 'Dropped later', status: 'pending' }] }),
    ...use('Agent', { description: 'Audit', prompt: 'Check all' }, { agentId: 'sub' }),
    ask('Bash', { command: './check.sh' }, { subagent: 'sub' }),
    done('Bash', 'checked'),
  );
  const { parts } = await api.call(DOCUMENT, { sessionId });
  const outputs = parts.flatMap(({ calls }) => calls.map((call) => call.output?.text));
  expect(outputs).toEqual(['', '', '', '', output, '', 'agentId: sub', 'checked']);

  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  for (const text of [
    'the output of calls are left out',
    '- Read `c`\n- Read `d`\n',
    script.replace(/^/gm, '  > '),
    '> description: Print it',
    'content: Dropped later',
    '> prompt: Check all',
    '\n  - `./check.sh`',
  ]) {
    expect(markdown).toContain(text);
  }
  expect(markdown).not.toContain('checked');
});

it('an export hides secrets before anything is cut, and the conversation keeps them', async () => {
  const { sessionId, add } = await startSession('secrets');
  const token = `ghp_${'Zq7Kx9'.repeat(6)}`;
  const cutAt = (chars: number): string => `${'x'.repeat(chars - 12)}:${token}`;
  await add(
    ['x.a.message.submitted', { text: cutAt(80) }, second(-1)],
    say('Sign in with tiger-4217, kim@example.com'),
    ...runs('DB_PASSWORD=tiger-4217 ./deploy /home/dev', token),
    ...use('mcp__db__open', { password: 'opensesame', pin: 7 }),
    ask('Bash', { command: cutAt(1000) }),
    ['tool.failed', { tool: { name: 'Bash', call_id: 'Bash' }, error: { message: cutAt(1000) } }],
    ...use('Write', { file_path: 'a.js', content: `use('${token}')\n` }, { type: 'create' }),
    ...runs('TOKEN=tool.requested make'),
    ['tool.requested', { tool: { call_id: 'unnamed' } }, { subject: `API_KEY=lily-9981 ${token}` }],
    say('It took lily-9981'),
  );
  const secrets = /ghp_Z|tiger|opensesame|lily/;
  expect(JSON.stringify(await api.call(CONVERSATION, { sessionId }))).toMatch(secrets);
  for (const route of [DOCUMENT, 'GET /api/sessions/{sessionId}/markdown'] as const) {
    const text = JSON.stringify(await api.call(route, { sessionId }));
    expect(text).not.toMatch(secrets);
    expect(text).toMatch(/kim@example.com[^]*deploy \/home\/dev[^]* make[^]*\+use\('\[REDACTED/);
  }
});

it('a hit leads to its call, even inside a subagent', async () => {
  const { sessionId, add } = await startSession('hit');
  await add(
    ...use('Agent', { description: 'Audit' }, { agentId: 'sub' }),
    ask('Bash', { command: './check.sh' }, { subagent: 'sub' }),
    ['attention.requested', { kind: 'permission', prompt: 'May I?' }, { cause: 'hit-4' }],
    done('Bash', 'a meerkat'),
    say('Fine.'),
  );
  const open = (at: string) => api.call(CONVERSATION, { sessionId, at, count: 1 });
  for (const at of ['hit-4', 'hit-5', 'hit-6']) {
    expect(await open(at)).toMatchObject({
      items: [{ kind: 'subagent' }],
      targetCall: { text: './check.sh' },
    });
  }
  expect(await open('hit-7')).not.toHaveProperty('targetCall');
});

it('an answer is only cut like any other text', async () => {
  const { sessionId, add, read } = await startSession('answer');
  const answer = 'word '.repeat(500);
  await add(
    ...use(
      'AskUserQuestion',
      { questions: [{ question: 'Why?' }] },
      { answers: { 'Why?': answer } },
    ),
  );
  const { items } = await api.call(CONVERSATION, { sessionId });
  expect(items.at(-1)).toMatchObject({ questions: [{ answer }] });
  expect((await read({ chars: 4 })).at(-1)).toMatch(/answered: word$/);
});

it('a turn that has fallen silent ends as interrupted', async () => {
  const { add, read } = await startSession('silent');
  await add(say('Working on it'));
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 });
  onTestFinished(() => void vi.useRealTimers());
  expect((await read()).at(-1)).toBe('end: No result');
});

it('a call that waits for permission stays above a prompt that was typed meanwhile', async () => {
  const { add, read } = await startSession('queued');
  await add(
    ask('Bash', { command: 'make' }),
    ['attention.requested', { kind: 'permission', prompt: 'May I?' }, { cause: 'queued-2' }],
    ['x.a.message.submitted', { text: 'Then test it' }],
    ['attention.answered', { answer: { option: 'allow' }, via: 'oob' }, { subject: 'queued-3' }],
    done('Bash'),
  );
  expect(await read()).toEqual([
    'prompt: Mend it',
    'call: make (you allowed)',
    'prompt: Then test it',
  ]);
});

it('a window opens at the end or at a target, and cuts long texts', async () => {
  const { sessionId, add, read } = await startSession('long');
  await add(...Array.from({ length: 30 }, (_, n) => say(`Text ${n}`)));
  expect(await read({ count: 2 })).toEqual(['text: Text 28', 'text: Text 29']);
  expect(
    await api.call(CONVERSATION, { sessionId, item: 'message-9', lead: 1, count: 1, chars: 4 }),
  ).toMatchObject({
    total: 31,
    from: 8,
    target: 9,
    items: [{ text: 'Text', chars: 6 }],
  });
  await expect(read({ turn: 2 })).rejects.toMatchObject({ code: 'unknown-turn' });
  await expect(readLines(9999)).rejects.toMatchObject({ code: 'unknown-session' });
});

it('an Event out of order renumbers a conversation that was read before', async () => {
  const { add, read } = await startSession('disorder');
  await add(say('Second', {}, { seq: 5, ...second(5) }));
  await read();
  await add(say('First'));
  expect((await read()).slice(1)).toEqual(['text: First', 'text: Second']);
});

it('an open block of code does not swallow the rest of the Markdown', async () => {
  const { sessionId, add } = await startSession('fence');
  await add(say('````js\n```\na'), say('After'));
  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  expect(markdown).toMatch(/\n> a\n\n\*\*Agent:\*\*\n\n> After\n$/);
});

it('the changes have only edits that happened, and no lines of a binary file', async () => {
  const { sessionId, add } = await startSession('changes');
  await add(
    ...use('Write', { file_path: 'src/b.ts', content: '1\n2\n3\n' }, { type: 'create' }),
    ...use('Write', { file_path: 'a.png', content: 'PNG\0\0' }),
    ask('Write', { file_path: 'src/failed.ts', content: 'x' }),
    fail('Write'),
    ...use('Bash', { command: 'git commit -am Tax' }, '[main 1a2b3c4] Tax'),
  );
  expect(
    await api.call('GET /api/sessions/{sessionId}/files', { sessionId, turn: 1 }),
  ).toMatchObject({
    files: [{ name: 'a.png' }, { name: 'src/b.ts', path: '/shop/src/b.ts', change: 'added' }],
    commits: [{ hash: '1a2b3c4', turn: 1 }],
  });
  const { edits } = await api.call('GET /api/sessions/{sessionId}/edits', { sessionId, lines: 2 });
  expect(edits).toMatchObject([
    { lines: 3, hunks: [{ newStart: 1, lines: ['+1', '+2'] }] },
    { noDiff: 'binary', hunks: [] },
  ]);
  expect((await api.call('GET /api/search', { changed: './src' })).results).toMatchObject([
    { session: { sessionId }, hits: [{ text: 'src/b.ts' }] },
  ]);
});

const FILES = 'GET /api/sessions/{sessionId}/files';
const patch = (...lines: string[]) => ({ command: ['*** Begin Patch', ...lines].join('\n') });
const edit = (path: string, oldStart: number, ...lines: string[]) =>
  use('Edit', { file_path: path }, { structuredPatch: [{ oldStart, newStart: oldStart, lines }] });

it('the changes are net, for a session, a turn, and since an edit', async () => {
  const { sessionId, add } = await startSession('net');
  await add(...edit('a', 5, '-1', '+2'), ...edit('same', 1, '-x', '+y'));
  const { lastEdit } = await api.call(FILES, { sessionId });
  const later = [
    ['run.started', { prompt: 'Again' }] as const,
    ...edit('a', 5, '-2', '+3'),
    ...edit('same', 1, '-y', '+x'),
    ...use('apply_patch', patch('*** Update File: a', '*** Move to: b')),
  ];
  await add(...later.map(([type, data]): Step => [type, data, { run: 'r2' }]));

  const read = async (query: object) =>
    (await api.call(FILES, { sessionId, lines: 9, ...query })).files
      .flatMap(formatChange)
      .join('\n');
  const renamed =
    'diff --git a/a b/b\nrename from a\nrename to b\n--- a/a\n+++ b/b\n@@ -5,1 +5,1 @@';
  expect(await read({})).toBe(`${renamed}\n-1\n+3`);
  expect(await read({ turn: 1, path: 'a' })).toMatch(/@@\n-1\n\+2$/);
  expect(await read({ after: lastEdit })).toMatch(/\n-2\n\+3\ndiff[^]*\n-y\n\+x$/);
  await expect(read({ after: 'other' })).rejects.toMatchObject({ code: 'unknown-edit' });

  const all = await api.call(FILES, { sessionId });
  expect(all).toMatchObject({ total: 1, linesAdded: 1, mayMissShellEdits: false });
  expect(await api.call(FILES, { sessionId, after: all.lastEdit! })).toMatchObject({
    total: 0,
    lastEdit: all.lastEdit,
  });
  const { markdown } = await api.call('GET /api/sessions/{sessionId}/markdown', { sessionId });
  expect(markdown).toContain(`## Changes\n\n\`\`\`diff\n${renamed}\n-1\n+3\n\`\`\``);

  // The owner's counts are in memory now, and a guest must get neither them nor any line.
  const guest = createClient({ url: monitor.url });
  const hidden = await guest.call(FILES, { sessionId, lines: 9 });
  expect(hidden.files.flatMap(({ diffs }) => diffs.flatMap(({ hunks }) => hunks))).toEqual([]);
  expect(hidden.total).toBe(1);
  await expect(guest.call(FILES, { sessionId, path: 'b' })).rejects.toMatchObject({
    code: 'key-needed',
  });
});

it('an edit that waited for a person counts as later than one that overtook it', async () => {
  const { sessionId, add } = await startSession('overtaken');
  await add(ask('Write', { file_path: 'slow', content: 'x' }), ...edit('fast', 1, '-1', '+2'));
  const { lastEdit } = await api.call(FILES, { sessionId });
  await add(done('Write'));
  const { files } = await api.call(FILES, { sessionId, after: lastEdit! });
  expect(files).toMatchObject([{ name: 'slow' }]);
});

it("a file's diff is found whether its accents are composed or decomposed", async () => {
  const { sessionId, add } = await startSession('accents');
  await add(...edit('cafe\u0301', 1, '-1', '+2'), ...edit('cafe', 1, '-1', '+2'));
  const { files } = await api.call(FILES, { sessionId, path: 'caf\u00e9' });
  expect(files).toMatchObject([{ name: 'cafe\u0301' }]);
});

it("edits that can't be combined come in order, until a transcript has their diffs", async () => {
  const { sessionId, add } = await startSession('late');
  await add(
    ...edit('a', 5, '-1', '+key [REDACTED:secret]'),
    ...use('apply_patch', patch('*** Update File: a', '-x', '+y', '*** Delete File: b')),
    ...use('Bash', { command: 'make' }),
  );
  const read = () => api.call(FILES, { sessionId, lines: 9 });
  const before = await read();
  expect(before).toMatchObject({
    mayMissShellEdits: true,
    files: [
      { isNet: false, diffs: [{ isRedacted: true }, { hunks: [{ oldStart: null }] }] },
      { change: 'deleted', diffs: [{ noDiff: 'not-reported' }] },
    ],
  });
  expect(formatChange(before.files[0]!).join('\n')).toMatch(/can't be combined[^]*\n@@\n-x\n\+y$/);

  const diffs = [
    { path: '/shop/b', change: 'deleted', added: 0, removed: 1, diff: '@@ -1 +0,0 @@\n-b\n' },
    { path: '/shop/a', change: 'modified', added: 1, removed: 1, diff: '@@ -6 +6 @@\n-x\n+y\n' },
  ].map((diff) => ({ ...diff, form: 'exact' }));
  await add(['x.a.tool.diffs', { tool: { name: 'apply_patch', call_id: 'apply_patch' }, diffs }]);
  expect((await read()).files).toMatchObject([
    { isNet: true, diffs: [{ hunks: [{ oldStart: 5 }], lines: 4 }] },
    { linesRemoved: 1, diffs: [{ hunks: [{ lines: ['-b'] }] }] },
  ]);
  const { session } = await api.call('GET /api/sessions/{sessionId}', { sessionId });
  expect(session).toMatchObject({ linesAdded: 2, linesRemoved: 3 });
});

it('a caller without a key gets the shape of a conversation, and nothing of its text', async () => {
  const { sessionId, add } = await startSession('hidden');
  await add(say('Secret'), ...use('TodoWrite', { todos: [{ content: 'Secret' }] }));
  expect((await api.call(CONVERSATION, { sessionId })).todos).toHaveLength(1);

  const guest = createClient({ url: monitor.url });
  expect(await guest.call(CONVERSATION, { sessionId })).toMatchObject({
    textState: 'hidden',
    todos: [],
    items: [{ text: null }, { text: null, chars: 0 }],
  });
  for (const refused of [
    () => guest.call(DOCUMENT, { sessionId }),
    () => guest.call('GET /api/sessions/{sessionId}/markdown', { sessionId }),
    () => guest.call('GET /api/sessions/{sessionId}/files', { sessionId, path: '/shop/a' }),
    () => guest.call('GET /api/search', { changed: 'a' }),
  ]) {
    await expect(refused()).rejects.toMatchObject({ code: 'key-needed' });
  }
});

it('a session without text says so', async () => {
  const { sessionId } = await startSession('bare', 'metadata');
  expect(await api.call(CONVERSATION, { sessionId })).toMatchObject({ textState: 'not-stored' });
});

it('the answer to a guardrail is a word, not the id of its option', async () => {
  const { sessionId, add } = await startSession('guarded');
  const options = [{ id: 'go-on', label: 'Continue' }];
  const request = { id: '01ARZ3NDEKTSV4RRFFQ69G5FAV', subject: 'brake' };
  const link = { subject: request.id, cause: request.id };
  await add(
    ['attention.requested', { kind: 'other', prompt: 'Three failures', options }, request],
    ['attention.answered', { answer: { option: 'go-on' }, via: 'control' }, link],
    ['attention.resolved', { resolution: 'answered' }, link],
  );
  const { items } = await api.call(CONVERSATION, { sessionId });
  expect(items.at(-1)).toMatchObject({ kind: 'question', questions: [{ answer: 'Continued' }] });
});

it('the request of a guardrail that has since been removed keeps its question and answer', async () => {
  const { sessionId, add } = await startSession('removed-guardrail');
  const prompt = 'A Git command could discard 2 files that another session changed.';
  const brake = { rule: 'shared-folder', effect: 'discard', files: 2, sessionId: 1 };
  const request = { id: '01ARZ3NDEKTSV4RRFFQ69G5FAX', subject: 'brake' };
  const link = { subject: request.id, cause: request.id };
  await add(
    ['attention.requested', { kind: 'other', prompt, brake }, request],
    ['attention.answered', { answer: { option: 'deny' }, via: 'control' }, link],
    ['attention.resolved', { resolution: 'answered' }, link],
  );
  const { items } = await api.call(CONVERSATION, { sessionId });
  expect(items.at(-1)).toMatchObject({ questions: [{ question: prompt, answer: 'Denied' }] });
});

it("a turn's duration leaves out the time that it waited for a person", async () => {
  const { sessionId, add } = await startSession('waited');
  const id = '01ARZ3NDEKTSV4RRFFQ69G5FAW';
  await add(
    ['attention.requested', { kind: 'permission', prompt: 'make' }, { id, ...second(10) }],
    ['attention.resolved', { resolution: 'answered' }, { subject: id, cause: id, ...second(110) }],
    ['run.finished', {}, second(130)],
  );
  const { items } = await api.call(CONVERSATION, { sessionId });
  const wholeMs = START + 130_000 - (items[0]?.time ?? 0);
  expect(items.at(-1)).toMatchObject({ kind: 'end', ms: wholeMs - 100_000 });
});

it('a link to an Event of a call that waited for permission leads to that call', async () => {
  const { add, read } = await startSession('linked');
  const id = '01ARZ3NDEKTSV4RRFFQ69G5FZZ';
  await add(
    say("I'll build it"),
    ask('Bash', { command: 'make' }),
    ['attention.requested', { kind: 'permission', prompt: 'make' }, { id, cause: 'linked-3' }],
    ['attention.answered', { answer: { option: 'allow' }, via: 'oob' }, { subject: id }],
    ['attention.resolved', { resolution: 'answered' }, { subject: id }],
    done('Bash'),
  );
  const follow = async (seq: number) => (await read({ at: `linked-${seq}`, lead: 0 }))[0];
  expect(await Promise.all([2, 3, 7].map(follow))).toEqual([
    "text: I'll build it",
    'call: make (you allowed)',
    'call: make (you allowed)',
  ]);
});
