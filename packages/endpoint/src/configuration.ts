// Loads and validates plugins and settings, before the endpoint has any side effects.
import { once } from 'node:events';
import { access, constants } from 'node:fs/promises';
import { createServer } from 'node:net';
import { dirname } from 'node:path';

import { Access, type AccessOptions } from '@aepkit/access';
import {
  endpointSettings,
  type EndpointValues,
  loadSettings,
  type Resolved,
  type Setting,
  type Settings,
  type SettingSources,
  type Values,
} from '@aepkit/config';
import { variableName } from '@aepkit/config/internal';

import { callPlugin } from './call-plugin.js';
import { checkFolder } from './check-folder.js';
import { checkComposition } from './check-plugins.js';
import type { EndpointDefinition, EndpointOptions } from './definition.js';
import { enabledPlugins, lockedSettings } from './disable-plugins.js';
import {
  checkTokenSetting,
  inTermsOfSettings,
  parseTokens,
  readTokenFile,
  toAccessOptions,
} from './endpoint-access.js';
import { EndpointError, wrapErrors } from './errors.js';
import { loadPlugins } from './load-plugins.js';
import { createOwner, type Owner } from './owner.js';
import { readSettingsStamp } from './settings-stamp.js';
import { loadTls, type TlsPair } from './tls.js';
import { checkTokenFile, type TokenFile } from './token-file.js';

export type AllValues = EndpointValues & Values<Settings>;

/** An endpoint definition with its plugins loaded and its settings resolved. */
export interface Configuration extends EndpointDefinition, Resolved<Settings> {
  readonly settings: Settings;
  readonly values: AllValues;
  readonly sources: SettingSources;
  /** From just before the settings file was read, so that no later change goes unnoticed. */
  readonly stamp: string;
}

/** These are taken by command-line flags. */
const RESERVED_KEYS = ['config', 'help', 'version'];

/**
 * Merges the settings of the endpoint, its store and its plugins.
 *
 * @throws {@link EndpointError} `plugin-unusable` if two share a key or variable
 */
export function collectSettings({ store, plugins }: EndpointDefinition): Settings {
  const merged: Record<string, Setting> = { ...store.settings, ...endpointSettings };
  const variables = new Set(
    Object.entries(merged).map(([key, setting]) => variableName(key, setting)),
  );
  for (const { name, settings = {} } of plugins) {
    for (const [key, setting] of Object.entries(settings)) {
      const variable = variableName(key, setting);
      if (Object.hasOwn(merged, key) || RESERVED_KEYS.includes(key) || variables.has(variable)) {
        throw new EndpointError(
          'plugin-unusable',
          `the plugin ${name} has the setting ${key}, but that name is taken`,
        );
      }
      merged[key] = setting;
      variables.add(variable);
    }
  }
  return merged;
}

/**
 * Applies the `disable-plugins` and `plugins` settings to a definition.
 *
 * @throws {@link EndpointError} `plugin-unusable` if a plugin can't be loaded or disabled
 * @throws ConfigError if either setting is invalid
 */
export async function resolvePlugins(options: EndpointOptions): Promise<EndpointDefinition> {
  const { role, name = role, store, sources = {} } = options;
  const plugins = [...enabledPlugins(options, sources), ...(await loadPlugins(sources))];
  const definition = { role, name, store, plugins };
  checkComposition(definition);
  return definition;
}

/**
 * Loads an endpoint's plugins and settings.
 *
 * @throws {@link EndpointError} `plugin-unusable` if a plugin can't be loaded or conflicts
 * @throws ConfigError if a setting is invalid
 */
export async function loadConfiguration(options: EndpointOptions): Promise<Configuration> {
  const definition = await resolvePlugins(options);
  const disabled = options.plugins.filter((plugin) => !definition.plugins.includes(plugin));
  const settings = { ...lockedSettings(disabled), ...collectSettings(definition) };
  const sources = withPluginNames(options.sources ?? {});
  const stamp = await readSettingsStamp(sources);
  const { values, origins, warnings } = loadSettings(settings, sources);
  return {
    ...definition,
    settings,
    sources,
    stamp,
    values: values as AllValues,
    origins,
    warnings,
  };
}

