// Plugins run with the user's full rights, and the working directory may be an untrusted project,
// so nothing in it must ever be loaded by accident.
import { existsSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { endpointSettings, type SettingSources } from '@aepkit/config';
import { configPath, loadSomeSettings } from '@aepkit/config/internal';
import { settingsFile } from '@aepkit/config/internal/folders';
import type { Plugin } from '@aepkit/plugin';
import { errorCode, readRegularTextFile } from '@aepkit/utils/files';

import { callPlugin } from './call-plugin.js';
import { checkShape } from './check-plugins.js';

/** A package name with an optional subpath, such as `/plugin`. No segment can be `..`. */
const PACKAGE = /^((?:@\w[\w.-]*\/)?\w[\w.-]*)(?:\/\w[\w.-]*)*$/;
const RELATIVE_PATH = /^\.\.?(?:[/\\]|$)/;

/**
 * Imports the plugins in the `plugins` setting. In code, it can also hold plugin objects.
 *
 * @throws {@link EndpointError} `plugin-unusable` if one can't be loaded
 */
export async function loadPlugins(sources: SettingSources): Promise<Plugin[]> {
  const { items, folder } = readSetting(sources);
  // Prefer the file in use, since an agent's XDG_CONFIG_HOME could move the default into its
  // project.
  const settingsFolder = dirname(resolve(configPath(sources) ?? settingsFile()));
  const plugins: Plugin[] = [];
  for (const item of items) {
    const name = typeof item === 'string' ? item : `at plugins[${plugins.length}]`;
    const load = async () =>
      checkShape(
        typeof item === 'string' ? await importPlugin(item, folder, settingsFolder) : item,
      );
    plugins.push(await callPlugin('plugin-unusable', `cannot load the plugin ${name}`, load));
  }
  return plugins;
}

/** Returns the setting's items, and the folder that relative paths are resolved against. */
function readSetting(sources: SettingSources): {
  items: readonly unknown[];
  folder: string | undefined;
} {
  const option = sources.options?.plugins;
  if (Array.isArray(option)) return { items: option, folder: process.cwd() };

  const { values, origins } = loadSomeSettings({ plugins: endpointSettings.plugins }, sources);
  const items = values.plugins;
  if (origins.plugins === 'flag') return { items, folder: process.cwd() };
  if (origins.plugins === 'file') return { items, folder: dirname(configPath(sources) ?? '') };
  // An environment variable applies in every working directory, so its paths must be absolute.
  return { items, folder: undefined };
}

async function importPlugin(
  item: string,
  folder: string | undefined,
  settingsFolder: string,
): Promise<unknown> {
  const url = PACKAGE.test(item)
    ? await resolvePackage(item, settingsFolder)
    : await resolveFile(toAbsolute(item, folder));
  const exported = (await import(url)) as { readonly default?: unknown };
  if (exported.default === undefined) throw new Error('it has no default export');
  return exported.default;
}

function toAbsolute(path: string, folder: string | undefined): string {
  if (isAbsolute(path)) return path;
  if (!RELATIVE_PATH.test(path)) {
    throw new Error('expected a package name, or a path that starts with / or ./');
  }
  if (folder === undefined) throw new Error('a path in AEP_PLUGINS must be absolute');
  return resolve(folder, path);
}

/** Resolves a package next to the settings file, falling back to aepkit's own installation. */
async function resolvePackage(specifier: string, folder: string): Promise<string> {
  const name = PACKAGE.exec(specifier)?.[1] ?? specifier;
  // Check first, or Node would also search parent folders, such as the home folder.
  const isInFolder = existsSync(join(folder, 'node_modules', name));
  try {
    return await resolvePlugin(
      specifier,
      isInFolder ? pathToFileURL(`${folder}/`).href : import.meta.url,
    );
  } catch (error) {
    if (errorCode(error) !== 'ERR_MODULE_NOT_FOUND') throw error;
    const advice = `Run: npm install --prefix "${folder}" ${name}. A path must start with / or ./`;
    throw new Error(`no such package is installed. ${advice}`, { cause: error });
  }
}

/** Resolves a file, or a package folder's entry point, to a URL. */
async function resolveFile(path: string): Promise<string> {
  if (!existsSync(path)) throw new Error(`${path} does not exist`);
  if (!statSync(path).isDirectory()) return pathToFileURL(path).href;

  const manifestFile = join(path, 'package.json');
  const manifest = JSON.parse(readRegularTextFile(manifestFile)) as {
    name?: string;
    exports?: unknown;
    main?: string;
  };
  if (manifest.name === undefined || manifest.exports === undefined) {
    return pathToFileURL(join(path, manifest.main ?? 'index.js')).href;
  }
  // A package with `exports` can import itself by its name.
  return await resolvePlugin(manifest.name, pathToFileURL(manifestFile).href);
}

/** A binding has its plugin in the entry `./plugin`, since its root also works without one. */
function resolvePlugin(specifier: string, parent: string): Promise<string> {
  return resolveImport(`${specifier}/plugin`, parent).catch(() => resolveImport(specifier, parent));
}

/** `import.meta.resolve` can't take a parent, and `require.resolve` also searches `NODE_PATH`. */
async function resolveImport(specifier: string, parent: string): Promise<string> {
  const { moduleResolve } = await import('import-meta-resolve');
  return moduleResolve(specifier, new URL(parent), new Set(['node', 'import'])).href;
}
