import { MAX_PAUSE_S, type TerminalPrompt } from '@aepkit/adapter-kit';
import { hookFolder } from '@aepkit/config/folders';
import type { Installation } from '@aepkit/installation';

import { rememberAccount } from './accounts.js';
import { changeSettings, type HookChange, type SettingsTarget } from './change-settings.js';
import { HookError } from './errors.js';
import { hookCommand, type HookCommandOptions, windowsMembers } from './hook-command.js';
import type { WantedHook } from './hook-entries.js';
import { writeHookFolder } from './hook-folder.js';
import { findHookFormat, hasTomlHooks } from './hook-format.js';
import { acceptsHook, agentVersion, loadsPlugin, settingsFile } from './installed-agent.js';
import { type Agent, loadAgent } from './list.js';
import { addNoteHook, hasNoteHook, removeNoteHook } from './note-entries.js';
import { isOurPlugin, pluginText } from './plugin-file.js';
import { addStatusLine, hasStatusLine, removeStatusLine } from './status-line-entry.js';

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
  readonly installation?: Pick<Installation, 'installForHooks'> | undefined;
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
  const target = hooksTarget(agent, options.project);
  const events = await wantedEvents(agent, options);
  const { title, emptyPlugin } = agent.hookSettings;
  // Only agents that load a plugin instead of hook commands have an `emptyPlugin`.
  if (emptyPlugin !== undefined && options.events !== undefined) {
    throw new HookError('unsupported', `${title} gets one plugin, so you cannot choose its hooks`);
  }
  if (options.dryRun !== true) {
    await options.installation?.installForHooks();
    await writeHookFolder(chooseHookFolder(options), options.program);
    await rememberAccount(name);
  }
  // Only now, because on Windows a command names the installed Node.
  const wanted = events.map((event) => createHook(agent, event, options));
  return changeSettings(target, options, (current, original) => {
    if (emptyPlugin === undefined) {
      if (isInstalled(current ?? '', agent, wanted)) return current;
      const text = findHookFormat(agent.hookSettings).add(
        original ?? '',
        wanted,
        agent.hookSettings,
      );
      if (hasTomlHooks(agent.hookSettings)) return text;
      return keepAddOns(agent, text, { current, folder: chooseHookFolder(options) });
    }
    if (original !== undefined) {
      throw new HookError('invalid-settings', 'was not written by aepkit. Rename it and try again');
    }
    return pluginText(name, chooseHookFolder(options), emptyPlugin);
  });
}

/** Adds the add-ons that are in the `current` settings to new ones. */
function keepAddOns(
  { adapter: { agent }, replies }: Agent,
  text: string,
  { current = '', folder }: { readonly current: string | undefined; readonly folder: string },
): string {
  const note = hasNoteHook(current) ? replies?.note : undefined;
  const withNotes = note === undefined ? text : addNoteHook(text, agent, folder, note);
  return hasStatusLine(current) ? addStatusLine(withNotes, agent, folder) : withNotes;
}

/**
 * Removes the hooks and the status line of aepkit from the settings of an agent. If nothing else
 * has changed, the file is as it was, to the byte. Throws {@link HookError}.
 */
export async function uninstallHooks(
  name: string,
  options: UninstallOptions = {},
): Promise<HookChange> {
  return changeSettings(
    hooksTarget(await loadAgent(name), options.project),
    options,
    (_, original) => original,
  );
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
  const { hooks, requestHooks } = agent.adapter;
  if (holdS !== undefined && holdS > MAX_APPROVAL_WAIT_S) {
    throw new HookError(
      'unsupported',
      `a hook can wait for an answer for at most ${MAX_APPROVAL_WAIT_S} seconds`,
    );
  }
  if (holdS !== undefined && Object.keys(requestHooks).length === 0) {
    throw new HookError('unsupported', `${title} doesn't let hooks answer requests`);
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
  { adapter, hookSettings, steering }: Agent,
  event: string,
  options: InstallOptions,
): WantedHook {
  const { timeoutUnitMs = 1000, maxTimeoutsS } = hookSettings;
  const waits = chooseWaits(adapter.requestHooks[event], options.holdS);
  const commandOptions = {
    agent: adapter.agent,
    folder: chooseHookFolder(options),
    shared: options.project !== undefined,
    onWindows: hookSettings.onWindows,
    getsHereDocument: hookSettings.getsHereDocument,
    ...waits,
  };
  // A usual call at a pause point is as quick as any other: the launcher has its own limit.
  const waitS = steering?.pausePoints?.[event]?.pauses === true ? MAX_PAUSE_S : waits.approvalWaitS;
  const timeoutS =
    waitS === undefined
      ? Math.min(TIMEOUT_S, maxTimeoutsS?.[event] ?? TIMEOUT_S)
      : waitS + APPROVAL_MARGIN_S;
  return {
    event,
    command: hookCommand(commandOptions),
    members: windowsMembers(commandOptions),
    timeout: (timeoutS * 1000) / timeoutUnitMs,
  };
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

function isInstalled(text: string, agent: Agent, wanted: readonly WantedHook[]): boolean {
  const found = findHookFormat(agent.hookSettings).find(text, agent.adapter.agent);
  const isThere = ({ event, command, timeout, members = {} }: WantedHook): boolean =>
    Object.values(members).every((value) => text.includes(JSON.stringify(value))) &&
    found.some(
      (hook) =>
        hook.event === event &&
        hook.command === command &&
        hook.timeout === timeout &&
        hook.matcher === undefined,
    );
  return found.length === wanted.length && wanted.every(isThere);
}

/** Returns the file with our hooks. Our part of the status line is in the same file. */
export function hooksTarget({ adapter, hookSettings }: Agent, project?: string): SettingsTarget {
  const { agent } = adapter;
  if (project !== undefined && hookSettings.isUserOnly === true) {
    throw new HookError(
      'unsupported',
      `${hookSettings.title} only runs user-level hooks. Leave out --project`,
    );
  }
  const place = { agent, file: settingsFile(hookSettings, project), project };
  if (loadsPlugin(hookSettings)) {
    return { ...place, hasOurs: isOurPlugin, removeOurs: () => undefined };
  }
  const format = findHookFormat(hookSettings);
  const hasHooks = (text: string): boolean => format.find(text, agent).length > 0;
  const removeHooks = (text: string, earlier: string): string =>
    format.remove(text, agent, earlier);
  // Add-ons are only in JSON.
  if (hasTomlHooks(hookSettings)) return { ...place, hasOurs: hasHooks, removeOurs: removeHooks };
  return {
    ...place,
    hasOurs: (text) => hasHooks(text) || hasStatusLine(text) || hasNoteHook(text),
    removeOurs: (text, earlier) =>
      removeStatusLine(removeHooks(removeNoteHook(text, earlier), earlier)),
  };
}
