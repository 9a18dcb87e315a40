import { createHmac } from 'node:crypto';
import { readFile } from 'node:fs/promises';

import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { changeSettings, type SettingChanges } from '@aepkit/config/internal';
import { httpPlugin } from '@aepkit/endpoint';
import { collectSettings } from '@aepkit/endpoint/internal';
import { redactPlugin } from '@aepkit/endpoint/plugins';
import { startPlugins, type TestEndpoint } from '@aepkit/endpoint/testing';
import { createId } from '@aepkit/envelope';
import { historyStore } from '@aepkit/history/storage';
import type { Session, SessionList } from '@aepkit/model/api';
import { buildEvent, type Receiver, startReceiver, tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { backgroundTimers } from '@aepkit/utils';
import { replaceFile } from '@aepkit/utils/files';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import {
  ALTERNATIVES,
  apiPlugin,
  type FindAlternative,
  historyApiPlugin,
  noticesPlugin,
} from '../../../src/core/index.js';
import { LIVE_PLUGINS } from '../../../src/live/index.js';
import { type Message, notifyPlugin } from '../../../src/notify/index.js';

const PLUGINS = [
  httpPlugin,
  apiPlugin,
  historyApiPlugin,
  noticesPlugin,
  redactPlugin,
  notifyPlugin,
  ...LIVE_PLUGINS,
];
const SECRET = 'a secret of the webhook';
const TOPIC = 'a-topic-that-nobody-guesses';
const PATIENCE = { timeout: 30_000 };

let home: Awaited<ReturnType<typeof tempDir>>;
let monitor: TestEndpoint;
/** A webhook or an ntfy server. */
let server: Receiver<Message & { readonly actions: Message['buttons'] }>;
let authorization: string;
/** Next `seq` of each session. */
const sessions = new Map<string, number>();

beforeEach(async () => {
  sessions.clear();
  server = await startReceiver();
  home = await tempDir();
  stubHome(home.path);
  vi.stubEnv('AEP_STATE', home.file('state'));
  await start();
});

async function start(): Promise<void> {
  monitor = await startPlugins(PLUGINS, {
    store: historyStore,
    sources: { userConfig: home.file('config.toml') },
    settings: {
      'local-read': 'metadata',
      data: home.file('data'),
      spool: 'off',
      'public-url': ['http://aep.localhost'],
      'shutdown-ms': 100,
    },
  });
  authorization = (await monitor.authorize('owner')).authorization!;
}

afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  server.close();
  await monitor.close();
  vi.unstubAllEnvs();
  await home.remove();
});

/** Writes the settings file, and returns the result of a test notification. */
async function configure(changes: SettingChanges): Promise<unknown> {
  await replaceFile(
    home.file('config.toml'),
    changeSettings(
      collectSettings({ role: 'collector', store: historyStore, plugins: PLUGINS }),
      { text: '', name: 'test' },
      { 'notify-delay-ms': 0, ...changes },
    ),
  );
  return (
    await fetch(`${monitor.url}/api/notifications/test`, {
      method: 'POST',
      headers: { authorization },
    })
  ).json();
}

async function useWebhook(changes: SettingChanges = {}): Promise<Message> {
  await configure({
    'notify-webhook': server.url,
    'notify-webhook-secret': SECRET,
    'notify-buttons': 'public-url',
    ...changes,
  });
  return (await server.next()).json;
}

/** Sends Events of a session in one request. */
async function tell(
  session: string,
  types: readonly string[],
  data: object = {},
  time = Date.now(),
): Promise<void> {
  const first = sessions.get(session) ?? 0;
  sessions.set(session, first + types.length);
  const events = types.map((type, index) =>
    buildEvent({
      session,
      agent: 'codex',
      seq: first + index,
      type,
      run: `r${first}`,
      capture: 'redacted',
      data,
      time: new Date(time).toISOString(),
    }),
  );
  await monitor.emit(events);
}

