import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

import { AGENTS, loadAgent } from '@aepkit/agents';
import { findAgentProcess, processScope } from '@aepkit/agents/process';
import { createStateStore } from '@aepkit/endpoint/internal';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { type History, openHistory } from '@aepkit/history';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { ownString } from '@aepkit/utils';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { mayStillWait } from '../../../../src/live/approvals/holds.js';
import { FROM_HOOKS } from '../../../../src/live/ingest/hook-principal.js';
import { HookIngest } from '../../../../src/live/ingest/ingest.js';
import { Reconciler } from '../../../../src/live/session/reconciler.js';
import { Trackers } from '../../../../src/live/session/trackers.js';
import { createSessions } from '../../../live/fakes.js';
import { createDeps } from '../../../live/transcripts/transcript-support.js';

/** Hook calls have this time, so that a state after them has lasted long enough. */
const BEFORE = Date.now() - 60_000;
const CALL = { tool_name: 'Bash', tool_input: { command: 'make' } };

let dir: Awaited<ReturnType<typeof tempDir>>;
let history: History;
let sessions = 0;

beforeAll(async () => {
  dir = await tempDir();
  for (const folder of ['sessions', 'projects/shop']) {
    mkdirSync(dir.file(folder), { recursive: true });
  }
  vi.stubEnv('CLAUDE_CONFIG_DIR', dir.path);
  vi.stubEnv('CODEX_HOME', dir.file('codex'));
  history = await openHistory({ path: dir.file('history.sqlite') });
});

afterAll(async () => {
  await history.close();
  await dir.remove();
  vi.unstubAllEnvs();
});

/** Starts a program that stands in for an agent. */
async function startProcess() {
  const child = spawn('cat');
  onTestFinished(() => void child.kill());
  await once(child, 'spawn');
  return {
    pid: child.pid!,
    name: (await findAgentProcess(`${child.pid}@${processScope()}`))!,
    async kill() {
      child.kill('SIGKILL');
      await once(child, 'exit');
    },
  };
}

/** A monitor without its server, and a new session. */
async function follow(agent = 'claude-code') {
  sessions += 1;
  const session = `s${sessions}`;
  const data = dir.file(session);
  mkdirSync(data);
  const loaded = await loadAgent(agent);
  const options = { host: 'box', ceiling: 'redacted' } as const;
  const transcript = dir.file('projects', 'shop', `${session}.jsonl`);

  async function start() {
    const adapters = new Map([[agent, loaded.adapter.create(options)]]);
    const ingest = async (events: readonly WireEvent[]) => ({
      admissions: await history.append(events),
    });
    const hookIngest = new HookIngest({ adapters, history, hub: { ingest } });
    hookIngest.setObserver({
      beforeCall: (record) => reconciler.beforeCall(record),
      consultSources: (record) => trackers.consultSources(record),
      onStored: (record) => trackers.hookCalled(record),
    });
    const table = createSessions({ hookIngest });
    const liveDeps = {
      sessions: table,
      agents: [loaded],
      adapters,
      state: createStateStore(data),
      ...createDeps({ adapter: loaded.adapter, history, hookIngest, ceiling: options.ceiling }),
    };
    const trackers = await Trackers.open(liveDeps);
    const reconciler = new Reconciler({ ...liveDeps, trackers });
    return { hookIngest, trackers, reconciler, table };
  }
  let monitor = await start();

  function read(process: string, name: string, members: object = {}, time = BEFORE) {
    const payload = { session_id: session, hook_event_name: name, ...members };
    return { ...loaded.adapter.create(options).read(payload, { time }), process };
  }

  async function hook(process: string, name: string, members: object = {}, time = BEFORE) {
    const record = read(process, name, members, time);
    const events = await monitor.hookIngest.take(record, FROM_HOOKS);
    const named = ownString(members, 'transcript_path') ?? transcript;
    monitor.trackers.setPaths(record, { transcript: named, folder: undefined });
    return events;
  }

  const current = () => monitor.table.get({ agent, session })!;

  return {
    session,
    transcript,
    saved: `${data}/plugin-state/live-sessions.json`,
    hook,
    /** Delivers calls in one batch, as a spool does, and returns the types of their Events. */
    async send(...calls: [process: { name: string }, hook: string][]) {
      const records = calls.map(([process, name]) => read(process.name, name));
      const { events } = await monitor.hookIngest.takeRead(records, FROM_HOOKS);
      return events.map(({ event }) => event.type);
    },
    running: () => current().running,
    trackers: () => monitor.trackers,
    table: () => monitor.table,
    mayStillWait: (request: AepEvent) => mayStillWait(request, current().observe()),
    mayBeExiting: () => current().tracker?.mayBeExiting(current().observe()),
    /** Starts a turn that asks, and returns its request. */
    async ask(process: string) {
      await hook(process, 'UserPromptSubmit');
      await hook(process, 'PreToolUse', CALL);
      return (await hook(process, 'PermissionRequest', CALL))[0]!.event;
    },
    setStatus(pid: number, members: object | string) {
      const usual = { sessionId: session, statusUpdatedAt: BEFORE + 1000 };
      const text = typeof members === 'string' ? members : JSON.stringify({ ...usual, ...members });
      writeFileSync(dir.file('sessions', `${pid}.json`), text);
    },
    /** Returns the types of the Events that one look adds. */
    async look() {
      const before = await Array.fromAsync(history.events({ session }));
      await monitor.reconciler.pollAll();
      const after = await Array.fromAsync(history.events({ session }));
      return after.slice(before.length).map(({ event }) => event.type);
    },
    async restart(meanwhile: () => unknown) {
      await monitor.reconciler.close();
      await meanwhile();
      monitor = await start();
    },
  };
}

