import { existsSync } from 'node:fs';

import { formatCount } from '@aepkit/activity';
import { AGENTS, loadAgent } from '@aepkit/agents';
import {
  type HookChange,
  HookError,
  type HookStatus,
  hookStatus,
  installHooks,
  lostCalls,
  textDiff,
  uninstallHooks,
} from '@aepkit/agents/hooks';
import { hookFolder } from '@aepkit/config/folders';
import { collectorLog, isListening } from '@aepkit/hook-client';
import { Argument, Command } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, positive } from '../command.js';
import { endpointOf } from '../endpoint.js';
import { HOOK_PROGRAM, hookSocket, userSettings, variable } from '../installation.js';
import { escapeText, paint, print, say, sayOnce } from '../terminal.js';

/** `aep hooks`. */
export const hooksCommand = new Command('hooks').description(
  'Connect agents to aepkit, or disconnect them.',
);

const AGENT = new Argument('[agent]', 'Name of the agent').choices([...AGENTS.keys()]);
const changeCommand = (name: string) =>
  hooksCommand
    .command(name)
    .addArgument(AGENT)
    .option('--all', 'Every agent on this machine')
    .option('--project', 'Change the settings of the project in this folder instead of your own')
    .option('--dry-run', 'Show the change without making it');

const installCommand = changeCommand('install')
  .description('Add hooks to the settings of an agent. Nothing else in the file changes.')
  .option(
    '--hold <seconds>',
    'Wait this many seconds for your answer in aepkit before the terminal asks. For prompts of Codex, and for forms and subagents in Claude Code (default: off)',
    positive,
  )
  .option('--events <name...>', 'Install only these hooks')
  .addHelpText('after', '\nExample: aep hooks install claude-code --dry-run');
installCommand.action((name, flags) => forAgents(name, flags, install));

changeCommand('uninstall')
  .description(
    'Remove the hooks of aepkit from the settings of an agent. Nothing else in the file changes.',
  )
  .addHelpText('after', '\nExample: aep hooks uninstall claude-code')
  .action((name, flags) => forAgents(name, flags, uninstall));

hooksCommand
  .command('status')
  .description(
    'Show which hooks are installed, and whether they work. If they do not, the exit code is 1.',
  )
  .addArgument(AGENT)
  .option('--json', 'Print one JSON object')
  .addHelpText('after', '\nExample: aep hooks status claude-code')
  .action(status);

/** Help of `aep hook`. The command itself is in `@aepkit/hook-client`. */
export const hookCommand = new Command('hook')
  .description('Report one hook call from standard input. Agents run this command.')
  .addArgument(new Argument('<agent>', 'Agent that calls').choices([...AGENTS.keys()]))
  .option(
    '--hold <seconds>',
    'If the agent asks a question, wait this many seconds for your answer in aepkit (default: 0)',
  )
  .option(
    '--hold-subagents <seconds>',
    'Replace the wait of --hold if a subagent asks. The terminal may stay silent meanwhile. Write it after --hold (default: 0)',
  )
  .addHelpText(
    'after',
    '\nIt always ends with exit code 0, and prints only your answer to a question.\nExample, in the settings of Claude Code: "command": "aep hook claude-code", "timeout": 5',
  );

/** Flags of `aep hooks install`. Those of `uninstall` are a part of them. */
type HookFlags = FlagsOf<typeof installCommand>;

/** Hooks of an agent in one settings file. */
type ScopeStatus = HookStatus & { readonly agent: string; readonly scope: 'user' | 'project' };

/** Longest wait for the collector, in milliseconds. */
const HEALTH_TIMEOUT_MS = 1000;

/**
 * Runs a command for the named agent, or with `--all` for every agent that is found on this
 * machine.
 */
async function forAgents(
  name: string | undefined,
  flags: HookFlags,
  run: (agent: string, flags: HookFlags) => Promise<void>,
): Promise<void> {
  if ((name !== undefined) === (flags.all === true)) {
    throw new CliError('name an agent, or use --all', EXIT.usage);
  }
  if (name !== undefined) return run(name, flags);
  const found = await foundAgents();
  if (found.length === 0) {
    throw new CliError(
      `found none of these agents: ${[...AGENTS.keys()].join(', ')}. Start yours once, or name it`,
    );
  }
  for (const { agent } of found) {
    await run(agent, flags).catch((error: unknown) => {
      if (!(error instanceof HookError)) throw error;
      say(`${agent}: ${error.message}`);
      process.exitCode = EXIT.failure;
    });
  }
}

