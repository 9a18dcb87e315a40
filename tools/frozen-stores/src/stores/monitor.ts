// A monitor's data folder: its history, and the state of every plugin.
import type { webcrypto } from 'node:crypto';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readFile, utimes, writeFile } from 'node:fs/promises';
import { request } from 'node:http';
import { dirname } from 'node:path';

import { LISTEN_TYPE } from '@aepkit/agents/hook-client/protocol';
import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { openHistory } from '@aepkit/history';
import { createClient } from '@aepkit/model/api/client';
import { createBrowser } from '@aepkit/testkit/browser-keys';
import { fakeTailscale, startPushService, TAILNET_HOST } from '@aepkit/testkit/phone';

import { toLine } from '../events.ts';
import type { Filled } from '../frozen-files.ts';
import { aep, findSession, type Home, type Monitor, startMonitor } from '../home.ts';
import { fillLog, type FrozenLog, type Log, LOG_PATHS, send } from '../log.ts';
import { readShown, type Shown } from '../shown.ts';
import { until } from '../until.ts';

export const PHONE_ORIGIN = `https://${TAILNET_HOST}`;
export const FOLLOWED_LOG = 'logs/scribe.jsonl';

const SETTINGS = 'config.toml';

export interface FrozenMonitor extends FrozenLog {
  readonly phone: { readonly id: string; readonly privateKey: webcrypto.JsonWebKey };
  /** An Event of a session that the owner has deleted. */
  readonly deletedLine: string;
  /** The public key that the phone's push subscription is bound to. */
  readonly pushKey: string;
  readonly shown: Shown;
}

export function monitorLog(home: Home): Log {
  return {
    home,
    serve: () => serveMonitor(home),
    open: () => openHistory({ path: home.file('data/history.sqlite') }),
  };
}

/** Starts the monitor. It sends pushes only to `pushService`, and never to a frozen address. */
export async function serveMonitor(home: Home, pushService?: string): Promise<Monitor> {
  const file = home.file(SETTINGS);
  const settings = (await readFile(file, 'utf8')).replace(/^push-services.*\n/, '');
  const line = pushService === undefined ? '' : `push-services = ["${pushService}"]\n`;
  await writeFile(file, line + settings);
  fakeTailscale(home.file('bin'));
  return await startMonitor(home, ['--config', file]);
}

export async function fillMonitor(home: Home): Promise<Filled<FrozenMonitor>> {
  await mkdir(home.file('logs'));
  const settings = [
    'subscriptions = true',
    'replies = true',
    'capture = "redacted"',
    'notify-delay-ms = 0',
    `follow = ["${home.file('logs')}"]`,
  ];
  await writeFile(home.file(SETTINGS), `${settings.join('\n')}\n`, { mode: 0o600 });
  const deletedLine = await leaveDeletedSession(home);
  const log = await fillLog(monitorLog(home));

  using pushService = await startPushService();
  await using monitor = await serveMonitor(home, pushService.origin);
  const { api } = monitor;
  const { phone, phoneApi } = await pairPhone(monitor);
  await phoneApi.call('PUT /api/push', { body: pushService.subscription });

  const { sessionId } = await findSession(api, 'shop/1');
  const marks = { name: 'The pantry', pinned: true };
  await api.call('PUT /api/sessions/{sessionId}/marks', { sessionId, body: marks });

  await appendFile(home.file(FOLLOWED_LOG), `${toLine('notes', 0, { agent: 'scribe' })}\n`);
  await findSession(api, 'notes');
  await fillLiveSessions(home, monitor);
  await writeTranscript(home, 'imported');
  await aep(home, ['history', 'import', '--from', 'claude-code']);
  await findSession(api, 'imported');
  // The first push has confirmed the subscription, and this one tells of the failed turn.
  const { sender: pushKey } = await until(() => pushService.pushes[1]);

  return {
    paths: [...LOG_PATHS, 'data/history.sqlite', 'data/audit.jsonl', SETTINGS, 'logs'],
    expected: { ...log, phone, deletedLine, pushKey, shown: await readShown(monitor) },
  };
}

