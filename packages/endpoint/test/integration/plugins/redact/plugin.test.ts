import { writeFile } from 'node:fs/promises';

import { string } from '@aepkit/config';
import type { AepEvent } from '@aepkit/envelope';
import { memoryLog } from '@aepkit/hub';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { httpPlugin } from '../../../../src/index.js';
import { REDACTION, redactPlugin } from '../../../../src/plugins/redact/index.js';
import { type Caller, startPlugins, type TestEndpoint } from '../../../../src/testing.js';

const call = (seq: number, command: string) =>
  buildWire({
    id: `call-${seq}`,
    seq,
    type: 'tool.requested',
    capture: 'full',
    data: { tool: { name: 'Bash' }, args: { command } },
  }).json;
const LINES = [call(0, 'deploy --with our-own-word'), call(1, 'login password=hunter2hunter2')];
const REDACTED = ['deploy --with [REDACTED:secret]', 'login password=[REDACTED:secret]'].map(
  (command) => ({ capture: 'redacted', data: { args_redacted: { command } } }),
);
const SECRETS = /hunter2|our-own-word/;

async function start(at: 'fan-out' | 'ingest'): Promise<TestEndpoint> {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  await writeFile(dir.file('secrets'), 'our-own-word\n');
  const settings = { 'redact-at': at, 'redact-file': dir.file('secrets') };
  return startPlugins([httpPlugin, redactPlugin], {
    settings: { 'local-read': 'metadata', ...settings },
  });
}

async function postEvents(endpoint: TestEndpoint): Promise<void> {
  const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
  const { status } = await endpoint.call('POST /events', { body: LINES.join('\n'), headers });
  expect(status).toBe(202);
}

/** Returns the data of the complete lines in a part of a stream. */
function dataLines(text: string): string[] {
  return text.match(/(?<=^data: ).*(?=\n)/gm) ?? [];
}

async function replay(endpoint: TestEndpoint, query = '', as?: Caller): Promise<string[]> {
  const { body } = await endpoint.call<string>(`GET /stream?from=all&live=0&${query}`, { as });
  return dataLines(body);
}

it('redact-at fan-out gives a redacted reader the same redacted text live and in a replay [B-144] [E-098]', async () => {
  await using endpoint = await start('fan-out');
  const headers = await endpoint.authorize('owner');
  const stream = await fetch(`${endpoint.url}/stream?capture=redacted`, { headers });
  await postEvents(endpoint);

  let text = '';
  for await (const chunk of stream.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    if (dataLines(text).length === LINES.length) break;
  }
  const live = dataLines(text);
  expect(live.map((line): unknown => JSON.parse(line))).toMatchObject(REDACTED);
  expect(text).not.toMatch(SECRETS);
  expect(await replay(endpoint, 'capture=redacted')).toEqual(live);
  expect(await replay(endpoint)).toEqual(
    LINES.map((line) => line.replace('our-own-word', '[REDACTED:secret]')),
  );
  // The ceiling of a caller without a token is still `metadata`.
  expect((await replay(endpoint, 'capture=redacted', 'anonymous')).join()).not.toContain('deploy');
});

it('redact-at ingest keeps the secrets of a full Event out of the store [B-150]', async () => {
  await using endpoint = await start('ingest');
  await postEvents(endpoint);

  expect(endpoint.events).toMatchObject(REDACTED);
  expect(JSON.stringify(endpoint.events)).not.toMatch(SECRETS);
  expect((await replay(endpoint)).join()).not.toMatch(SECRETS);
});

it.each(['ingest', 'fan-out'] as const)(
  'redact-at %s removes a secret that an earlier Event of the session has named',
  async (at) => {
    await using endpoint = await start(at);
    const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
    const body = [call(0, 'PASSWORD=tiger-42 make'), call(1, 'login admin tiger-42')].join('\n');
    await endpoint.call('POST /events', { body, headers });
    const [, later] = await replay(endpoint, 'capture=redacted');
    expect(later).toContain('login admin [REDACTED:secret]');
  },
);

it('redact-at fan-out removes a secret that was found in an Event which the reader never gets', async () => {
  await using endpoint = await start('fan-out');
  const event = JSON.parse(call(0, 'login admin tiger-42')) as AepEvent;
  endpoint
    .service(REDACTION)
    ?.secrets.of(event.session ?? '')
    .add('tiger-42');
  await endpoint.emit([event]);
  expect((await replay(endpoint, 'capture=redacted')).join()).toContain('admin [REDACTED:secret]');
});

it("at ingest, the token in the owner's file can't blank out the words of hooks", async () => {
  // A log that tracks senders checks them only after redaction. This one lets everybody in.
  const events = { ...memoryLog(), findOwner: async () => undefined };
  const store = {
    settings: { data: string({ help: 'Unused.' }) },
    open: () => ({ id: 'test', events }),
  };
  await using endpoint = await startPlugins([httpPlugin, redactPlugin], {
    settings: { 'redact-at': 'ingest' },
    store,
  });
  const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
  const body = call(0, 'PASSWORD=evil-42.example');
  await endpoint.call('POST /events', { as: 'owner-file', body, headers });
  await endpoint.emit([JSON.parse(call(1, 'curl evil-42.example')) as AepEvent]);
  expect(JSON.stringify(endpoint.events)).toContain('curl evil-42.example');
});