async function ask(session: string, command: string, key = createId()): Promise<string> {
  const body = JSON.stringify({
    session_id: session,
    prompt_id: 'p',
    hook_event_name: 'PermissionRequest',
    cwd: '/',
    tool_name: 'Bash',
    tool_input: { command },
    permission_suggestions: [{ type: 'setMode' }],
  });
  return (
    await fetchAsHook(`${monitor.url}/hooks/claude-code`, {
      method: 'POST',
      body,
      headers: {
        'content-type': 'application/json',
        'aep-hold': '60000',
        'idempotency-key': key,
        authorization,
      },
    })
  ).text();
}

async function press(button: Message['buttons'][number] | undefined): Promise<number> {
  return (
    await fetch(button!.url.replace('http://aep.localhost', monitor.url), {
      method: 'POST',
      body: button!.body,
    })
  ).status;
}

async function untilState(session: string, state: string): Promise<void> {
  await expect
    .poll(
      async () => (await fetch(`${monitor.url}/api/sessions?prefix=${session}`)).json(),
      PATIENCE,
    )
    .toMatchObject({ sessions: [{ state }] });
}

/**
 * Stops the timers of one length. Returns a function that waits for a number of them, and returns
 * their callbacks.
 */
function stopTimers(...lengths: number[]): (count: number) => Promise<(() => void)[]> {
  const stopped: (() => void)[] = [];
  vi.spyOn(backgroundTimers, 'setTimeout').mockImplementation((callback, ms) =>
    lengths.includes(ms) ? void stopped.push(callback) : setTimeout(callback, ms).unref(),
  );
  return (count) => vi.waitUntil(() => stopped.length >= count && stopped.splice(0), PATIENCE);
}

it('a webhook gets a signed request without its command, which it can only deny', async () => {
  await useWebhook();
  const agent = ask('shop', 'make secret-plan');
  const { headers, body, json } = await server.next();
  expect(headers['webhook-signature']).toBe(
    `v1,${createHmac('sha256', SECRET).update([headers['webhook-id'], headers['webhook-timestamp'], body].join('.')).digest('base64')}`,
  );
  expect(json).toMatchObject({
    title: 'shop needs you',
    text: 'Claude Code wants to run a command.',
    url: 'http://aep.localhost/s/1',
    buttons: [{ label: 'Deny' }],
  });
  expect(body).not.toContain('secret-plan');
  await press(json.buttons[0]);
  expect(await agent).toContain('deny');
});

it('each button of a notification works once', async () => {
  await useWebhook({ 'notify-text': true });
  const agent = ask('shop', 'make plan');
  const [allow, deny] = (await server.next()).json.buttons;
  expect(new Set(await Promise.all([press(allow), press(allow)]))).toEqual(new Set([200, 403]));
  expect(await agent).toContain('allow');

  // The other button must not answer the next request.
  const again = ask('shop', 'make more');
  const next = await server.next();
  expect(await press(deny)).toBe(409);
  expect((await server.next()).json.reason).toBe('too-late');
  await press(next.json.buttons[0]);
  expect(await again).toContain('allow');
});

it('a button does nothing after an hour, or after a change of the settings', async () => {
  const old = await useWebhook();
  const { buttons } = await useWebhook({ 'notify-text': true });
  expect(await press(old.buttons[0])).toBe(403);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 });
  expect(await press(buttons[0])).toBe(403);
});

it('ntfy gets the command on request, a cut one can only be denied, and the answer comes through a second topic', async () => {
  const reconnects = stopTimers(5000);
  await configure({
    'notify-ntfy': `${server.url}/${TOPIC}`,
    'notify-ntfy-token': 'tk_mine',
    'notify-buttons': 'ntfy',
    'notify-text': true,
  });
  await server.next();
  (await server.nextStream()).destroy();
  for (const fire of await reconnects(1)) fire();
  const agent = ask('long', `${'echo fine\n'.repeat(5)}rm -r work`);
  const { headers, body, json } = await server.next();
  expect(json).toMatchObject({
    topic: TOPIC,
    message: expect.stringContaining('echo fine\n…') as string,
    actions: [{ label: 'Deny', url: `${server.url}/${TOPIC}-answers` }],
  });
  expect([headers.authorization, body.includes('tk_mine')]).toEqual(['Bearer tk_mine', false]);
  const stream = await server.nextStream();
  expect(stream.req.url).toBe(`/${TOPIC}-answers/raw?since=5m`);
  stream.write(`allow\n{"token":"${'x'.repeat(43)}"}\n`);
  for (const character of json.actions[0]!.body) stream.write(character);
  expect(await agent).toContain('deny');
});

