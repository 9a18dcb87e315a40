// `POST /hooks/{agent}`: what each kind of caller gets there.
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { adapter as claudeCode } from '@aepkit/adapters/claude-code';
import {
  ARMED_FILE,
  LISTEN_TYPE,
  TICKET_HEADER,
  TICKET_TYPE,
} from '@aepkit/agents/hook-client/protocol';
import { processScope } from '@aepkit/agents/process';
import type { Caller } from '@aepkit/endpoint/testing';
import { createId } from '@aepkit/envelope';
import { tempDir } from '@aepkit/testkit';
import { afterAll, describe, expect, it } from 'vitest';

import { LIVE_SESSIONS } from '../../../../src/live/session/services.js';
import { SESSIONS } from '../../../../src/live/session/sessions.js';
import { type Live, type Poster, startLive } from '../../../live/support.js';

const LAPTOP: Caller = { name: 'laptop', scopes: ['emit', 'observe', 'control'] };
const RECORDS = { 'content-type': 'application/x-ndjson' };
const HOLD = { 'aep-hold': '60000' };
/** Makes the test's own process that of the agent. Only sessions with a process are saved. */
const WITH_PROCESS = { headers: { 'aep-parent': `${process.pid}@${processScope()}` } };
const BASH = { cwd: '/', tool_name: 'Bash', tool_input: { command: 'make' } };
const ASKS = { ...BASH, hook_event_name: 'PermissionRequest' };

const live = await startLive({ capture: 'redacted', hold: ['codex=0', 'qwen-code=55'] });
afterAll(() => live.close());

type Session = Awaited<ReturnType<Live['open']>>;

let calls = 0;

function createRecord(payload: object, isWaiting = false): string {
  const options = {
    idempotencyKey: `${createId().slice(0, 10)}${String((calls += 1)).padStart(14, '0')}00`,
    isWaiting,
  };
  return JSON.stringify(claudeCode.create({ host: 'box' }).read(payload, options));
}

async function decide(session: Session, decision: object) {
  const { id } = await session.waitFor('attention.requested');
  return await live.call(`POST ${session.path}/requests/${id}/decision`, { body: { decision } });
}

async function startTurn(on = live, as?: Caller) {
  const session = await on.open('claude-code', as);
  await session.hook('UserPromptSubmit', { prompt: 'Go' });
  const send = (command: string) =>
    on.call(`POST ${session.path}/commands`, { body: { command, turn: 1 } });
  return { ...session, send };
}

describe('a call', () => {
  it.for([
    ['other', '{}', {}, 404, 'unknown-agent'],
    ['codex', '{}', { 'content-type': 'text/plain' }, 415, 'unsupported-media-type'],
    ['codex', '{', {}, 400, 'invalid-payload'],
    ['codex', Buffer.of(0xff), RECORDS, 400, 'invalid-payload'],
    ['codex', '{}\n'.repeat(100_000), RECORDS, 413, 'too-large'],
  ] as const)('invalid call %# is rejected', async ([agent, body, headers, status, error]) => {
    expect(await live.post(agent, body, { headers })).toMatchObject({ status, body: { error } });
  });

  it('a call keeps all 19 digits of an id', async () => {
    const members = '"hook_event_name":"PreToolUse","tool_name":"react"';
    const body = `{"session_id":"digits",${members},"tool_input":{"id":1497549923779084388}}`;
    await live.post('claude-code', body);
    expect(JSON.stringify(live.events.at(-1))).toContain('{"id":"1497549923779084388"}');
  });

  it("only the owner's calls can name a session, a process or a file to follow", async () => {
    const [own, foreign] = [await live.open(), await live.open('claude-code', LAPTOP)];
    expect([own.findLive() !== undefined, foreign.findLive()]).toEqual([true, undefined]);

    await own.hook('SessionStart', {}, WITH_PROCESS);
    expect(own.findLive()?.process).toContain(String(process.pid));
    await own.hook('SessionEnd');
    expect(own.findLive()).toBeUndefined();
    expect(live.service(LIVE_SESSIONS)?.list()).not.toContainEqual(own.name);
  });

  it("another sender cannot point the owner's session at a file", async () => {
    await using dir = await tempDir();
    await using own = await startLive({ data: dir.path });
    const session = await own.open();
    await session.hook('UserPromptSubmit', { cwd: dir.file('mine') }, WITH_PROCESS);
    // A call that stores nothing is not rejected for the session of another sender.
    for (const name of ['SessionStart', 'Unknown']) {
      await session.hook(name, { transcript_path: dir.file('secret.jsonl') }, { as: LAPTOP });
    }
    await own.close();
    const saved = await readFile(dir.file('plugin-state/live-sessions.json'), 'utf8');
    expect([saved.includes('mine'), saved.includes('secret')]).toEqual([true, false]);
  });
});

