import { existsSync } from 'node:fs';
import { dirname } from 'node:path';

import { hookFolder } from '@aepkit/config/folders';

import { agentFolder, settingsFile } from './agent-folder.js';
import { acceptsHook, agentVersion } from './agent-version.js';
import { HookError } from './errors.js';
import { hookCommand, parseHookCommand } from './hook-command.js';
import { addHooks, findHooks, removeHooks, type WantedHook } from './hook-entries.js';
import { writeHookFolder } from './hook-folder.js';
import { hookProblems } from './hook-problems.js';
import type { InstalledHook } from './hook-settings.js';
import { type InstallRecord, readRecord, saveBackup, writeRecord } from './install-record.js';
import { type Agent, AGENTS } from './list.js';
import { findPlugin, isOurPlugin, pluginText } from './plugin-file.js';
import { readSettings, removeFolders, replaceSettings } from './settings-file.js';

export { HookError } from './errors.js';
export { writeHookFolder } from './hook-folder.js';
export { hookedProjects } from './install-record.js';
export { countLostCalls, lostCalls } from './lost-calls.js';
export { nodePath } from './node-path.js';
export { readSettings, removeFolders, replaceSettings } from './settings-file.js';
export { textDiff } from './text-diff.js';
export type { HookErrorCode } from './errors.js';
export type { LostCalls } from './lost-calls.js';
export type { SettingsChange } from './settings-file.js';

/** Which settings of an agent to use. */
export interface HookOptions {
  /** Folder of a project. Default: the settings of the user. */
  readonly project?: string | undefined;
}

/** Options of {@link hookStatus}. */
export interface StatusOptions extends HookOptions {
  /** Folder in which the agent runs. The settings of that project can turn hooks off, too. Default: `project`. */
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
  /** Data folder of the collector that gets the calls. Default: that of the user. Settings of a project always name the default one. */
  readonly data?: string | undefined;
  /**
   * How long questions wait for an answer from elsewhere that the agent's terminal shows only afterwards, in seconds, at most 3600. Default: no wait.
   * Questions that the terminal shows at the same time always wait.
   */
  readonly holdS?: number | undefined;
  /** Names of the hooks to install. Default: all that tell something. */
  readonly events?: readonly string[] | undefined;
}

/** Change of a settings file. */
export interface HookChange {
  readonly file: string;
  /** Text of the file before. Undefined if there was no file. */
  readonly before: string | undefined;
  /** New text. Undefined if the file is removed. The same as `before` if there is nothing to do. */
  readonly after: string | undefined;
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

/** Adds the hooks of aepkit to the settings of an agent, or replaces them. Nothing else in the file changes. Throws {@link HookError}. */
export async function installHooks(name: string, options: InstallOptions): Promise<HookChange> {
  const agent = await loadAgent(name);
  const wanted = await wantedHooks(name, agent, options);
  const plugin = wantedPlugin(name, agent, options);
  const file = settingsFile(agent.hookSettings, options.project);
  if (options.dryRun !== true) await writeHookFolder(folderOf(options), options.program);
  return inFile(file, async () => {
    const before = await readSettings(file);
    if (plugin === undefined ? isInstalled(findHooks(before ?? '', name), wanted) : before === plugin) return { file, before, after: before };
    const record = await readRecord(name, file);
    const original = withoutHooks(agent, before, record);
    if (plugin !== undefined && original !== undefined) throw new HookError('invalid-settings', 'was not written by aepkit. Give it another name, and try again');
    const after = plugin ?? addHooks(original ?? '', wanted, agent.hookSettings);
    if (options.dryRun === true) return { file, before, after };
    const backup = before === undefined ? undefined : await saveBackup(name, file, before);
    const folder = await replaceSettings(file, { before, after, mode: options.project === undefined ? 0o600 : 0o644 });
    await writeRecord(name, file, { before: original ?? null, after, folder: folder ?? record?.folder, project: options.project });
    return { file, before, after, backup };
  });
}

/** Removes the hooks of aepkit from the settings of an agent. If nothing else has changed, the file is as it was, to the byte. Throws {@link HookError}. */
export async function uninstallHooks(name: string, options: UninstallOptions = {}): Promise<HookChange> {
  const agent = await loadAgent(name);
  const file = settingsFile(agent.hookSettings, options.project);
  return inFile(file, async () => {
    const before = await readSettings(file);
    const record = await readRecord(name, file);
    const after = withoutHooks(agent, before, record);
    if (options.dryRun === true || after === before) return { file, before, after };
    const backup = await saveBackup(name, file, before ?? '');
    await replaceSettings(file, { before, after });
    if (after === undefined && record?.folder !== undefined) await removeFolders(file, record.folder);
    await writeRecord(name, file, undefined);
    return { file, before, after, backup };
  });
}

/** Returns which hooks are installed, and whether they can work. A file that cannot be read is a problem. */
export async function hookStatus(name: string, options: StatusOptions = {}): Promise<HookStatus> {
  const agent = await loadAgent(name);
  const { title, strictVersions } = agent.hookSettings;
  const file = settingsFile(agent.hookSettings, options.project);
  const found = existsSync(options.project === undefined ? agentFolder(agent.hookSettings) : dirname(file));
  const isPlugin = agent.hookSettings.emptyPlugin !== undefined;
  const none = { title, file, found, hooks: [], missing: [], outdated: false, problems: [], notes: [] };
  try {
    const text = (await readSettings(file)) ?? '';
    const hooks = isPlugin ? findPlugin(text, name) : findHooks(text, name);
    if (hooks.length === 0) return none;
    const version = await agentVersion(agent.hookSettings);
    const missing = defaultHooks(agent, version).filter((event) => !hooks.some((hook) => hook.event === event));
    const place = { folder: agentFolder(agent.hookSettings), project: options.folder ?? options.project, platform: process.platform, env: process.env };
    const problems = await hookProblems({ name, settings: agent.hookSettings, file, text, hooks, version, place });
    const isOld = !isPlugin && process.platform !== 'win32' && hooks.some(({ command }) => parseHookCommand(command, name)?.folder === undefined);
    const notes = isOld ? [`hooks of this version take less time. Run: aep hooks install ${name}`] : [];
    const neverWaits = hooks.some(({ event, command }) => agent.adapter.questions[event] === 'meanwhile' && parseHookCommand(command, name)?.holdS === undefined);
    if (neverWaits && !isOld) notes.push(`to answer permission prompts in aepkit as well, run: aep hooks install ${name}`);
    if (strictVersions !== undefined && version === undefined) notes.push(`cannot find ${title} to check its version. Versions before ${strictVersions.before} ignore all settings because of hooks that they do not know`);
    return { title, file, found, hooks, missing, outdated: isOld || neverWaits || missing.length > 0, problems, notes };
  } catch (error) {
    if (error instanceof HookError) return { ...none, problems: [`the file ${error.message}`] };
    throw error;
  }
}

async function loadAgent(name: string): Promise<Agent> {
  const agent = await AGENTS.get(name)?.();
  if (agent === undefined) throw new HookError('unsupported', `unknown agent ${JSON.stringify(name)}. Known are ${[...AGENTS.keys()].join(', ')}`);
  return agent;
}

/** Returns the text of the plugin file. Undefined for an agent with hook commands. */
function wantedPlugin(agent: string, { hookSettings: { title, emptyPlugin } }: Agent, options: InstallOptions): string | undefined {
  if (emptyPlugin === undefined) return undefined;
  if (options.events !== undefined) throw new HookError('unsupported', `${title} gets one plugin, so you cannot choose its hooks`);
  return pluginText({ agent, folder: folderOf(options), emptyPlugin });
}

/** Returns the folder that hooks run. People who share a project have it at the same place. */
function folderOf({ project, data }: InstallOptions): string {
  return hookFolder(project === undefined ? data : undefined);
}

/** Names the settings file in errors. */
async function inFile<T>(file: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof HookError ? new HookError(error.code, `${file} ${error.message}`) : error;
  }
}