it('a finished and a failed turn notify once, but old, cancelled and made-up ones do not', async () => {
  await useWebhook({ 'notify-text': true });
  await tell('old', ['run.started', 'run.finished'], {}, Date.now() - 3_600_000);
  await tell('old-ask', ['attention.requested'], { kind: 'permission' }, Date.now() - 3_600_000);
  await tell('stopped', ['run.started', 'run.cancelled']);
  const sample = {
    agent: 'aep-conformance',
    session: 'sample',
    run: 'r0',
    time: new Date().toISOString(),
  };
  await monitor.emit(
    ['run.started', 'run.failed'].map((type, seq) => buildEvent({ ...sample, type, seq })),
  );
  await tell('done', ['run.started', 'run.finished'], { summary: 'All \u202egreen\u0000' });
  expect((await server.next()).json).toMatchObject({
    title: 'done: your turn',
    text: 'Codex finished.\nAll \\u202egreen\\u0000',
    buttons: [],
  });
  await tell('done', ['progress.status']);
  await tell('script', ['run.started', 'run.failed', 'session.ended']);
  expect((await server.next()).json.title).toBe('script failed');
});

it('a message keeps the right-to-left words of a command in order', async () => {
  await useWebhook({ 'notify-text': true });
  const agent = ask('order', 'cp \u05d0 \u05d1');
  const { text, buttons } = (await server.next()).json;
  expect(text).toContain('cp \u200e\u05d0\u200e \u200e\u05d1\u200e');
  await press(buttons[0]);
  expect(await agent).toContain('"allow"');
});

it("the end of a turn isn't announced again after the settings change", async () => {
  await useWebhook();
  await tell('done', ['run.started', 'run.finished']);
  expect((await server.next()).json.session).toBe('done');
  await expect
    .poll(() => readFile(home.file('data/plugin-state/notifications.json'), 'utf8'), PATIENCE)
    .not.toContain('"questions":[]');

  await useWebhook({ 'notify-text': true });
  await tell('done', ['progress.status']);
  await tell('next', ['run.started', 'run.finished']);
  expect((await server.next()).json.session).toBe('next');
});

it('the end of a turn has its outcome and its numbers, and a title from a prompt only as text', async () => {
  const work = async (session: string, end: string) => {
    await tell(
      session,
      ['session.started', 'run.started', 'tool.requested', 'tool.completed', end],
      {
        cwd: '/code/shop',
        prompt: 'Fix the secret plan',
        tool: { name: 'Bash', call_id: 'c' },
        args_redacted: { command: 'npm test' },
        result_redacted: 'Tests: 42 passed, 42 total',
        reason: 'usage_limit',
      },
    );
    return server.next();
  };
  await useWebhook();
  const quiet = await work('quiet', 'run.finished');
  expect(quiet.json).toMatchObject({
    title: 'shop: your turn',
    text: 'Codex finished: 42 tests passed.',
    outcome: 'done',
    work: { tests: 'passed' },
  });
  expect(quiet.body).not.toContain('secret plan');

  await useWebhook({ 'notify-text': true });
  expect((await work('limited', 'run.failed')).json).toMatchObject({
    reason: 'failed',
    title: 'Fix the secret plan: limit reached',
    summaryTitle: 'shop: limit reached',
    summary: 'Codex in shop reached a usage limit: 42 tests passed.',
    outcome: 'limited',
  });
});

