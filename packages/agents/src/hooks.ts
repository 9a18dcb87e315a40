import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

import type { InstalledHook } from '@aepkit/adapter-kit';
import { hookFolder } from '@aepkit/config/folders';

import { HookError } from './errors.js';
import {
  findPlugin,
  hookCommand,
  isOurPlugin,
  parseHookCommand,
  pluginText,
} from './hook-command.js';
import { addHooks, findHooks, removeHooks, type WantedHook } from './hook-entries.js';
import { writeHookFolder } from './hook-folder.js';
import { hookProblems } from './hook-problems.js';
import { acceptsHook, agentFolder, agentVersion, settingsFile } from './installed-agent.js';
import { type Agent, loadAgent } from './list.js';
import {
  type InstallRecord,
  makeRecordFolder,
  readRecord,
  readSettings,
  RECORD_FILE,
  recordFolder,
  removeFolders,
  replaceSettings,
  saveIn,
  type SettingsChange,
} from './settings-file.js';

export { HookError } from './errors.js';
export { countLostCalls, lostCalls, nodePath, writeHookFolder } from './hook-folder.js';
export {
  hookedProjects,
  readSettings,
  removeFolders,
  replaceSettings,
  textDiff,
} from './settings-file.js';
export type { HookErrorCode } from './errors.js';
export type { LostCalls } from './hook-folder.js';
export type { SettingsChange } from './settings-file.js';

/** Which settings of an agent to use. */
export interface HookOptions {
  /** Folder of a project. Default: the settings of the user. */
  readonly project?: string | undefined;
}

/** Options of {@link hookStatus}. */
export interface StatusOptions extends HookOptions {
  /**
   * Folder in which the agent runs. The settings of that project can turn hooks off, too. Default:
   * `project`.
   */
  readonly folder?: string | undefined;
}

/** Options of {@link uninstallHooks}. */
export interface UninstallOptions extends HookOptions {
  /** Returns the change without making it. */
  readonly dryRun?: boolean | undefined;
}

/** Options of {@link installHooks}. */
export interface InstallOptions extends UninstallOptions {
  /** File with the whole hook command. Hooks run a copy of it; see {@link writeHookFolder}. */
  readonly program: string;
  /**
   * Data folder of the collector that gets the calls. Default: that of the user. Settings of a
   * project always name the default one.
   */
  readonly data?: string | undefined;
  /**
   * How long a permission prompt waits for an answer in aepkit before the terminal shows it, in
   * seconds, at most 3600. Default: no wait. It does not apply to prompts that you can answer in
   * both places at the same time.
   */
  readonly holdS?: number | undefined;
  /** Names of the hooks to install. Default: all except the optional ones. */
  readonly events?: readonly string[] | undefined;
}

/** Change of a settings file. `after` equals `before` if there is nothing to do. */
export interface HookChange extends Omit<SettingsChange, 'mode'> {
  readonly file: string;
  /** Copy of the file from before the change. */
  readonly backup?: string | undefined;
}

/** Hooks of aepkit in one settings file. */
export interface HookStatus {
  /** Name of the agent for people. */
  readonly title: string;
  readonly file: string;
  /** Whether the folder of the agent exists. Agents create it when they run for the first time. */
  readonly found: boolean;
  /** A plugin counts as one hook with the name `plugin`. */
  readonly hooks: readonly InstalledHook[];
  /** Names of hooks that an installation would add. */
  readonly missing: readonly string[];
  /** Whether {@link installHooks} would add hooks, or replace those of an earlier version. */
  readonly outdated: boolean;
  /** The `holdS` that the hooks were installed with. Pass it to {@link installHooks} to keep it. */
  readonly holdS?: number | undefined;
  /** Reasons why hooks do not work, for people. */
  readonly problems: readonly string[];
  /** Other information for people. */
  readonly notes: readonly string[];
}

/** Time in which a hook has to end, in seconds. */
const TIMEOUT_S = 5;
/** Time that a hook has after the wait for an answer, in seconds. */
const HOLD_MARGIN_S = 10;
const MAX_HOLD_S = 3600;

/**
 * Adds the hooks of aepkit to the settings of an agent, or replaces them. Nothing else in the file
 * changes. Throws {@link HookError}.
 */
