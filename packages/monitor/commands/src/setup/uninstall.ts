import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';

import { AGENTS } from '@aepkit/agents';
import { hookFolder } from '@aepkit/agents/folders';
import { removeHookPrograms, uninstallAll } from '@aepkit/agents/hooks';
import { installPaths, UserData } from '@aepkit/agents/installation';
import { CliError, EXIT, type FlagsOf } from '@aepkit/commands';
import { dataFolder } from '@aepkit/config/internal/folders';
import { DATA_LAYOUT } from '@aepkit/history/storage/data-folder';
import { stopServer } from '@aepkit/history/storage/running-server';
import { listPrivateTerminals } from '@aepkit/monitor-plugins/live/launch';
import { removeTunnel } from '@aepkit/monitor-plugins/tailscale';
import { errorMessage } from '@aepkit/utils';
import { expandHome } from '@aepkit/utils/files';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { confirm } from '../prompts.js';
import { uninstallService } from '../servers/monitor-service.js';
import { describeStartedAgent, endStartedAgent } from './started-agents.js';

export function uninstallCommand(context: MonitorContext) {
  const command = new Command('uninstall')
    .description(
      'Stop aepkit, and remove its hooks, its service and this command. Asks before deleting your history.',
    )
    .option('--yes', "Don't ask. Keeps your history and settings, unless you add --delete-data")
    .option('--delete-data', 'Delete history and settings as well')
    .option(
      '--end-sessions',
      'End the agents that aepkit started. With --yes alone, they keep running',
    )
    .addHelpText('after', '\nExample: aep uninstall --yes --delete-data');
  command.action((flags) => uninstall(context, flags));
  return command;
}

type UninstallFlags = FlagsOf<typeof uninstallCommand>;

async function uninstall(context: MonitorContext, flags: UninstallFlags): Promise<void> {
  const data = resolve(context.settings().data);
  if (flags.yes !== true && !(await confirm(context, 'Disconnect all agents and stop aepkit?'))) {
    throw new CliError('nothing was changed');
  }

  // Do this first, because it needs the hooks and the monitor.
  const agents = await offerToEndAgents(context, data, flags);
  const { failures, remains } = await disconnectAgents(context, data);
  for (const folder of new Set([hookFolder(data), hookFolder()])) await removeHookPrograms(folder);
  if (await uninstallService(data)) context.say('Removed the service.');
  if (await stopServer(data)) context.say('Stopped aepkit.');
  failures.push(...(await unpairPhone(context, data)));

  const userData = new UserData(data, context.app.main, DATA_LAYOUT);
  const dataPaths = userData.listPaths();
  const isDeleting = dataPaths.length > 0 && (await shouldDeleteData(context, dataPaths, flags));
  if (isDeleting) {
    // The default data folder is deleted too, and a second server may be using it.
    await stopServer(dataFolder());
    await userData.delete();
    context.say('Deleted history and settings.');
  }

  // Do this last, because we may be running from the installed copy.
  failures.push(...(await removeInstalledCopy(context)));

  sayList(context, 'Left on this machine:', [
    ...failures,
    ...agents,
    ...remains,
    ...describeLeftovers(context, dataPaths, { isDeleting }),
  ]);
  if (failures.length > 0) context.exitCode = EXIT.failure;
}

/** Returns a line for each agent that is left running. */
async function offerToEndAgents(context: MonitorContext, data: string, flags: UninstallFlags) {
  const terminals = await listPrivateTerminals(data).catch(() => undefined);
  if (terminals === undefined) return ["any agents that aepkit started: tmux isn't responding"];
  if (terminals.length === 0) return [];
  sayList(
    context,
    'aepkit started these agents, which are still open:',
    terminals.map(describeStartedAgent),
  );
  if (flags.endSessions ?? (flags.yes !== true && (await confirm(context, 'End them?')))) {
    return (await Promise.all(terminals.map((each) => endStartedAgent(context, each)))).flat();
  }
  return terminals.map(
    (each) => `${describeStartedAgent(each)}: still open. To close it, run: kill ${each.pid}`,
  );
}

