import { existsSync } from 'node:fs';
import { dirname } from 'node:path';

import {
  type HookProblem,
  type HookSettings,
  type InstalledHook,
  MAX_PAUSE_S,
} from '@aepkit/adapters/kit';
import { formatCount, ignoreErrors } from '@aepkit/utils';

import { HookError } from './errors.js';
import { parseHookCommand } from './hook-command.js';
import { getHookFormat } from './hook-format.js';
import { hookProblems } from './hook-problems.js';
import { defaultHooks, type HookOptions, MAX_APPROVAL_WAIT_S } from './install-hooks.js';
import { explainIgnoredProgram } from './installation/programs/index.js';
import { agentFolder, agentVersion, loadsPlugin, settingsFile } from './installed-agent.js';
import { type Agent, loadAgent } from './list.js';
import { findPlugin } from './plugin-file.js';
import { readSettings } from './settings-file.js';

export interface StatusOptions extends HookOptions {
  /**
   * The folder that the agent runs in, whose project settings can also disable hooks.
   *
   * @defaultValue the value of `project`
   */
  readonly folder?: string | undefined;
}

/** The state of aepkit's hooks in one settings file. */
export interface HookStatus {
  /** The agent's display name. */
  readonly title: string;
  readonly file: string;
  /** Whether the agent's folder exists, as it does once the agent has run. */
  readonly found: boolean;
  /** A plugin appears as a single hook named `plugin`. */
  readonly hooks: readonly InstalledHook[];
  /** The hooks that reinstalling would add. */
  readonly missing: readonly string[];
  /** Whether {@link installHooks} would add or upgrade any hooks. */
  readonly outdated: boolean;
  /** The `holdS` that the hooks were installed with. Pass it to {@link installHooks} to keep it. */
  readonly holdS?: number | undefined;
  /** Why the hooks won't work. */
  readonly problems: readonly HookProblem[];
  /** Other advice for the user. */
  readonly notes: readonly string[];
}

/**
 * Checks which hooks are installed and whether they work. An unreadable file is reported in
 * `problems`.
 */
export async function hookStatus(name: string, options: StatusOptions = {}): Promise<HookStatus> {
  const agent = await loadAgent(name);
  const settings = agent.hookSettings;
  const file = settingsFile(settings, options.project);
  const folder = agentFolder(settings);
  const found = existsSync(options.project === undefined ? agentFolder(settings) : dirname(file));
  const agentInfo = { title: settings.title, file, found };
  const emptyStatus = {
    ...agentInfo,
    hooks: [],
    missing: [],
    outdated: false,
    problems: [],
    notes: [],
  };

  // In the home folder, the user's file would be mistaken for a project's.
  if (options.project !== undefined && settings.isUserOnly === true) return emptyStatus;

  try {
    const text = (await readSettings(file)) ?? '';
    const hooks = findHooks(name, settings, text);
    if (hooks.length === 0) return emptyStatus;

    const version = settings.versions?.isSlow === true ? undefined : await agentVersion(settings);
    const installedEvents = new Set(hooks.map(({ event }) => event));
    const missing = defaultHooks(agent, version).filter((event) => !installedEvents.has(event));
    const project = options.folder ?? options.project;
    const place = { folder, project, platform: process.platform, env: process.env };
    const problems = await hookProblems({ name, settings, file, text, hooks, version, place });
    const upgrade = suggestUpgrade(agent, hooks);
    const notes = [upgrade, unknownVersionWarning(agent, version)].filter(
      (note) => note !== undefined,
    );

    return {
      ...agentInfo,
      hooks,
      missing,
      holdS: findApprovalWait(agent, hooks),
      outdated: upgrade !== undefined || missing.length > 0,
      problems,
      notes,
    };
  } catch (error) {
    if (!(error instanceof HookError)) throw error;
    return {
      ...emptyStatus,
      problems: [{ code: 'invalid-settings', message: `the file ${error.message}` }],
    };
  }
}

