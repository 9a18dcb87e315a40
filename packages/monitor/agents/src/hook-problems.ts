import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, delimiter, isAbsolute, join } from 'node:path';

import type {
  AgentPlace,
  HookProblem,
  HookSettings,
  HookSituation,
  InstalledHook,
} from '@aepkit/adapters/kit';
import { ignoreErrors, own } from '@aepkit/utils';
import { readRegularTextFile } from '@aepkit/utils/files';

import { parseHookCommand } from './hook-command.js';
import { asObject, readSettingsText } from './hook-entries.js';
import { getHookFormat, hasTomlHooks } from './hook-format.js';
import { findHookNode } from './hook-node.js';
import { acceptsHook, isOlder, loadsPlugin } from './installed-agent.js';
import { parseSettings } from './permissions.js';
import { pluginDependencies } from './plugin-file.js';

interface HookContext {
  readonly name: string;
  readonly settings: HookSettings;
  readonly file: string;
  readonly text: string;
  readonly hooks: readonly InstalledHook[];
  /** The agent's version, if known. */
  readonly version: string | undefined;
  readonly place: AgentPlace;
}

/** Returns every reason why the installed hooks won't work. */
export async function hookProblems(context: HookContext): Promise<readonly HookProblem[]> {
  return [
    ...findOldVersion(context),
    ...findIgnoredFile(context),
    ...(await findOffSwitches(context)),
    ...(await findMissingPrograms(context)),
    ...findWrongTimeouts(context),
  ];
}

/** Formats a problem and its remedy as one line. */
export function describeProblem({ message, remedy }: HookProblem): string {
  return remedy === undefined ? message : `${message}. ${remedy}`;
}

function findOldVersion({ settings: { title, versions }, version }: HookContext): HookProblem[] {
  if (versions === undefined || version === undefined) return [];
  if (!isOlder(version, versions.oldest)) return [];
  const message = `${title} ${version} is too old to report to aepkit`;
  return [{ code: 'old-version', message, remedy: `Update it to ${versions.oldest} or later.` }];
}

function findIgnoredFile(context: HookContext): HookProblem[] {
  const { settings } = context;
  const isJson = !loadsPlugin(settings) && !hasTomlHooks(settings);
  const reason = isJson ? reasonToIgnore(context) : undefined;
  if (reason === undefined) return [];
  const message = `${settings.title} ignores this whole file, because ${reason.message}`;
  return [{ ...reason, message }];
}

/** Finds settings that disable hooks. If several files set one, the last wins. */
async function findOffSwitches({
  settings,
  file,
  text,
  hooks,
  place,
}: HookContext): Promise<HookProblem[]> {
  const isPlugin = loadsPlugin(settings);
  const switches = await readSwitches(settings.switchFiles?.(place) ?? (isPlugin ? [] : [file]));
  const problems: HookProblem[] = [];
  for (const [path, content] of switches) {
    if (content === undefined) {
      problems.push({ code: 'invalid-settings', file: path, message: `${path} is not valid` });
    }
  }

  const situation: HookSituation = {
    settings: isPlugin ? {} : getHookFormat(settings).read(text),
    findValues: (...names) => findValues(switches, names),
    files: [file, await realpath(file)],
    hooks,
  };
  for (const [setting, offValue] of Object.entries(settings.offSwitches ?? {})) {
    const effective = situation.findValues(setting).at(-1);
    if (effective?.value === offValue) {
      problems.push({
        code: 'turned-off',
        message: `hooks are turned off: "${setting}" in ${effective.file}`,
      });
    }
  }
  return [...problems, ...(settings.problems?.(situation) ?? [])];
}

/** Looks up a setting in each file, under any of its dotted names. */
function findValues(
  contents: ReadonlyMap<string, unknown>,
  names: readonly string[],
): ReturnType<HookSituation['findValues']> {
  return [...contents].flatMap(([file, content]) => {
    const values = names.map((dotted) => dotted.split('.').reduce<unknown>(own, content));
    const value = values.find((candidate) => candidate !== undefined);
    return value === undefined ? [] : { file, value };
  });
}

async function findMissingPrograms({ name, settings, hooks }: HookContext): Promise<HookProblem[]> {
  const isPlugin = loadsPlugin(settings);
  const commands = hooks.flatMap(
    ({ command }) =>
      (isPlugin ? pluginDependencies(command) : parseHookCommand(command, name)) ?? [],
  );
  const problems: HookProblem[] = [];

  for (const file of new Set(commands.flatMap(({ files }) => files))) {
    const remedy = `Run: aep agents connect ${name}`;
    if (/^aep(?:\.(?:js|cmd|exe|ps1))?$/i.test(basename(file))) {
      const message = 'hooks run aep hook, which does nothing under an agent';
      problems.push({ code: 'missing-program', message, remedy });
    } else if (!(await programExists(file))) {
      const state = isAbsolute(file) ? 'is missing' : 'is not on the PATH';
      const message = `hooks need ${file}, which ${state}`;
      problems.push({ code: 'missing-program', message, remedy });
    }
  }

  for (const folder of new Set(commands.flatMap(({ folder = [] }) => folder))) {
    if (await programExists(findHookNode(folder))) continue;
    // The launcher only needs Perl to reach a running monitor, but a plugin always needs Node.
    const when = isPlugin ? '' : ' while the monitor is not running';
    problems.push({
      code: 'missing-program',
      message: `hooks need Node.js, which is not on the PATH. Without it, calls are lost${when}`,
    });
  }
  return problems;
}

