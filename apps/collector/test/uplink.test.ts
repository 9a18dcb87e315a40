import { writeFileSync } from 'node:fs';

import { SILENT_LOG } from '@aepkit/endpoint';
import type { WireEvent } from '@aepkit/envelope';
import { backupData, openData, restoreData } from '@aepkit/storage/maintenance';
import { gate } from '@aepkit/taxonomy';
import { buildWire, reservePort, type TempDir, tempDir } from '@aepkit/testkit';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { type Collector, type CollectorValues, startCollector } from '../src/index.js';
import { asOwner, ndjson, post, postLongAgo } from './support.js';

const TOKEN = 'token-of-the-laptop-0123456789abcdefghijkl';
const PATIENT = { timeout: 20_000 };

let dir: TempDir;
const running: Collector[] = [];

beforeEach(async () => {
  dir = await tempDir();
  writeFileSync(dir.file('tokens'), `laptop emit ${TOKEN}\n`, { mode: 0o600 });
  writeFileSync(dir.file('token'), `${TOKEN}\n`, { mode: 0o600 });
});

afterEach(async () => {
  for (const collector of running.splice(0).reverse()) await collector.close();
  await dir.remove();
});

async function start(name: string, values: Partial<CollectorValues>): Promise<Collector> {
  const collector = await startCollector({
    port: 0,
    data: dir.file(name),
    spool: 'off',
    'shutdown-ms': 50,
    ...values,
  });
  running.push(collector);
  return collector;
}

const startCentral = (values: Partial<CollectorValues> = {}) =>
  start('central', { 'token-file': dir.file('tokens'), ...values });
const startLaptop = (uplink: string, values: Partial<CollectorValues> = {}) =>
  start('laptop', { uplink, 'uplink-token-file': dir.file('token'), ...values });

async function ask<Answer>({ url, data }: Collector, path: string, body?: object): Promise<Answer> {
  const headers = await asOwner({ data });
  return (await (
    await fetch(`${url}/api/${path}`, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    })
  ).json()) as Answer;
}

async function atCentral(): Promise<string[]> {
  const stored = openData(dir.file('central'));
  return await Array.fromAsync(stored.events(), ({ json }) => json).finally(() => stored.close());
}

const allSent = (laptop: Collector) =>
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

it('the central collector has all Events in order when the laptop has stopped, without text and without commands', async () => {
  const laptop = await startLaptop((await startCentral()).url, { 'shutdown-ms': 20_000 });
  const events = Array.from({ length: 700 }, (_, seq) => prompt(seq));
  await post(
    `${laptop.url}/api/import`,
    ndjson([buildWire({ type: 'control.cancel', seq: undefined, data: undefined }), ...events]),
  );
  await laptop.close();
  expect(await atCentral()).toEqual(events.map(withoutText));
  expect(String(await atCentral())).not.toContain('private');
});

it('an uplink with a wrong token says so, and retention waits until the Events are sent', async () => {
  const central = await startCentral();
  let laptop = await startLaptop(central.url, { 'keep-days': 1, 'uplink-token': 'wrong' });
  await postLongAgo(laptop.url, [prompt(0)]);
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
  expect(await atCentral()).toHaveLength(1);
});

it('the uplink sends again what the central collector has lost by restoring a backup', async () => {
  const central = await startCentral({ port: await reservePort() });
  const laptop = await startLaptop(central.url);
  const send = (seq: number) => post(laptop.url, ndjson([prompt(seq)])).then(() => allSent(laptop));
  await send(0);
  await backupData(central.data, dir.file('backup'));
  await send(1);
  await central.close();
  restoreData(central.data, dir.file('backup'));
  await startCentral({ port: central.port });
  await send(2);
  expect(await atCentral()).toEqual([prompt(0), prompt(1), prompt(2)].map(withoutText));
});

it('an Event that is too large for the central collector arrives without its text, and the others with theirs', async () => {
  const central = await startCentral({ 'max-event-bytes': 1024, 'max-batch': 2 });
  const laptop = await startLaptop(central.url, { 'uplink-capture': 'redacted' });
  const large = prompt(1, 'long '.repeat(500));
  await post(laptop.url, ndjson([prompt(0), large, prompt(2)]));
  await allSent(laptop);
  expect(await atCentral()).toEqual([prompt(0).json, withoutText(large), prompt(2).json]);
});

