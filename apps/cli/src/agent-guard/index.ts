// People allow `aep` as a whole, with a rule such as `Bash(aep *)`, so `aep` itself has to refuse
// whatever would get an agent around its permissions.
import { existsSync } from 'node:fs';

import { CliError, EXIT } from '@aepkit/commands';
import { historyFile } from '@aepkit/history/storage/data-folder';
import type { MonitorContext } from '@aepkit/monitor-commands';
import { appendAudit } from '@aepkit/monitor-plugins/core/audit-log';
import { ignoreErrors, ownString } from '@aepkit/utils';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';

import { findAgent, type RefusalCode } from './agent.js';
import { ALLOWLIST, type ArgumentKind, isListed, type Rule } from './allowlist.js';
import { checkArgument, checkMonitorUrl } from './arguments.js';

const CODE: RefusalCode = 'run-by-agent';

/** Allowed flags whose value is checked like an argument. */
const FLAG_KINDS: Readonly<Record<string, ArgumentKind | undefined>> = { url: 'url', keys: 'file' };

/** These commands bypass the monitor, so they have to write to the audit log themselves. */
const LOGGED_COMMANDS = [
  ...['setup', 'uninstall', 'agents connect', 'agents disconnect', 'mcp scope'],
  ...['access create-token', 'access revoke token', 'history restore', 'history repair'],
  ...['monitor start', 'monitor stop', 'monitor autostart on', 'monitor autostart off'],
];

/** What an agent can do instead of a refused command. */
const ALTERNATIVES = new Map([
  ['monitor start', 'run `aep monitor` in the background'],
  [
    'monitor stop',
    'stop a monitor that you started with the kill command that it printed, or else ask your user',
  ],
]);

/**
 * Runs before each command.
 *
 * @throws {@link CliError} if an agent started a command that it may not use.
 */
export async function rejectAgent(
  context: MonitorContext,
  command: CommandUnknownOpts,
): Promise<void> {
  const agent = findAgent();
  if (agent === undefined) return;
  const name = fullName(command);
  const rule = ALLOWLIST.get(name);
  const problem = rule === undefined ? `run aep ${name}` : await checkRule(context, command, rule);
  if (problem === undefined) return;

  // Leave out the arguments, which are untrusted and may contain secrets.
  await audit(context, undefined, { outcome: 'rejected', by: agent.title, text: `aep ${name}` });
  throw new CliError(
    `${CODE}: only a person may ${problem}, and ${agent.title} has started this command (${agent.evidence}). ` +
      `If you're the agent, ${ALTERNATIVES.get(name) ?? 'ask your user'}. If you're the user, open a terminal outside the agent`,
    EXIT.rejected,
  );
}

/** Runs after each command, and records any change in the audit log. */
export async function logChange(
  context: MonitorContext,
  command: CommandUnknownOpts,
  args: readonly string[],
): Promise<void> {
  const name = fullName(command);
  const { data, dryRun } = command.opts() as { data?: string; dryRun?: true };
  if (!LOGGED_COMMANDS.includes(name) || dryRun === true) return;
  if (name === 'mcp scope' && command.args.length === 0) return;
  // Don't leave an audit log behind after the data has been deleted.
  const hasHistory = () => existsSync(historyFile(context.settings().data));
  if (name === 'uninstall' && ignoreErrors(hasHistory) !== true) return;
  // None of these commands takes a secret as an argument.
  const text = `Ran aep ${args.join(' ')}`;
  await audit(context, data, { outcome: 'done', by: 'your terminal or a script', text });
}

async function checkRule(
  context: MonitorContext,
  command: CommandUnknownOpts,
  { flags, args: kinds = [], check, settings, isLocal }: Rule,
): Promise<string | undefined> {
  const flagValues: Record<string, unknown> = {};
  for (const option of command.options) {
    if (command.getOptionValueSource(option.attributeName()) !== 'cli') continue;
    const name = option.name();
    if (!isListed(flags, name)) return `use --${name}`;
    flagValues[name] = command.getOptionValue(option.attributeName());
    const problem = checkArgument(context, FLAG_KINDS[name] ?? 'text', String(flagValues[name]));
    if (problem !== undefined) return problem;
  }

  // Server commands keep unknown flags in their arguments, for plugins to parse.
  for (const [index, value] of command.args.entries()) {
    const kind = kinds[index] ?? kinds.at(-1);
    if (kind === undefined) return `pass ${value.replace(/=.*/s, '')} to aep ${fullName(command)}`;
    const problem = checkArgument(context, kind, value);
    if (problem !== undefined) return problem;
  }

  const problem = check?.(flagValues);
  if (problem !== undefined) return problem;
  if (isLocal === true) return await checkMonitorUrl(context, ownString(flagValues, 'url'));
  if (settings === undefined) return undefined;
  const { checkSettings } = await import('./settings.js');
  return await checkSettings(context, settings, flagValues);
}

async function audit(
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
