import { createClient } from '@aepkit/api/client';
import { type AepEvent, createId } from '@aepkit/envelope';
import { LISTEN_TYPE, TICKET_HEADER, TICKET_TYPE } from '@aepkit/hook-client/protocol';
import { tempDir } from '@aepkit/testkit';
import { afterAll, describe, expect, it } from 'vitest';

import { startCollector } from '../src/index.js';
import { asOwner } from './support.js';

const COMMANDS = '/api/sessions/{sessionId}/commands';
const HALF_HOUR_MS = 1_800_000;
/** A wait that ends immediately: the collector keeps 15 seconds for the stop. */
const SHORTEST_WAIT_MS = 15_001;

const dir = await tempDir();
const settings = { 'guardrail-failures': 2, 'guardrail-turn-usd': 5, 'guardrail-day-usd': 100 };
const collector = await startCollector({ port: 0, data: dir.path, ...settings });
const owner = await asOwner(collector);
const api = createClient({ url: collector.url, token: owner.authorization.replace('Bearer ', '') });
afterAll(async () => {
  await collector.close();
  await dir.remove();
});

interface WaitOptions {
  readonly waitMs?: number;
  readonly signal?: AbortSignal;
  readonly headers?: object;
}

/** Starts a session with an open turn, and returns what its hooks and a person can do. */
async function startTurn(agent = 'claude-code', sender: object = owner) {
  const session = createId();
  const post = (type: string, body: string, { waitMs, signal, headers = sender }: WaitOptions) =>
    fetch(`${collector.url}/hooks/${agent}`, {
      method: 'POST',
      body,
      headers: { ...headers, 'content-type': type, 'aep-hold': String(waitMs ?? 0) },
      signal: signal ?? null,
    });
  /** Makes a hook call, and returns its ticket. */
  const hook = async (name: string, members: object = {}): Promise<string | null> => {
    const call = { session_id: session, hook_event_name: name, turn_id: 't1', ...members };
    return (await post('application/json', JSON.stringify(call), {})).headers.get(TICKET_HEADER);
  };
  const bash = (command: string) => ({
    tool_name: 'Bash',
    tool_use_id: createId(),
    tool_input: { command, description: createId() },
  });

  await hook('SessionStart');
  await hook('UserPromptSubmit', { prompt: 'Go' });
  const read = async () => (await api.call('GET /api/sessions', { prefix: session })).sessions[0]!;
  const { sessionId } = await read();
  const self = {
    hook,
    read,
    sessionId,
    phase: async () => (await read()).phase?.name,
    abilities: () => api.call(`GET ${COMMANDS}`, { sessionId }),
    send: (command: 'stop' | 'pause' | 'resume', turn = 1) =>
      api.call(`POST ${COMMANDS}`, { sessionId, body: { command, turn } }),
    startCall: () => hook('PreToolUse', bash('make')),
    wait: (ticket: string | null, options: WaitOptions = {}) =>
      post(TICKET_TYPE, ticket ?? '', { waitMs: HALF_HOUR_MS, ...options }),
    poll: (headers: object = owner) => post(LISTEN_TYPE, session, { headers }),
    /** Starts a call, and returns the response of its pause point. */
    async pass(options?: WaitOptions): Promise<unknown> {
      return (await self.wait(await self.startCall(), options)).json();
    },
    async run(command: string, end: 'PostToolUse' | 'PostToolUseFailure') {
      const call = bash(command);
      await hook('PreToolUse', call);
      await hook(end, call);
    },
    async events(): Promise<AepEvent[]> {
      const filter = encodeURIComponent(JSON.stringify({ session }));
      const response = await fetch(`${collector.url}/api/export?filter=${filter}`, {
        headers: owner,
      });
      const lines = (await response.text()).trim().split('\n');
      return lines.map((line) => JSON.parse(line) as AepEvent);
    },
    async question() {
      const find = async () =>
        (await api.call('GET /api/requests')).requests.find((each) => each.sessionId === sessionId);
      await expect.poll(find).toBeDefined();
      return (await find())!;
    },
    decide: (event: string, option: string) =>
      api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', {
        sessionId,
        event,
        body: { decision: { option } },
      }),
  };
  return self;
}

/** Returns a session whose next call a guardrail will hold. */
async function startLoop(agent?: string) {
  const turn = await startTurn(agent);
  await turn.run('npm test', 'PostToolUseFailure');
  await turn.run('npm test', 'PostToolUseFailure');
  await expect.poll(turn.phase).toBe('pausing');
  return turn;
}

