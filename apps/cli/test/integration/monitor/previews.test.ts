// Nobody allows what they cannot see, whichever client they use.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { connect } from '@aepkit/client';
import { createDispatcher } from '@aepkit/client/control';
import type { Question } from '@aepkit/emitter';
import { createLocalEmitter } from '@aepkit/emitter/local';
import type { JsonObject } from '@aepkit/envelope';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { openData } from '@aepkit/history/storage/maintenance';
import { type Monitor, type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';

import { type Receiver, receiver } from '../../monitor/notify-support.js';

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

const PATIENT = { timeout: 30_000 };
const LAPTOP_TOKEN = 'token-of-the-laptop-0123456789abcdefghijkl';

let dir: TempDir;
let phone: Receiver;
let central: Monitor;
let laptop: Monitor;
let sessions = 0;

function start(name: string, settings: MonitorSettings): Promise<Monitor> {
  const common = { port: 0, spool: 'off', 'shutdown-ms': 50, 'token-file': dir.file('tokens') };
  return startMonitor({ ...common, data: dir.file(name), ...settings });
}

beforeAll(async () => {
  dir = await tempDir();
  const tokens = `laptop emit ${LAPTOP_TOKEN}\n`;
  writeFileSync(dir.file('tokens'), tokens, { mode: 0o600 });
  phone = await receiver();
  central = await start('central', {});
  laptop = await start('laptop', {
    uplink: central.url,
    'uplink-token': LAPTOP_TOKEN,
    'uplink-capture': 'redacted',
    'uplink-answers': true,
    'public-url': ['http://aep.localhost'],
    'notify-webhook': phone.url,
    'notify-webhook-secret': 'a secret of the webhook',
    'notify-buttons': 'public-url',
    'notify-text': true,
    'notify-delay-ms': 0,
  });
});

afterAll(async () => {
  await laptop.close();
  await central.close();
  phone.close();
  await dir.remove();
});

async function ownerToken({ data }: Monitor): Promise<string> {
  return (await proveOwner(ownerTokenFile(data)))?.token ?? '';
}

async function call(monitor: Monitor, path: string, body?: object, headers: object = {}) {
  return fetch(`${monitor.url}${path}`, {
    headers: {
      authorization: `Bearer ${await ownerToken(monitor)}`,
      'content-type': 'application/json',
      ...headers,
    },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  });
}

/** Returns the JSON text of all Events in the history. */
async function readHistory({ data }: Monitor): Promise<string> {
  const history = openData(data);
  const lines = Array.fromAsync(history.events(), ({ json }) => json);
  return (await lines.finally(() => history.close())).join('\n');
}

async function findRequest(monitor: Monitor, session: string) {
  const response = await call(monitor, '/api/requests');
  const { requests } = (await response.json()) as {
    requests: { session: string; sessionId: number; event: string }[];
  };
  return requests.find((request) => request.session === session);
}

/** Asks as Claude Code does. `agent` settles with the response to its hook. */
async function ask(tool: string, input: object, headers: object = {}, members: object = {}) {
  sessions += 1;
  const session = `s${sessions}`;
  const payload = {
    session_id: session,
    hook_event_name: 'PermissionRequest',
    cwd: '/',
    tool_name: tool,
    tool_input: input,
    ...members,
  };
  const authorization = `Bearer ${await ownerToken(laptop)}`;
  const agent = fetchAsHook(`${laptop.url}/hooks/claude-code`, {
    headers: { authorization, 'aep-hold': '60000', ...headers },
    body: JSON.stringify(payload),
  })
    .then((response) => response.json())
    .catch(() => undefined);
  return follow(session, agent);
}

/** Waits for the request of a session. `agent` settles with what the agent gets. */
async function follow(session: string, agent: Promise<unknown>) {
  const { event } = await vi.waitUntil(() => findRequest(laptop, session), PATIENT);

  return {
    session,
    agent,
    previewPath: `/api/preview?session=${session}&event=${event}`,

    async decide(decision: object, monitor = laptop): Promise<unknown> {
      const { sessionId } = await vi.waitUntil(() => findRequest(monitor, session), PATIENT);
      const path = `/api/sessions/${sessionId}/requests/${event}/decision`;
      return (await call(monitor, path, { decision })).json();
    },

    /** Sends a command on a WebSocket, as any program can. Returns its outcome. */
    async command(answer: JsonObject, monitor = laptop): Promise<unknown> {
      const dispatcher = createDispatcher({ source: 'aep://desk/agent/desk', agent: 'desk' });
      const token = await ownerToken(monitor);
      const client = connect(monitor.url, { token, role: 'consumer' });
      const subscription = client.subscribe({ filter: { session } });
      void (async () => {
        for await (const item of subscription.items()) {
          if (item.type === 'event') dispatcher.observe(item.event);
        }
      })();
      await subscription.opened;

      const request = { session, subject: event, cause: event, data: { answer } };
      const { wire, outcome } = dispatcher.command('control.attention.respond', request);
      const receipt = await client.command(wire);
      const result = receipt.type === 'rejected' ? receipt : await outcome;
      dispatcher.close();
      await client.close();
      return result;
    },

    async notification() {
      for (;;) {
        const { json } = await phone.next();
        if (json.session === session) return { ...json, labels: json.buttons.map((b) => b.label) };
      }
    },
  };
}

async function askAsProgram(question: string | Question) {
  vi.stubEnv('AEP_DATA', laptop.data);
  const emitter = createLocalEmitter({ agent: 'refunds' });
  onTestFinished(async () => {
    await emitter.close({ timeoutMs: 0 });
    vi.unstubAllEnvs();
  });
  const session = await emitter.session();
  return follow(session.name, session.ask(question));
}

it.each([
  ['a hook', (text: string) => ask('Bash', { command: text })],
  ['a local program', askAsProgram],
])('a redacted request of %s can be allowed only where its real text is', async (_name, start) => {
  const text = 'TOKEN=papaya77 refund kim@example.com';
  const asked = await start(text);
  const read = async (monitor: Monitor) => (await call(monitor, asked.previewPath)).text();
  await expect.poll(() => read(laptop), PATIENT).toContain(text);
  const notification = await asked.notification();
  expect(notification.labels).toEqual(['Deny']);

  await vi.waitUntil(() => findRequest(central, asked.session), PATIENT);
  expect(await asked.decide({ option: 'allow' }, central)).toMatchObject({ error: 'not-accepted' });
  const elsewhere = [JSON.stringify(notification), await read(central)];

  expect(await asked.decide({ option: 'allow' })).toMatchObject({ outcome: { type: 'accepted' } });
  expect(JSON.stringify(await asked.agent)).toContain('allow');
  await expect.poll(() => read(laptop), PATIENT).not.toContain(text);
  const stored = await Promise.all([laptop, central].map(readHistory));
  expect([...elsewhere, ...stored].join()).not.toMatch(/papaya77|kim@/);
});

it('a hidden permission can only be denied, whatever its options are called', async () => {
  const options = ['yes', 'deny'].map((id) => ({ id, label: id }));
  const asked = await askAsProgram({ kind: 'permission', prompt: 'Pay kim@example.com?', options });
  const read = async () => (await call(laptop, asked.previewPath)).text();
  await expect.poll(read, PATIENT).toContain('kim@');
  expect(await asked.decide({ option: 'yes' }, central)).toMatchObject({ error: 'not-accepted' });
  await asked.decide({ option: 'yes' });
  expect(await asked.agent).toMatchObject({ option: 'yes' });
});

it('no client can allow a command without text, and each can deny it', async () => {
  const asked = await ask('Bash', { command: 'ls' }, { 'aep-capture': 'metadata' });
  expect((await asked.notification()).labels).toEqual(['Deny']);
  expect(await asked.decide({ option: 'allow' })).toMatchObject({ error: 'not-shown' });
  for (const answer of [{ option: 'allow' }, { text: 'Allow' }]) {
    expect(await asked.command(answer)).toMatchObject({
      type: 'rejected',
      detail: expect.stringContaining('only deny it here') as string,
    });
  }
  await asked.decide({ option: 'deny' });
  expect(await asked.agent).toMatchObject({ decision: { behavior: 'deny' } });
});

it('a new file can be allowed only where its preview is, and is never stored', async () => {
  const asked = await ask('Write', { file_path: dir.file('new.txt'), content: 'papaya' });
  expect((await asked.notification()).labels).toEqual(['Deny']);
  expect(await (await call(central, asked.previewPath)).json()).toEqual({ preview: null });
  await expect
    .poll(() => asked.command({ option: 'allow' }, central), PATIENT)
    .toMatchObject({ detail: expect.stringContaining('only deny it here') as string });

  expect(await (await call(laptop, asked.previewPath)).json()).toMatchObject({
    preview: { blocks: [{ type: 'create', text: 'papaya' }] },
  });
  await asked.decide({ option: 'allow' });
  expect(await asked.agent).toMatchObject({ decision: { behavior: 'allow' } });
  expect(await (await call(laptop, asked.previewPath)).json()).toEqual({ preview: null });

  const stored = await readHistory(laptop);
  expect(stored).toContain('new.txt');
  expect(stored).not.toContain('papaya');
});

it('a notification with a whole command has Allow, and warns if it leaves the sandbox', async () => {
  const asked = await ask('Bash', { command: 'ls\u00a0x', dangerouslyDisableSandbox: true });
  const { labels, text } = await asked.notification();
  expect(labels).toEqual(['Allow', 'Deny']);
  expect(text).toMatch(/outside the sandbox[^]*ls\\u00a0x/);
});

it('only a client that gets the preview can allow for good, and no notification offers it', async () => {
  const rules = [{ toolName: 'Bash', ruleContent: 'npm run *' }];
  const suggestion = { type: 'addRules', behavior: 'allow', destination: 'localSettings', rules };
  const members = { permission_suggestions: [suggestion] };
  const asked = await ask('Bash', { command: 'npm run deploy' }, {}, members);
  const answer = { option: 'always-allow' };
  expect((await asked.notification()).labels).toEqual(['Allow', 'Deny']);
  expect(await asked.decide(answer, central)).toMatchObject({ error: 'not-accepted' });
  await asked.decide(answer);
  expect(await asked.agent).toMatchObject({ decision: { behavior: 'allow', keepsRule: true } });
});

it('a reason reaches the agent as typed, and both monitors store it without its secret', async () => {
  const asked = await ask('Bash', { command: 'make' });
  const decision = { option: 'deny', text: 'use password=papaya42' };
  await expect
    .poll(() => asked.decide(decision, central), PATIENT)
    .toMatchObject({ outcome: { type: 'accepted' } });
  expect(await asked.agent).toMatchObject({ decision: { message: decision.text } });

  for (const monitor of [laptop, central]) {
    const stored = await readHistory(monitor);
    expect(stored).toContain('use password=[REDACTED:secret]');
    expect(stored).not.toContain('papaya42');
  }
});

it('a path that leads elsewhere can be allowed only where the real one is shown', async () => {
  for (const name of ['shop', 'autostart']) mkdirSync(dir.file(name));
  symlinkSync(dir.file('autostart'), dir.file('shop/docs'), 'junction');
  const asked = await ask('Bash', { command: 'touch docs/a' }, {}, { cwd: dir.file('shop') });

  const notification = await asked.notification();
  expect(notification.labels).toEqual(['Deny']);
  expect(JSON.stringify(notification)).toContain('Outside this project');
  expect(await asked.decide({ option: 'allow' }, central)).toMatchObject({ error: 'not-accepted' });

  expect(await (await call(laptop, asked.previewPath)).text()).toContain('autostart');
  expect(await asked.decide({ option: 'allow' })).toMatchObject({ outcome: { type: 'accepted' } });
  expect(await readHistory(laptop)).not.toContain('autostart');
});

it('an address that hides its host is shown with the real one', async () => {
  const asked = await ask('WebFetch', { url: 'https://example.com@evil.test/a' });
  expect(await (await call(laptop, asked.previewPath)).json()).toMatchObject({
    preview: { detours: [{ path: 'https://evil.test' }] },
  });
});
