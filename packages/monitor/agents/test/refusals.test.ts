// What aepkit refuses to do to the settings of an agent. The file must then stay as it was.
import { readFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { writeFiles } from '@aepkit/testkit/commands';
import { needs, stubHome } from '@aepkit/testkit/system';
import { afterEach, expect, it, vi } from 'vitest';

import { hookCommand } from '../src/hook-command.js';
import { type AddOnName, hookStatus, installAddOn, installHooks } from '../src/hooks.js';

needs('sh');
afterEach(() => vi.unstubAllEnvs());

const program = import.meta.filename;
const installation = { installCopy: () => Promise.resolve() };
const connect =
  (agent: string, options = {}) =>
  () =>
    installHooks(agent, { program, ...options });
const add = (agent: string, name: AddOnName) => (data: string) =>
  installAddOn(agent, name, { data, program, installation });

it.each<[reason: string, agent: string, text: string, change: (data: string) => Promise<unknown>]>([
  ['was not written by aepkit', 'opencode', '// mine', connect('opencode')],
  ['uses a plugin', 'opencode', '// mine', connect('opencode', { events: ['Stop'] })],
  ['must be at most', 'codex', '{}', connect('codex', { holdS: 10_000_000 })],
  ['"hooks" field that is not an object', 'claude-code', '{"hooks":[]}', connect('claude-code')],
  ['without a command', 'claude-code', '{"statusLine":{}}', add('claude-code', 'status-line')],
  ['has no add-on', 'codex', '{}', add('codex', 'status-line')],
])('a change is refused, and the file stays: %s', async (reason, agent, text, change) => {
  await using home = await tempDir();
  stubHome(home.path);
  vi.stubEnv('PATH', home.file('bin'));
  const { file } = await hookStatus(agent);
  await writeFiles(home, {
    [file.slice(home.path.length + 1)]: text,
    'bin/claude': '#!/bin/sh\necho 2.0.0',
  });
  await expect(change(home.file('data'))).rejects.toThrow(reason);
  expect(await readFile(file, 'utf8')).toBe(text);
});

it('on Windows, a path that a shell would expand is refused', () => {
  const options = { agent: 'codex', folder: 'C:/100%/hook', shared: false };
  const system = { platform: 'win32', env: {}, execPath: 'C:/node.exe' } as const;
  expect(() => hookCommand(options, system)).toThrow('cannot run');
});
