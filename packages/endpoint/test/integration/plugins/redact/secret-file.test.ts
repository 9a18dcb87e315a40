import { spawn } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';

import { buildWire, tempDir } from '@aepkit/testkit';
import { createNamedPipe, needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { REDACTION, redactPlugin } from '../../../../src/plugins/redact/index.js';
import { startPlugins } from '../../../../src/testing.js';

async function newFile(text?: string): Promise<string> {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  if (text !== undefined) await writeFile(dir.file('secrets'), text);
  return dir.file('secrets');
}

async function start(file: string) {
  const settings = { 'redact-at': 'ingest', 'redact-file': file };
  const endpoint = await startPlugins([redactPlugin], { settings });
  onTestFinished(() => endpoint.close());
  const redaction = endpoint.service(REDACTION)!;
  return {
    endpoint,
    redaction,
    hide: (text: string) =>
      redaction
        .hideSecrets(text, { session: 's', sender: 'a' })
        .replaceAll('[REDACTED:secret]', '§'),
    async reloadWith(text: string) {
      await writeFile(file, text);
      await endpoint.configure({});
    },
  };
}

it('a reload adds the new lines of redact-file, also in a thread that is already running', async () => {
  const { endpoint, reloadWith } = await start(await newFile('blue-horse\n'));
  const data = { message: 'blue-horse green-llama' };
  const emit = (seq: number) =>
    endpoint.emit([buildWire({ seq, type: 'progress.status', capture: 'full', data }).event]);
  await emit(0);
  await reloadWith('blue-horse\ngreen-llama');
  await emit(1);
  expect(endpoint.events.map((event) => event.data?.message)).toEqual([
    '[REDACTED:secret] green-llama',
    '[REDACTED:secret] [REDACTED:secret]',
  ]);
});

it.each([
  ['empty', ''],
  ['cut off', 'blue-horse\ngre'],
  ['appended to without a line break', 'blue-horse\ngreen-llamared-panda\n'],
  ['unusable', 'x'.repeat(9000)],
  ['in UTF-16', 'b\0l\0u\0e\0'],
])('known secrets survive a reload while redact-file is %s', async (_, text) => {
  const { hide, reloadWith } = await start(await newFile('blue-horse\ngreen-llama'));
  await reloadWith(text);
  expect(hide('blue-horse green-llama')).toBe('§ §');
  await reloadWith('gray-wolf\n');
  expect(hide('blue-horse green-llama gray-wolf')).toBe('§ § §');
});

it('a missing redact-file neither loses its secrets nor holds up other settings', async () => {
  const file = await newFile('blue-horse\n');
  const { endpoint, hide } = await start(file);
  await rm(file);
  await endpoint.configure({ 'redact-pattern': ['green-llama'] });
  expect(hide('blue-horse green-llama')).toBe('§ §');
});

it('a last line without a line break stays secret when a longer one replaces it', async () => {
  const { hide, reloadWith } = await start(await newFile(''));
  await reloadWith('hunter22');
  await reloadWith('hunter22b\n');
  expect(hide('hunter22 hunter22b')).toBe('§ §');
});

it('the start of a half-written line hides ordinary text only from four characters on', async () => {
  const { hide, reloadWith } = await start(await newFile(''));
  await reloadWith('pos');
  expect(hide('a poster')).toBe('a poster');
  await reloadWith('post');
  await reloadWith('postgres-4711\n');
  expect(hide('a poster postgres-4711')).toBe('a §er §');
});

it('another redact-file adds to the secrets, and removing the setting keeps them', async () => {
  const { endpoint, hide } = await start(await newFile('blue-horse\n'));
  await endpoint.configure({ 'redact-file': await newFile('green-llama\n') });
  expect(hide('blue-horse green-llama')).toBe('§ §');
  await endpoint.configure({ 'redact-file': undefined });
  expect(hide('blue-horse green-llama')).toBe('§ §');
});

it('other plugins are told about new secrets, but not about an unchanged file', async () => {
  const { redaction, reloadWith } = await start(await newFile('blue-horse\n'));
  const apply = vi.fn();
  redaction.onChange(apply);
  await reloadWith('blue-horse\n');
  await reloadWith('green-llama\n');
  expect(apply.mock.calls).toMatchObject([[{ fileSecrets: ['blue-horse', 'green-llama'] }]]);
});

it('a pipe is read once, and its secrets survive a reload', async () => {
  needs('sh');
  const pipe = await newFile();
  createNamedPipe(pipe);
  spawn('sh', ['-c', 'echo blue-horse > "$0"', pipe]);
  const { endpoint, hide } = await start(pipe);
  await endpoint.configure({ 'redact-pii': false });
  expect(hide('blue-horse')).toBe('§');
});

it('new secrets apply even if the settings are invalid, or are not reloaded at all', async () => {
  const file = await newFile('blue-horse\n');
  const { endpoint, hide } = await start(file);
  await writeFile(file, 'green-llama\n');
  await expect(endpoint.configure({ 'redact-pii': 'perhaps' })).rejects.toThrow('redact-pii');
  expect(hide('green-llama')).toBe('§');

  await writeFile(file, 'gray-wolf\n');
  await endpoint.call('POST /reload');
  expect(hide('blue-horse green-llama gray-wolf')).toBe('§ § §');
});

it('a redact-file that has become unusable is reported until it is fixed', async () => {
  const file = await newFile('blue-horse\n');
  const { endpoint } = await start(file);
  const readMetrics = async () => (await endpoint.call<string>('GET /metrics')).body;
  await writeFile(file, 'DB_PASSWORD=green-llama\n');
  expect(await endpoint.reload()).toEqual([expect.stringMatching(/new secrets.*line 1 /)]);
  expect(await readMetrics()).toContain('aep_reload_failed{files="secrets"} 1');

  await writeFile(file, 'green-llama\n');
  expect(await endpoint.reload()).toEqual([]);
  expect(await readMetrics()).toContain('aep_reload_failed{files="secrets"} 0');
});

it('only a start refuses a doubtful line, while a reload applies it and the others', async () => {
  const text = 'DB_PASSWORD=green-llama\nab\ngray-wolf\n';
  await expect(start(await newFile(text))).rejects.toThrow('line 1');

  const { endpoint, hide, reloadWith } = await start(await newFile('blue-horse\n'));
  await reloadWith(text);
  expect(hide('blue-horse green-llama gray-wolf ab')).toBe('§ § § ab');
  await expect(start(await newFile(text))).rejects.toThrow('line 1');

  await endpoint.configure({ 'redact-file': await newFile('red-panda # new\n') });
  expect(hide('red-panda')).toBe('§');
  expect(await endpoint.reload()).toEqual([expect.stringMatching(/^(?!.*panda).*line 1/)]);
});

it('a variable in redact-env is refused if its value is too short to be removed', async () => {
  const settings = { 'redact-env': ['SHOP_PIN', 'AEPKIT_NOT_SET'] };
  vi.stubEnv('SHOP_PIN', '471');
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(startPlugins([redactPlugin], { settings })).rejects.toThrow(
    'SHOP_PIN in redact-env has fewer than 4',
  );
  vi.stubEnv('SHOP_PIN', '4711');
  await using endpoint = await startPlugins([redactPlugin], { settings });
  await endpoint.emit([buildWire({ data: { pin: '4711' } }).event]);
  expect(endpoint.events[0]?.data).toEqual({ pin: '[REDACTED:secret]' });
});
