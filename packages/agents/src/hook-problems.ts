import { readdir, readFile, realpath, stat } from 'node:fs/promises';
import { delimiter, isAbsolute, join } from 'node:path';

import type { AgentPlace, HookSettings, HookSituation, InstalledHook } from '@aepkit/adapter-kit';
import { ignoreErrors, own } from '@aepkit/utils';
import { parse } from 'smol-toml';

import { parseHookCommand, pluginParts } from './hook-command.js';
import { membersOf, readSettingsText } from './hook-entries.js';
import { acceptsHook } from './installed-agent.js';

/** Installed hooks, and what decides whether they work. */
interface CheckedHooks {
  readonly name: string;
  readonly settings: HookSettings;
  readonly file: string;
  readonly text: string;
  readonly hooks: readonly InstalledHook[];
  /** Version of the agent, if it is known. */
  readonly version: string | undefined;
  readonly place: AgentPlace;
}

/** Returns the reasons why installed hooks do not work, for people. */
export async function hookProblems(checked: CheckedHooks): Promise<readonly string[]> {
  const { name, settings, file, text, hooks, place } = checked;
  const isPlugin = settings.emptyPlugin !== undefined;
  const ignored = isPlugin ? undefined : reasonToIgnore(checked);
  const problems =
    ignored === undefined ? [] : [`${settings.title} ignores this whole file, because ${ignored}`];

  // Switches are settings that can turn hooks off. If several files have one, the last file counts.
  const switches = await readSwitches(settings.switchFiles?.(place) ?? (isPlugin ? [] : [file]));
  for (const [path, content] of switches) {
    if (content === undefined) problems.push(`${path} is not valid`);
  }
  const findValues: HookSituation['findValues'] = (...names) =>
    [...switches].flatMap(([path, content]) => {
      const value = names
        .map((dotted) => dotted.split('.').reduce<unknown>(own, content))
        .find((found) => found !== undefined);
      return value === undefined ? [] : [{ file: path, value }];
    });
  for (const [setting, off] of Object.entries(settings.offSwitches ?? {})) {
    const strongest = findValues(setting).at(-1);
    if (strongest?.value === off) {
      problems.push(`hooks are turned off: "${setting}" in ${strongest.file}`);
    }
  }
  const files = [file, await realpath(file)];
  problems.push(
    ...(settings.problems?.({
      settings: isPlugin ? {} : readSettingsText(text),
      findValues,
      files,
      hooks,
    }) ?? []),
  );

  const commands = hooks.flatMap(
    ({ command }) => (isPlugin ? pluginParts(command) : parseHookCommand(command, name)) ?? [],
  );
  for (const file of new Set(commands.flatMap(({ files }) => files))) {
    const remedy = isAbsolute(file)
      ? `is missing. Run: aep hooks install ${name}`
      : 'is not on the search path. Install it: npm install -g @aepkit/cli';
    if (!(await exists(file))) problems.push(`hooks need ${file}, which ${remedy}`);
  }
  for (const folder of new Set(commands.flatMap(({ folder = [] }) => folder))) {
    // The folder of the launcher can have its own `node`.
    if ((await exists(join(folder, 'node'))) || (await exists('node'))) continue;
    // The launcher reaches a running collector with Perl alone. A plugin always needs Node.
    problems.push(
      `hooks need Node.js, which is not on the search path. Without it, calls are lost${isPlugin ? '' : ' while the collector is not running'}`,
    );
  }
  for (const { event, command, timeout } of hooks) {
    // Without a timeout, agents wait a minute. Less than a second or more than a day suggests the
    // wrong unit.
    const seconds =
      timeout === undefined ? 60 : (timeout * (settings.timeoutUnitMs ?? 1000)) / 1000;
    const holdS = parseHookCommand(command, name)?.holdS ?? 0;
    // The agent must also wait longer than the hook waits for an answer.
    if (seconds < 1 || seconds > 86_400 || seconds <= holdS) {
      problems.push(
        `the timeout of ${event} is ${seconds} seconds. Run: aep hooks install ${name}`,
      );
    }
  }
  return problems;
}

/** Returns why the agent ignores its whole settings file, if it does. */
function reasonToIgnore({ settings, text, version }: CheckedHooks): string | undefined {
  if (settings.isLenient === true) return undefined;
  // Our own parser has accepted the text. Beyond JSON, it allows only comments and trailing commas.
  if (ignoreErrors<unknown>(() => JSON.parse(text.replace(/^\ufeff/, ''))) === undefined) {
    return 'it contains comments or trailing commas';
  }
  for (const [event, groups] of Object.entries(membersOf(readSettingsText(text).hooks))) {
    // Some tools turn a hook off by renaming it, for example to "_Stop". No version of the agent
    // knows such a name.
    const isName = /^[A-Z][A-Za-z]*$/.test(event);
    const invalid = isName ? invalidPart(groups, settings) : undefined;
    if (invalid !== undefined) return `hooks.${event}${invalid} is not valid`;
    // If the version is unknown, a real name passes, and one like "_Stop" is checked against the
    // oldest version.
    if (acceptsHook(settings, event, version ?? (isName ? undefined : '0'))) continue;
    return `${version === undefined ? 'older versions do' : `version ${version} does`} not know the hook ${JSON.stringify(event)}`;
  }
  return undefined;
}

/**
 * Returns the path of the first invalid part in the list of a hook, such as `[0].matcher`. The path
 * is empty if it is not a list.
 */
function invalidPart(groups: unknown, { acceptsNull = false }: HookSettings): string | undefined {
  const isMissing = (value: unknown): boolean =>
    value === undefined || (acceptsNull && value === null);
  if (!Array.isArray(groups)) return '';
  for (const [index, group] of groups.entries()) {
    const { matcher, hooks } = membersOf(group);
    if (!isMissing(matcher) && typeof matcher !== 'string') return `[${index}].matcher`;
    if (!Array.isArray(hooks)) return `[${index}]`;
    const handler = hooks.findIndex((item) => {
      const { type, command, timeout } = membersOf(item);
      return (
        typeof type !== 'string' ||
        (type === 'command' && typeof command !== 'string') ||
        !(isMissing(timeout) || (typeof timeout === 'number' && timeout > 0))
      );
    });
    if (handler !== -1) return `[${index}].hooks[${handler}]`;
  }
  return undefined;
}

/**
 * Returns the content of JSON and TOML files, and of the JSON files in folders. A file that cannot
 * be read is empty, and an invalid one undefined.
 */
async function readSwitches(paths: readonly string[]): Promise<ReadonlyMap<string, unknown>> {
  const contents = new Map<string, unknown>();
  for (const path of paths) {
    const names = path.endsWith('/')
      ? (await readdir(path).catch(() => [])).filter((name) => name.endsWith('.json'))
      : [''];
    for (const name of names.sort()) {
      const text = await readFile(path + name, 'utf8').catch(() => '');
      contents.set(
        path + name,
        ignoreErrors(() => (path.endsWith('.toml') ? parse(text) : readSettingsText(text))),
      );
    }
  }
  return contents;
}

/** Returns whether there is a file that is not empty, or a program on the search path. */
async function exists(word: string): Promise<boolean> {
  const folders = isAbsolute(word) ? [''] : (process.env.PATH ?? '').split(delimiter);
  const names = process.platform === 'win32' ? [word, `${word}.exe`, `${word}.cmd`] : [word];
  const found = await Promise.all(
    folders.flatMap((folder) =>
      names.map((file) =>
        stat(join(folder, file)).then(
          ({ size }) => size > 0,
          () => false,
        ),
      ),
    ),
  );
  return found.includes(true);
}
