import { existsSync } from 'node:fs';
import { lstat, readdir, rm, rmdir, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

import { AGENTS } from '@aepkit/agents';
import {
  findAddOns,
  hookedProjects,
  removeFolders,
  uninstallAddOn,
  uninstallHooks,
} from '@aepkit/agents/hooks';
import { CliError, EXIT, type FlagsOf } from '@aepkit/commands';
import { configPath, endpointSettings, loadSomeSettings, saveSettings } from '@aepkit/config';
import {
  dataFolder,
  hookFolder,
  isInFolder,
  settingsFile,
  stateFolder,
} from '@aepkit/config/folders';
import { installPaths } from '@aepkit/installation';
import { closeTunnel } from '@aepkit/plugin-tailscale';
import { isDataFile } from '@aepkit/storage/data-folder';
import { stopCollector } from '@aepkit/storage/running-collector';
import { Command } from '@commander-js/extra-typings';

import { serviceStatus, uninstallService } from '../collector/collector-service.js';
import type { MonitorContext } from '../context.js';
import { confirm } from '../prompts.js';

/**
 * Names that aepkit uses in a hook folder. Only these are deleted, because `hook` in a data folder
 * that a person has chosen can have other files, too.
 */
const HOOK_PROGRAMS = [
  'launch',
  'status-line',
  'node',
  ...['aep', ...AGENTS.keys()].map((name) => `${name}.mjs`),
];
/** Names that aepkit uses in the folders of a data folder that a person may have, too. */
const SUBFOLDERS = new Map([
  ['hook', /^(?:agent-key|closed-gates|key|socket|spool|started|(?:settings|lost)\.json)$/],
  ['follow', /^[\da-f]{16}\.json$/],
]);

/** `aep uninstall`. */
export function uninstallCommand(context: MonitorContext) {
  const command = new Command('uninstall')
    .description(
      'Remove the hooks of all agents, the service and this command, and stop aepkit. It asks before it deletes your history.',
    )
    .option('--yes', 'Do not ask. History and settings stay, unless you add --delete-data')
    .option('--delete-data', 'Delete history and settings as well')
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

  const failures = [...(await removeHooks(context)), ...(await removeAddOns(context))];
  await removeHookPrograms(data);
  if (await uninstallService(data)) context.say('Removed the service.');
  if (await stopCollector(data)) context.say('Stopped the collector.');
  failures.push(...(await removeTunnel(context, data)));

  const places = await dataPlaces(context, data);
  const isDeleting = places.length > 0 && (await wantsDeletion(context, places, flags));
  if (isDeleting) {
    // The default data folder is deleted too. If `data` is another folder, a second collector may
    // run on the default one.
    await stopCollector(dataFolder());
    for (const place of places) if (existsSync(place)) await deletePlace(context, place, data);
    context.say('Deleted history and settings.');
  }

  // Last, because this program may run from the installed copy.
  failures.push(...(await removeInstalledCopy(context)));

  sayList(context, 'Left on this machine:', [
    ...failures,
    ...describeRemains(context, places, isDeleting),
  ]);
  if (failures.length > 0) context.exitCode = EXIT.failure;
}

/** Returns what is left of aepkit, and how to remove it. */
function describeRemains(
  context: MonitorContext,
  places: readonly string[],
  isDataDeleted: boolean,
): string[] {
  const reason = isDataDeleted
    ? 'has files that may not belong to aepkit'
    : 'history or settings. To delete them, run: aep uninstall --delete-data';
  const chosen = [context.env.AEP_CONFIG, context.env.AEP_STATE, context.env.AEP_SPOOL]
    .filter((path) => path !== undefined)
    .filter((path) => isAbsolute(path) && existsSync(path));
  return [
    ...places.filter((place) => existsSync(place)).map((place) => `${place}: ${reason}`),
    ...chosen.map(
      (path) => `${path}: named by a variable of your shell. Delete it if you no longer need it`,
    ),
    ...describeProgram(context),
    'lines about aep in the profile of your shell, if you have added any',
  ];
}

/**
 * A running agent still calls the removed hooks. Without their programs, the hooks do nothing and
 * cannot start the collector again.
 */
async function removeHookPrograms(data: string): Promise<void> {
  for (const folder of new Set([hookFolder(data), hookFolder()])) {
    for (const name of await readdir(folder).catch(() => [])) {
      if (HOOK_PROGRAMS.includes(name)) await rm(join(folder, name), { force: true });
    }
  }
}

/**
 * Removes the hooks of the user, and those that were installed in projects on this machine. Returns
 * what went wrong, for people.
 */
async function removeHooks(context: MonitorContext): Promise<string[]> {
  const failures: string[] = [];
  for (const agent of AGENTS.keys()) {
    for (const project of [undefined, ...(await hookedProjects(agent))]) {
      try {
        const { file, before, after } = await uninstallHooks(agent, { project });
        if (before !== after) context.say(`Removed the hooks from ${file}.`);
      } catch (error) {
        failures.push(
          `any hooks of ${agent}: ${(error as Error).message}. Correct that, and run this command again`,
        );
      }
    }
  }
  return failures;
}

/**
 * Removes the add-ons that are not in the file of the hooks. Returns what went wrong, for people.
 */
async function removeAddOns(context: MonitorContext): Promise<readonly string[]> {
  const failures: string[] = [];
  for (const agent of AGENTS.keys()) {
    for (const { name, title, file, installed } of await findAddOns(agent)) {
      if (!installed) continue;
      try {
        await uninstallAddOn(agent, name);
        context.say(`Removed the ${title} from ${file}.`);
      } catch (error) {
        failures.push(`the ${title} of ${agent}: ${(error as Error).message}`);
      }
    }
  }
  return failures;
}

/**
 * Otherwise Tailscale would serve the next program on the port of the collector. Returns what went
 * wrong, for people.
 */
async function removeTunnel(context: MonitorContext, data: string): Promise<readonly string[]> {
  try {
    const closed = await closeTunnel(data);
    const file = configPath(context.sources);
    if (closed === undefined || file === undefined) return [];
    context.say(`Tailscale no longer serves ${closed}.`);
    const { values } = loadSomeSettings(endpointSettings, { userConfig: file });
    const urls = values['public-url'].filter((url) => url !== closed);
    await saveSettings(endpointSettings, file, { 'public-url': urls.length === 0 ? null : urls });
    return [];
  } catch (error) {
    return [`the address for your phone: ${(error as Error).message}. See: tailscale serve status`];
  }
}

/** Returns the folders and files in which aepkit keeps something. */
async function dataPlaces(context: MonitorContext, data: string): Promise<readonly string[]> {
  const { log } = await serviceStatus();
  return [...new Set([data, ...defaultFolders(context), log])].filter(
    (path) => isAbsolute(path) && existsSync(path),
  );
}

/**
 * Returns the folders that only aepkit uses. AEP_STATE is ignored, because it can name a folder
 * with other files.
 */
function defaultFolders(context: MonitorContext): readonly string[] {
  return [
    dataFolder(),
    dirname(hookFolder()),
    dirname(settingsFile()),
    stateFolder({ home: homedir(), env: { ...context.env, AEP_STATE: '' } }),
  ];
}

async function wantsDeletion(
  context: MonitorContext,
  places: readonly string[],
  { yes, deleteData }: UninstallFlags,
): Promise<boolean> {
  if (deleteData === true) return true;
  if (yes === true) return false;
  sayList(context, 'Your history and settings are in:', places);
  return await confirm(context, 'Delete them for good?');
}

/**
 * Deletes a folder or file of aepkit. If a folder can have other files too, only those of aepkit
 * are deleted.
 */
async function deletePlace(context: MonitorContext, place: string, data: string): Promise<void> {
  // A person can choose any folder, even the home folder, by a setting or by a link. Removing only
  // the link would leave the history.
  const isLinked = (await lstat(place)).isSymbolicLink() && (await stat(place)).isDirectory();
  const isShared =
    isLinked ||
    (place === data && !defaultFolders(context).includes(place)) ||
    isInFolder(context.app.main, place);
  if (isShared) {
    for (const path of await ownFiles(place)) await rm(path, { recursive: true, force: true });
    // `rmdir` removes only empty folders.
    for (const name of [...SUBFOLDERS.keys(), '']) {
      await rmdir(join(place, name)).catch(() => undefined);
    }
    return;
  }
  await rm(place, { recursive: true, force: true });
  // aepkit may have created the parents too, such as ~/.local/state. Remove those that are empty
  // now.
  const [top = ''] = relative(homedir(), place).split(sep);
  if (isInFolder(place, homedir()) && top.startsWith('.')) {
    await removeFolders(place, join(homedir(), top));
  }
}

/**
 * Returns what aepkit has written into a folder. aepkit writes `tokens` as a file, so a folder of
 * that name is left out.
 */
async function ownFiles(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { withFileTypes: true });
  const names = entries
    .filter((entry) => isDataFile(entry.name) && (entry.name !== 'tokens' || !entry.isDirectory()))
    .map(({ name }) => name);
  const paths = await Promise.all(names.map((name) => ownPaths(folder, name)));
  return paths.flat();
}