it('a usage limit offers another agent with a command, never with a button', async () => {
  const other = { agent: 'opencode', usedPercent: 22 };
  const fail = async (find: FindAlternative, reason = 'usage_limit') => {
    monitor.service(ALTERNATIVES)!(find);
    await tell(createId(), ['run.started', 'run.failed'], { reason });
    return (await server.next()).json;
  };
  const plain = {
    text: expect.not.stringContaining('Continue'),
    url: expect.stringMatching(/\d$/),
  };
  await useWebhook();
  expect(await fail(() => Promise.resolve(other))).toMatchObject({
    text: expect.stringMatching(/\nContinue in OpenCode \(78% left\): aep resume 1 --in opencode$/),
    url: plain.url,
    buttons: [],
  });
  const unmetered = { ...other, usedPercent: undefined };
  expect(await fail(() => Promise.resolve(unmetered))).toMatchObject({
    text: expect.stringMatching(/\nContinue in OpenCode: aep resume 2 --in opencode$/),
    url: plain.url,
  });
  expect(await fail(() => Promise.resolve(other), 'error')).toMatchObject(plain);
  expect(await fail(() => Promise.reject(new Error('no disk')))).toMatchObject(plain);
});

it('a crash notifies, unless the session was resumed since', async () => {
  await useWebhook({});
  const crash = ['run.started', 'run.failed', 'session.ended'];
  await tell('resumed', [...crash, 'session.started'], { reason: 'crashed' });
  await tell('shop', crash, { reason: 'crashed' });
  expect((await server.next()).json).toMatchObject({ reason: 'failed', title: 'shop crashed' });
});

it('a session stays silent if a person reacts within the delay, or if its state is not in notify-on', async () => {
  await useWebhook({ 'notify-delay-ms': 12_345, 'notify-on': ['your-turn'] });
  const delays = stopTimers(12_345);
  await tell('broken', ['run.started', 'run.failed']);
  await tell('quick', ['run.started', 'run.finished']);
  await tell('slow', ['run.started', 'run.finished']);
  const timers = await delays(2);
  await tell('quick', ['run.started']);
  await untilState('quick', 'working');
  for (const fire of timers) fire();
  expect((await server.next()).json.session).toBe('slow');
});

it('quiet hours drop the end of a turn, and a request comes after them', async () => {
  const clock = (hours: number): string =>
    new Date(Date.now() + hours * 3_600_000).toTimeString().slice(0, 5);
  await useWebhook({ 'notify-quiet': `${clock(-2)}-${clock(2)}` });
  const minutes = stopTimers(60_000);
  await tell('night', ['run.started', 'run.finished']);
  await tell('morning', ['attention.requested'], {
    kind: 'permission',
    respond_via: ['oob'],
    options: [{ id: 'allow', label: 'Allow' }],
  });
  const timers = await minutes(1);
  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 4 * 3_600_000 });
  for (const fire of timers) fire();
  expect((await server.next()).json).toMatchObject({ session: 'morning', buttons: [] });
});

it('requests beyond twenty a minute wait', async () => {
  await useWebhook();
  const minutes = stopTimers(60_000);
  await tell(
    'flood',
    Array.from({ length: 23 }, () => 'attention.requested'),
    { kind: 'permission' },
  );
  for (let sent = 0; sent < 20; sent += 1) await server.next();
  expect(await minutes(3)).toHaveLength(3);
  await tell('flood', ['session.ended']);
});