/** Returns the agents on this machine, with the hooks in the settings of the user. */
export async function foundAgents() {
  const all = await Promise.all(
    [...AGENTS.keys()].map(async (agent) => ({ agent, ...(await hookStatus(agent)) })),
  );
  return all.filter(({ found }) => found);
}

/** `aep hooks install`. */
async function install(agent: string, { project, dryRun, hold, events }: HookFlags): Promise<void> {
  const change = await installHooks(agent, {
    program: HOOK_PROGRAM,
    data: userSettings().data,
    project: project && process.cwd(),
    dryRun,
    holdS: hold,
    events,
  });
  if (dryRun === true) return showDiff(change);
  sayBackup(change);
  const [user, inProject] = await bothStatuses(agent);
  const { title, hooks, problems, notes } = project === true ? inProject : user;
  say(
    `${change.before === change.after ? 'nothing to do: ' : ''}${title} has ${describeHooks(hooks)} in ${change.file}`,
  );
  for (const text of [...problems, ...notes]) say(text);
  const isTwice =
    user.file !== inProject.file && user.hooks.length > 0 && inProject.hooks.length > 0;
  const removeOther = `aep hooks uninstall ${agent}${project === true ? '' : ' --project'}`;
  if (isTwice) {
    say(
      `warning: ${user.file} and ${inProject.file} both have hooks, so that every call is reported twice. Remove one: ${removeOther}`,
    );
  }
  const url = variable('AEP_URL');
  if (url !== undefined && !(await isListening(hookSocket()))) {
    say(
      `set AEP_URL=${url} also where you start ${title}: hooks get their environment from the agent`,
    );
  }
  const asksAfterHook =
    (await loadAgent(agent)).adapter.questions.PermissionRequest === 'afterwards';
  if (hold === undefined && asksAfterHook) {
    say(
      `${title} asks for permission in its terminal. To answer in aepkit first, run: aep hooks install ${agent} --hold 60. ${title} then asks in its terminal 60 seconds later`,
    );
  }
  if (change.before !== change.after) {
    sayOnce('hooks report new sessions. To add past ones, run: aep import --from all');
  }
}

/** `aep hooks uninstall`. */
async function uninstall(agent: string, { project, dryRun }: HookFlags): Promise<void> {
  const change = await uninstallHooks(agent, { project: project && process.cwd(), dryRun });
  if (dryRun === true) return showDiff(change);
  sayBackup(change);
  if (change.before === change.after) say(`nothing to do: no hooks of aep in ${change.file}`);
  else {
    say(
      change.after === undefined
        ? `removed ${change.file}, which had nothing but hooks of aep`
        : `removed the hooks of aep from ${change.file}`,
    );
  }
}

/**
 * `aep hooks status`. Fails if no hooks are installed, if an agent has a problem in every file with
 * hooks, or if hook calls go to a relay. A stopped collector is not a failure, because hook calls
 * wait for it in the spool.
 */
async function status(
  name: string | undefined,
  { json }: { readonly json?: boolean },
): Promise<void> {
  const scopes: ScopeStatus[] = [];
  for (const agent of name === undefined ? AGENTS.keys() : [name]) {
    const [user, project] = await bothStatuses(agent);
    scopes.push({ agent, scope: 'user', ...user });
    // In the home folder, the settings of the project can be the same file as those of the user.
    if (project.file !== user.file) scopes.push({ agent, scope: 'project', ...project });
  }
  const collector = await collectorStatus();
  const lost = lostCalls(hookFolder(userSettings().data));
  if (json === true) await print(JSON.stringify({ scopes, collector, lost }));
  else await show(scopes, collector);
  if (json !== true && lost !== undefined) {
    await print(
      `  ${formatCount(lost.count, 'hook call')} got lost lately. For details, run: aep doctor`,
    );
  }
  const installed = scopes.filter(({ hooks }) => hooks.length > 0);
  const working = new Set(
    installed.filter(({ problems }) => problems.length === 0).map(({ agent }) => agent),
  );
  if (
    installed.length === 0 ||
    installed.some(({ agent }) => !working.has(agent)) ||
    collector.relay
  ) {
    process.exitCode = EXIT.failure;
  }
}