describe('a permission prompt', () => {
  it.for(['payload', 'record'])('a %s waits for the decision', async (form) => {
    const session = await live.open();
    const payload = { ...ASKS, session_id: session.name.session };
    const response =
      form === 'payload'
        ? live.post('claude-code', payload, { headers: HOLD })
        : live.post('claude-code', createRecord(payload, true), {
            headers: { ...HOLD, ...RECORDS },
          });
    await decide(session, { option: 'deny', text: 'use password=papaya42' });
    expect(await response).toMatchObject({
      status: 200,
      body: { held: 'answered', decision: { behavior: 'deny', message: 'use password=papaya42' } },
    });
    expect(JSON.stringify(await live.stored())).not.toContain('papaya42');
  });

  it.for([
    ['its hook does not offer to wait', 'claude-code', 'PermissionRequest', {}],
    ['hold is 0 for its agent', 'codex', 'PermissionRequest', HOLD],
    ['it asks nothing', 'claude-code', 'PreToolUse', HOLD],
  ] as const)('a call does not wait if %s', async ([, agent, hook, headers]) => {
    const session = await live.open(agent);
    expect((await session.hook(hook, BASH, { headers })).status).toBe(202);
  });

  it('a prompt waits no longer than hold allows for its agent', async () => {
    const session = await live.open('qwen-code');
    const response = session.hook('PermissionRequest', BASH, { headers: { 'aep-hold': '600000' } });
    const { data } = await session.waitFor('attention.requested');
    expect(Date.parse(data?.expires_at as string)).toBeLessThanOrEqual(Date.now() + 55_000);
    await decide(session, { option: 'allow' });
    expect((await response).body).toMatchObject({ decision: { behavior: 'allow' } });
  });

  it('a batch of records never waits', async () => {
    const lines = [1, 2].map(() => createRecord({ ...ASKS, session_id: createId() }));
    const headers = { ...HOLD, ...RECORDS };
    expect(await live.post('claude-code', lines.join('\n'), { headers })).toMatchObject({
      status: 202,
      body: { accepted: 2 },
    });
  });

  it('a caller without a key cannot wait for what a person types', async () => {
    await using open = await startLive();
    const as = 'anonymous';
    const payload = { ...ASKS, session_id: 's' };
    expect((await open.post('claude-code', payload, { as, headers: HOLD })).status).toBe(202);
    const headers = { ...HOLD, ...RECORDS };
    expect(
      await open.post('claude-code', createRecord(payload, true), { as, headers }),
    ).toMatchObject({ status: 412, body: { error: 'not-held' } });
  });

  it('a prompt whose hook has ended closes, and takes no decision', async () => {
    const session = await live.open();
    const hookProcess = new AbortController();
    const options = { headers: HOLD, signal: hookProcess.signal };
    const response = session.hook('PermissionRequest', BASH, options);
    await session.waitFor('attention.requested');
    hookProcess.abort();
    await expect(response).rejects.toThrow();
    await session.waitFor('attention.resolved');
    expect((await decide(session, { option: 'allow' })).status).toBe(409);
  });

  it("a preview lasts while its prompt waits, and only the owner's reads files", async () => {
    await using dir = await tempDir();
    const file_path = dir.file('fruit.txt');
    await writeFile(file_path, 'apple\nbanana\n');
    const tool_input = { file_path, old_string: 'banana', new_string: 'lychee' };
    const ask = async (as: Poster) => {
      const session = await live.open('claude-code', as);
      const members = { cwd: '/', tool_name: 'Edit', tool_input };
      const response = session.hook('PermissionRequest', members, { headers: HOLD });
      const { id } = await session.waitFor('attention.requested');
      const route = `GET /api/preview?session=${session.name.session}&event=${id}`;
      const read = async (reader?: Caller) =>
        (await live.call<{ preview: unknown }>(route, { as: reader })).body.preview;
      await expect.poll(() => read()).not.toBeNull();
      return { session, response, read };
    };

    const [own, foreign] = [await ask('hook'), await ask(LAPTOP)];
    expect(await own.read()).toHaveProperty('blocks.0.excerpts.0.after', 'apple\nlychee\n');
    expect(await foreign.read()).not.toHaveProperty('blocks.0.excerpts');
    expect(await own.read({ scopes: ['observe', 'control'], ownSessions: true })).toBeNull();
    for (const { session, response, read } of [own, foreign]) {
      await decide(session, { option: 'allow' });
      await response;
      expect(await read()).toBeNull();
    }
  });
});