export async function installHooks(name: string, options: InstallOptions): Promise<HookChange> {
  const agent = await loadAgent(name);
  const wanted = await wantedHooks(name, agent, options);
  const { title, emptyPlugin } = agent.hookSettings;
  // Only agents that load a plugin instead of hook commands have an `emptyPlugin`.
  if (emptyPlugin !== undefined && options.events !== undefined) {
    throw new HookError('unsupported', `${title} gets one plugin, so you cannot choose its hooks`);
  }
  if (options.dryRun !== true) await writeHookFolder(folderOf(options), options.program);
  return changeSettings(agent, options, (current, original) => {
    if (emptyPlugin === undefined) {
      return isInstalled(findHooks(current ?? '', name), wanted)
        ? current
        : addHooks(original ?? '', wanted, agent.hookSettings);
    }
    if (original !== undefined) {
      throw new HookError(
        'invalid-settings',
        'was not written by aepkit. Give it another name, and try again',
      );
    }
    return pluginText(name, folderOf(options), emptyPlugin);
  });
}

/**
 * Removes the hooks of aepkit from the settings of an agent. If nothing else has changed, the file
 * is as it was, to the byte. Throws {@link HookError}.
 */
export async function uninstallHooks(
  name: string,
  options: UninstallOptions = {},
): Promise<HookChange> {
  return changeSettings(await loadAgent(name), options, (_, original) => original);
}

/**
 * Returns the new text of a settings file, from its `current` text and from `original`, the text
 * without our hooks. Undefined stands for no file.
 */
type SettingsEdit = (
  current: string | undefined,
  original: string | undefined,
) => string | undefined;

/**
 * Changes the settings file of an agent. It saves a copy first, and records how to take the change
 * back.
 */
async function changeSettings(
  agent: Agent,
  { project, dryRun }: UninstallOptions,
  edit: SettingsEdit,
): Promise<HookChange> {
  const file = settingsFile(agent.hookSettings, project);
  const saved = recordFolder(agent.adapter.agent, file);
  try {
    const before = await readSettings(file);
    const record = readRecord(saved);
    const original = withoutHooks(agent, before, record);
    const after = edit(before, original);
    if (dryRun === true || after === before) return { file, before, after };
    await makeRecordFolder(saved);
    const backup = before === undefined ? undefined : await saveIn(saved, basename(file), before);
    // The outermost folder that was created for the file, now or by an earlier installation.
    const folder =
      (await replaceSettings(file, {
        before,
        after,
        mode: project === undefined ? 0o600 : 0o644,
      })) ?? record?.folder;
    if (after === undefined && folder !== undefined) await removeFolders(file, folder);
    if (after === original) await rm(join(saved, RECORD_FILE), { force: true });
    else {
      await saveIn(
        saved,
        RECORD_FILE,
        JSON.stringify({ before: original ?? null, after, folder, project }),
      );
    }
    return { file, before, after, backup };
  } catch (error) {
    throw error instanceof HookError
      ? new HookError(error.code, `${file} ${error.message}`)
      : error;
  }
}

/**
 * Returns which hooks are installed, and whether they can work. A file that cannot be read is a
 * problem.
 */
export async function hookStatus(name: string, options: StatusOptions = {}): Promise<HookStatus> {
  const agent = await loadAgent(name);
  const { title, strictVersions } = agent.hookSettings;
  const file = settingsFile(agent.hookSettings, options.project);
  const found = existsSync(
    options.project === undefined ? agentFolder(agent.hookSettings) : dirname(file),
  );
  const isPlugin = agent.hookSettings.emptyPlugin !== undefined;
  const none = {
    title,
    file,
    found,
    hooks: [],
    missing: [],
    outdated: false,
    problems: [],
    notes: [],
  };
  try {
    const text = (await readSettings(file)) ?? '';
    const hooks = isPlugin ? findPlugin(text, name) : findHooks(text, name);
    if (hooks.length === 0) return none;
    const version = await agentVersion(agent.hookSettings);
    const missing = defaultHooks(agent, version).filter(
      (event) => !hooks.some((hook) => hook.event === event),
    );
    const place = {
      folder: agentFolder(agent.hookSettings),
      project: options.folder ?? options.project,
      platform: process.platform,
      env: process.env,
    };
    const problems = await hookProblems({
      name,
      settings: agent.hookSettings,
      file,
      text,
      hooks,
      version,
      place,
    });
    const lacksLauncher =
      !isPlugin &&
      process.platform !== 'win32' &&
      hooks.some(({ command }) => parseHookCommand(command, name)?.folder === undefined);
    const notes = lacksLauncher
      ? [`hooks of this version take less time. Run: aep hooks install ${name}`]
      : [];
    // `questions` says when the terminal shows a prompt: while the hook waits (`meanwhile`), or
    // when it has ended (`afterwards`).
    const neverWaits = hooks.some(
      ({ event, command }) =>
        agent.adapter.questions[event] === 'meanwhile' &&
        parseHookCommand(command, name)?.holdS === undefined,
    );
    if (neverWaits && !lacksLauncher) {
      notes.push(`to answer permission prompts in aepkit as well, run: aep hooks install ${name}`);
    }
    if (strictVersions !== undefined && version === undefined) {
      notes.push(
        `cannot find ${title} to check its version. Versions before ${strictVersions.before} ignore all settings because of hooks that they do not know`,
      );
    }
    const waiting = hooks.find(({ event }) => agent.adapter.questions[event] === 'afterwards');
    const writtenS = waiting && parseHookCommand(waiting.command, name)?.holdS;
    const holdS = writtenS === undefined ? undefined : Math.min(writtenS, MAX_HOLD_S);
    return {
      title,
      file,
      found,
      hooks,
      missing,
      holdS,
      outdated: lacksLauncher || neverWaits || missing.length > 0,
      problems,
      notes,
    };
  } catch (error) {
    if (error instanceof HookError) return { ...none, problems: [`the file ${error.message}`] };
    throw error;
  }
}