describe('stop', () => {
  it('a stop denies the next call, and the end of the turn names the command', async () => {
    const turn = await startTurn();
    expect(await turn.startCall()).toBeNull();
    expect(await turn.abilities()).toEqual({ stop: 'after-call', pause: true });
    await Promise.all([turn.send('stop'), turn.send('stop')]);
    await expect.poll(turn.phase).toBe('cancelling');
    expect(await turn.read()).toMatchObject({ state: 'working' });

    expect(await turn.pass({ waitMs: 0 })).toMatchObject({
      output: { continue: false, hookSpecificOutput: { permissionDecision: 'deny' } },
    });
    await expect.poll(turn.read, { timeout: 20_000 }).toMatchObject({ state: 'your-turn' });
    const events = await turn.events();
    const ends = events.filter(({ type }) => type === 'run.cancelled');
    const acks = events.filter(({ type }) => type === 'control.accepted');
    expect(ends.map(({ cause }) => cause)).toEqual([acks.at(-1)?.cause]);
  });

  it('a stop does not reach the next turn', async () => {
    const turn = await startTurn();
    await turn.send('stop');
    await turn.hook('Stop');
    await turn.hook('UserPromptSubmit', { prompt: 'More' });
    expect(await turn.startCall()).toBeNull();
    expect(await turn.phase()).toBeUndefined();
    await expect(turn.send('stop', 1)).rejects.toMatchObject({ code: 'settled' });
  });

  it('a session that nothing can stop offers no stop, and rejects it', async () => {
    const turn = await startTurn('codex');
    expect(await turn.abilities()).toEqual({ stop: null, pause: true });
    await expect(turn.send('stop')).rejects.toMatchObject({ code: 'not-accepted' });
    expect(await turn.startCall()).toBeNull();
  });

  it('a plugin gets a stop as a message, which nobody else can fetch', async () => {
    const turn = await startTurn('opencode');
    expect(await turn.abilities()).toEqual({ stop: null, pause: false });
    expect((await turn.poll({})).status).toBe(403);
    const first = turn.poll();
    await expect.poll(turn.abilities).toEqual({ stop: 'now', pause: true });
    await turn.send('stop');
    expect(await (await first).json()).toMatchObject({ message: { type: 'gate' } });
    expect(await (await turn.poll()).json()).toMatchObject({ message: { type: 'stop' } });
  });

  it('a caller without a key steers nothing, and its sessions cannot be steered', async () => {
    const { sessionId } = await startTurn();
    const keyless = createClient({ url: collector.url });
    const body = { command: 'stop', turn: 1 } as const;
    expect(await keyless.call(`GET ${COMMANDS}`, { sessionId })).toEqual({
      stop: null,
      pause: false,
    });
    await expect(keyless.call(`POST ${COMMANDS}`, { sessionId, body })).rejects.toMatchObject({
      status: 403,
    });

    const foreign = await startTurn('claude-code', {});
    expect(await foreign.abilities()).toEqual({ stop: null, pause: false });
    await expect(foreign.send('pause')).rejects.toMatchObject({ code: 'not-accepted' });
  });
});

describe('pause', () => {
  it('a pause holds all calls of a turn until one resume', async () => {
    const turn = await startTurn();
    await turn.send('pause');
    await expect.poll(turn.phase).toBe('pausing');
    expect(await turn.hook('PostToolBatch')).toBeNull();
    const waiting = [turn.pass(), turn.pass()];
    await expect.poll(async () => (await turn.read()).calls).toBe(2);
    await expect.poll(turn.phase).toBe('paused');
    expect((await turn.wait(await turn.startCall(), { headers: {} })).status).toBe(403);

    await Promise.all([turn.send('resume'), turn.send('resume')]);
    expect(await Promise.all(waiting)).toEqual([{ verdict: 'go' }, { verdict: 'go' }]);
    await expect.poll(turn.phase).toBeUndefined();
    expect(await turn.startCall()).toBeNull();
  });

  it('a pause ends when the agent has ended its hook', async () => {
    const turn = await startTurn();
    const hookProcess = new AbortController();
    await turn.send('pause');
    const waiting = turn.pass({ signal: hookProcess.signal });
    await expect.poll(turn.phase).toBe('paused');
    hookProcess.abort();
    await expect(waiting).rejects.toThrow();
    await expect.poll(turn.phase).toBeUndefined();
  });

  it('a pause that nobody ends stops the turn before its hook times out', async () => {
    const turn = await startTurn();
    await turn.send('pause');
    expect(await turn.pass({ waitMs: SHORTEST_WAIT_MS })).toMatchObject({ verdict: 'stop' });
  });

  it('an agent without a person continues, and no longer offers a pause', async () => {
    const turn = await startTurn();
    await turn.send('pause');
    expect(await turn.pass({ waitMs: 0 })).toEqual({ verdict: 'go' });
    expect(await turn.abilities()).toEqual({ stop: 'after-call', pause: false });
    await expect.poll(turn.phase).toBeUndefined();
  });

  it('a pause point rejects an invalid ticket', async () => {
    const turn = await startTurn();
    for (const text of ['', 'a/b', 'a/b/%', 'x'.repeat(5000)]) {
      expect((await turn.wait(text)).status).toBe(400);
    }
  });
});