describe('the reconciler, with /proc of Linux', () => {
  needs('/proc');

  it.each([...AGENTS.keys()])('ends the session of %s when its process is gone', async (agent) => {
    const [live, process] = await Promise.all([follow(agent), startProcess()]);
    const { hooks } = (await loadAgent(agent)).adapter;
    await live.hook(
      process.name,
      hooks.find((hook) => /^sessionStart$/i.test(hook))!,
    );
    await live.hook(process.name, 'Other');
    expect(await live.look()).toEqual([]);
    await process.kill();
    expect(await live.look()).toEqual(['session.ended']);
  });

  it('takes no answer for an agent that is gone, or has continued', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    const request = await live.ask(process.name);
    live.setStatus(process.pid, { status: 'waiting' });
    expect(live.mayStillWait(request)).toBe(true);
    live.setStatus(process.pid, { status: 'busy', statusUpdatedAt: Date.now() });
    expect(live.mayStillWait(request)).toBe(false);
    live.setStatus(process.pid, { status: 'waiting' });
    await process.kill();
    expect(live.mayStillWait(request)).toBe(false);
  });

  it('suspects an exit once the status file that used to work is gone', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    await live.ask(process.name);
    expect(live.mayBeExiting()).toBe(false);
    live.setStatus(process.pid, { status: 'waiting' });
    await live.look();
    expect(live.mayBeExiting()).toBe(false);
    rmSync(dir.file('sessions', `${process.pid}.json`));
    expect(live.mayBeExiting()).toBe(true);
  });

  it("doesn't offer a session for steering under another agent's name, or after its end", async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    const name = { agent: 'claude-code', session: live.session };
    await live.ask(process.name);
    expect(live.table().list()).toEqual([name]);
    expect(live.table().find(name)).toMatchObject({ process: process.name });
    expect(live.table().find({ ...name, agent: 'codex' })).toBeUndefined();

    await live.hook(process.name, 'SessionEnd');
    expect(live.table().list()).toEqual([]);
    expect(live.table().find(name)).toBeUndefined();
  });

  it('notices Esc that came while no monitor ran', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    await live.ask(process.name);
    await live.restart(() => live.setStatus(process.pid, { status: 'idle' }));
    expect(await live.look()).toContain('run.cancelled');
  });

  it.each([
    ['half written', '{"status":"idle","sess'],
    ['of another format', '[1]'],
    ['about another session', { status: 'idle', sessionId: 'other' }],
    ['in an unknown state', { status: 'constructor' }],
    ['without a time', { status: 'idle', statusUpdatedAt: 'now' }],
    ['from the future', { status: 'idle', statusUpdatedAt: Date.now() * 1000 }],
    ['stale and idle', { status: 'idle', statusUpdatedAt: BEFORE - 1 }],
    ['stale and busy', { status: 'busy', statusUpdatedAt: BEFORE - 1 }],
  ])('ends and answers nothing for a status file that is %s', async (_name, status) => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    const request = await live.ask(process.name);
    live.setStatus(process.pid, status);
    expect(await live.look()).toEqual([]);
    expect(live.mayStillWait(request)).toBe(true);
  });

  it('does not take a new process with the same id for the agent', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    await live.ask(`${process.pid}@${processScope()}@1`);
    live.setStatus(process.pid, { status: 'busy' });
    const types = await live.look();
    expect(types).toContain('session.ended');
    expect(types).not.toContain('attention.answered');
  });

  it('does not end the session of an agent in a container or on another machine', async () => {
    const live = await follow();
    await live.ask('999999999@other-boot/pid:[1]@1');
    expect(await live.look()).toEqual([]);
    expect(await findAgentProcess(`${process.pid}@other-boot/pid:[1]`)).toBeUndefined();
    expect(live.trackers().describeSignals('claude-code')).toContainEqual({
      signal: 'process',
      works: false,
    });
  });

  it('does not end a session with a program that runs one hook call', async () => {
    const live = await follow();
    for (const name of ['SessionStart', 'UserPromptSubmit', 'Notification']) {
      const wrapper = await startProcess();
      await live.hook(wrapper.name, name);
      await live.look();
      await wrapper.kill();
      expect(await live.look()).toEqual([]);
    }
  });

  it.each([
    ['this machine has started again', /@[^/@]+\//, '@earlier/', true],
    ['another machine has the same data folder', /"host":"/, '"host":"other-', false],
    ['the file of sessions is broken', /.\n$/, '', false],
  ])('knows what a saved process means if %s', async (_name, old, changed, isGone) => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    await live.ask(process.name);
    await live.restart(async () => {
      if (!isGone) await process.kill();
      writeFileSync(live.saved, readFileSync(live.saved, 'utf8').replace(old, changed));
    });
    expect((await live.look()).includes('session.ended')).toBe(isGone);
  });

  it('keeps a request open through the sleep of a laptop', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    await live.ask(process.name);
    live.setStatus(process.pid, { status: 'waiting' });
    await live.look();
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 86_400_000 });
    onTestFinished(() => void vi.useRealTimers());
    expect(await live.look()).toEqual([]);
    await process.kill();
    expect(await live.look()).toContain('session.ended');
  });

  it.each([
    ['end the only other session of its process', ['s'], 'UserPromptSubmit Interrupt', 1],
    ['end no session that works', ['s'], 'UserPromptSubmit', 0],
    ['end no session of a shared server', ['s', 't'], 'UserPromptSubmit Interrupt', 0],
  ])('lets a session that starts with /clear %s', async (_name, others, hooks, ends) => {
    const [live, process] = await Promise.all([follow('codex'), startProcess()]);
    for (const other of others) {
      const session_id = other === 's' ? live.session : `${live.session}-${other}`;
      for (const hook of hooks.split(' ')) await live.hook(process.name, hook, { session_id });
    }
    const successor = { session_id: `${live.session}-new`, source: 'clear' };
    await live.hook(process.name, 'SessionStart', successor);
    expect(await live.look()).toEqual(Array(ends).fill('session.ended'));
  });

  it('counts a turn as crashed if another process resumes it before the next poll', async () => {
    const [live, first, second] = await Promise.all([follow(), startProcess(), startProcess()]);
    await live.ask(first.name);
    await first.kill();
    const events = await live.hook(second.name, 'SessionStart');
    expect(events.map(({ event }) => event.subject)).toContain('crashed');
  });

  it.each([
    ['the agent', {}, ['x.claude-code.session.named']],
    ['a subagent', { agent_id: 'a1' }, []],
  ])(
    'knows whether a transcript that %s names in mid-turn is the new one',
    async (_name, caller, added) => {
      const [live, process] = await Promise.all([follow(), startProcess()]);
      const common = { sessionId: live.session, timestamp: new Date(BEFORE), uuid: live.session };
      const lines = [
        { type: 'user', message: { content: 'Build' } },
        { type: 'assistant', requestId: 'r', message: { content: [] } },
        { type: 'ai-title', aiTitle: 'Billing' },
      ];
      const moved = dir.file('projects', 'worktree', `${live.session}.jsonl`);
      mkdirSync(dirname(moved), { recursive: true });
      writeFileSync(
        moved,
        lines.map((line) => `${JSON.stringify({ ...common, ...line })}\n`).join(''),
      );

      await live.hook(process.name, 'UserPromptSubmit');
      await live.hook(process.name, 'PostToolUse', { ...CALL, ...caller, transcript_path: moved });
      expect(await live.look()).toEqual(added);
    },
  );

  it('reads how a call has ended before the end of its turn marks it as unfinished', async () => {
    // With a stopped clock, the hook call stays fresh and waits for as long as it takes.
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const [live, process] = await Promise.all([follow('codex'), startProcess()]);
    const path = dir.file('codex', 'sessions', `rollout-${live.session}.jsonl`);
    const turn = { turn_id: 't1', transcript_path: path };
    const patch = '*** Begin Patch\n*** Delete File: absent.js\n*** End Patch';
    const call = {
      tool_name: 'apply_patch',
      tool_input: { command: patch },
      tool_use_id: 'exec-1',
    };
    await live.hook(process.name, 'UserPromptSubmit', turn);
    await live.hook(process.name, 'PreToolUse', { ...turn, ...call });

    const input = `await tools.apply_patch(${JSON.stringify(patch)})`;
    const output = [
      'Script failed\nWall time 0.1 seconds\nOutput:\n',
      'Script error:\napply_patch verification failed',
    ];
    const lines = [
      ['session_meta', { id: live.session, history_mode: 'paginated' }],
      ['event_msg', { type: 'task_started', turn_id: 't1' }],
      ['event_msg', { type: 'user_message', message: 'Go.' }],
      ['response_item', { type: 'custom_tool_call', call_id: 'c1', name: 'exec', input }],
      [
        'response_item',
        {
          type: 'custom_tool_call_output',
          call_id: 'c1',
          output: output.map((text) => ({ text })),
        },
      ],
    ].map(([type, payload]) => `${JSON.stringify({ timestamp: new Date(), type, payload })}\n`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, lines.join(''));
    await live.hook(process.name, 'Stop', turn, Date.now());

    const events = await Array.fromAsync(history.events({ session: live.session }));
    const status = events.find(({ event }) => event.type === 'x.codex.tool.status');
    expect(status?.event.data).toMatchObject({ status: 'error', tool: { call_id: 'exec-1' } });
  });

  it('keeps a turn open that another hook continues before the first poll', async () => {
    const [live, process] = await Promise.all([follow('codex'), startProcess()]);
    const path = dir.file('codex', 'sessions', `rollout-${live.session}.jsonl`);
    const turn = { turn_id: 't1', transcript_path: path };
    const append = (type: string, payload: object): void =>
      appendFileSync(path, `${JSON.stringify({ timestamp: new Date(), type, payload })}\n`);
    mkdirSync(dirname(path), { recursive: true });
    append('session_meta', { id: live.session });
    append('event_msg', { type: 'task_started', turn_id: 't1' });
    append('event_msg', { type: 'user_message', message: 'Go.' });

    await live.hook(process.name, 'UserPromptSubmit', turn);
    const events = await live.hook(process.name, 'Stop', turn);
    expect(events.map(({ event }) => event.type)).toEqual(['x.codex.run.end_proposed']);
    expect(await live.look()).toEqual([]);
    append('event_msg', { type: 'task_complete', turn_id: 't1' });
    await expect.poll(() => live.look(), { timeout: 30_000 }).toContain('run.finished');
  });

  it("finishes a turn whose transcript doesn't turn up", async () => {
    const [live, process] = await Promise.all([follow('codex'), startProcess()]);
    await live.hook(process.name, 'UserPromptSubmit');
    await live.hook(process.name, 'Stop');
    await expect.poll(() => live.look(), { timeout: 30_000 }).toContain('run.finished');
  });

  it('reports a transcript in an unknown format as a signal that does not work', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    await live.ask(process.name);
    writeFileSync(live.transcript, '{"v":2,"entry":"interrupted"}\n');
    expect(await live.look()).toEqual([]);
    const signals = live.trackers().describeSignals('claude-code');
    expect(signals).toContainEqual({ signal: 'transcript', works: false });
  });

  it('does not bring back a session that was deleted', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    await live.ask(process.name);
    const [summary] = await history.sessions({ session: live.session });
    await history.delete([summary!.sessionId]);
    await live.look();
    await process.kill();
    expect(await live.look()).toEqual([]);
  });

  it('stores a prompt from the queue once, with the turn that takes it', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    let lines = 0;
    const append = (members: object): void => {
      lines += 1;
      const timestamp = new Date(BEFORE + lines);
      const common = { sessionId: live.session, uuid: `${live.session}-${lines}`, timestamp };
      appendFileSync(live.transcript, `${JSON.stringify({ ...common, ...members })}\n`);
    };
    const type = (prompt: string) =>
      live.hook(process.name, 'UserPromptSubmit', { prompt, prompt_id: 'p1' });
    const absorb = (prompt: string) =>
      append({ type: 'attachment', attachment: { type: 'queued_command', prompt } });

    await type('Build');
    // Nothing says that a transcript will come, so the hook call counts.
    expect(await type('Quickly')).toHaveLength(1);
    live.setStatus(process.pid, { status: 'busy' });
    expect(await type('Safely')).toEqual([]);
    append({ type: 'user', promptId: 'p1', message: { content: 'Build' } });
    append({ type: 'assistant', requestId: 'r', message: { content: [] } });
    absorb('Quickly');
    absorb('Safely');
    expect(await live.look()).toEqual(['x.claude-code.message.submitted']);

    expect([...(await type('Quietly')), ...(await type('Test'))]).toEqual([]);
    absorb('Quietly');
    append({ type: 'user', promptId: 'p2', promptSource: 'queued', message: { content: 'Test' } });
    expect(await live.look()).toEqual([
      'x.claude-code.message.submitted',
      'run.cancelled',
      'run.started',
    ]);
    await live.restart(() => undefined);
    expect(await live.look()).toEqual([]);
  });

  it('reads on in a transcript that was rewritten or deleted, and repeats nothing', async () => {
    const [live, process] = await Promise.all([follow(), startProcess()]);
    const line = (members: object, at = 0): string => {
      const common = { sessionId: live.session, uuid: `u${at}`, timestamp: new Date(BEFORE + at) };
      return `${JSON.stringify({ ...common, ...members })}\n`;
    };
    const user = (content: string, at: number) => line({ type: 'user', message: { content } }, at);
    const title = (type: string, name: object) => line({ type, ...name });
    const old = user('Old', -9) + user('[Request interrupted by user]', -8);
    const named = old + title('custom-title', { customTitle: 'Billing' });

    await live.ask(process.name);
    writeFileSync(live.transcript, named + title('ai-title', { aiTitle: 'A guess' }));
    expect(await live.look()).toEqual(['x.claude-code.session.named']);
    writeFileSync(live.transcript, named);
    expect(await live.look()).toEqual([]);
    rmSync(live.transcript);
    expect(await live.look()).toEqual([]);
    appendFileSync(live.transcript, user('New', 1) + user('[Request interrupted by user]', 2));
    expect(await live.look()).toContain('run.cancelled');

    await history.caughtUp();
    const [summary] = await history.sessions({ session: live.session });
    expect(summary?.activity?.label).toBe('Billing');
  });
});

