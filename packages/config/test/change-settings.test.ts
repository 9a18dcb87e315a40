import { chmod, lstat, mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { changeSettings, saveSettings, type SettingChanges } from '../src/change-settings.js';
import { ConfigError } from '../src/index.js';
import { collectorSettings } from './settings.js';

const change = (text: string, changes: SettingChanges): string =>
  changeSettings(collectorSettings, { text, name: 'config.toml' }, changes);

it.each([
  ['', 'capture = "redacted"\n'],
  ['port = 1', 'port = 1\ncapture = "redacted"\n'],
  [
    '# what to keep\r\ncapture = "default" # for now\r\nport = 1\r\n',
    '# what to keep\r\ncapture = "redacted" # for now\r\nport = 1\r\n',
  ],
  ["'capture'='none'\nport=1 # mine", 'capture = "redacted"\nport=1 # mine'],
  [
    'capture-category = ["tool=none"]\n# capture = "full"\n',
    'capture-category = ["tool=none"]\n# capture = "full"\ncapture = "redacted"\n',
  ],
])('a new value in %j leaves comments, order and other lines as they are', (before, after) => {
  expect(change(before, { capture: 'redacted' })).toBe(after);
});

it('several values can be replaced, also a quoted one with a hash', () => {
  expect(change('data = "a#b" # here\nport = 1\n', { data: 'c "d"', port: 2 })).toBe(
    'data = "c \\"d\\"" # here\nport = 2\n',
  );
});

it.each([
  ['port = = 1', { capture: 'none' }],
  ['', { capture: 'all' }],
  ['', { unknown: true }],
  // The string spans lines, so that a line alone cannot be replaced.
  ['data = """\na"""\n', { data: 'b' }],
  // Adding a line would put it into the table.
  ['port = 1\n[table]\n', { capture: 'none' }],
])('%j with %j is rejected, since the file would be invalid', (text, changes: SettingChanges) => {
  expect(() => change(text, changes)).toThrow(ConfigError);
});

it.each([
  'redact-env = ["A", "]"] # mine\nport = 1\n',
  'redact-env = [\n  "A", # the "first]\n  \'B\',\n] # mine\nport = 1\n',
])('the list in %j can be replaced and removed', (text) => {
  expect(change(text, { 'redact-env': ['C'] })).toBe('redact-env = [ "C" ] # mine\nport = 1\n');
  expect(change(text, { 'redact-env': null })).toBe('port = 1\n');
});

it('saving follows a link, and keeps the permissions until the file gets a secret', async () => {
  needs('file modes');
  const folder = await mkdtemp(join(tmpdir(), 'aepkit-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [file, link] = [join(folder, 'dotfile'), join(folder, 'config.toml')];
  await writeFile(file, '');
  await chmod(file, 0o644);
  await symlink(file, link);
  const readMode = async () => (await stat(file)).mode & 0o777;

  await saveSettings(collectorSettings, link, { port: 1 });
  expect(await readMode()).toBe(0o644);
  await saveSettings(collectorSettings, link, { token: 'secret' });
  expect(await readMode()).toBe(0o600);
  expect(await readFile(file, 'utf8')).toBe('port = 1\ntoken = "secret"\n');
  expect((await lstat(link)).isSymbolicLink()).toBe(true);
});

it('saving creates the missing target of a link', async () => {
  needs('symbolic links');
  const folder = await mkdtemp(join(tmpdir(), 'aepkit-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await symlink('dotfile', join(folder, 'config.toml'));
  await saveSettings(collectorSettings, join(folder, 'config.toml'), { port: 1 });
  expect(await readFile(join(folder, 'dotfile'), 'utf8')).toBe('port = 1\n');
});
