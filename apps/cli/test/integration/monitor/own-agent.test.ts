import { once } from 'node:events';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { connect } from '@aepkit/client';
import type { Emitter, Session } from '@aepkit/emitter';
import { type AgentKey, MAX_PREVIEW_BYTES } from '@aepkit/emitter/internal/agent-key';
import { createLocalEmitter } from '@aepkit/emitter/local';
import { type AepEvent, createId, type JsonObject } from '@aepkit/envelope';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterAll, afterEach, beforeEach, expect, it, vi } from 'vitest';

const data = await tempDir();
const start = () => startMonitor({ port: 0, data: data.path, spool: 'off', 'shutdown-ms': 0 });
let monitor = await start();
let emitter: Emitter;

beforeEach(() => {
  vi.stubEnv('AEP_DATA', data.path);
  vi.stubEnv('AEP_URL', undefined);
  vi.stubEnv('AEP_TOKEN', undefined);
});
afterEach(async () => {
  await emitter.close({ timeoutMs: 0 });
  vi.unstubAllEnvs();
});
afterAll(async () => {
  await monitor.close();
  await data.remove();
});

const ownerToken = async () => (await proveOwner(ownerTokenFile(data.path)))?.token ?? '';
const readKey = async () =>
  JSON.parse(await readFile(data.file('hook/agent-key'), 'utf8')) as AgentKey;

function openSession(): Promise<Session> {
  emitter = createLocalEmitter({ agent: 'night-shift' });
  return emitter.session();
}

function createEvent(type: string, session: string, more: Partial<AepEvent> = {}): AepEvent {
  const time = new Date().toISOString();
  const from = { source: 'aep://test/console', agent: 'test' };
  return { aep: '0.1', id: createId(), type, time, ...from, session, ...more };
}

/** Answers the open question of a session. Returns what the monitor says to that. */
async function respond(session: Session, answer: JsonObject, token: string) {
  await emitter.flush();
  const [subject = ''] = session.openRequests;
  const more = { subject, cause: subject, capture: 'full', data: { answer } } as const;
  await using client = connect(monitor.url, { token });
  return await client.command(createEvent('control.attention.respond', session.name, more));
}

it('a program finds the monitor, asks, and gets the decision of the owner', async () => {
  const session = await openSession();
  const decision = session.ask('Delete the old backups?');
  await respond(session, { option: 'allow' }, await ownerToken());
  expect(await decision).toEqual({ outcome: 'answered', option: 'allow' });
});

it('the agent key is private, and can neither answer, read, become the owner nor add to a session of hooks', async () => {
  needs('file modes');
  const session = await openSession();
  const decision = session.ask('May I?').catch((error: unknown) => (error as Error).cause);
  const { token } = await readKey();
  expect(await respond(session, { option: 'allow' }, token)).toMatchObject({
    type: 'rejected',
    code: 'unauthorized',
  });

  const request = async (method: string, path: string, body?: object, bearer = token) => {
    const headers = {
      authorization: `Bearer ${bearer}`,
      'content-type': 'application/json',
      'aep-version': '0.1',
    };
    const init = { method, headers, body: body === undefined ? null : JSON.stringify(body) };
    return (await fetch(monitor.url + path, init)).status;
  };
  const call = { session_id: 'of-hooks', hook_event_name: 'SessionStart' };
  await fetchAsHook(`${monitor.url}/hooks/claude-code`, { body: JSON.stringify(call) });
  const forged = createEvent('run.started', 'of-hooks', { seq: 9, run: 'r' });
  expect({
    read: await request('GET', '/api/sessions'),
    prove: await request('POST', '/write-proof'),
    pair: await request('POST', '/api/browser-keys/codes'),
    disconnect: await request('POST', '/api/setup/agents/codex/disconnect'),
    forge: await request('POST', '/events', forged),
  }).toEqual({ read: 403, prove: 403, pair: 403, disconnect: 403, forge: 409 });

  if (process.platform !== 'win32') {
    expect((await stat(data.file('hook/agent-key'))).mode & 0o777).toBe(0o600);
  }
  session.end();
  expect(await decision).toEqual({ outcome: 'dismissed' });
});

it('a question can be answered after the monitor has restarted on another port', async () => {
  const session = await openSession();
  const decision = session.ask({ prompt: 'Which branch?', kind: 'input' });
  await emitter.flush();
  await monitor.close();
  monitor = await start();

  const token = await ownerToken();
  await expect.poll(() => respond(session, { text: 'main' }, token)).toEqual({ type: 'sent' });
  expect(await decision).toEqual({ outcome: 'answered', text: 'main' });
});

it('a program sends the real text of its question again after the monitor has restarted', async () => {
  const session = await openSession();
  const decision = session.ask('Refund kim@example.com?');
  const read = async () => {
    const query = `session=${session.name}&event=${session.openRequests[0]}`;
    const headers = { authorization: `Bearer ${await ownerToken()}` };
    return (await fetch(`${monitor.url}/api/preview?${query}`, { headers })).text();
  };
  await expect.poll(read).toContain('kim@example.com');
  await monitor.close();
  monitor = await start();

  await expect.poll(read).toContain('kim@example.com');
  const token = await ownerToken();
  await expect.poll(() => respond(session, { option: 'allow' }, token)).toEqual({ type: 'sent' });
  expect(await decision).toEqual({ outcome: 'answered', option: 'allow' });
});

it('a program whose real text reaches nobody accepts no option but deny', async () => {
  const session = await openSession();
  const options = ['yes', 'deny'].map((id) => ({ id, label: id }));
  // Too large for a preview.
  const prompt = `Pay kim@example.com?${' '.repeat(MAX_PREVIEW_BYTES)}`;
  const decision = session.ask({ kind: 'permission', prompt, options });
  await emitter.flush();
  const token = await ownerToken();
  await respond(session, { option: 'yes' }, token);
  await respond(session, { option: 'deny' }, token);
  expect(await decision).toEqual({ outcome: 'answered', option: 'deny' });
});

/** Returns why an Event of a new session is not delivered. */
async function findProblem(): Promise<string | undefined> {
  const failed = Promise.withResolvers<undefined>();
  emitter = createLocalEmitter({ agent: 'night-shift', onError: () => failed.resolve(undefined) });
  (await emitter.session()).emit('session.started');
  await failed.promise;
  return (await emitter.flush({ timeoutMs: 0 })).issue?.detail;
}

it('a program sends nothing to another user who listens on the port of a crashed monitor', async () => {
  const seen: string[] = [];
  await using stranger = createServer((request, response) => {
    seen.push(`${request.url?.split('?')[0]} ${request.headers.authorization}`);
    response.setHeader('connection', 'close').end(JSON.stringify({ proof: '0'.repeat(64) }));
  });
  await once(stranger.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(stranger.address() as AddressInfo).port}`;
  const key = await readKey();
  await writeFile(data.file('hook/agent-key'), JSON.stringify({ ...key, url }));
  try {
    expect(await findProblem()).toContain('no monitor is running for this user');
    expect(new Set(seen)).toEqual(new Set(['/agent-key/proof undefined']));
  } finally {
    await writeFile(data.file('hook/agent-key'), JSON.stringify(key));
  }
});

it('the emitter says who creates which token if AEP_URL names another monitor', async () => {
  vi.stubEnv('AEP_URL', 'https://team.invalid');
  expect(await findProblem()).toMatch(/needs AEP_TOKEN.*owner.*aep access create-token/);
});