/** This comes before any cursor is saved, since a deletion after a cursor is a gap. */
async function leaveDeletedSession(home: Home): Promise<string> {
  await using monitor = await serveMonitor(home);
  const { api, url, ownerToken: token } = monitor;
  const line = toLine('regret', 0, { agent: 'scribe' });
  await send({ url, token }, [line]);
  const sessionIds = [(await findSession(api, 'regret')).sessionId];
  await api.call('POST /api/delete', { body: { sessionIds } });
  return line;
}

async function pairPhone({ api, url }: Monitor) {
  await api.call('PUT /api/tailscale');
  const { address } = await api.call('POST /api/browser-keys/phone-codes');
  const code = address.split('#code=')[1] ?? '';
  const { id, privateKey, signIn } = await createBrowser(url, code, PHONE_ORIGIN);
  const { token = '' } = (await signIn(url, { origin: PHONE_ORIGIN })).body;
  return { phone: { id, privateKey }, phoneApi: createClient({ url, token }) };
}

/** Writes a finished session of Claude Code, with one turn. */
export async function writeTranscript(home: Home, sessionId: string): Promise<void> {
  const shared = { sessionId, cwd: '/srv/cellar', timestamp: '2026-01-02T09:00:00.000Z' };
  const usage = { input_tokens: 900, output_tokens: 80 };
  const content = [{ type: 'text', text: 'Twelve bottles.' }];
  const answer = { id: 'm1', model: 'claude-sonnet-4-5', content, stop_reason: 'end_turn', usage };
  const prompt = { role: 'user', content: 'Count the cider' };
  const lines = [
    { ...shared, type: 'user', uuid: 'u1', parentUuid: null, promptId: sessionId, message: prompt },
    {
      ...shared,
      type: 'assistant',
      uuid: 'u2',
      parentUuid: 'u1',
      requestSessionId: sessionId,
      message: answer,
    },
  ];
  const folder = home.file('.claude/projects/-srv-cellar');
  const file = `${folder}/${sessionId}.jsonl`;
  await mkdir(folder, { recursive: true });
  await writeFile(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  // An import leaves the last turn of a recent file open.
  await utimes(file, 1, 1);
}

/** Leaves a session that has had a reply and failed, and one that reports usage limits. */
async function fillLiveSessions(home: Home, { api, url, ownerToken }: Monitor): Promise<void> {
  const post = (agent: string, type: string, body: string) => {
    const headers = { 'content-type': type, authorization: `Bearer ${ownerToken}` };
    return fetchAsHook(`${url}/hooks/${agent}`, { body, headers, home: home.path });
  };
  const call = (agent: string, hook: string, more: object = {}) => {
    const payload = { session_id: agent, cwd: '/srv/orchard', hook_event_name: hook, ...more };
    return post(agent, 'application/json', JSON.stringify(payload));
  };

  await call('opencode', 'SessionStart');
  const { sessionId } = await findSession(api, 'opencode');
  const listening = post('opencode', LISTEN_TYPE, 'opencode');
  await until(
    async () => (await api.call('GET /api/sessions/{sessionId}/replies', { sessionId })).channel,
  );
  const body = { id: 'reply-one', text: 'Pick the damsons', turn: 0, after: null };
  await api.call('POST /api/sessions/{sessionId}/replies', { sessionId, body });
  await listening;
  await call('opencode', 'UserPromptSubmit', { turn_id: 't', prompt: body.text });
  await call('opencode', 'StopFailure', { turn_id: 't' });

  // Only a session with a transcript or a process is saved for the next start.
  const transcript = home.file('.claude/projects/-srv-orchard/claude-code.jsonl');
  await mkdir(dirname(transcript), { recursive: true });
  await writeFile(transcript, '');
  await call('claude-code', 'SessionStart', { transcript_path: transcript });
  const limit = { used_percentage: 41, resets_at: Date.UTC(2100, 0) / 1000 };
  const figures = { context_window: { used_percentage: 62 }, rate_limits: { seven_day: limit } };
  const socketPath = home.file('data/hook/socket');
  const report = request({ socketPath, method: 'POST', path: '/status-line/claude-code' });
  await once(report.end(JSON.stringify({ session_id: 'claude-code', ...figures })), 'response');
  await until(() => existsSync(home.file('data/plugin-state/live-sessions.json')) || undefined);
  await until(async () => {
    const { latest } = await api.call('GET /api/sessions/{sessionId}/replies', { sessionId });
    return latest?.state === 'arrived' || undefined;
  });
}
