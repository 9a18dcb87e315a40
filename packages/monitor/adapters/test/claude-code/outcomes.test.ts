// Denials, plans and shell edits, from the hook calls and lines of version 2.1.358 to the rows.
import type { AepEvent } from '@aepkit/envelope';
import { buildActivity, type Change, findSearchText } from '@aepkit/model/activity';
import { describe, expect, it } from 'vitest';

import { observe } from '../../src/claude-code/index.js';
import { transcript } from '../../src/claude-code/transcript.js';
import type { AdapterOptions, Observation, TranscriptStep } from '../../src/kit/index.js';
import { testAdapter } from './support.js';

const START = Date.UTC(2026, 0, 1);
const BASH = { tool_name: 'Bash', tool_use_id: 'c1', tool_input: { command: 'make' } };
const PLAN = { ...BASH, tool_name: 'ExitPlanMode', tool_input: { plan: 'Move' } };
const NO = "The user doesn't want to proceed with this tool use.";
const NO_BECAUSE = `${NO} To tell you how to proceed, the user said:\nUse staging`;
const BY_PERSON = { toolDenialKind: 'user-rejected', toolDenialBeforeRun: true };
const BY_RULE = { toolDenialKind: 'permission-rule' };
const INTERRUPTED = { type: 'user', message: { content: '[Request interrupted by user]' } };

/** A session whose hook calls and transcript lines go to the same adapter, as in the monitor. */
function createSession(options: Partial<AdapterOptions> = {}) {
  let now = START;
  const adapter = testAdapter({ ceiling: 'redacted', now: () => now, ...options });
  const reader = transcript.createReader();
  const events: AepEvent[] = [];
  const store = (made: readonly { event: AepEvent }[]) => events.push(...made.map((e) => e.event));
  const place = (steps: readonly TranscriptStep[] = []) => {
    for (const { payload, ...rest } of steps) store(adapter.handle(payload, rest));
  };

  return {
    adapter,
    reader,
    events,
    place,
    hook(name: string, members: object = {}) {
      now += 10;
      const payload = { session_id: 's', hook_event_name: name, prompt_id: 'p1', ...members };
      store(adapter.handle(JSON.parse(JSON.stringify(payload))));
    },
    read(members: object, time = (now += 10)) {
      const common = { sessionId: 's', uuid: `u${time}`, timestamp: new Date(time) };
      return reader.read(JSON.stringify({ ...common, ...members })) ?? [];
    },
    look(observation: Observation) {
      now += 1000;
      store(adapter.reconcile('s', observation));
    },
    rows<Kind extends Change['kind']>(wanted: Kind) {
      const rows = new Map<number, unknown>();
      buildActivity(events[0]!.source, 's', events, ({ kind, row }) => {
        if (kind === wanted) rows.set(row.number, row);
      });
      return [...rows.values()];
    },
  };
}

type Session = ReturnType<typeof createSession>;

/** Starts a turn with a call. Returns the steps of its lines. */
function startCall(session: Session, call: typeof BASH | typeof PLAN, hasHooks = true) {
  const { tool_name: name, tool_use_id: id, tool_input: input } = call;
  const content = [{ type: 'tool_use', id, name, input }];
  const steps = [
    ...session.read({ type: 'user', promptId: 'p1', message: { content: 'Go' } }),
    ...session.read({ type: 'assistant', requestId: 'r', message: { content } }),
  ];
  if (!hasHooks) return session.place(steps);
  session.hook('UserPromptSubmit', { prompt: 'Go' });
  session.hook('PreToolUse', call);
}

function readResult(session: Session, text: string, members: object) {
  const content = [{ type: 'tool_result', tool_use_id: 'c1', is_error: true, content: text }];
  return session.read({ type: 'user', message: { content }, ...members });
}

const endBatch = (session: Session, tool_response: string) =>
  session.hook('PostToolBatch', { tool_calls: [{ ...BASH, tool_response }] });