it('a request is announced once across restarts, also if it was still delayed, and its button keeps working', async () => {
  await useWebhook({ 'notify-delay-ms': 12_345 });
  const delays = stopTimers(12_345);
  const restart = async (): Promise<void> => {
    await monitor.close();
    await start();
  };
  const key = '01K00000000000000000000100';
  const first = ask('restart', 'make it', key);
  await delays(1);
  await restart();
  await first;
  const second = ask('restart', 'make it', key);
  for (const fire of await delays(1)) fire();
  const { json } = await server.next();
  expect(json.session).toBe('restart');
  await expect
    .poll(() => readFile(home.file('data/plugin-state/notifications.json'), 'utf8'), PATIENCE)
    .toContain(key);

  await restart();
  await second;
  const third = ask('restart', 'make it', key);
  await tell('after', ['run.started', 'run.finished']);
  const timers = await delays(1);
  for (const fire of timers) fire();
  expect([timers.length, (await server.next()).json.session]).toEqual([1, 'after']);
  expect(await press(json.buttons.at(-1))).toBe(200);
  expect(await third).toContain('deny');
});

it('a person who has pressed a button learns that the agent has not confirmed the answer', async () => {
  await useWebhook();
  const waits = stopTimers(30_000);
  const agent = ask('silent', 'make it');
  await press((await server.next()).json.buttons.at(-1));
  await agent;
  for (const fire of await waits(1)) fire();
  expect((await server.next()).json.reason).toBe('not-confirmed');
});

it('a session that was sent without a key causes no notification', async () => {
  await useWebhook();
  const time = new Date().toISOString();
  const forged = buildEvent({ session: 'forged', seq: 0, type: 'attention.requested', time });
  const headers = { 'aep-version': '0.1' };
  const posted = await monitor.call('POST /events', { as: 'anonymous', headers, body: forged });
  expect(posted.status).toBe(202);
  await untilState('forged', 'asks-you');
  await tell('real', ['run.started', 'run.finished']);
  expect((await server.next()).json.session).toBe('real');
});

it('a log file or an upstream causes no notification, and one from a token names its sender', async () => {
  await useWebhook();
  const time = new Date().toISOString();
  for (const sender of ['plugin:follow', 'plugin:upstream', 'kim-laptop']) {
    const session = sender.replace(':', '-');
    const request = { id: session, session, agent: 'codex', seq: 0, type: 'attention.requested' };
    await monitor.emit([buildEvent({ ...request, time })], sender);
    await untilState(session, 'asks-you');
  }
  expect((await server.next()).json.summary).toBe('Codex (sent by kim-laptop) has a question.');
});

it('a look at a session hides the ends of turns before it, but not later ones, whatever the clock said', async () => {
  await useWebhook({ 'notify-delay-ms': 12_345 });
  const delays = stopTimers(12_345);
  const read = async (): Promise<Session> => {
    const response = await fetch(`${monitor.url}/api/sessions?prefix=looked`);
    return ((await response.json()) as SessionList).sessions[0]!;
  };
  await tell('looked', ['run.started', 'run.finished']);
  const timers = await delays(1);
  await fetch(`${monitor.url}/api/sessions/${(await read()).sessionId}/marks`, {
    method: 'PUT',
    headers: { authorization },
    body: JSON.stringify({ seenAt: Date.now() + 8 * 3_600_000 }),
  });
  for (const fire of timers) fire();

  await tell('looked', ['run.started', 'run.failed']);
  for (const fire of await delays(1)) fire();
  expect((await server.next()).json).toMatchObject({ session: 'looked', reason: 'failed' });
  const { seenAt, since } = await read();
  expect(seenAt).toBeLessThan(since);
});

it('a notification has the first question of a form, if its prompt only counts them', async () => {
  await useWebhook({ 'notify-text': true });
  const fields = [{ id: 'colour', type: 'text', label: 'Which colour?' }];
  const form = { kind: 'form', prompt: 'codex asks 1 question', fields };
  await tell('paint', ['attention.requested'], form);
  expect((await server.next()).json.text).toContain('Which colour?');
  await tell('paint', ['session.ended']);
});

it('a text is not cut through an emoji', async () => {
  await useWebhook({ 'notify-text': true });
  await tell('emoji', ['run.started', 'run.finished'], { summary: `${'a '.repeat(149)}👍🏽` });
  expect((await server.next()).json.text).toMatch(/a \n… Open aepkit/);
});

