import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';

import type { InstalledHook, TerminalPrompt } from '@aepkit/adapter-kit';
import { hookFolder } from '@aepkit/config/folders';
import type { Installation } from '@aepkit/installation';

import { HookError } from './errors.js';
import { hookCommand, type HookCommandOptions } from './hook-command.js';
import { addHooks, findHooks, removeHooks, type WantedHook } from './hook-entries.js';
import { writeHookFolder } from './hook-folder.js';
import {
  type InstallRecord,
  makeRecordFolder,
  readRecord,
  RECORD_FILE,
  recordFolder,
  saveIn,
} from './install-record.js';
import { acceptsHook, agentVersion, loadsPlugin, settingsFile } from './installed-agent.js';
import { type Agent, loadAgent } from './list.js';
import { isOurPlugin, pluginText } from './plugin-file.js';
import {
  readSettings,
  removeFolders,
  replaceSettings,
  type SettingsChange,
} from './settings-file.js';

/** Which settings of an agent to use. */
export interface HookOptions {
  /** Folder of a project. Default: the settings of the user. */
  readonly project?: string | undefined;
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
  /** The aepkit that runs. With it, hooks get a Node that lasts. Default: they use this one. */
  readonly installation?: Pick<Installation, 'keepForHooks'> | undefined;
  /**
   * Data folder of the collector that gets the calls. Default: that of the user. Settings of a
   * project always name the default one.
   */
  readonly data?: string | undefined;
  /**
   * How long a permission prompt waits for an answer in aepkit before the terminal shows it, in
   * seconds, at most 3600. Default: no wait. It does not apply to prompts that you can answer in
   * both places at the same time. It becomes the flag `--hold`.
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

/** Time in which a hook has to end, in seconds. */
const TIMEOUT_S = 5;
/** Time that a hook has after the wait for a decision, in seconds. */
const APPROVAL_MARGIN_S = 10;
/** Longest wait for a decision, in seconds. */
export const MAX_APPROVAL_WAIT_S = 3600;

/**
 * Adds the hooks of aepkit to the settings of an agent, or replaces them. Nothing else in the file
 * changes. Throws {@link HookError} and InstallationError.
 */
export async function installHooks(name: string, options: InstallOptions): Promise<HookChange> {
  const agent = await loadAgent(name);
  const events = await wantedEvents(agent, options);
  const { title, emptyPlugin } = agent.hookSettings;
  // Only agents that load a plugin instead of hook commands have an `emptyPlugin`.
  if (emptyPlugin !== undefined && options.events !== undefined) {
    throw new HookError('unsupported', `${title} gets one plugin, so you cannot choose its hooks`);
  }
  if (options.dryRun !== true) {
    await options.installation?.keepForHooks();
    await writeHookFolder(chooseHookFolder(options), options.program);
  }
  // Only now, because on Windows a command names the lasting Node.
  const wanted = events.map((event) => createHook(agent, event, options));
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
    return pluginText(name, chooseHookFolder(options), emptyPlugin);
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
    const mode = project === undefined ? 0o600 : 0o644;
    const created = await replaceSettings(file, { before, after, mode });
    // The outermost folder that was created for the file, now or by an earlier installation.
    const folder = created ?? record?.folder;
    if (after === undefined && folder !== undefined) await removeFolders(file, folder);

    if (after === original) {
      await rm(join(saved, RECORD_FILE), { force: true });
    } else {
      const newRecord = { before: original ?? null, after, folder, project };
      await saveIn(saved, RECORD_FILE, JSON.stringify(newRecord));
    }
    return { file, before, after, backup };
  } catch (error) {
    throw error instanceof HookError
      ? new HookError(error.code, `${file} ${error.message}`, { cause: error })
      : error;
  }
}

/**
 * Returns the folder with the programs that hooks run. A project always uses the default folder, so
 * that its settings work for everyone who shares them.
 */
function chooseHookFolder({ project, data }: InstallOptions): string {
  return hookFolder(project === undefined ? data : undefined);
}

/** Returns the names of the hooks that an installation adds by default. */
export function defaultHooks(
  { adapter, hookSettings }: Agent,
  version: string | undefined,
): readonly string[] {
  if (loadsPlugin(hookSettings)) return [];
  return adapter.hooks.filter(
    (event) =>
      hookSettings.optionalHooks?.includes(event) !== true &&
      acceptsHook(hookSettings, event, version),
  );
}

async function wantedEvents(agent: Agent, options: InstallOptions): Promise<readonly string[]> {
  const { holdS, events } = options;
  const { title } = agent.hookSettings;
  const { hooks, questions } = agent.adapter;
  if (holdS !== undefined && holdS > MAX_APPROVAL_WAIT_S) {
    throw new HookError(
      'unsupported',
      `the wait for an answer is at most ${MAX_APPROVAL_WAIT_S} seconds`,
    );
  }
  if (holdS !== undefined && Object.keys(questions).length === 0) {
    throw new HookError('unsupported', `${title} does not let hooks answer questions`);
  }

  // Some agents take seconds to print their version, so ask only if the hooks depend on it.
  const isStrict = agent.hookSettings.strictVersions !== undefined;
  const version = isStrict ? await agentVersion(agent.hookSettings) : undefined;
  const available = hooks.filter((event) => acceptsHook(agent.hookSettings, event, version));
  const unknown = events?.find((event) => !available.includes(event));
  if (unknown !== undefined) {
    throw new HookError(
      'unsupported',
      `${title} has no hook ${JSON.stringify(unknown)}. It has ${available.join(', ')}`,
    );
  }
  return events ?? defaultHooks(agent, version);
}

function createHook(
  { adapter, hookSettings }: Agent,
  event: string,
  options: InstallOptions,
): WantedHook {
  const { timeoutUnitMs = 1000, maxTimeoutsS } = hookSettings;
  const waits = chooseWaits(adapter.questions[event], options.holdS);
  const command = hookCommand({
    agent: adapter.agent,
    folder: chooseHookFolder(options),
    shared: options.project !== undefined,
    ...waits,
  });
  const timeoutS =
    waits.approvalWaitS === undefined
      ? Math.min(TIMEOUT_S, maxTimeoutsS?.[event] ?? TIMEOUT_S)
      : waits.approvalWaitS + APPROVAL_MARGIN_S;
  return { event, command, timeout: (timeoutS * 1000) / timeoutUnitMs };
}

/** Returns how long a hook waits for a decision. `chosenS` is the wait that the user chose. */
function chooseWaits(
  terminal: TerminalPrompt | undefined,
  chosenS: number | undefined,
): Pick<HookCommandOptions, 'approvalWaitS' | 'subagentApprovalWaitS'> {
  if (terminal === 'afterwards') return { approvalWaitS: chosenS };
  if (terminal !== 'meanwhile') return {};
  // If the terminal asks at the same time, a long wait does not delay the agent. But for a
  // subagent, the terminal may show the prompt only after the wait.
  return { approvalWaitS: MAX_APPROVAL_WAIT_S, subagentApprovalWaitS: chosenS };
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
  if (loadsPlugin(hookSettings)) return isOurPlugin(text) ? undefined : text;
  if (text === undefined || findHooks(text, name).length === 0) return text;
  if (record?.after === text) return record.before ?? undefined;
  const rest = removeHooks(text, name, record?.before ?? '');
  return record?.before === null && /^\s*\{\s*\}\s*$/.test(rest) ? undefined : rest;
}
