// Writes and recognises what an agent runs to reach aepkit: a command line, or the file of a
// plugin.
import { homedir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';

import type { InstalledHook } from '@aepkit/adapter-kit';
import { hookFolder } from '@aepkit/config/folders';

import { HookError } from './errors.js';
import { nodePath, PROGRAM_NAME } from './hook-folder.js';

/**
 * End of a command line. If the launcher is broken, dash (the `sh` of Debian) ends with 2. For
 * agents that means "block this call". `cat` ends with 0 instead. It also reads standard input,
 * since an agent that cannot write the hook call there reports a broken hook.
 */
const FALLBACK = ' 2>/dev/null || cat >/dev/null';

/** Options for {@link hookCommand}. */
interface HookCommandOptions {
  /** Name of the agent. */
  readonly agent: string;
  /** Folder that `writeHookFolder` has written. */
  readonly folder: string;
  /**
   * Whether other machines get the same settings, as with those of a project. Then `folder` has to
   * be the default one.
   */
  readonly shared: boolean;
  /** Longest wait for the answer to a permission prompt, in seconds. Default: no wait. */
  readonly holdS?: number | undefined;
  /**
   * Replaces `holdS` if a subagent asks, because the terminal may show that prompt only after the
   * wait. Needs `holdS`. Default: no wait.
   */
  readonly subagentHoldS?: number | undefined;
}

/** Returns the command line that an agent runs for each hook call. */
export function hookCommand(
  { agent, folder, shared, holdS, subagentHoldS }: HookCommandOptions,
  system: Pick<NodeJS.Process, 'platform' | 'env' | 'execPath'> = process,
): string {
  const call = `${agent}${holdS === undefined ? '' : ` --hold ${holdS}`}${subagentHoldS === undefined ? '' : ` --hold-subagents ${subagentHoldS}`}`;
  // The launcher needs `sh`, so Windows runs the hook command directly.
  if (system.platform === 'win32') {
    if (shared) return `aep hook ${call}`;
    // PowerShell does not run a line that starts with a quoted path.
    const node = /\s/.test(nodePath(system)) ? 'node' : nodePath(system);
    return `${node.replaceAll('\\', '/')} "${join(folder, PROGRAM_NAME).replaceAll('\\', '/')}" hook ${call}`;
  }
  // Write `$HOME`, not `~`. If HOME is not set, dash would look for a folder named `~` in the
  // project.
  const launcher = shared
    ? `"${join(hookFolder(undefined, { platform: 'linux', env: {}, home: '$HOME' }), 'launch')}"`
    : shellWord(join(folder, 'launch'));
  // An empty launcher would succeed without reading the call. `test` is part of the shell, so it
  // starts no process.
  return `test -s ${launcher} && sh ${launcher} ${call}${FALLBACK}`;
}

/** Parts of a command line that runs our hook. */
export interface ParsedHookCommand {
  /** Programs and files that it needs. */
  readonly files: readonly string[];
  /** Folder of the launcher that it runs. Earlier versions had none. */
  readonly folder?: string;
  readonly holdS: number | undefined;
}

/**
 * Parses a command line that runs our hook for this agent. It also accepts those of earlier
 * versions, and handwritten ones. Undefined for all others.
 */
export function parseHookCommand(command: string, agent: string): ParsedHookCommand | undefined {
  // Remove the check before the call and the fallback after it. Earlier versions ended with
  // `|| exit 0`.
  const end = [FALLBACK, ' || exit 0'].find((text) => command.endsWith(text)) ?? '';
  const call = command
    .slice(0, command.length - end.length)
    .replace(/^test -s (.+) && (?=sh \1 )/s, '');
  const words = wordsOf(call.replace('"$HOME/', `"${homedir()}/`));
  const [program, options] = [
    words.slice(0, words.indexOf(agent)),
    words.slice(words.indexOf(agent) + 1).join(' '),
  ];
  // Installed hooks may still have `--hold-helpers`, the former name of `--hold-subagents`.
  const hold = /^(?:--hold[ =](\d{1,6})(?: --hold-(?:subagents|helpers) \d+)?)?$/.exec(options);
  if (hold === null) return undefined;
  const holdS = hold[1] === undefined ? undefined : Number(hold[1]);
  // The current form: `sh FOLDER/hook/launch`. Line feeds join the words, since a path may contain
  // spaces.
  const folder = /^sh\n(.*\/hook)\/launch$/.exec(program.join('\n'))?.[1];
  if (folder !== undefined) {
    return { files: [join(folder, 'launch'), join(folder, PROGRAM_NAME)], folder, holdS };
  }
  // The other forms: `aep hook`, with at most one word before it, such as `node`.
  const isProgram =
    program.length <= 3 &&
    program.at(-1) === 'hook' &&
    /(^|[\\/])aep(\.(m?js|cmd|exe|ps1))?$/i.test(program.at(-2) ?? '');
  return isProgram ? { files: program.slice(0, -1), holdS } : undefined;
}

/** Returns the words of a command line, or none if it does more than run one program. */
function wordsOf(line: string): string[] {
  // A word consists of quoted and plain parts. Any other character, such as `|` or an open quote,
  // matches alone.
  const words = line.match(/(?:'[^']*'|"[^"$`]*"|\\'|[^\s'"|&;<>()$`])+|\S/g) ?? [];
  if (words.some((word) => /^['"|&;<>()$`]$/.test(word))) return [];
  return words.map((word) => word.replace(/'([^']*)'|"([^"]*)"|\\(')/g, '$1$2$3'));
}

/** Quotes a word for a shell, if necessary. */
function shellWord(word: string): string {
  return /^[\w./:@%+=,-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}

/** Beginning of every plugin file of aepkit. */
const MARK = '// Reports to aepkit';

/**
 * Returns the file that an agent loads as a plugin. It only loads the real one from the hook
 * folder, which upgrades renew. A path in the home folder is relative, so that the file of a
 * project works on every machine.
 *
 * @param emptyPlugin JavaScript of a plugin that does nothing, for the case that aepkit is gone
 */
export function pluginText(agent: string, folder: string, emptyPlugin: string): string {
  const plugin = join(folder, `${agent}.mjs`);
  const inHome = relative(homedir(), plugin).replaceAll('\\', '/');
  return `${MARK} what this agent does. To remove this file, run: aep hooks uninstall ${agent}
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const file = resolve(homedir(), ${JSON.stringify(inHome.startsWith('..') ? plugin : inHome)});
const aepkit = await import(pathToFileURL(file).href).catch(() => undefined);
const plugin = aepkit?.plugin ?? ${emptyPlugin};
export { plugin as default };
`;
}

/** Returns whether aepkit has written a file. */
export function isOurPlugin(text: string | undefined): boolean {
  return text?.startsWith(MARK) === true;
}

/**
 * Returns the plugin that a file loads, as a hook with its path as command. Nothing if the file is
 * not ours. Throws {@link HookError} `invalid-settings`.
 */
export function findPlugin(text: string, agent: string): readonly InstalledHook[] {
  if (!isOurPlugin(text)) return [];
  try {
    // The formatter of a project may have changed the quotes.
    const path = /resolve\(\s*homedir\(\),\s*["'](.+)["']/.exec(text)?.[1];
    // Without a path, the empty string fails to parse.
    const command = resolve(homedir(), JSON.parse(path === undefined ? '' : `"${path}"`) as string);
    return [{ event: 'plugin', command, group: 0, handler: 0 }];
  } catch {
    throw new HookError(
      'invalid-settings',
      `does not load the plugin of aepkit any more. Run: aep hooks install ${agent}`,
    );
  }
}

/** Returns what the plugin at a path needs. */
export function pluginParts(path: string): ParsedHookCommand {
  return {
    files: [path, join(dirname(path), PROGRAM_NAME)],
    folder: dirname(path),
    holdS: undefined,
  };
}