/** Explains what the user would gain by reinstalling, if anything. */
function suggestUpgrade(
  { adapter, hookSettings, steering }: Agent,
  hooks: readonly InstalledHook[],
): string | undefined {
  const { agent: name, requestHooks } = adapter;
  const commands = hooks.map(({ event, command }) => ({
    event,
    ...parseHookCommand(command, name),
  }));

  const canUseLauncher = !loadsPlugin(hookSettings) && process.platform !== 'win32';
  if (canUseLauncher && commands.some(({ folder }) => folder === undefined)) {
    return `newer hooks take less time. Run: aep agents connect ${name}`;
  }
  // If the terminal prompts while the hook waits, waiting costs nothing.
  const neverWaits = commands.some(
    ({ event, approvalWaitS }) =>
      requestHooks[event] === 'meanwhile' && approvalWaitS === undefined,
  );
  if (neverWaits) {
    return `to answer permission prompts in aepkit as well, run: aep agents connect ${name}`;
  }
  const pauseTimeout = (1000 * MAX_PAUSE_S) / (hookSettings.timeoutUnitMs ?? 1000);
  const timesOutDuringPause = hooks.some(
    ({ event, timeout = 0 }) =>
      steering?.pausePoints?.[event]?.pauses === true && timeout < pauseTimeout,
  );
  return timesOutDuringPause
    ? `to pause the agent from aepkit, run: aep agents connect ${name}`
    : undefined;
}

function unknownVersionWarning(
  { hookSettings }: Agent,
  version: string | undefined,
): string | undefined {
  const { title, versions, strictVersions } = hookSettings;
  if (versions?.isSlow === true) return undefined;
  if (strictVersions === undefined || version !== undefined) return undefined;
  const reason = versions && explainIgnoredProgram(versions.program);
  const problem =
    reason === undefined
      ? `cannot find ${title} to check its version`
      : `cannot check ${title}'s version: ${reason}`;
  return `${problem}. Versions before ${strictVersions.before} ignore all settings if they find an unknown hook`;
}

/** Recovers the user's chosen wait, which only applies to hooks that delay the terminal. */
function findApprovalWait({ adapter }: Agent, hooks: readonly InstalledHook[]): number | undefined {
  const blockingHook = hooks.find(({ event }) => adapter.requestHooks[event] === 'afterwards');
  if (blockingHook === undefined) return undefined;
  const seconds = parseHookCommand(blockingHook.command, adapter.agent)?.approvalWaitS;
  return seconds === undefined ? undefined : Math.min(seconds, MAX_APPROVAL_WAIT_S);
}

/** Checks both the user's settings and those of the project in `folder`. */
export async function hookStatuses(
  agent: string,
  folder: string | undefined,
): Promise<{ readonly user: HookStatus; readonly project: HookStatus }> {
  const user = await hookStatus(agent, { folder });
  const project =
    folder === undefined
      ? { ...user, hooks: [], problems: [], notes: [], outdated: false }
      : await hookStatus(agent, { project: folder });
  return { user, project };
}

/** Returns whether the user's settings have our hooks. Unlike `hookStatus`, it runs no program. */
export async function isConnected(name: string, account?: string): Promise<boolean> {
  const { hookSettings: settings } = await loadAgent(name);
  const text = await readSettings(settingsFile(settings, undefined, account)).catch(
    () => undefined,
  );
  return (ignoreErrors(() => findHooks(name, settings, text ?? '')) ?? []).length > 0;
}

function findHooks(name: string, settings: HookSettings, text: string): HookStatus['hooks'] {
  return loadsPlugin(settings) ? findPlugin(text, name) : getHookFormat(settings).find(text, name);
}

/** Returns what is installed, such as `12 hooks`. */
export function describeHooks(hooks: HookStatus['hooks']): string {
  return hooks[0]?.event === 'plugin' ? 'the aepkit plugin' : formatCount(hooks.length, 'hook');
}
