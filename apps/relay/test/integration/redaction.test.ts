import { writeFile } from 'node:fs/promises';

import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type RelaySettings, startRelay } from '../../src/index.js';
import { post, stream } from '../support.js';

const TOKEN = 'acme_4f9a8b7c6d5e4f3a2b1c';

async function start(given: RelaySettings) {
  const settings = { port: 0, 'local-read': 'full' as const, ...given };
  const relay = await startRelay(settings);
  onTestFinished(() => relay.close());

  /** Sends a command at the level `full`, and returns what a reader of `redacted` gets. */
  async function pass(command: string): Promise<unknown> {
    const reader = await stream(relay.url, { capture: 'redacted' });
    const data = { tool: { name: 'shell', call_id: 'c1' }, args: { command } };
    await post(relay.url, [buildWire({ type: 'tool.requested', capture: 'full', data })]);
    const [line = ''] = await reader.until((lines) => lines.length > 0);
    await reader.close();
    return JSON.parse(line);
  }
  return { relay, settings, pass };
}

const withCommand = (command: string) => ({ data: { args_redacted: { command } } });

it.each(['ingest', 'fan-out'] as const)(
  "a relay removes the user's own secrets at %s",
  async (at) => {
    await using dir = await tempDir();
    await writeFile(dir.file('secrets'), 'blue-horse\n');
    vi.stubEnv('SHOP_WORD', 'green-llama');
    onTestFinished(() => void vi.unstubAllEnvs());
    const { pass } = await start({
      'redact-at': at,
      'redact-prefix': ['acme_'],
      'redact-pattern': ['EMP-[0-9]{4,6}'],
      'redact-file': dir.file('secrets'),
      'redact-env': ['SHOP_WORD'],
    });

    expect(await pass(`echo ${TOKEN} blue-horse green-llama EMP-12345`)).toMatchObject(
      withCommand(`echo${' [REDACTED:secret]'.repeat(4)}`),
    );
  },
);

it('a reload applies new redaction settings, and keeps the old ones if the new are unusable', async () => {
  const { relay, settings, pass } = await start({ 'redact-at': 'ingest' });
  expect(await pass(`echo ${TOKEN}`)).toMatchObject(withCommand(`echo ${TOKEN}`));

  Object.assign(settings, { 'redact-prefix': ['acme_'] });
  await relay.reload();
  expect(await pass(`echo ${TOKEN}`)).toMatchObject(withCommand('echo [REDACTED:secret]'));

  Object.assign(settings, { 'redact-prefix': [], 'redact-file': '/no/such/file' });
  await expect(relay.reload()).rejects.toThrow('cannot read redact-file');
  expect(await pass(`echo ${TOKEN}`)).toMatchObject(withCommand('echo [REDACTED:secret]'));
});

it.each([
  { 'redact-file': '/no/such/file' },
  { 'redact-prefix': ['x'] },
  { 'redact-pattern': ['a{2'] },
])('a relay does not start with %j', async (given) => {
  await expect(start(given)).rejects.toMatchObject({ code: 'config-unreadable' });
});

it('a relay removes a listed secret while redact-at is off', async () => {
  const { relay } = await start({ 'redact-prefix': ['acme_'] });
  const reader = await stream(relay.url, {});
  await post(relay.url, [buildWire({ data: { note: TOKEN } })]);
  const [line = ''] = await reader.until((lines) => lines.length > 0);
  await reader.close();
  expect(JSON.parse(line)).toMatchObject({ data: { note: '[REDACTED:secret]' } });
});