describe('a wait at a pause point, or for a message', () => {
  const wait = (ticket: unknown, as?: Caller) =>
    live.post('claude-code', ticket, { as, headers: { 'content-type': TICKET_TYPE, ...HOLD } });

  it('only the owner gets a ticket, and only while the session is steered', async () => {
    const [turn, other] = [await startTurn(), await startTurn()];
    const findTicket = async ({ hook }: Session, as: Poster = 'hook') =>
      (await hook('PreToolUse', BASH, { as })).headers[TICKET_HEADER];
    const record = createRecord({
      ...BASH,
      hook_event_name: 'PreToolUse',
      session_id: turn.name.session,
    });
    const sendRecord = async (as?: Caller) =>
      (await live.post('claude-code', record, { as, headers: RECORDS })).headers[TICKET_HEADER];
    const marker = join(live.data, 'hook', ARMED_FILE);
    expect([await findTicket(turn), existsSync(marker)]).toEqual([undefined, false]);

    await turn.send('pause');
    await turn.waitFor('progress.status');
    const ticket = await findTicket(turn);
    expect([await sendRecord(), existsSync(marker)]).toEqual([ticket, true]);
    expect([await sendRecord(LAPTOP), await findTicket(other)]).toEqual([undefined, undefined]);

    const waiting = wait(ticket);
    await live.waitForEvent(
      (event) => event.session === turn.name.session && event.data?.phase === 'paused',
    );
    await turn.send('resume');
    expect([(await waiting).body, existsSync(marker)]).toEqual([{ verdict: 'go' }, false]);
  });

  it.for<Caller>([LAPTOP, 'owner-file', 'owner'])('%j can neither wait nor listen', async (as) => {
    for (const type of [TICKET_TYPE, LISTEN_TYPE]) {
      const headers = { 'content-type': type };
      expect(await live.post('opencode', 'a/b/c', { as, headers })).toMatchObject({
        status: 403,
        body: { error: 'not-proven' },
      });
    }
  });

  it.for(['', 'a/b', 'a/b/%', `a/b/${'x'.repeat(5000)}`])(
    'invalid ticket %# is rejected',
    async (ticket) => {
      expect((await wait(ticket)).status).toBe(400);
    },
  );

  it('a plugin listens until its session ends', async () => {
    const session = await live.open('opencode');
    const { plugin } = live.service(SESSIONS)!.get(session.name)!;
    const headers = { 'content-type': LISTEN_TYPE };
    const poll = live.post('opencode', session.name.session, { headers });
    await expect.poll(() => plugin.isListening()).toBe(true);
    await session.hook('UserPromptSubmit', { turn_id: 't1' });
    expect(plugin.isListening()).toBe(true);
    await session.hook('SessionEnd');
    expect((await poll).body).toEqual({ message: { type: 'released' } });
  });

  it("another sender's session cannot be steered", async () => {
    const foreign = await startTurn(live, LAPTOP);
    expect((await live.call(`GET ${foreign.path}/commands`)).body).toEqual({
      stop: null,
      pause: false,
    });
    expect((await foreign.send('pause')).body).toMatchObject({
      error: 'not-accepted',
      outcome: { type: 'refused' },
    });
  });
});

it('a restart ends all waits, and a turn from before it can be stopped at once', async () => {
  await using dir = await tempDir();
  const settings = { data: dir.path, 'shutdown-ms': 60_000 };
  const first = await startLive(settings);
  const [turn, asking, listening] = [
    await startTurn(first),
    await first.open(),
    await first.open('opencode'),
  ];
  const prompt = asking.hook('PermissionRequest', BASH, { headers: HOLD });
  const poll = first.post('opencode', listening.name.session, {
    headers: { 'content-type': LISTEN_TYPE },
  });
  await asking.waitFor('attention.requested');
  await expect
    .poll(() => first.service(SESSIONS)?.get(listening.name)?.plugin.isListening())
    .toBe(true);
  await turn.hook('Stop');
  await turn.hook('UserPromptSubmit', { prompt: 'More' }, WITH_PROCESS);
  await first.close();
  expect([(await prompt).body, (await poll).body]).toEqual([{ accepted: 1, held: 'stopping' }, {}]);

  await writeFile(dir.file('hook', ARMED_FILE), '');
  await using second = await startLive(settings);
  expect(existsSync(dir.file('hook', ARMED_FILE))).toBe(false);
  const body = { command: 'stop', turn: 2 };
  expect((await second.call(`POST ${turn.path}/commands`, { body })).status).toBe(200);
});