describe('guardrails', () => {
  it('a guardrail asks about a loop without any text, and asks again after as many failures', async () => {
    const turn = await startLoop();
    const waiting = turn.pass();
    const { event, question } = await turn.question();
    expect(question).toMatchObject({
      prompt: 'The same Bash call failed 2 times. Go on, or stop?',
      options: [{ id: 'go-on' }, { id: 'stop' }],
    });
    expect(await turn.read()).toMatchObject({ state: 'asks-you' });
    await turn.decide(event, 'go-on');
    expect(await waiting).toEqual({ verdict: 'go' });
    await expect(turn.decide(event, 'stop')).rejects.toMatchObject({ status: 409 });

    await turn.run('npm test', 'PostToolUseFailure');
    await turn.run('npm test', 'PostToolUseFailure');
    await expect.poll(turn.phase).toBe('pausing');
    const stopped = turn.pass();
    const second = await turn.question();
    expect(second.question?.brake).toEqual({ rule: 'failures', tool: 'Bash', times: 4, next: 6 });
    await turn.decide(second.event, 'stop');
    expect(await stopped).toMatchObject({ output: { continue: false } });
  });

  it('other commands, and failures before a success, do not count', async () => {
    const turn = await startTurn();
    await turn.run('npm test', 'PostToolUseFailure');
    await turn.run('npm test', 'PostToolUse');
    await turn.run('npm test', 'PostToolUseFailure');
    await turn.run('make', 'PostToolUseFailure');
    // Sessions are checked in order, so the check of the first one has ended after this.
    await startLoop();
    expect(await turn.startCall()).toBeNull();
  });

  it('a question without an answer expires, and stops the turn', async () => {
    const turn = await startLoop();
    expect(await turn.pass({ waitMs: SHORTEST_WAIT_MS })).toMatchObject({ verdict: 'stop' });
    await expect.poll(turn.read).toMatchObject({ openRequests: 0 });
  });

  it('an agent that cannot be stopped gets its call denied', async () => {
    const turn = await startTurn('codex');
    for (const id of ['c1', 'c2']) {
      const call = { tool_name: 'mcp__db__query', tool_use_id: id, tool_input: {} };
      await turn.hook('PreToolUse', call);
      await turn.hook('PostToolUse', { ...call, tool_response: { isError: true } });
    }
    await expect.poll(turn.phase).toBe('pausing');
    const waiting = turn.pass();
    const { event, question } = await turn.question();
    expect(question).toMatchObject({ options: [{ id: 'go-on' }, { id: 'deny-call' }] });
    await turn.decide(event, 'deny-call');
    expect(await waiting).toMatchObject({
      output: { hookSpecificOutput: { permissionDecision: 'deny' } },
    });
    // The call has not passed since, so the next one is asked about, too.
    await expect.poll(turn.read).toMatchObject({ state: 'working', phase: { name: 'pausing' } });
  });

  // Last, because the cost of the day pauses every later turn.
  it('a guardrail asks at the cost of a turn, and then at that of the day', async () => {
    const turn = await startTurn('opencode');
    const first = turn.poll();
    await expect.poll(turn.abilities).toMatchObject({ pause: true });
    // A hook command polls again as soon as it has a message.
    const second = first.then(() => turn.poll());
    const spend = (output: number) =>
      turn.hook('Usage', { model: 'claude-sonnet-4-5', input: 0, output });
    const goOn = async (poll: Promise<Response>, reason: object) => {
      const { message } = (await (await poll).json()) as { message: { ticket: string } };
      const waiting = turn.wait(message.ticket);
      const { event, question } = await turn.question();
      expect(question?.brake).toEqual(reason);
      await turn.decide(event, 'go-on');
      expect(await (await waiting).json()).toEqual({ verdict: 'go' });
      await expect.poll(turn.read).toMatchObject({ openRequests: 0 });
    };

    // A million tokens of output cost $15.
    await spend(6_800_000);
    await goOn(first, { rule: 'turn-cost', usd: 102, next: 105 });
    await goOn(second, { rule: 'day-cost', usd: 102, next: 200 });
  });
});