describe.each(['claude-code', 'codex', 'opencode'])('two processes of %s', (agent) => {
  needs('/proc');

  /** The first is in the middle of a turn, and the second hasn't called yet. */
  async function startTwo() {
    const [live, first, second] = await Promise.all([
      follow(agent),
      startProcess(),
      startProcess(),
    ]);
    await live.send([first, 'SessionStart'], [first, 'UserPromptSubmit']);
    return { live, first, second };
  }

  it('a process that opens and leaves a session ends neither it nor its turn', async () => {
    const { live, first, second } = await startTwo();
    await live.send([second, 'SessionStart']);
    expect(live.running()).toMatchObject({ process: first.name, otherProcesses: [second.name] });
    expect(await live.send([second, 'SessionEnd'])).toEqual([]);
    expect(await live.send([first, 'SessionEnd'])).toEqual(['run.cancelled', 'session.ended']);
    expect(live.running()).toBeUndefined();
  });

  it('a session outlasts the process that started it, also in a batch of calls', async () => {
    const { live, first, second } = await startTwo();
    const types = await live.send([second, 'SessionStart'], [first, 'SessionEnd']);
    expect(types.at(-1)).toBe('run.cancelled');
    expect(live.running()).toMatchObject({ process: second.name, otherProcesses: [] });
    await second.kill();
    expect(await live.look()).toEqual(['session.ended']);
  });

  it('a killed process fails its turn but leaves the session open, across a restart', async () => {
    const { live, first, second } = await startTwo();
    await live.send([second, 'SessionStart']);
    await live.restart(() => first.kill());
    expect(await live.look()).toEqual(['run.failed']);
    expect(await live.send([first, 'SessionEnd'])).toEqual([]);
    expect(await live.send([second, 'SessionEnd'])).toEqual(['session.ended']);
  });

  it("a killed process doesn't keep a session open", async () => {
    const { live, first, second } = await startTwo();
    await live.send([second, 'SessionStart']);
    await second.kill();
    expect(await live.send([first, 'SessionEnd'])).toContain('session.ended');
  });

  it("a process is still working after another's turn, until it reports an end", async () => {
    const { live, first, second } = await startTwo();
    await live.send([second, 'SessionStart']);
    const [end] = await live.hook(second.name, 'UserPromptSubmit', { prompt: 'Commit' });
    expect(end?.event).toMatchObject({ type: 'run.cancelled', subject: 'unreported' });
    await live.send([second, 'Stop'], [second, 'SessionEnd']);
    expect(live.running()?.observe().state).toBe('busy');
    await live.send([first, 'Stop']);
    expect(live.running()?.observe().state).toBe('unknown');
  });

  it('between turns, the process that is still working is followed', async () => {
    const { live, first, second } = await startTwo();
    await live.send([second, 'SessionStart']);
    await live.hook(second.name, 'UserPromptSubmit', { prompt: 'Commit' });
    await live.send([second, 'Stop']);
    await expect.poll(() => live.look().then(() => live.running()?.process)).toBe(first.name);
  });

  it("the terminal that reopened a session doesn't count once its agent has called", async () => {
    const { live, first, second } = await startTwo();
    await live.send([first, 'SessionEnd']);
    await live.trackers().reopen({ agent, session: live.session }, second.name);
    await live.send([first, 'SessionStart']);
    expect(live.running()).toMatchObject({ process: first.name, otherProcesses: [] });
  });

  it("a wrapper around an earlier hook call doesn't keep a session open", async () => {
    const [live, first, second] = await Promise.all([
      follow(agent),
      startProcess(),
      startProcess(),
    ]);
    await live.send([first, 'SessionStart']);
    expect(await live.send([second, 'SessionEnd'])).toEqual(['session.ended']);
  });
});
