// A secret can span two pieces of a message, so no path may keep a piece's text below `full`.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { createEmitter } from '@aepkit/emitter';
import { spoolTransport } from '@aepkit/emitter/spool';
import type { AepEvent } from '@aepkit/envelope';
import { createClient } from '@aepkit/model/api/client';
import { type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { decodeEventMessage } from '@aepkit/subscription-model';
import { connect } from '@aepkit/subscription-model/client';
import { buildWire, tempDir } from '@aepkit/testkit';
import { afterAll, expect, it, onTestFinished } from 'vitest';

import { asOwner, ndjson, post, readReplay } from '../../monitor/support.js';
import { aepIn } from '../../support.js';

const DELTA = 'x.aepkit.message.delta';
const REPLIED = 'x.aepkit.message.replied';
const PIECES = ['Your key is ghp_a1B2c3a1B2c3', 'd4E5f6d4E5f6d4E5f6d4E5f6'];
const HALF = /a1B2c3|d4E5f6/;
const REDACTED = 'Your key is [REDACTED:secret]';
const TOKEN = 'token-of-a-laptop-0123456789abcdefghijkl';
const PATIENT = { timeout: 20_000 };

const TURN = [
  { type: 'run.started', data: { prompt: 'Hi' } },
  ...PIECES.map((text) => ({ type: DELTA, subject: 'm', data: { text, chars: text.length } })),
  { type: REPLIED, subject: 'm', data: { message_id: 'm', text: PIECES.join('') } },
  { type: 'run.finished', data: {} },
].map((event, seq) => buildWire({ ...event, id: `e${seq}`, seq, run: 'r', capture: 'full' }));

const dir = await tempDir();
const tokens = dir.file('tokens');
await writeFile(tokens, `laptop emit ${TOKEN}\n`, { mode: 0o600 });

async function start(name: string, settings: MonitorSettings = {}) {
  const common = {
    port: 0,
    'local-read': 'metadata' as const,
    data: dir.file(name),
    spool: 'off',
    'shutdown-ms': 50,
  };
  const monitor = await startMonitor({ ...common, capture: 'full', ...settings });
  const { url } = monitor;
  const owner = await asOwner(monitor);
  return {
    url,
    token: owner.authorization.slice('Bearer '.length),
    close: () => monitor.close(),
    send: () => post(url, ndjson(TURN), owner),
    read: async (query = {}, headers: Record<string, string> = owner) =>
      (await readReplay(url, { from: 'all', ...query }, headers)).data,
  };
}

async function startAnother(name: string, settings?: MonitorSettings) {
  const other = await start(name, settings);
  onTestFinished(other.close);
  return other;
}

const monitor = await start('main', { 'redact-at': 'fan-out', subscriptions: true });
await monitor.send();
afterAll(async () => {
  await monitor.close();
  await dir.remove();
});

async function readAll({ read }: typeof monitor): Promise<string[]> {
  await expect.poll(read, PATIENT).toHaveLength(TURN.length);
  return await read();
}

/** Each way to lower the turn, and the text that its whole message then has. */
const PATHS: [string, string | undefined, () => Promise<string[]>][] = [
  ["a reader's capture", REDACTED, () => monitor.read({ capture: 'redacted' })],
  ["a caller's ceiling", undefined, () => monitor.read({ capture: 'full' }, {})],
  [
    'redaction at ingest',
    REDACTED,
    async () => {
      const redacting = await startAnother('ingest', { 'redact-at': 'ingest' });
      await redacting.send();
      return await redacting.read();
    },
  ],
  [
    'an endpoint that cannot redact',
    undefined,
    async () => {
      const plain = await startAnother('plain');
      await plain.send();
      return await plain.read({ capture: 'redacted' });
    },
  ],
  [
    'the subscription model',
    REDACTED,
    async () => {
      const client = connect(monitor.url, { token: monitor.token });
      onTestFinished(() => client.close());
      const messages = await Array.fromAsync(
        client.subscribe({ from: 'all', live: false, capture: 'redacted' }),
      );
      return messages.map((message) => decodeEventMessage(JSON.stringify(message))!.json);
    },
  ],
  [
    'an upstream link',
    REDACTED,
    async () => {
      const settings = { upstream: [monitor.url], 'upstream-token': monitor.token };
      return await readAll(
        await startAnother('downstream', { ...settings, 'redact-at': 'ingest' }),
      );
    },
  ],
  [
    'an uplink',
    undefined,
    async () => {
      const central = await startAnother('central', { 'token-file': tokens });
      const settings = { uplink: central.url, 'uplink-token': TOKEN };
      await (await startAnother('laptop', { ...settings, 'uplink-capture': 'redacted' })).send();
      return await readAll(central);
    },
  ],
  [
    'aep history export',
    undefined,
    async () => {
      const args = ['history', 'export', '-', '--data', dir.file('main'), '--capture', 'redacted'];
      return (await aepIn(dir.path).call(args)).stdout.trim().split('\n');
    },
  ],
  [
    "an emitter's spool",
    REDACTED,
    async () => {
      const folder = dir.file('spool');
      const down = { send: () => Promise.reject(new Error('down')) };
      const transport = await spoolTransport({ path: folder, transport: down });
      const emitter = createEmitter({
        agent: 'a',
        ceiling: 'redacted',
        transport,
        onIssue: () => undefined,
      });
      const session = await emitter.session();
      for (const { event } of TURN) {
        session.emit(event.type as never, { run: 'r', data: event.data } as never);
      }
      await emitter.close();
      const files = await readdir(folder);
      const texts = await Promise.all(files.map((file) => readFile(join(folder, file), 'utf8')));
      return texts.join('').trim().split('\n');
    },
  ],
];

it.each(PATHS)('%s removes the text of pieces', async (_, whole, read) => {
  const lines = await read();
  const events = lines.map((line) => JSON.parse(line) as AepEvent);
  const dataOf = (type: string) =>
    events.filter((each) => each.type === type).map(({ data }) => data);
  expect(lines.join()).not.toMatch(HALF);
  expect(dataOf(DELTA)).toEqual(PIECES.map((text) => ({ chars: text.length })));
  expect(dataOf(REPLIED).map((data) => data?.text)).toEqual([whole]);
});

it('a reader of full gets the pieces as they were sent', async () => {
  expect(await monitor.read()).toEqual(TURN.map(({ json }) => json));
});

it("a piece that claims to be redacted doesn't keep its text either", async () => {
  const other = await startAnother('claimed');
  const claimed = buildWire({ type: DELTA, capture: 'redacted', data: { text: PIECES[0]! } });
  await post(other.url, ndjson([claimed]), { authorization: `Bearer ${other.token}` });
  expect(await other.read({ capture: 'redacted' })).toEqual([expect.not.stringMatching(HALF)]);
});

it('the page shows and finds the answer once, and ignores its pieces', async () => {
  const api = createClient(monitor);
  const [session] = (await api.call('GET /api/sessions')).sessions;
  const { sessionId, turn } = session!;
  const conversation = await api.call('GET /api/sessions/{sessionId}/conversation', { sessionId });
  const found = await api.call('GET /api/search', { text: 'key' });
  expect(turn?.answer).toBe(PIECES.join(''));
  expect(JSON.stringify(conversation).match(/Your key/g)).toHaveLength(1);
  expect(found.total.hits).toBe(1);
});