it.each([true, false])(
  'a person at the central collector can answer a permission prompt only if uplink-answers is on (%s)',
  async (answers) => {
    let central = await startCentral({ port: await reservePort() });
    const laptop = await startLaptop(central.url, {
      'uplink-capture': 'redacted',
      'uplink-answers': answers,
    });
    const body = JSON.stringify({
      session_id: 'ask',
      hook_event_name: 'PermissionRequest',
      tool_name: 'Bash',
      tool_input: { command: 'make' },
    });
    const agent = fetch(`${laptop.url}/hooks/claude-code`, {
      method: 'POST',
      body,
      headers: {
        'content-type': 'application/json',
        'aep-hold': '60000',
        ...(await asOwner(laptop)),
      },
    }).then(
      (response) => response.text(),
      () => '',
    );
    const { event } = await vi.waitUntil(
      async () => (await ask<{ requests: { event: string }[] }>(central, 'requests')).requests[0],
      PATIENT,
    );
    // The question is claimed again after a break.
    await central.close();
    central = await startCentral({ port: central.port });
    const answer = () =>
      ask(central, `sessions/1/requests/${event}/decision`, { decision: { option: 'allow' } });
    await expect
      .poll(answer, PATIENT)
      .toMatchObject({ outcome: { type: answers ? 'accepted' : 'refused' } });
    if (!answers) await laptop.close();
    expect((await agent).includes('allow')).toBe(answers);
  },
);

it('a laptop warns if the central collector rejects its WebSocket for answers', async () => {
  const central = await startCentral();
  const warn = vi.fn();
  const uplink = {
    uplink: central.url,
    'uplink-token': `wrong-${TOKEN}`,
    'uplink-capture': 'redacted',
    'uplink-answers': true,
  } as const;
  running.push(
    await startCollector(
      { port: 0, data: dir.file('laptop'), spool: 'off', 'shutdown-ms': 50, ...uplink },
      { log: { ...SILENT_LOG, warn } },
    ),
  );
  await vi.waitFor(
    () =>
      expect(warn).toHaveBeenCalledWith(
        expect.anything(),
        expect.stringContaining('rejects the WebSocket'),
      ),
    PATIENT,
  );
});

it('the central collector can answer a readable permission prompt, but not one that arrived without its text', async () => {
  const central = await startCentral();
  const laptop = await startLaptop(central.url, {
    capture: 'full',
    'uplink-capture': 'redacted',
    'uplink-answers': true,
  });
  const outcomes = [];
  for (const [index, level] of ['full', 'redacted'].entries()) {
    const body = JSON.stringify({
      session_id: level,
      hook_event_name: 'PermissionRequest',
      tool_name: 'Bash',
      tool_input: { command: 'make' },
    });
    void fetch(`${laptop.url}/hooks/claude-code`, {
      method: 'POST',
      body,
      headers: {
        'content-type': 'application/json',
        'aep-hold': '60000',
        'aep-capture': level,
        ...(await asOwner(laptop)),
      },
    }).catch(() => undefined);
    const requests = async () =>
      (await ask<{ requests: { event: string; sessionId: number }[] }>(central, 'requests'))
        .requests;
    const { event, sessionId } = await vi.waitUntil(
      async () => (await requests()).find((each) => each.sessionId === index + 1),
      PATIENT,
    );
    outcomes.push(() =>
      ask(central, `sessions/${sessionId}/requests/${event}/decision`, {
        decision: { option: 'allow' },
      }),
    );
  }
  const [hidden, readable] = outcomes;
  await expect.poll(readable!).toMatchObject({ outcome: { type: 'accepted' } });
  expect(await hidden!()).toMatchObject({ outcome: { type: 'refused' } });
});

it.each([
  ['http://team.example', {}, 'Use https'],
  ['https://me:secret@team.example', {}, 'Use token instead'],
  ['https://team.example', { 'uplink-answers': true }, 'Set uplink-capture to redacted'],
])('a collector with the uplink %s and %j does not start', async (url, values, advice) => {
  await expect(startLaptop(url, values)).rejects.toThrow(advice);
});

it('a check notices that the central collector is down, although nothing waits', async () => {
  const central = await startCentral();
  const laptop = await startLaptop(central.url);
  expect(await ask(laptop, 'uplink?check=now')).toMatchObject({ uplink: { error: null } });
  await central.close();
  expect(await ask(laptop, 'uplink?check=now')).toMatchObject({
    uplink: { error: expect.any(String) as string },
  });
});