describe.each([
  ['a person', NO_BECAUSE, BY_PERSON, 'Use staging'],
  ['a person without a reason', NO, BY_PERSON, null],
  ['a hook', 'PreToolUse:Bash hook error: [sh guard]: Not today\n', BY_RULE, 'Not today'],
  ["a PermissionRequest hook's message", 'Ask Kim', BY_RULE, 'Ask Kim'],
  [
    'the settings',
    'Permission to use Bash with command make has been denied.',
    BY_RULE,
    'Denied by a permission rule',
  ],
])('a denial by %s', (_, text, members, error) => {
  it('keeps its reason once, if hooks and the transcript both report it', () => {
    const session = createSession();
    startCall(session, BASH);
    session.hook('PermissionRequest', BASH);
    endBatch(session, text);
    const steps = readResult(session, text, members);
    session.place([...steps, ...steps]);
    expect(session.rows('call')).toMatchObject([{ outcome: 'denied', error }]);
    const texts = session.events.map(findSearchText).filter((found) => found?.place === 'answer');
    expect(texts).toHaveLength(error === null ? 0 : 1);
  });

  it.each(['redacted', 'metadata'] as const)('is imported at the level %s', (ceiling) => {
    const session = createSession({ ceiling, namedRuns: true });
    startCall(session, BASH, false);
    session.place(readResult(session, text, members));
    const kept = ceiling === 'redacted' ? error : null;
    expect(session.rows('call')).toMatchObject([{ outcome: 'denied', error: kept }]);
  });
});

describe.each([
  ['automode-blocked', 'Denied by auto mode'],
  ['automode-unavailable', "Auto mode couldn't check this call"],
  ['automode-parsing-error', "Auto mode couldn't check this call"],
])('a result of the kind %s', (toolDenialKind, error) => {
  const text = 'Permission for this action was denied.';

  it("is imported as auto mode's denial", () => {
    const session = createSession({ namedRuns: true });
    startCall(session, BASH, false);
    session.place(readResult(session, text, { toolDenialKind }));
    expect(session.rows('call')).toMatchObject([{ outcome: 'denied', error }]);
    expect(session.rows('request')).toEqual([]);
  });

  it('adds nothing to the denial that a hook reported, and spares an identical call', () => {
    const session = createSession();
    startCall(session, BASH);
    session.hook('PermissionDenied', BASH);
    endBatch(session, text);
    session.hook('PreToolUse', { ...BASH, tool_use_id: 'c2' });
    session.hook('PermissionRequest', { ...BASH, tool_use_id: undefined });
    const count = session.events.length;
    session.place(readResult(session, text, { toolDenialKind }));
    expect(session.events.slice(count)).toEqual([]);
    expect(session.rows('call')).toMatchObject([{ outcome: 'denied' }, { endedAt: null }]);
  });

  it("stays one denied call if it's read before the hook arrives", () => {
    const session = createSession();
    startCall(session, BASH);
    session.place(readResult(session, text, { toolDenialKind }));
    session.hook('PermissionDenied', BASH);
    expect(session.rows('call')).toMatchObject([{ outcome: 'denied', error }]);
  });
});

it.each(['interrupted', 'cancelled'])('a result of the kind %s is no denial', (toolDenialKind) => {
  const session = createSession({ namedRuns: true });
  startCall(session, BASH, false);
  session.place(readResult(session, 'Stopped', { toolDenialKind }));
  expect(session.rows('call')).toMatchObject([{ outcome: 'unfinished' }]);
});

