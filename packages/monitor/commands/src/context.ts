// This installation of aepkit: its programs, and the settings of its user.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import {
  configPath,
  dataSettings,
  endpointSettings,
  loadSomeSettings,
  type Values,
} from '@aepkit/config';
import { hookFolder, settingsFile } from '@aepkit/config/folders';
import { Installation } from '@aepkit/installation';
import { hookSettings } from '@aepkit/plugin-live/settings';

/**
 * Loads a JSON file or a library synchronously. Paths are relative to this file, not to the caller.
 */
export const load = createRequire(import.meta.url);

/** Version of this package. */
export const VERSION: string = (load('../package.json') as { version: string }).version;

/**
 * The hook command, bundled into one file with its libraries. For `installHooks` and
 * `runCollector`.
 */
export const HOOK_PROGRAM: string = load.resolve('@aepkit/hook-client/run-hook');

/** File that runs `aep`. */
export const MAIN_PROGRAM: string = fileURLToPath(new URL('../bin/aep.js', import.meta.url));

/** This program, and its lasting copy. */
export const installation = new Installation(MAIN_PROGRAM);

/** Sources of the settings of this user's collector, if it starts without flags. */
export const USER_SOURCES = { env: process.env, userConfig: settingsFile() };

/** Settings file of this user's collector. It may not exist. */
export const SETTINGS_FILE = configPath(USER_SOURCES) ?? settingsFile();

/** The settings of the collector that other commands need. Reading them loads no plugin. */
const COMMAND_SETTINGS = {
  ...dataSettings,
  host: endpointSettings.host,
  port: endpointSettings.port,
  autostart: hookSettings.autostart,
};

/** Result of {@link userSettings}. */
export type UserSettings = Values<typeof COMMAND_SETTINGS>;

/** Returns where this user's collector listens and stores. Throws ConfigError. */
export function userSettings(): UserSettings {
  return loadSomeSettings(COMMAND_SETTINGS, USER_SOURCES).values;
}

/** Returns the socket by which hooks find this user's collector. */
export function hookSocket(): string {
  return join(hookFolder(userSettings().data), 'socket');
}

/** Returns an environment variable. An empty one counts as unset. */
export function variable(name: string): string | undefined {
  return process.env[name] === '' ? undefined : process.env[name];
}

/** Returns the name of a variable that sets a proxy, or undefined if there is none. */
export function proxyVariable(): string | undefined {
  return ['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'http_proxy'].find(variable);
}