/** Returns the hooks in the settings of the user, and in those of the project in this folder. */
export async function bothStatuses(agent: string): Promise<readonly [HookStatus, HookStatus]> {
  // With `folder`, `hookStatus` reads the hooks of the user, and checks whether the project in that
  // folder turns them off.
  return [
    await hookStatus(agent, { folder: process.cwd() }),
    await hookStatus(agent, { project: process.cwd() }),
  ];
}

/** Server that hooks send to. */
interface CollectorStatus {
  /** Socket or URL. */
  readonly address: string;
  readonly answers: boolean;
  /** A relay accepts Events, but no hook calls. */
  readonly relay?: true;
}

async function collectorStatus(): Promise<CollectorStatus> {
  const { url } = endpointOf(undefined);
  if (variable('AEP_URL') === undefined && (await isListening(hookSocket()))) {
    return { address: hookSocket(), answers: true };
  }
  try {
    const response = await fetch(new URL('.well-known/aep', url), {
      signal: AbortSignal.timeout(HEALTH_TIMEOUT_MS),
      redirect: 'error',
    });
    // A collector that wants a token answers with an error, in JSON as well.
    const { role } = (await response.json()) as { readonly role?: unknown };
    return { address: url, answers: true, ...(role === 'relay' ? { relay: true } : {}) };
  } catch {
    return { address: url, answers: false };
  }
}

async function show(
  scopes: readonly ScopeStatus[],
  { address, answers, relay }: CollectorStatus,
): Promise<void> {
  for (const { agent, scope, file, hooks, missing, problems, notes } of scopes) {
    await print(
      escapeText(
        `${agent}  ${scope}  ${file}: ${hooks.length === 0 ? 'not installed' : describeHooks(hooks)}${missing.length === 0 ? '' : `, without ${missing.join(', ')}`}`,
      ),
    );
    for (const command of new Set(hooks.map((hook) => hook.command))) {
      const events = hooks
        .filter((hook) => hook.command === command)
        .map(({ event, matcher }) =>
          matcher === undefined ? event : `${event} (only for ${matcher})`,
        );
      await print(
        paint.dim(
          escapeText(`  ${events.length === hooks.length ? 'all' : events.join(', ')}: ${command}`),
        ),
      );
    }
    for (const problem of problems) await print(paint.red(escapeText(`  problem: ${problem}`)));
    for (const note of notes) await print(escapeText(`  ${note}`));
  }
  const reach = answers
    ? 'answers'
    : 'does not answer. Hook calls are saved until it does (aep spool)';
  await print(
    escapeText(
      `collector  ${address}: ${relay ? 'is a relay, which does not accept hook calls. Set AEP_URL to a collector' : reach}`,
    ),
  );
  if (!answers && existsSync(collectorLog())) {
    await print(
      escapeText(`  log of the last collector that a hook has started: ${collectorLog()}`),
    );
  }
}

async function showDiff(change: HookChange): Promise<void> {
  await print(paintedDiff(change));
  say('dry run: nothing was written');
}

function sayBackup({ backup }: HookChange): void {
  if (backup !== undefined) say(`copy of the file before the change: ${backup}`);
}

/**
 * Returns the lines of a unified diff for people. Characters that a terminal would obey are
 * escaped, except tabs.
 */
export function paintedDiff(change: HookChange): string[] {
  const colours: Record<string, typeof paint.bold> = {
    '+': paint.green,
    '-': paint.red,
    '@': paint.cyan,
  };
  const lines = textDiff(change).trimEnd().split(/\r?\n/);
  return lines.map((line) => {
    const isFileName = /^(---|\+\+\+) /.test(line);
    const colour = isFileName ? paint.bold : (colours[line.charAt(0)] ?? String);
    return colour(line.replace(/[^\t]+/g, escapeText));
  });
}

function describeHooks(hooks: HookStatus['hooks']): string {
  return hooks[0]?.event === 'plugin' ? 'the plugin of aepkit' : formatCount(hooks.length, 'hook');
}