function defaultHooks({ adapter, hookSettings }: Agent, version: string | undefined): readonly string[] {
  if (hookSettings.emptyPlugin !== undefined) return [];
  return adapter.hooks.filter((event) => hookSettings.optionalHooks?.includes(event) !== true && acceptsHook(hookSettings, event, version));
}

async function wantedHooks(name: string, agent: Agent, options: InstallOptions): Promise<readonly WantedHook[]> {
  const { project, holdS, events } = options;
  const { title, timeoutUnitMs = 1000, maxTimeoutsS } = agent.hookSettings;
  const { hooks, questions } = agent.adapter;
  if (holdS !== undefined && holdS > MAX_HOLD_S) throw new HookError('unsupported', `the wait for an answer is at most ${MAX_HOLD_S} seconds`);
  if (holdS !== undefined && Object.keys(questions).length === 0) throw new HookError('unsupported', `${title} does not let hooks answer questions`);
  const version = await agentVersion(agent.hookSettings);
  const available = hooks.filter((event) => acceptsHook(agent.hookSettings, event, version));
  const unknown = events?.find((event) => !available.includes(event));
  if (unknown !== undefined) throw new HookError('unsupported', `${title} has no hook ${JSON.stringify(unknown)}. It has ${available.join(', ')}`);
  return (events ?? defaultHooks(agent, version)).map((event) => {
    const hold = questions[event] === 'meanwhile' ? MAX_HOLD_S : questions[event] === 'afterwards' ? holdS : undefined;
    const timeoutS = hold === undefined ? Math.min(TIMEOUT_S, maxTimeoutsS?.[event] ?? TIMEOUT_S) : hold + HOLD_MARGIN_S;
    const helperHoldS = questions[event] === 'meanwhile' ? holdS : undefined;
    const command = hookCommand({ agent: name, folder: folderOf(options), shared: project !== undefined, holdS: hold, helperHoldS });
    return { event, command, timeout: (timeoutS * 1000) / timeoutUnitMs };
  });
}

function isInstalled(found: readonly InstalledHook[], wanted: readonly WantedHook[]): boolean {
  const isThere = ({ event, command, timeout }: WantedHook): boolean => found.some((hook) => hook.event === event && hook.command === command && hook.timeout === timeout && hook.matcher === undefined);
  return found.length === wanted.length && wanted.every(isThere);
}

/** Returns the text of a settings file without our hooks. Undefined if the file was created for them. */
function withoutHooks({ adapter: { agent: name }, hookSettings }: Agent, text: string | undefined, record: InstallRecord | undefined): string | undefined {
  if (hookSettings.emptyPlugin !== undefined) return isOurPlugin(text) ? undefined : text;
  if (text === undefined || findHooks(text, name).length === 0) return text;
  if (record?.after === text) return record.before ?? undefined;
  const rest = removeHooks(text, name, record?.before ?? '');
  return record?.before === null && /^\s*\{\s*\}\s*$/.test(rest) ? undefined : rest;
}
