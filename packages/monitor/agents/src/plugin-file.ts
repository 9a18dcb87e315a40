// Writes and recognises the file that an agent loads as a plugin.
import { homedir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';

import type { InstalledHook } from '@aepkit/adapter-kit';

import { HookError } from './errors.js';
import type { ParsedHookCommand } from './hook-command.js';
import { PROGRAM_NAME } from './hook-folder.js';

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
  return `${MARK} what this agent does. To remove this file, run: aep agents disconnect ${agent}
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
      `no longer loads the aepkit plugin. Run: aep agents connect ${agent}`,
    );
  }
}

/** Returns what the plugin at a path needs. */
export function pluginParts(path: string): ParsedHookCommand {
  return {
    files: [path, join(dirname(path), PROGRAM_NAME)],
    folder: dirname(path),
    approvalWaitS: undefined,
  };
}
