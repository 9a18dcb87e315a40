import { parseArgs } from 'node:util';

import { ConfigError, type Setting, type Settings, type SettingSources } from '@aepkit/config';
import { settingsList } from '@aepkit/config/internal';
import { findFlagProblem, findSplitSecret } from '@aepkit/config/internal/flags';
import { errorMessage, hideUserInfo } from '@aepkit/utils';
import { guardFetchAgainstResets } from '@aepkit/utils/fetch';

import { collectSettings, resolvePlugins } from './configuration.js';
import type { EndpointDefinition } from './definition.js';
import { VERSION } from './router.js';
import { runEndpoint } from './run-endpoint.js';

const OLDEST_NODE = '22.16';
const EXIT_USAGE = 2;
/** Force an exit after this long, in case a plugin leaked a handle. */
const FORCE_EXIT_MS = 1000;

/**
 * Runs an endpoint as a program, with a flag and an environment variable for each setting, and
 * `--config`, `--help` and `--version`. It prints any error in one line, and sets the exit code: 2
 * for an invalid flag or value, and 1 for any other failure.
 *
 * It's meant to be your whole program, so it also removes `setTypeOfService` from Node's sockets.
 * Otherwise, a reset connection can crash `fetch` on macOS.
 *
 * @example
 * ```ts
 * await runCommandLine({ role: 'collector', store, ...PROTOCOLS });
 * ```
 */
export async function runCommandLine(definition: EndpointDefinition): Promise<void> {
  guardFetchAgainstResets();
  try {
    process.exitCode = await run(definition);
  } catch (error) {
    process.stderr.write(`${definition.name ?? definition.role}: ${errorMessage(error)}\n`);
    process.exitCode = error instanceof ConfigError ? EXIT_USAGE : 1;
  }
  setTimeout(() => process.exit(), FORCE_EXIT_MS).unref();
}

async function run(definition: EndpointDefinition): Promise<number> {
  // npm only warns about `engines`, and an older Node would fail with an obscure error.
  const { node } = process.versions;
  if (node.localeCompare(OLDEST_NODE, 'en', { numeric: true }) < 0) {
    throw new Error(`needs Node.js ${OLDEST_NODE} or later; this is ${node}`);
  }
  const problem = findSplitSecret(process.argv);
  if (problem !== undefined) throw new ConfigError('invalid-value', '', 'flag', problem);
  // Plugins bring flags of their own, so the first pass only finds out which ones to load.
  const first = readFlags(collectSettings(definition), { strict: false });
  const settings = collectSettings(await resolvePlugins({ ...definition, sources: first.sources }));
  const { sources, help, version } = readFlags(settings, { strict: true });
  if (!help && !version) return await runEndpoint({ ...definition, sources });

  process.stdout.write(`${help ? formatHelp(definition, settings) : VERSION}\n`);
  return 0;
}

function readFlags(settings: Settings, { strict }: { readonly strict: boolean }) {
  const options = Object.entries(settings).map(([key, setting]) => {
    const type = setting.default === false ? 'boolean' : 'string';
    return [key, { type, multiple: true }] as const;
  });
  const { help, version, ...given } = parse({
    strict,
    options: {
      ...Object.fromEntries(options),
      config: { type: 'string', multiple: true },
      help: { type: 'boolean', short: 'h' },
      version: { type: 'boolean' },
    },
  });
  const { config, ...flags } = Object.fromEntries(
    Object.entries(given).map(([key, all]) => [key, combine(key, [all].flat(), settings[key])]),
  );
  const sources: SettingSources = {
    env: process.env,
    config: typeof config === 'string' ? config : undefined,
    flags,
  };
  return { sources, help: help === true, version: version === true };
}

/** Returns a flag's value, given what followed each of its occurrences. */
function combine(key: string, values: readonly unknown[], setting: Setting | undefined): unknown {
  const isList = Array.isArray(setting?.default);
  const problem = findFlagProblem(key, values, { isList });
  if (problem !== undefined) throw new ConfigError('invalid-value', key, 'flag', problem);
  if (!isList) return values.at(-1);
  return values.flatMap((text) => (typeof text === 'string' ? setting.parseText(text) : []));
}

function parse(config: Parameters<typeof parseArgs>[0]): Record<string, unknown> {
  try {
    return parseArgs(config).values;
  } catch (error) {
    const [problem = ''] = hideUserInfo(errorMessage(error)).split(/\.\s|\.$/, 1);
    throw new ConfigError('unknown-key', '', 'flag', `${problem}. To list the flags, use --help`);
  }
}

function formatHelp({ role, name = role }: EndpointDefinition, settings: Settings): string {
  return `Runs an AEP ${name}. Flags override environment variables, which override the
TOML file that --config or AEP_CONFIG names.

${settingsList(settings)}`;
}
