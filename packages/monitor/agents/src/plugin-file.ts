// Generates and recognizes the file that an agent loads as a plugin.
import { homedir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';

import type { InstalledHook } from '@aepkit/adapters/kit';
import { ignoreErrors } from '@aepkit/utils';

import { HookError } from './errors.js';
import type { ParsedHookCommand } from './hook-command.js';
import { PROGRAM_NAME } from './hook-folder.js';

/** Every plugin file that we write starts with this. */
const HEADER = '// Reports to aepkit';

/**
 * Returns the source of a stub that loads the real plugin from the hook folder, where upgrades
 * replace it. Paths under the home folder are relative, so a project's stub works on any machine.
 *
 * @param emptyPlugin the source of a no-op plugin, used if aepkit has been removed
 */
export function pluginText(agent: string, folder: string, emptyPlugin: string): string {
  const plugin = join(folder, `${agent}.mjs`);
  const relativePath = relative(homedir(), plugin).replaceAll('\\', '/');
  return `${HEADER} what this agent does. To remove this file, run: aep agents disconnect ${agent}
import { homedir } from 'node:os';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const file = resolve(homedir(), ${JSON.stringify(relativePath.startsWith('..') ? plugin : relativePath)});
const aepkit = await import(pathToFileURL(file).href).catch(() => undefined);
const plugin = aepkit?.plugin ?? ${emptyPlugin};
export { plugin as default };
`;
}

export function isOurPlugin(text: string | undefined): boolean {
  return text?.startsWith(HEADER) === true;
}

/**
 * Describes our stub as a hook whose command is the real plugin's path. Empty for other files.
 *
 * @throws {@link HookError} `invalid-settings` if the stub no longer loads the plugin
 */
export function findPlugin(text: string, agent: string): readonly InstalledHook[] {
  if (!isOurPlugin(text)) return [];
  // A project's formatter may have changed the quotes.
  const path = /resolve\(\s*homedir\(\),\s*["'](.+)["']/.exec(text)?.[1];
  const unescapedPath = path && ignoreErrors(() => JSON.parse(`"${path}"`) as string);
  if (unescapedPath === undefined) {
    const message = `no longer loads the aepkit plugin. Run: aep agents connect ${agent}`;
    throw new HookError('invalid-settings', message);
  }
  return [{ event: 'plugin', command: resolve(homedir(), unescapedPath), group: 0, handler: 0 }];
}

export function pluginDependencies(path: string): ParsedHookCommand {
  return {
    files: [path, join(dirname(path), PROGRAM_NAME)],
    folder: dirname(path),
    approvalWaitS: undefined,
  };
}