/** Drops plugin objects from the `plugins` option, since the setting can only hold strings. */
function withPluginNames(sources: SettingSources): SettingSources {
  const items = sources.options?.plugins;
  if (!Array.isArray(items)) return sources;
  const plugins = items.filter((item) => typeof item === 'string');
  return { ...sources, options: { ...sources.options, plugins } };
}

/** What validation read and built. Startup reuses it, so it runs with exactly what was checked. */
export interface PreparedEndpoint {
  readonly tls: TlsPair | undefined;
  readonly tokenFile: TokenFile | undefined;
  readonly owner: Owner | undefined;
  readonly skipsLocalKey: boolean;
  readonly accessOptions: AccessOptions;
}

/** Runs all checks, without side effects. */
export async function prepareEndpoint(configuration: Configuration): Promise<PreparedEndpoint> {
  const { store, plugins, values } = configuration;
  checkTokenSetting(configuration);
  const tls = await loadTls(values['tls-cert'], values['tls-key']);

  const files = (await store.tokenFiles?.(values)) ?? {};
  const path = values['token-file'] ?? files.tokens;
  const text = await readTokenFile(path, { mayBeMissing: values['token-file'] === undefined });
  const tokenFile = path === undefined ? undefined : await checkTokenFile(path, text, values);
  const tokens = { tokens: parseTokens(text, values.token), areLost: tokenFile?.isLost === true };
  // A token from the settings file has no reason to be in the shell, and a reload can revoke it.
  const inherited = configuration.origins.token === 'file' ? undefined : values.token;
  const owner =
    files.ownerToken === undefined ? undefined : createOwner(files.ownerToken, inherited);
  const accessOptions = toAccessOptions(values, tokens, owner);
  // The constructor validates the options, which has to happen before the store is opened.
  inTermsOfSettings(() => new Access(accessOptions));

  for (const plugin of plugins) await checkValues(plugin, values);
  if (values.data !== undefined) await checkDataFolder(values.data);
  await store.check?.(values, plugins);
  return { tls, tokenFile, owner, skipsLocalKey: files.skipsLocalKey === true, accessOptions };
}

function checkDataFolder(data: string): Promise<void> {
  const describe = ({ message }: Error): string => `${message}. Choose another one with --data`;
  const check = () => checkFolder(data);
  return wrapErrors('data-unusable', `cannot use the data folder ${data}`, check, describe);
}

export async function checkValues(
  plugin: Configuration['plugins'][number],
  values: AllValues,
): Promise<void> {
  await callPlugin('config-unreadable', `the plugin ${plugin.name} rejects its settings`, () =>
    plugin.check?.(values),
  );
}

/**
 * A dry run of startup. It doesn't bind the port or lock the store, because the endpoint may
 * already be running.
 *
 * @throws {@link EndpointError}, ConfigError or AccessConfigError if startup would fail
 */
export async function checkConfiguration(options: EndpointOptions): Promise<Configuration> {
  const configuration = await loadConfiguration(options);
  const { owner } = await prepareEndpoint(configuration);
  if (owner !== undefined && configuration.values.data === undefined) {
    await checkOwnerFolder(owner.file);
  }
  await checkHost(configuration.values.host);
  return configuration;
}

/** Briefly binds a free port, to verify that this machine has the address. */
async function checkHost(host: string): Promise<void> {
  const server = createServer((socket) => socket.destroy());
  await wrapErrors('address-unusable', `cannot listen on ${host}`, () =>
    once(server.listen(0, host), 'listening'),
  );
  await once(server.close(), 'close');
}

/** Startup only creates the data folder, so any other folder for the token must already exist. */
async function checkOwnerFolder(file: string): Promise<void> {
  await wrapErrors('owner-token-unusable', `cannot write the owner token to ${file}`, () =>
    access(dirname(file), constants.W_OK),
  );
}
