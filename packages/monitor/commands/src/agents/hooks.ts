import { AGENTS, loadAgent } from '@aepkit/agents';
import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import {
  type AddOnName,
  describeProblem,
  findAddOns,
  type HookChange,
  HookError,
  installHooks,
  uninstallAddOn,
  uninstallHooks,
} from '@aepkit/agents/hooks';
import { isListening } from '@aepkit/hook-client';
import { Argument, Command, Option } from '@commander-js/extra-typings';

import { addAddOn } from '../add-ons.js';
import { describeHooks, findAgents, paintedDiff, readStatuses } from '../agent-hooks.js';
import { CliError, EXIT, type FlagsOf, positive } from '../command.js';
import { HOOK_PROGRAM, hookSocket, installation, userSettings, variable } from '../installation.js';
import { print, say, sayOnce } from '../terminal.js';
import { showStatus } from './hooks-status.js';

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
    .addOption(
      new Option(
        '--add-on <name>',
        'Instead of the hooks: status-line shows limits in aepkit, mcp lets the agent search the history, and notes lets a reply wake it outside of tmux',
      )
        .choices(['status-line', 'mcp', 'notes'] as const)
        .conflicts(['project', 'all', 'hold', 'events']),
    )
    .option('--dry-run', 'Show the change without making it');

const installCommand = changeCommand('install')
  .description('Add hooks to the settings of an agent. Nothing else in the file changes.')
  .option(
    '--hold <seconds>',
    'Wait this many seconds for your answer in aepkit before the terminal asks. Only for prompts that the terminal cannot show at the same time (default: off)',
    positive,
  )
  .option('--events <name...>', 'Install only these hooks')
  .addHelpText('after', `\nExample: aep hooks install ${EXAMPLE_AGENT.name} --dry-run`);
installCommand.action((name, flags) =>
  forAgents(name, flags, flags.addOn ? installOnly(flags.addOn) : install),
);

changeCommand('uninstall')
  .description(
    'Remove the hooks of aepkit from the settings of an agent. Nothing else in the file changes.',
  )
  .addHelpText('after', `\nExample: aep hooks uninstall ${EXAMPLE_AGENT.name}`)
  .action((name, flags) =>
    forAgents(name, flags, flags.addOn ? uninstallOnly(flags.addOn) : uninstall),
  );

hooksCommand
  .command('status')
  .description(
    'Show which hooks are installed, and whether they work. If they do not, the exit code is 1.',
  )
  .addArgument(AGENT)
  .option('--json', 'Print one JSON object')
  .addHelpText('after', `\nExample: aep hooks status ${EXAMPLE_AGENT.name}`)
  .action(showStatus);

/** Flags of `aep hooks install`. Those of `uninstall` are a part of them. */
type HookFlags = FlagsOf<typeof installCommand>;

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
  const found = await findAgents();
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

/** `aep hooks install`. */
async function install(agent: string, { project, dryRun, hold, events }: HookFlags): Promise<void> {
  const change = await installHooks(agent, {
    program: HOOK_PROGRAM,
    installation,
    data: userSettings().data,
    project: project && process.cwd(),
    dryRun,
    holdS: hold,
    events,
  });
  if (dryRun === true) return showDiff(change);
  sayBackup(change);

  const statuses = await readStatuses(agent);
  const { title, hooks, problems, notes } = project === true ? statuses.project : statuses.user;
  const isChanged = change.before !== change.after;
  say(
    `${isChanged ? '' : 'nothing to do: '}${title} has ${describeHooks(hooks)} in ${change.file}`,
  );
  for (const text of [...problems.map(describeProblem), ...notes]) say(text);

  warnOfDoubleHooks(
    statuses,
    `aep hooks uninstall ${agent}${project === true ? '' : ' --project'}`,
  );
  await adviseOnUrl(title);
  if (hold === undefined) await adviseOnHold(agent, title);
  if (project !== true) await adviseOnAddOns(agent);
  if (isChanged) sayOnce('hooks report new sessions. To add past ones, run: aep import --from all');
}

function warnOfDoubleHooks(
  { user, project }: Awaited<ReturnType<typeof readStatuses>>,
  remedy: string,
): void {
  if (user.file === project.file || user.hooks.length === 0 || project.hooks.length === 0) return;
  say(
    `warning: ${user.file} and ${project.file} both have hooks, so that every call is reported twice. Remove one: ${remedy}`,
  );
}

async function adviseOnUrl(title: string): Promise<void> {
  const url = variable('AEP_URL');
  if (url !== undefined && !(await isListening(hookSocket()))) {
    say(
      `set AEP_URL=${url} also where you start ${title}: hooks get their environment from the agent`,
    );
  }
}

async function adviseOnHold(agent: string, title: string): Promise<void> {
  const { adapter } = await loadAgent(agent);
  if (adapter.questions.PermissionRequest === 'afterwards') {
    say(
      `${title} asks for permission in its terminal. To answer in aepkit first, run: aep hooks install ${agent} --hold 60. ${title} then asks in its terminal 60 seconds later`,
    );
  }
}

/** `aep hooks uninstall`. */
async function uninstall(agent: string, { project, dryRun }: HookFlags): Promise<void> {
  const change = await uninstallHooks(agent, { project: project && process.cwd(), dryRun });
  if (dryRun === true) return showDiff(change);
  sayBackup(change);
  if (change.before === change.after) say(`nothing to do: no hooks of aep in ${change.file}`);
  else if (change.after === undefined) {
    say(`removed ${change.file}, which had nothing but hooks of aep`);
  } else say(`removed the hooks of aep from ${change.file}`);
}

/** `aep hooks install --add-on`. */
function installOnly(addOn: AddOnName) {
  return async (agent: string, { dryRun }: HookFlags): Promise<void> => {
    const change = await addAddOn(agent, addOn, dryRun === true);
    if (dryRun === true) return showDiff(change);
    sayBackup(change);
    const start = change.before === change.after ? 'nothing to do: ' : '';
    say(`${start}the add-on ${addOn} is in ${change.file}`);
  };
}

/** `aep hooks uninstall --add-on`. */
function uninstallOnly(addOn: AddOnName) {
  return async (agent: string, { dryRun }: HookFlags): Promise<void> => {
    const change = await uninstallAddOn(agent, addOn, { dryRun });
    if (dryRun === true) return showDiff(change);
    sayBackup(change);
    if (change.before === change.after) say(`nothing to do: no add-on ${addOn} in ${change.file}`);
    else say(`removed the add-on ${addOn} from ${change.file}`);
  };
}

async function adviseOnAddOns(agent: string): Promise<void> {
  const addOns = await findAddOns(agent);
  if (addOns.some(({ name, installed }) => name === 'status-line' && !installed)) {
    say(`to see its usage limits too, run: aep hooks install ${agent} --add-on status-line`);
  }
}

async function showDiff(change: HookChange): Promise<void> {
  await print(paintedDiff(change));
  say('dry run: nothing was written');
}

function sayBackup({ backup }: HookChange): void {
  if (backup !== undefined) say(`copy of the file before the change: ${backup}`);
}