/**
 * Returns the folder with the programs that hooks run. A project always uses the default folder, so
 * that its settings work for everyone who shares them.
 */
function folderOf({ project, data }: InstallOptions): string {
  return hookFolder(project === undefined ? data : undefined);
}

function defaultHooks(
  { adapter, hookSettings }: Agent,
  version: string | undefined,
): readonly string[] {
  if (hookSettings.emptyPlugin !== undefined) return [];
  return adapter.hooks.filter(
    (event) =>
      hookSettings.optionalHooks?.includes(event) !== true &&
      acceptsHook(hookSettings, event, version),
  );
}

async function wantedHooks(
  name: string,
  agent: Agent,
  options: InstallOptions,
): Promise<readonly WantedHook[]> {
  const { project, holdS, events } = options;
  const { title, timeoutUnitMs = 1000, maxTimeoutsS } = agent.hookSettings;
  const { hooks, questions } = agent.adapter;
  if (holdS !== undefined && holdS > MAX_HOLD_S) {
    throw new HookError('unsupported', `the wait for an answer is at most ${MAX_HOLD_S} seconds`);
  }
  if (holdS !== undefined && Object.keys(questions).length === 0) {
    throw new HookError('unsupported', `${title} does not let hooks answer questions`);
  }
  const version = await agentVersion(agent.hookSettings);
  const available = hooks.filter((event) => acceptsHook(agent.hookSettings, event, version));
  const unknown = events?.find((event) => !available.includes(event));
  if (unknown !== undefined) {
    throw new HookError(
      'unsupported',
      `${title} has no hook ${JSON.stringify(unknown)}. It has ${available.join(', ')}`,
    );
  }
  // If the terminal asks at the same time, a long wait does not delay the agent.
  const waits: Record<string, number | undefined> = { meanwhile: MAX_HOLD_S, afterwards: holdS };
  return (events ?? defaultHooks(agent, version)).map((event) => {
    const waitS = waits[questions[event] ?? ''];
    const timeoutS =
      waitS === undefined
        ? Math.min(TIMEOUT_S, maxTimeoutsS?.[event] ?? TIMEOUT_S)
        : waitS + HOLD_MARGIN_S;
    // For a subagent, the terminal may show the prompt only after the wait. So subagents wait only
    // as long as the user chose.
    const subagentHoldS = questions[event] === 'meanwhile' ? holdS : undefined;
    const command = hookCommand({
      agent: name,
      folder: folderOf(options),
      shared: project !== undefined,
      holdS: waitS,
      subagentHoldS,
    });
    return { event, command, timeout: (timeoutS * 1000) / timeoutUnitMs };
  });
}

function isInstalled(found: readonly InstalledHook[], wanted: readonly WantedHook[]): boolean {
  const isThere = ({ event, command, timeout }: WantedHook): boolean =>
    found.some(
      (hook) =>
        hook.event === event &&
        hook.command === command &&
        hook.timeout === timeout &&
        hook.matcher === undefined,
    );
  return found.length === wanted.length && wanted.every(isThere);
}

/**
 * Returns the text of a settings file without our hooks. Undefined if the file was created for
 * them.
 */
function withoutHooks(
  { adapter: { agent: name }, hookSettings }: Agent,
  text: string | undefined,
  record: InstallRecord | undefined,
): string | undefined {
  if (hookSettings.emptyPlugin !== undefined) return isOurPlugin(text) ? undefined : text;
  if (text === undefined || findHooks(text, name).length === 0) return text;
  if (record?.after === text) return record.before ?? undefined;
  const rest = removeHooks(text, name, record?.before ?? '');
  return record?.before === null && /^\s*\{\s*\}\s*$/.test(rest) ? undefined : rest;
}