/** Returns what is left of aepkit, and how to remove it. */
function describeLeftovers(
  context: MonitorContext,
  dataPaths: readonly string[],
  { isDeleting }: { readonly isDeleting: boolean },
): string[] {
  // The `aep` command may be gone by now, so we can't suggest it for deleting these.
  const reason = isDeleting
    ? 'has files that may not belong to aepkit'
    : 'history or settings. Delete it if you no longer need it';
  const customPaths = [context.env.AEP_CONFIG, context.env.AEP_STATE, context.env.AEP_SPOOL]
    .map((path = '') => expandHome(path))
    .filter((path) => isAbsolute(path) && existsSync(path));
  return [
    ...dataPaths.filter((path) => existsSync(path)).map((path) => `${path}: ${reason}`),
    ...customPaths.map(
      (path) =>
        `${path}: set by one of your environment variables. Delete it if you no longer need it`,
    ),
    ...describeProgram(context),
    'any aepkit lines that you added to your shell profile',
  ];
}

/** Returns messages about failures, and about files that the agents leave behind. */
async function disconnectAgents(context: MonitorContext, data: string) {
  const failures: string[] = [];
  const remains = new Set<string>();
  for await (const removal of uninstallAll(data)) {
    const { agent, what } = removal;
    if ('file' in removal) {
      context.say(`Removed ${what} from ${removal.file}.`);
      const settings = (await AGENTS.get(agent)?.())?.hookSettings;
      if (settings?.remains !== undefined) {
        remains.add(`${settings.title}: ${settings.remains}, if it wrote any`);
      }
    } else {
      failures.push(
        `${what} of ${agent}: ${removal.error.message}. Fix that and run this command again`,
      );
    }
  }
  return { failures, remains };
}

/** Returns a message if it fails. */
async function unpairPhone(context: MonitorContext, data: string): Promise<readonly string[]> {
  try {
    const closedUrl = await removeTunnel(data, context.settingsFile);
    if (closedUrl !== undefined) context.say(`Tailscale no longer serves ${closedUrl}.`);
    return [];
  } catch (error) {
    return [`the address for your phone: ${errorMessage(error)}. See: tailscale serve status`];
  }
}

async function shouldDeleteData(
  context: MonitorContext,
  dataPaths: readonly string[],
  { yes, deleteData }: UninstallFlags,
): Promise<boolean> {
  if (deleteData === true) return true;
  if (yes === true) return false;
  sayList(context, 'Your history and settings are in:', dataPaths);
  return await confirm(context, 'Delete them permanently?');
}

/** Removes the installed copy and its `aep` command. Returns a message if it fails. */
async function removeInstalledCopy(context: MonitorContext): Promise<readonly string[]> {
  try {
    if (await context.installation.remove()) context.say(`Removed ${installPaths().folder}.`);
    return [];
  } catch (error) {
    return [`${errorMessage(error)}. Remove that yourself`];
  }
}

/** Explains how to remove the running program. */
function describeProgram(context: MonitorContext): readonly string[] {
  switch (context.installation.origin) {
    case 'package':
      return [
        `the aep command. To remove it, run this (without -g, if it's in a project): npm uninstall -g ${context.installation.packageName}`,
      ];
    case 'clone':
      return [
        `${resolve(context.app.main, '../../../..')}: aepkit itself. You can delete this folder. npm and pnpm keep its downloads in their caches`,
      ];
    case 'cache':
    case 'copy':
      return ['the clone or download that you first ran aepkit from, if it still exists'];
  }
}

function sayList(context: MonitorContext, heading: string, items: readonly string[]): void {
  context.say('');
  context.say(heading);
  for (const item of items) context.say(`  ${item}`);
}