/** What agents use if a hook has no timeout. */
const DEFAULT_TIMEOUT_S = 60;
const MAX_TIMEOUT_S = 86_400;

function findWrongTimeouts({ name, settings, hooks }: HookContext): HookProblem[] {
  const { timeoutUnitMs = 1000 } = settings;
  return hooks.flatMap(({ event, command, timeout }) => {
    const seconds = timeout === undefined ? DEFAULT_TIMEOUT_S : (timeout * timeoutUnitMs) / 1000;
    // Less than a second or more than a day suggests the wrong unit.
    const isPlausible = seconds >= 1 && seconds <= MAX_TIMEOUT_S;
    // The agent must also wait longer than the hook waits for a decision.
    const approvalWaitS = parseHookCommand(command, name)?.approvalWaitS ?? 0;
    if (isPlausible && seconds > approvalWaitS) return [];
    const message = `the timeout of ${event} is ${seconds} seconds`;
    return { code: 'wrong-timeout', message, remedy: `Run: aep agents connect ${name}` };
  });
}

/** Returns why the agent ignores its whole settings file, if it does. */
function reasonToIgnore({ settings, text, version }: HookContext): HookProblem | undefined {
  if (settings.isLenient === true) return undefined;
  // Our lenient parser accepted the text, so a failure here means comments or trailing commas.
  if (ignoreErrors<unknown>(() => JSON.parse(text.replace(/^\ufeff/, ''))) === undefined) {
    return { code: 'invalid-settings', message: 'it contains comments or trailing commas' };
  }
  for (const [event, groups] of Object.entries(asObject(readSettingsText(text).hooks))) {
    // Some tools disable a hook by renaming it to something like "_Stop", which no version knows.
    const isName = /^[A-Z][A-Za-z]*$/.test(event);
    const invalidPath = isName ? findInvalidPath(groups, settings) : undefined;
    if (invalidPath !== undefined) {
      return { code: 'invalid-settings', message: `hooks.${event}${invalidPath} is not valid` };
    }
    // If the version is unknown, a real name passes, and one like "_Stop" is checked against the
    // oldest version.
    if (acceptsHook(settings, event, version ?? (isName ? undefined : '0'))) continue;
    const versionsDo = version === undefined ? 'older versions do' : `version ${version} does`;
    return {
      code: 'unknown-hook',
      message: `${versionsDo} not know the hook ${JSON.stringify(event)}`,
    };
  }
  return undefined;
}

/**
 * Returns the path of the first invalid part of a hook's array, such as `[0].matcher`, or an empty
 * path if it isn't an array.
 */
function findInvalidPath(
  groups: unknown,
  { acceptsNull = false }: HookSettings,
): string | undefined {
  const isMissing = (value: unknown): boolean =>
    value === undefined || (acceptsNull && value === null);
  if (!Array.isArray(groups)) return '';
  for (const [index, group] of groups.entries()) {
    const { matcher, hooks } = asObject(group);
    if (!isMissing(matcher) && typeof matcher !== 'string') return `[${index}].matcher`;
    if (!Array.isArray(hooks)) return `[${index}]`;
    const handler = hooks.findIndex((item) => {
      const { type, command, timeout } = asObject(item);
      if (typeof type !== 'string') return true;
      if (type === 'command' && typeof command !== 'string') return true;
      return !isMissing(timeout) && (typeof timeout !== 'number' || timeout <= 0);
    });
    if (handler !== -1) return `[${index}].hooks[${handler}]`;
  }
  return undefined;
}

/**
 * Parses JSON and TOML files, expanding folders to their JSON files. Unreadable files map to an
 * empty object, and invalid ones to undefined.
 */
async function readSwitches(paths: readonly string[]): Promise<ReadonlyMap<string, unknown>> {
  const contents = new Map<string, unknown>();
  for (const path of paths) {
    for (const file of await listSwitchFiles(path)) {
      const text = ignoreErrors(() => readRegularTextFile(file)) ?? '';
      const settings = ignoreErrors(() => parseSettings(file, text));
      contents.set(file, settings);
    }
  }
  return contents;
}

async function listSwitchFiles(path: string): Promise<string[]> {
  if (!path.endsWith('/')) return [path];
  const names = await readdir(path).catch(() => []);
  return names
    .filter((name) => name.endsWith('.json'))
    .sort()
    .map((name) => path + name);
}

/** Checks for a non-empty file at an absolute path, or else on the PATH. */
async function programExists(program: string): Promise<boolean> {
  const folders = isAbsolute(program) ? [''] : (process.env.PATH ?? '').split(delimiter);
  const names =
    process.platform === 'win32' ? [program, `${program}.exe`, `${program}.cmd`] : [program];
  const paths = folders.flatMap((folder) => names.map((name) => join(folder, name)));
  const files = await Promise.all(paths.map((path) => stat(path).catch(() => undefined)));
  return files.some((file) => file !== undefined && file.size > 0);
}