describe('a result that is written before its call', () => {
  const prompt = (promptId: string) => ({ type: 'user', promptId, message: { content: promptId } });
  const call = (id: string) => ({
    type: 'assistant',
    requestId: id,
    message: { content: [{ type: 'tool_use', id, name: 'Bash', input: { command: 'make' } }] },
  });
  const result = (id: string, is_error = false) => ({
    type: 'user',
    message: { content: [{ type: 'tool_result', tool_use_id: id, is_error, content: 'Done' }] },
  });

  function importLines(...lines: object[]): Session {
    const session = createSession({ namedRuns: true });
    for (const line of lines) session.place(session.read(line));
    return session;
  }

  it.each([
    ['the main agent', {}],
    ['a subagent', { isSidechain: true, agentId: 'a1' }],
  ])('ends that call of %s, no earlier than it started', (_, members) => {
    const lines = [result('c2', true), result('c1'), call('c1'), call('c2')];
    const session = importLines(
      ...[prompt('p1'), call('c0'), result('c0')],
      ...lines.map((line) => ({ ...line, ...members })),
    );
    expect(session.rows('call').slice(1)).toMatchObject([
      { outcome: 'completed', startedAt: START + 60, endedAt: START + 60 },
      { outcome: 'failed', startedAt: START + 70, endedAt: START + 70 },
    ]);
  });

  it('keeps its own time if that is later, and joins the turn that its call opens', () => {
    const session = importLines(prompt('p1'));
    session.place(session.read(result('c1'), START + 50));
    session.place(session.read(call('c1'), START + 20));
    expect(session.rows('call')).toMatchObject([{ outcome: 'completed', ms: 30, turn: 1 }]);
  });

  it('ends no other call if its own never comes', () => {
    const session = importLines(prompt('p1'), result('c1'), call('c2'));
    expect(session.rows('call')).toMatchObject([{ outcome: 'running' }]);
  });

  it('is not taken from a copied turn, even if a later call has the same id', () => {
    const copy = [prompt('p1'), { ...call('c1'), requestSessionId: 'other' }, result('c1', true)];
    const session = importLines(...copy, prompt('p2'), call('c1'), result('c1'));
    expect(session.rows('call')).toMatchObject([{ outcome: 'completed' }]);
  });

  it("is stored once if hooks have reported the call's end", () => {
    const session = createSession();
    session.hook('UserPromptSubmit', { prompt: 'p1' });
    session.hook('PreToolUse', BASH);
    session.hook('PostToolUse', { ...BASH, tool_response: 'Done' });
    const steps = [prompt('p1'), result('c1'), call('c1')].flatMap((line) => session.read(line));
    session.place(steps.filter(({ payload }) => payload.tool_use_id === 'c1'));
    expect(session.events.filter(({ type }) => type === 'tool.completed')).toHaveLength(1);
  });
});

it('a reason is redacted, and is kept if its request has closed before', () => {
  const session = createSession();
  startCall(session, BASH);
  session.hook('PermissionRequest', BASH);
  session.look({ state: 'busy', since: START + 100 });
  endBatch(session, `${NO_BECAUSE} with password=hunter2hunter2`);
  const error: unknown = expect.stringMatching(/^Use staging with .*REDACTED/);
  expect(session.rows('call')).toMatchObject([{ outcome: 'denied', error }]);
});

it.each([
  ['with', { text: 'Too early' }, 'Too early'],
  ['without', {}, null],
])("a denial from elsewhere %s a reason stays the person's", (_, reason, error) => {
  const session = createSession();
  startCall(session, BASH);
  session.hook('PermissionRequest', BASH);
  const answer = { option: 'deny', ...reason };
  const sent = { request: session.events.at(-1)!.id, command: 'k', answer, by: 'cli' };
  session.events.push(session.adapter.acceptAnswer('s', sent).event);
  session.place(readResult(session, 'Permission denied by hook', BY_RULE));
  expect(session.rows('request')).toMatchObject([{ outcome: 'answered', answer: 'deny' }]);
  expect(session.rows('call')).toMatchObject([{ outcome: 'denied', error }]);
});

it('nobody is asked if our hook comes after another one has denied the call', () => {
  const session = createSession();
  startCall(session, BASH);
  endBatch(session, 'Ask Kim');
  session.hook('PermissionRequest', BASH);
  expect(session.rows('request')).toEqual([]);
});

it("the end of a turn closes the main agent's prompts, and not those of a subagent", () => {
  const session = createSession();
  const other = { ...PLAN, tool_use_id: 'c2', agent_id: 'a1' };
  startCall(session, BASH);
  session.hook('PermissionRequest', BASH);
  session.hook('PreToolUse', other);
  session.hook('PermissionRequest', other);
  session.hook('Stop', { background_tasks: [{ type: 'subagent', status: 'running' }] });
  expect(session.rows('request')).toMatchObject([{ outcome: 'dismissed' }, { outcome: 'open' }]);
});

