// An agent may run `aep` to look things up, but not to answer, to create a key, or to change
// aepkit. People allow `aep` as a whole, with a rule such as `Bash(aep *)`, so `aep` has to refuse.
import { existsSync } from 'node:fs';

import { findAgentByVariables, findRunningAgent } from '@aepkit/agents/running-agent';
import { CliError, EXIT } from '@aepkit/commands';
import { endpointSettings, loadSomeSettings } from '@aepkit/config';
import type { MonitorContext } from '@aepkit/monitor-commands';
import { appendAudit } from '@aepkit/plugin-core/audit-log';
import { historyFile } from '@aepkit/storage/data-folder';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';

type Flags = Readonly<Record<string, unknown>>;
type IsHarmless = (flags: Flags, args: readonly string[], context: MonitorContext) => boolean;

/** Commands that agents may always run. An entry includes its subcommands. */
const OPEN_COMMANDS: readonly string[] = [
  ...['status', 'sessions', 'show', 'search', 'usage', 'roster', 'help', 'completion'],
  ...['demo', 'validate', 'conformance', 'identity verify', 'weida inspect', 'hook'],
  ...['agents list', 'collector status', 'access list tokens', 'access list senders'],
];

/**
 * Commands that agents may run in some forms. An entry doesn't include its subcommands. Whatever
 * is in neither list is closed, so a new command starts out closed.
 */
const PARTLY_OPEN: Readonly<Record<string, IsHarmless | undefined>> = {
  inbox: ({ interactive, list, json }, _args, context) =>
    interactive === undefined && ((list ?? json) === true || !context.stdin.isTTY),
  emit: usesNoKey,
  // These two would write to any path, also where the agent itself may not.
  tail: (flags) => flags.state === undefined && usesNoKey(flags),
  'history export': (_flags, [target]) => target === '-',
  // Without --print, it would unpause the agent.
  resume: ({ print }) => print === true,
  mcp: () => true,
  'mcp scope': (_flags, [scope]) => scope === undefined,
  'history import': ({ from }) => from === undefined,
  'agents connect': ({ dryRun }) => dryRun === true,
  'agents disconnect': ({ dryRun }) => dryRun === true,
  'weida request': usesNoKey,
  'weida push': usesNoKey,
  'weida sub': usesNoKey,
  'weida serve': usesNoKey,
  doctor: loadsNoPlugin,
  'config check': loadsNoPlugin,
  'config list': loadsNoPlugin,
  collector: startsHarmlessServer,
  'collector run': startsHarmlessServer,
  'collector autostart': () => true,
  relay: startsHarmlessServer,
};

/** Flags of a server that an agent may set. `--open` does nothing for an agent. */
const HARMLESS_FLAGS: readonly string[] = ['port', 'logLevel', 'open'];

/** Commands that make their changes without the collector, which therefore cannot log them. */
const LOGGED_COMMANDS = [
  ...['setup', 'uninstall', 'agents connect', 'agents disconnect', 'mcp scope'],
  ...['access create-token', 'access revoke token', 'history restore', 'history repair'],
  ...['collector start', 'collector stop', 'collector autostart on', 'collector autostart off'],
];

/** Call it before a command runs. Throws CliError if an agent runs it, and may not. */
export async function rejectAgent(
  context: MonitorContext,
  command: CommandUnknownOpts,
): Promise<void> {
  const name = fullName(command);
  if (isOpenCommand(name)) return;

  // A hook starts the collector without the variables of the agent, but is still its parent.
  const runsCollector = name === 'collector' || name === 'collector run';
  const agent = runsCollector ? findAgentByVariables() : findRunningAgent();
  if (agent === undefined || PARTLY_OPEN[name]?.(command.opts(), command.args, context) === true) {
    return;
  }

  // The arguments are left out: the agent has chosen them, and they may be secret.
  await log(context, undefined, { outcome: 'rejected', by: agent.title, text: `aep ${name}` });
  throw new CliError(
    `run-by-agent: only a person may run this form of aep ${name}, and ${agent.title} has started it (${agent.evidence}). ` +
      'If you are the agent, ask your user. If you are the user, open a terminal outside of the agent',
    EXIT.rejected,
  );
}

/** Call it after a command has run. It adds a change to the audit log. */
export async function logChange(
  context: MonitorContext,
  command: CommandUnknownOpts,
  args: readonly string[],
): Promise<void> {
  const name = fullName(command);
  const { data, dryRun } = command.opts() as { data?: string; dryRun?: true };
  if (!LOGGED_COMMANDS.includes(name) || dryRun === true) return;
  if (name === 'mcp scope' && command.args.length === 0) return;
  // If it has deleted the history, no file of aepkit may be left.
  if (name === 'uninstall' && !existsSync(historyFile(context.settings().data))) return;
  // No flag of these commands takes a secret.
  const text = `Ran aep ${args.join(' ')}`;
  await log(context, data, { outcome: 'done', by: 'a terminal or script of yours', text });
}

/** Returns whether agents may run every command that begins with these words. */
export function isOpenCommand(words: string): boolean {
  return OPEN_COMMANDS.some((open) => `${words} `.startsWith(`${open} `));
}

async function log(
  context: MonitorContext,
  data: string | undefined,
  entry: Parameters<typeof appendAudit>[1],
) {
  try {
    await appendAudit(data ?? context.settings().data, entry);
  } catch {
    // A sandbox forbids writing there, or there is no data folder yet.
  }
}

/** Returns the words after `aep`, such as `access create-token`. */
function fullName(command: CommandUnknownOpts): string {
  const { parent } = command;
  return parent?.parent ? `${fullName(parent)} ${command.name()}` : command.name();
}

/** A plugin is code, and a settings file can name plugins. */
function loadsNoPlugin(
  { config }: Flags,
  _args: readonly string[],
  context: MonitorContext,
): boolean {
  if (config !== undefined) return false;
  const { values } = loadSomeSettings({ plugins: endpointSettings.plugins }, context.sources);
  return values.plugins.length === 0;
}

/**
 * An agent may start a server with the settings of its user. With `--data`, it could choose a
 * folder that has its own token. `args` has the flags of plugins.
 */
function startsHarmlessServer(
  flags: Flags,
  args: readonly string[],
  context: MonitorContext,
): boolean {
  const hasHarmlessFlags = Object.keys(flags).every((key) => HARMLESS_FLAGS.includes(key));
  // An agent that could disable plugins could silence the notifications about its own requests.
  const keepsPlugins = (context.env.AEP_DISABLE_PLUGINS ?? '') === '';
  return (
    hasHarmlessFlags && keepsPlugins && args.length === 0 && loadsNoPlugin(flags, args, context)
  );
}

/** A key speaks for its owner, and `--clients` opens a server to other machines. */
function usesNoKey({ key, clients }: Flags): boolean {
  return key === undefined && clients === undefined;
}