async function ownPaths(folder: string, name: string): Promise<readonly string[]> {
  const path = join(folder, name);
  const pattern = SUBFOLDERS.get(name);
  if (pattern === undefined) return [path];
  const inside = await readdir(path).catch(() => []);
  return inside.filter((file) => pattern.test(file)).map((file) => join(path, file));
}

/** Removes the installed copy and its command. Returns what went wrong, for people. */
async function removeInstalledCopy(context: MonitorContext): Promise<readonly string[]> {
  try {
    if (await context.installation.remove()) context.say(`Removed ${installPaths().folder}.`);
    return [];
  } catch (error) {
    return [`${(error as Error).message}. Remove that yourself`];
  }
}

/** Returns how to remove the program that runs. */
function describeProgram(context: MonitorContext): readonly string[] {
  switch (context.installation.origin) {
    case 'package':
      return ['the aep command. To remove it, run: npm uninstall -g @aepkit/cli'];
    case 'clone':
      return [
        `${resolve(context.app.main, '../../../..')}: aepkit itself. You can delete this folder. npm and pnpm keep its downloads in their caches`,
      ];
    case 'cache':
    case 'copy':
      return ['the clone or the download from which you first started aepkit, if it still exists'];
  }
}

function sayList(context: MonitorContext, heading: string, items: readonly string[]): void {
  context.say('');
  context.say(heading);
  for (const item of items) context.say(`  ${item}`);
}
