// Every agent's settings with our hooks in them, and the calls that wait for a monitor.
import { globSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { relative } from 'node:path';

import { launch } from '@aepkit/testkit';

import type { Filled } from '../frozen-files.ts';
import { aep, type Home, launchAep, startMonitor } from '../home.ts';

const DATA = '.local/share/aepkit';
const CLAUDE_SETTINGS = '.claude/settings.json';
const OWN_SETTINGS =
  '{\n\t"model": "opus",\n\t"statusLine": { "type": "command", "command": "date" }\n}\n';

interface Scope {
  readonly agent: string;
  readonly scope: string;
  readonly file: string;
  readonly hooks: readonly { readonly command: string }[];
}

export interface FrozenHooks {
  readonly agents: readonly {
    readonly agent: string;
    /** The file with our hooks, relative to the home folder. */
    readonly path: string;
    /** What it had before, or null if it didn't exist. */
    readonly original: string | null;
    readonly hookCount: number;
  }[];
  /** The command in Claude Code's settings. */
  readonly command: string;
  /** The prompt of the session `spooled`, which no monitor has seen. */
  readonly prompt: string;
}

/** The installed lines name the data folder, so its default place on Linux is frozen too. */
export function withDefaultFolders(home: Home): Home {
  return { ...home, data: home.file(DATA), env: { ...home.env, AEP_DATA: undefined } };
}

/** Returns the user's settings file of each agent, with the hooks that we recognize in it. */
export async function listAgents(home: Home): Promise<Scope[]> {
  // It exits with 1 if an agent's hooks need attention.
  const { stdout } = await launchAep(home, ['agents', 'list', '--json']).exit;
  const { scopes } = JSON.parse(stdout) as { scopes: Scope[] };
  return scopes.filter(({ scope }) => scope === 'user');
}

/** Runs a hook's command as Claude Code does. */
export async function callHook(home: Home, command: string, payload: object): Promise<void> {
  const input = JSON.stringify({ cwd: '/srv/orchard', ...payload });
  const env = { ...home.env, PATH: '/usr/bin:/bin' };
  await launch('/bin/sh', { args: ['-c', command], env, input }).exit;
}

export async function fillHooks(given: Home): Promise<Filled<FrozenHooks>> {
  const home = withDefaultFolders(given);
  await mkdir(home.file('.claude'));
  await writeFile(home.file(CLAUDE_SETTINGS), OWN_SETTINGS);
  const scopes = await connectAll(home);

  const command = scopes.find(({ agent }) => agent === 'claude-code')?.hooks[0]?.command ?? '';
  const prompt = 'Prune the pear tree';
  const call = (hook: string, more?: object) =>
    callHook(home, command, { session_id: 'spooled', hook_event_name: hook, ...more });
  await call('SessionStart');
  await call('UserPromptSubmit', { prompt });
  await call('PreToolUse', { tool_name: 'Bash', tool_use_id: 'c1', tool_input: { command: 'ls' } });

  const agents = scopes.map(({ agent, file, hooks }) => {
    const path = relative(home.path, file);
    const original = path === CLAUDE_SETTINGS ? OWN_SETTINGS : null;
    return { agent, path, original, hookCount: hooks.length };
  });
  // The hook folder's programs are left out, since a monitor replaces them when it starts.
  const spool = globSync(`${DATA}/hook/spool/!(reserve)`, { cwd: home.path });
  const ours = ['.local/state', `${DATA}/hook/settings.json`, ...spool];
  return {
    paths: [...agents.map(({ path }) => path), ...ours],
    expected: { agents, command, prompt },
  };
}

async function connectAll(home: Home): Promise<Scope[]> {
  await using _monitor = await startMonitor(home, ['--capture', 'redacted']);
  for (const { agent } of await listAgents(home)) await aep(home, ['agents', 'connect', agent]);
  await aep(home, ['agents', 'connect', 'claude-code', '--add-on', 'status-line']);
  return await listAgents(home);
}
