import { writeFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';

import { connect } from '@aepkit/client';
import { RESPOND } from '@aepkit/client/internal/control';
import { httpPlugin } from '@aepkit/endpoint';
import { startPlugins, type TestEndpoint } from '@aepkit/endpoint/testing';
import type { Capture, WireEvent } from '@aepkit/envelope';
import { HISTORY, historyStore } from '@aepkit/history/storage';
import { historyFile } from '@aepkit/history/storage/data-folder';
import { backupData, restoreData } from '@aepkit/history/storage/maintenance';
import type { Logger, Plugin } from '@aepkit/plugin';
import { gate } from '@aepkit/taxonomy';
import { buildWire, reservePort, type TempDir, tempDir, watchLogger } from '@aepkit/testkit';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';

import { apiPlugin, historyApiPlugin, retentionPlugin } from '../../../src/core/index.js';
import { uplinkPlugin } from '../../../src/uplink/index.js';

const TOKEN = 'token-of-the-laptop-0123456789abcdefghijkl';
const PATIENT = { timeout: 20_000 };
const COMMON = [httpPlugin, apiPlugin, historyApiPlugin];

let dir: TempDir;
const running: TestEndpoint[] = [];

beforeEach(async () => {
  dir = await tempDir();
  writeFileSync(dir.file('tokens'), `laptop emit ${TOKEN}\n`, { mode: 0o600 });
  writeFileSync(dir.file('token'), `${TOKEN}\n`, { mode: 0o600 });
});

afterEach(async () => {
  for (const monitor of running.splice(0).reverse()) await monitor.close();
  await dir.remove();
});

async function start(
  plugins: readonly Plugin[],
  settings: Record<string, unknown>,
  logger?: Logger,
) {
  const monitor = await startPlugins(plugins, { settings, logger, store: historyStore });
  running.push(monitor);
  return monitor;
}

const startCentral = (values: object = {}) =>
  start(COMMON, { data: dir.file('central'), 'token-file': dir.file('tokens'), ...values });

function startLaptop(uplink: string, values: object = {}, logger?: Logger) {
  const settings = { data: dir.file('laptop'), uplink, 'uplink-token-file': dir.file('token') };
  return start([...COMMON, retentionPlugin, uplinkPlugin], { ...settings, ...values }, logger);
}

async function ask<Answer>(monitor: TestEndpoint, path: string, body?: object): Promise<Answer> {
  return (await monitor.call<Answer>(`${body ? 'POST' : 'GET'} /api/${path}`, { body })).body;
}

const emit = (laptop: TestEndpoint, ...events: WireEvent[]) =>
  laptop.emit(events.map(({ event }) => event));
const readStored = (monitor: TestEndpoint) =>
  Array.fromAsync(monitor.service(HISTORY)!.events(), ({ json }) => json);
const allSent = (laptop: TestEndpoint) =>
  expect
    .poll(() => ask(laptop, 'uplink'), PATIENT)
    .toMatchObject({ uplink: { waiting: 0, error: null } });
const withoutText = (wire: WireEvent): string => gate(wire, 'metadata').json;

function prompt(seq: number, text = 'private words'): WireEvent {
  return buildWire({
    id: `e${seq}`,
    seq,
    type: 'run.started',
    run: `r${seq}`,
    capture: 'redacted',
    data: { prompt: text },
    time: '2020-01-01T00:00:00Z',
  });
}

it('the central monitor has all Events in order when the laptop has stopped, without text and without commands', async () => {
  const central = await startCentral();
  const laptop = await startLaptop(central.url, { 'shutdown-ms': 20_000 });
  const events = Array.from({ length: 700 }, (_, seq) => prompt(seq));
  const command = buildWire({ type: 'control.cancel', seq: undefined, data: undefined });
  await laptop.call('POST /api/import/events', {
    body: [command, ...events].map(({ json }) => json).join('\n'),
    headers: { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' },
  });
  expect(laptop.events).toHaveLength(701);
  await laptop.close();
  expect(await readStored(central)).toEqual(events.map(withoutText));
  expect(String(await readStored(central))).not.toContain('private');
});

it('both sides save their progress under the names that existing histories have', async () => {
  const central = await startCentral();
  const laptop = await startLaptop(central.url);
  await emit(laptop, prompt(0));
  await allSent(laptop);
  const readNames = ({ data }: TestEndpoint) => {
    using db = new DatabaseSync(historyFile(data), { readOnly: true });
    return db
      .prepare('SELECT name FROM checkpoints')
      .all()
      .map(({ name }) => name);
  };
  await expect
    .poll(() => readNames(laptop))
    .toEqual(expect.arrayContaining(['id', 'seenAt', `sent to ${central.url}/`]));
  expect(readNames(central)).toContainEqual(expect.stringMatching(/^received from \w{26} laptop$/));
});

it('an uplink picks up a new token from its file, and keeps it while the file is unusable', async () => {
  const central = await startCentral();
  writeFileSync(dir.file('token'), 'an-older-token\n');
  const laptop = await startLaptop(central.url);
  writeFileSync(dir.file('token'), `${TOKEN}\n`);
  expect(await laptop.reload()).toEqual([]);
  writeFileSync(dir.file('token'), '');
  expect(await laptop.reload()).toEqual([expect.stringContaining('old token is still in use')]);
  await emit(laptop, prompt(0));
  await allSent(laptop);
  expect(central.events).toHaveLength(1);
});

it('an uplink with a wrong token says so, and retention waits until the Events are sent', async () => {
  const central = await startCentral();
  let laptop = await startLaptop(central.url, { 'keep-days': 1, 'uplink-token': 'wrong' });
  vi.setSystemTime('2020-01-01');
  await emit(laptop, prompt(0)).finally(() => vi.useRealTimers());
  await expect
    .poll(() => ask(laptop, 'uplink'), PATIENT)
    .toMatchObject({
      uplink: { waiting: 1, error: expect.stringContaining('Check the token') as string },
    });
  expect(await ask(laptop, 'prune', {})).toMatchObject({ sessions: 0 });
  await laptop.close();
  laptop = await startLaptop(central.url, { 'keep-days': 1 });
  await allSent(laptop);
  await ask(laptop, 'prune', {});
  expect(await ask(laptop, 'sessions')).toMatchObject({ sessions: [] });
  expect(await readStored(central)).toHaveLength(1);
});

it('the uplink sends again what the central monitor has lost by restoring a backup', async () => {
  const central = await startCentral({ port: await reservePort() });
  const laptop = await startLaptop(central.url);
  const send = (seq: number) => emit(laptop, prompt(seq)).then(() => allSent(laptop));
  await send(0);
  await backupData(central.data, dir.file('backup'));
  await send(1);
  await central.close();
  restoreData(central.data, dir.file('backup'));
  const restored = await startCentral({ port: central.port });
  await send(2);
  expect(await readStored(restored)).toEqual([prompt(0), prompt(1), prompt(2)].map(withoutText));
});

it('an Event that is too large for the central monitor arrives without its text, and the others with theirs', async () => {
  const central = await startCentral({ 'max-event-bytes': 1024, 'max-batch': 2 });
  const laptop = await startLaptop(central.url, { 'uplink-capture': 'redacted' });
  const large = prompt(1, 'long '.repeat(500));
  await emit(laptop, prompt(0), large, prompt(2));
  await allSent(laptop);
  expect(await readStored(central)).toEqual([prompt(0).json, withoutText(large), prompt(2).json]);
});

/** Lets an agent on the laptop ask in a session of its own. It accepts every decision. */
async function askOnLaptop(laptop: TestEndpoint, session: string, capture: Capture) {
  const { authorization = '' } = await laptop.authorize('owner');
  const time = new Date().toISOString();
  const socket = connect(laptop.url, {
    token: authorization.slice('Bearer '.length),
    role: 'emitter',
    identity: { agent: 'a1', instance: session },
    capabilities: { control: { accepts: [RESPOND] } },
    onCommand({ event: { id: cause } }) {
      const ack = { id: `${session}-ack`, type: 'control.accepted', cause, data: undefined };
      void socket.send(buildWire({ ...ack, session, seq: 1, time }));
    },
  });
  onTestFinished(() => socket.close());
  const options = [{ id: 'allow', label: 'Allow' }];
  const data = { kind: 'permission', prompt: 'Run make?', options, respond_via: ['control'] };
  const type = 'attention.requested';
  await socket.send(buildWire({ id: session, type, session, seq: 0, time, capture, data }));
}

/** Allows the request of a session, once the central monitor has it. Returns the outcome. */
async function allow(central: TestEndpoint, session: string): Promise<string> {
  const history = central.service(HISTORY)!;
  const find = async () => (await history.sessions({ session }))[0];
  const { sessionId } = await vi.waitUntil(find, PATIENT);
  const path = `sessions/${sessionId}/requests/${session}/decision`;
  const decision = { option: 'allow' };
  return (await ask<{ outcome: { type: string } }>(central, path, { decision })).outcome.type;
}

const ANSWERS = { 'uplink-capture': 'redacted', 'uplink-answers': true };

it('without uplink-answers, the central monitor cannot answer a permission prompt', async () => {
  const central = await startCentral();
  const laptop = await startLaptop(central.url, { ...ANSWERS, 'uplink-answers': false });
  await askOnLaptop(laptop, 'ask', 'redacted');
  await allSent(laptop);
  expect(await allow(central, 'ask')).toBe('refused');
});

it('the central monitor can answer a readable permission prompt, also after its restart, but not one that arrived without its text', async () => {
  const first = await startCentral({ port: await reservePort() });
  const laptop = await startLaptop(first.url, ANSWERS);
  await askOnLaptop(laptop, 'hidden', 'full');
  await askOnLaptop(laptop, 'readable', 'redacted');
  await expect.poll(() => readStored(first), PATIENT).toHaveLength(2);
  await first.close();

  const central = await startCentral({ port: first.port });
  await expect.poll(() => allow(central, 'readable'), PATIENT).toBe('accepted');
  expect(await allow(central, 'hidden')).toBe('refused');
});

it('a laptop warns if the central monitor rejects its WebSocket for answers', async () => {
  const central = await startCentral();
  const { logger, until } = watchLogger();
  await startLaptop(central.url, { ...ANSWERS, 'uplink-token': `wrong-${TOKEN}` }, logger);
  expect(await until(/rejects the WebSocket/)).toEqual({ uplink: `${central.url}/` });
});

it.each([
  ['http://team.example', {}, 'Use https'],
  ['https://me:secret@team.example', {}, 'Use token instead'],
  ['https://team.example', { 'uplink-answers': true }, 'Set uplink-capture to redacted'],
])('a monitor with the uplink %s and %j does not start', async (url, values, advice) => {
  await expect(startLaptop(url, values)).rejects.toThrow(advice);
});

it('a check notices that the central monitor is down, although nothing waits', async () => {
  const central = await startCentral();
  const laptop = await startLaptop(central.url);
  expect(await ask(laptop, 'uplink?check=now')).toMatchObject({ uplink: { error: null } });
  await central.close();
  expect(await ask(laptop, 'uplink?check=now')).toMatchObject({
    uplink: { error: expect.any(String) as string },
  });
});
