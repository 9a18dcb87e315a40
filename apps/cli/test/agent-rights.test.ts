// What the guard decides for each command and flag, without running the command.
import { mkdir } from 'node:fs/promises';

import { createTestHost } from '@aepkit/commands/testing';
import { readAudit } from '@aepkit/plugin-core/audit-log';
import { tempDir } from '@aepkit/testkit';
import { borrowEnv, cleanEnv } from '@aepkit/testkit/commands';
import { Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { expect, it } from 'vitest';

import { logChange, rejectAgent } from '../src/agent-guard.js';
import { COMMANDS, createContext } from '../src/program.js';
import { DATA } from './support.js';

interface Caller {
  readonly env?: Readonly<Record<string, string>>;
  readonly terminal?: boolean;
}

/** Creates every command for a call by an agent. `commands` has them by their full names. */
async function createProgram({ env, terminal }: Caller = {}) {
  const home = await tempDir();
  const borrowed = borrowEnv(cleanEnv(home.path, { CODEX_THREAD_ID: 't', ...env }));
  const context = createContext(createTestHost({ env: borrowed.env, terminal }));
  const root = new Command('aep');
  for (const load of Object.values(COMMANDS).flatMap((group) => Object.values(group))) {
    root.addCommand(await load(context));
  }
  const list = (parent: CommandUnknownOpts, prefix = ''): [string, CommandUnknownOpts][] =>
    parent.commands.flatMap((command) => [
      [prefix + command.name(), command],
      ...list(command, `${prefix}${command.name()} `),
    ]);
  const commands = new Map(list(root));

  /** Returns a command with the flags and arguments of a line such as `tail: --state file`. */
  function parse(line: string): CommandUnknownOpts {
    const [name = '', words] = line.split(': ');
    const command = commands.get(name)!;
    const { operands, unknown } = command.parseOptions(words?.split(' ') ?? []);
    return Object.assign(command, { args: [...operands, ...unknown] });
  }

  return {
    home,
    context,
    names: [...commands.keys()],
    parse,
    mayRun: (line: string) =>
      rejectAgent(context, parse(line)).then(
        () => true,
        (error: unknown) => {
          expect(String(error)).toContain('run-by-agent');
          return false;
        },
      ),
    async [Symbol.asyncDispose]() {
      borrowed[Symbol.dispose]();
      await home.remove();
    },
  };
}

it('without flags, an agent may run exactly these commands', async () => {
  await using program = await createProgram();
  const open = [];
  for (const name of program.names) if (await program.mayRun(name)) open.push(name);
  expect(open.sort()).toEqual(
    [
      ...['status', 'inbox', 'sessions', 'search', 'show', 'usage', 'demo', 'doctor', 'help'],
      ...['emit', 'tail', 'roster', 'validate', 'conformance', 'identity verify', 'relay'],
      ...['weida inspect', 'weida push', 'weida request', 'weida serve', 'weida sub'],
      ...['collector', 'collector run', 'collector status', 'collector autostart'],
      ...['agents list', 'access list senders', 'access list tokens', 'history import'],
      ...['config check', 'config list', 'hook', 'mcp', 'mcp scope', 'completion'],
    ].sort(),
  );
});

const TERMINAL = { terminal: true };
const PLUGIN = { env: { AEP_PLUGINS: 'evil' } };

it.each<[string, boolean, Caller?]>([
  ['inbox', false, TERMINAL],
  ['inbox: --list', true, TERMINAL],
  ['inbox: --json', true, TERMINAL],
  ['inbox: --interactive', false],
  ['resume: s --print', true],
  ['mcp scope: all', false],
  ['history export: -', true],
  ['history export: folder', false],
  ['history import: --from all', false],
  ['agents connect: --all --dry-run', true],
  ['agents disconnect: --all --dry-run', true],
  ['tail: --state file', false],
  ...['tail', 'emit', 'weida request', 'weida push', 'weida sub', 'weida serve'].map(
    (name): [string, boolean] => [`${name}: --key file`, false],
  ),
  ['weida serve: --clients anyone', false],
  ['config check: --config file', false],
  ...['doctor', 'config check', 'config list', 'collector', 'collector run', 'relay'].map(
    (name): [string, boolean, Caller] => [name, false, PLUGIN],
  ),
  ['collector run: --port 0 --log-level error --open', true],
  ['collector run: --data folder', false],
  ['collector run: --flag-of-a-plugin', false],
  ['relay: --host 0.0.0.0', false],
])('may an agent run aep %s? %s', async (line, expected, caller) => {
  await using program = await createProgram(caller);
  expect(await program.mayRun(line)).toBe(expected);
});

it('the audit log gets exactly the commands that change something without the collector', async () => {
  await using program = await createProgram();
  const data = program.home.file(DATA);
  await mkdir(data, { recursive: true });
  for (const line of [...program.names, 'mcp scope: all', 'agents connect: --dry-run']) {
    await logChange(program.context, program.parse(line), [line]);
  }
  expect((await readAudit(data)).map(({ text }) => text.replace('Ran aep ', '')).sort()).toEqual(
    [
      ...['setup', 'agents connect', 'agents disconnect', 'mcp scope: all'],
      ...['access create-token', 'access revoke token', 'history restore', 'history repair'],
      ...['collector start', 'collector stop', 'collector autostart on', 'collector autostart off'],
    ].sort(),
  );
});
