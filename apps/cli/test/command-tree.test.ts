import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { createTestHost } from '@aepkit/commands/testing';
import { COMMANDS } from '@aepkit/monitor-commands';
import { tempDir } from '@aepkit/testkit';
import { borrowEnv, cleanEnv } from '@aepkit/testkit/commands';
import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';

import { ALLOWLIST } from '../src/agent-guard/allowlist.js';
import { rejectAgent } from '../src/agent-guard/index.js';
import { createContext } from '../src/program.js';

const ROOT = join(import.meta.dirname, '../../..');

/** Loads every command, with its subcommands. `commands` has them by the words after `aep`. */
async function loadTree(env: Record<string, string | undefined> = process.env) {
  const context = createContext(createTestHost({ env }));
  const root: CommandUnknownOpts = new Command('aep');
  for (const load of Object.values(COMMANDS).flatMap((group) => Object.values(group))) {
    root.addCommand(await load(context));
  }
  const walk = (parent: CommandUnknownOpts, words: string): [string, CommandUnknownOpts][] =>
    parent.commands.flatMap((command) => {
      const name = `${words} ${command.name()}`.trim();
      return [[name, command], ...walk(command, name)];
    });
  return { context, root, commands: new Map(walk(root, '')) };
}

it('the allowlist for agents names only commands and flags that exist', async () => {
  const { commands } = await loadTree();
  const unknown = [...ALLOWLIST].flatMap(([name, { flags, settings }]) => {
    const command = commands.get(name);
    if (command === undefined) return [name];
    // Plugins add flags to the servers, and the hook command parses its own.
    if (settings !== undefined || name === 'hook') return [];
    const known = ['', ...command.options.map((option) => option.name())];
    return flags.split(' ').flatMap((flag) => (known.includes(flag) ? [] : `${name} --${flag}`));
  });
  expect(unknown).toEqual([]);
});

it('an agent may run no command outside the allowlist', async () => {
  await using home = await tempDir();
  using borrowed = borrowEnv(cleanEnv(home.path, { CODEX_THREAD_ID: 't' }));
  const { context, commands } = await loadTree(borrowed.env);
  const others = [...commands].filter(([name]) => !ALLOWLIST.has(name));
  expect(others.map(([name]) => name)).toEqual(
    expect.arrayContaining(['setup', 'inbox answer', 'access pair', 'access create-token']),
  );
  for (const [, command] of others) {
    await expect(rejectAgent(context, command)).rejects.toThrow('run-by-agent');
  }
});

const TEXTS = [
  '{apps,packages,packages/monitor}/*/{src,docs}/**/*.{ts,tsx,sh,md}',
  '{apps,packages,packages/monitor}/*/README.md',
  '{docs,deploy}/**/*.*',
  '{README,SECURITY,CONTRIBUTING}.md',
];

/** `aep`, or the variable that holds its name, and the rest of the command line. */
const MENTION = /(?:(?<![\w/.-])aep|\{aep(?:\.value)?\}) (?=([a-z][^`'"|;#()<\n]*))/g;
/** Words that follow `aep` in an ordinary sentence. */
const PROSE = new Set(['command', 'found', 'from', 'in', 'is', 'on', 'runs']);

/** Returns the first word or flag that the command line can't have. */
function findMistake(root: CommandUnknownOpts, line: string): string | undefined {
  const words = line
    .replace(/[.,:](?: .*)?$/, '')
    .trim()
    .split(/ +/);
  if (PROSE.has(words[0] ?? '')) return undefined;

  let command = root;
  for (const word of words) {
    const inner = command.commands.find((each) => each.name() === word);
    if (inner !== undefined) command = inner;
    else if (command.commands.length > 0 && /^[a-z-]+$/.test(word) && !word.startsWith('-')) {
      return word;
    } else break;
  }
  // Plugins add flags to the servers, and the hook command parses its own.
  if (['collector', 'monitor', 'run', 'relay', 'hook'].includes(command.name())) return undefined;
  const flags = ['--help', ...command.options.map(({ long }) => long)];
  return words
    .slice(0, words.includes('--') ? words.indexOf('--') : undefined)
    .map((word) => /^--[a-z][a-z-]*/.exec(word)?.[0])
    .find((flag) => flag !== undefined && !flags.includes(flag));
}

it('every command that a message, the page or a guide recommends exists, with its flags', async () => {
  const { root } = await loadTree();
  const mentions = globSync(TEXTS, { cwd: ROOT }).flatMap((file) =>
    Array.from(readFileSync(join(ROOT, file), 'utf8').matchAll(MENTION), ([, line = '']) => ({
      file,
      line,
      mistake: findMistake(root, line),
    })),
  );
  expect(mentions.length).toBeGreaterThan(500);
  expect(mentions.filter(({ mistake }) => mistake !== undefined)).toEqual([]);
});
