import '@aepkit/testkit/home-guard';

import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import { dataFolder } from '@aepkit/config/internal/folders';
import { expect, it } from 'vitest';

import { privateFolders } from '../src/folders/index.js';
import {
  areFoldersHidden,
  findAllowRules,
  hideFolders,
  installHooks,
  unhideFolders,
  uninstallHooks,
} from '../src/hooks.js';

async function write(name: string, content: string | object): Promise<string> {
  const file = join(homedir(), name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, typeof content === 'string' ? content : JSON.stringify(content));
  return file;
}

it.each([
  [
    'claude-code',
    'shop/.claude/settings.local.json',
    { permissions: { allow: ['Bash(aep *)', 'Read(aep)', 7], deny: ['Bash(rm *)'] } },
    'aep *',
  ],
  [
    'codex',
    '.codex/rules/default.rules',
    `# prefix_rule(pattern=["old"])
     prefix_rule(pattern=["rm"], decision="forbidden")
     prefix_rule(\n  pattern = ["aep", "inbox", "answer"],\n  decision = "allow",\n)`,
    'aep inbox answer',
  ],
  [
    'gemini-cli',
    '.gemini/settings.json',
    { tools: { allowed: ['run_shell_command(aep)'] } },
    'aep',
  ],
  ['qwen-code', '.qwen/settings.json', { permissions: { allow: ['Bash(aep *)'] } }, 'aep *'],
  [
    'opencode',
    'shop/opencode.jsonc',
    { permission: { bash: { '*': 'ask', 'aep *': 'allow' } } },
    'aep *',
  ],
])('findAllowRules finds the commands that %s may run', async (agent, name, content, command) => {
  const file = await write(name, content);
  expect(await findAllowRules(agent, join(homedir(), 'shop'))).toEqual([{ file, command }]);
});

it('hideFolders adds its rules once, and keeps those of the user', async () => {
  const file = await write('.claude/settings.json', { permissions: { deny: ['WebFetch'] } });
  expect(await areFoldersHidden('claude-code', ['/data'])).toBe(false);
  await hideFolders('claude-code', { folders: ['/data', '/settings'] });
  expect(JSON.parse(await readFile(file, 'utf8'))).toEqual({
    permissions: { deny: ['WebFetch', 'Read(//data/**)', 'Read(//settings/**)'] },
    sandbox: { filesystem: { denyRead: ['/data', '/settings'] } },
  });
  expect(await areFoldersHidden('claude-code', ['/data'])).toBe(true);
});

it('unhideFolders restores the settings', async () => {
  const file = await write('.claude/settings.json', { permissions: { deny: ['WebFetch'] } });
  const before = await readFile(file, 'utf8');
  const options = { folders: ['/data', '/settings'] };
  await hideFolders('claude-code', options);
  await unhideFolders('claude-code', options);
  expect(await readFile(file, 'utf8')).toBe(before);
});

it('hideFolders rejects an agent without such rules, and settings of another shape', async () => {
  const options = { folders: ['/data'] };
  await expect(hideFolders('pi', options)).rejects.toMatchObject({ code: 'unsupported' });
  for (const settings of [{ sandbox: true }, { permissions: { deny: {} } }, []]) {
    await write('.claude/settings.json', settings);
    await expect(hideFolders('claude-code', options)).rejects.toMatchObject({
      code: 'invalid-settings',
    });
  }
});

it.each(['hooks, rules', 'rules, hooks', 'rules'])(
  'uninstallHooks takes back our rules and no others, after adding %s',
  async (order) => {
    const file = await write('.claude/settings.json', {
      permissions: { deny: ['Read(//srv/**)'] },
    });
    const before = await readFile(file, 'utf8');
    const data = join(homedir(), 'data');
    const program = await write('hook.cjs', '');
    for (const step of order.split(', ')) {
      if (step === 'hooks') await installHooks('claude-code', { program, data });
      else await hideFolders('claude-code', { folders: privateFolders(data) });
    }

    await uninstallHooks('claude-code', { unhide: data, project: join(homedir(), 'shop') });
    expect(await areFoldersHidden('claude-code', privateFolders(data))).toBe(true);
    await uninstallHooks('claude-code', { unhide: data });
    expect(await readFile(file, 'utf8')).toBe(before);
  },
);

it('disconnecting an agent leaves the data folder hidden from it', async () => {
  await write('.claude/settings.json', {});
  const folders = privateFolders(dataFolder());
  await installHooks('claude-code', { program: await write('hook.cjs', '') });
  await hideFolders('claude-code', { folders });
  expect((await uninstallHooks('claude-code')).after).not.toContain('"hooks"');
  expect(await areFoldersHidden('claude-code', folders)).toBe(true);
});

it('uninstallHooks removes a file that only had our hooks and rules', async () => {
  await rm(join(homedir(), '.claude/settings.json'), { force: true });
  const data = join(homedir(), 'data');
  const { file } = await installHooks('claude-code', {
    program: await write('hook.cjs', ''),
    data,
  });
  await hideFolders('claude-code', { folders: privateFolders(data) });
  await uninstallHooks('claude-code', { unhide: data });
  expect(existsSync(file)).toBe(false);
});