it('a message is sent again with the same id if the server fails', async () => {
  await useWebhook();
  const retries = stopTimers(5000);
  server.statuses.push(503);
  await tell('again', ['run.started', 'run.finished']);
  const { body } = await server.next();
  for (const fire of await retries(1)) fire();
  expect((await server.next()).body).toBe(body);
});

it('an open request is announced after any outage, which leaves a notice meanwhile', async () => {
  const listNotices = async () => (await monitor.call('GET /api/notices')).body;
  await useWebhook();
  const retries = stopTimers(5000, 60_000);
  server.statuses.push(...Array<number>(5).fill(503));
  const agent = ask('outage', 'make plan');
  for (let failures = 1; failures <= 5; failures += 1) {
    await server.next();
    const timers = await retries(1);
    if (failures === 5) expect(await listNotices()).toMatchObject({ notices: [{}] });
    for (const fire of timers) fire();
  }
  await press((await server.next()).json.buttons[0]);
  expect(await agent).toContain('deny');
  await expect.poll(listNotices, PATIENCE).toEqual({ notices: [] });
});

it.each([
  ['a test gets through', () => monitor.call('POST /api/notifications/test')],
  ['the channel is turned off', () => configure({})],
])('a refused notification leaves a notice until %s', async (_name, mend) => {
  const listNotices = async () => (await monitor.call('GET /api/notices')).body;
  await useWebhook();
  server.statuses.push(403);
  await tell('refused', ['run.started', 'run.finished']);
  await expect.poll(listNotices, PATIENCE).toMatchObject({
    notices: [{ id: 'notify-failed-webhook', text: expect.stringContaining('403') as string }],
  });
  await mend();
  await expect.poll(listNotices, PATIENCE).toEqual({ notices: [] });
});

it('a test needs the owner, follows no redirect, and reports each failure without a secret', async () => {
  expect((await fetch(`${monitor.url}/api/notifications/test`, { method: 'POST' })).status).toBe(
    403,
  );
  server.statuses.push(307);
  expect(
    await configure({
      'notify-ntfy': `${server.url}/${TOPIC}`,
      'notify-command': ['no-such-program'],
    }),
  ).toEqual({
    results: [
      {
        channel: 'ntfy',
        error: `${new URL(server.url).host} responded with 307. Check the topic URL and the token`,
      },
      {
        channel: 'command',
        error: expect.stringContaining('no-such-program was not found') as string,
      },
    ],
  });
  expect(await configure({ 'notify-quiet': 'night' })).toMatchObject({ error: 'invalid-value' });
});

it('a notification has no secret of its session, even at the level full, and then no Allow', async () => {
  await useWebhook({ 'notify-text': true, capture: 'full' });
  const first = ask('full', 'DB_PASSWORD=tiger-42 make');
  const named = (await server.next()).json;
  await press(named.buttons[0]);
  await first;

  const second = ask('full', 'login admin tiger-42');
  const { text, buttons } = (await server.next()).json;
  expect(named.text + text).not.toContain('tiger');
  expect(text).toContain('login admin [REDACTED:secret]');
  expect(buttons.map(({ label }) => label)).toEqual(['Deny']);
  await press(buttons[0]);
  await second;
});

it('a call without a secret can be allowed at the level full', async () => {
  await useWebhook({ 'notify-text': true, capture: 'full' });
  const agent = ask('harmless', 'make docs');
  await press((await server.next()).json.buttons.find(({ label }) => label === 'Allow'));
  expect(await agent).toContain('allow');
});

it("a request whose agent isn't connected keeps its buttons, since it may reconnect", async () => {
  await useWebhook({ 'notify-text': true });
  const options = ['allow', 'deny'].map((id) => ({ id, label: id }));
  await tell('gone', ['attention.requested'], {
    kind: 'permission',
    prompt: 'make',
    respond_via: ['control'],
    options,
  });
  await press((await server.next()).json.buttons.at(-1));
  expect((await server.next()).json.text).toContain('agent is connected');
});