it.each([
  ['fails its turn', 0, { outcome: 'failed', error: 'A hook blocked the prompt: No secrets' }],
  ['says nothing about the next one', 50, { outcome: 'working' }],
])('a prompt that a hook blocks %s', (_, promptedMs, turn) => {
  const session = createSession();
  const ending = { kind: 'blocked_by_hook', reason: 'No secrets' };
  session.read({ type: 'system', promptSubmitEnding: { ending } });
  session.hook('UserPromptSubmit');
  const times = { statusUpdatedAt: START + 15, promptedAt: START + promptedMs };
  const status = JSON.stringify({ sessionId: 's', status: 'idle', ...times });
  const sources = { session: 's', pid: 1, turn: session.reader.turn, readFile: () => status };
  session.look(observe({ ...sources, findCommands: () => undefined }));
  expect(session.rows('turn')).toMatchObject([turn]);
});

describe('a plan', () => {
  it.each([
    ['clear', 'allow', 'completed', 'finished'],
    ['other', null, 'unfinished', 'cancelled'],
  ])('whose session ends for the reason %s has the answer %s', (reason, answer, call, turn) => {
    const session = createSession();
    startCall(session, PLAN);
    session.hook('PermissionRequest', PLAN);
    session.hook('SessionEnd', { reason });
    expect(session.rows('request')).toMatchObject([{ answer }]);
    expect(session.rows('call')).toMatchObject([{ outcome: call }]);
    expect(session.rows('turn')).toMatchObject([{ outcome: turn }]);
  });

  it.each([
    ['at once', 200, 'unfinished'],
    ['later', 60_000, 'denied'],
  ])('is imported as it is known if the agent leaves %s', (_, totalDuration, outcome) => {
    const session = createSession({ namedRuns: true });
    startCall(session, PLAN, false);
    expect([...readResult(session, NO, BY_PERSON), ...session.read(INTERRUPTED)]).toEqual([]);
    expect(session.reader.peek?.()).toHaveLength(2);
    session.place(session.read({ type: 'cost-state', startTime: START, totalDuration }));
    expect(session.rows('call')).toMatchObject([{ outcome }]);
  });

  it('starts a turn in the new session, even if that has ended before its line is read', () => {
    const session = createSession();
    session.hook('SessionStart', { prompt_id: undefined });
    session.hook('Stop', { prompt_id: undefined, last_assistant_message: 'Moved.' });
    const message = { content: 'Implement the following plan: Move. Read the full transcript' };
    session.read({ type: 'user', message, planContent: 'Move\n', planFeedback: 'Slowly' }, START);
    session.place(session.reader.peek?.());
    const prompt = 'Implement the following plan:\n\nMove\n\nSlowly';
    expect(session.rows('turn')).toMatchObject([{ prompt, outcome: 'finished', answer: 'Moved.' }]);
  });
});

describe.each(['redacted', 'full'] as const)('at the level %s, a command', (ceiling) => {
  function runCommand(bashEditDiff: unknown) {
    const session = createSession({ ceiling });
    startCall(session, BASH);
    session.hook('PostToolUse', { ...BASH, tool_response: { stdout: '', bashEditDiff } });
    return session;
  }
  const file = (filePath: string, ...lines: string[]) => ({
    filePath,
    hunks: [{ oldStart: 1, newStart: 1, lines }],
  });

  it('has the edits that its result lists', () => {
    const session = runCommand({
      files: [
        file('/a.js', '-7', '+19'),
        { ...file('/.env', '-FRUIT=medlar'), deleted: true },
        { ...file('/moved', '+FRUIT=medlar!'), created: true },
      ],
      changedFiles: ['/a.js', '/.env', '/moved', '/large.txt'],
    });
    expect(session.rows('edit')).toMatchObject([
      { path: '/a.js', change: 'modified', linesAdded: 1, linesRemoved: 1 },
      { path: '/.env', change: 'deleted', linesRemoved: 1 },
      { path: '/moved', change: 'added', linesAdded: 1 },
      { path: '/large.txt', linesAdded: null },
    ]);
    expect(session.rows('call')).toMatchObject([{ linesAdded: 0, linesRemoved: 0 }]);
    expect(JSON.stringify(session.events).includes('medlar')).toBe(ceiling === 'full');
  });

  it('has no edits if that list has an unknown form', () => {
    const session = runCommand({ files: [7, { name: '.env', patch: '+FRUIT=medlar' }] });
    expect(session.rows('edit')).toEqual([]);
    expect(JSON.stringify(session.events).includes('medlar')).toBe(ceiling === 'full');
  });
});
