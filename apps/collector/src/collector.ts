import { resolve } from 'node:path';

import { configPath, dataSettings, loadSomeSettings, type SettingSources } from '@aepkit/config';
import {
  type DefinitionValues,
  type Endpoint,
  type EndpointDefinition,
  type GivenValues,
  httpPlugin,
  startEndpoint,
} from '@aepkit/endpoint';
import { Installation, installPaths, nodePath } from '@aepkit/installation';
import { definePlugin, type Log } from '@aepkit/plugin';
import {
  apiPlugin,
  auditPlugin,
  browserKeysPlugin,
  COMMAND_NAME,
  createPagePlugin,
  historyApiPlugin,
  ignoredPlugin,
  noticesPlugin,
  retentionPlugin,
  settingsPlugin,
} from '@aepkit/plugin-core';
import { followPlugin } from '@aepkit/plugin-follow';
import { identityPlugin } from '@aepkit/plugin-identity';
import { LIVE_PLUGINS, PROGRAM } from '@aepkit/plugin-live';
import { notifyPlugin } from '@aepkit/plugin-notify';
import { otlpExportPlugin } from '@aepkit/plugin-otlp-export';
import { otlpIngestPlugin } from '@aepkit/plugin-otlp-ingest';
import { redactPlugin } from '@aepkit/plugin-redact';
import { subscriptionsPlugin } from '@aepkit/plugin-subscriptions';
import { tailscalePlugin } from '@aepkit/plugin-tailscale';
import { uplinkPlugin } from '@aepkit/plugin-uplink';
import { upstreamPlugin } from '@aepkit/plugin-upstream';
import { webPushPlugin } from '@aepkit/plugin-web-push';
import { weidaPlugin } from '@aepkit/plugin-weida';
import { historyStore } from '@aepkit/storage';

/** The collector: an endpoint that stores Events on disk, and accepts hook calls of agents. */
export const COLLECTOR = {
  role: 'collector',
  store: historyStore,
  plugins: [
    httpPlugin,
    weidaPlugin,
    subscriptionsPlugin,
    apiPlugin,
    auditPlugin,
    noticesPlugin,
    settingsPlugin,
    browserKeysPlugin,
    historyApiPlugin,
    retentionPlugin,
    ignoredPlugin,
    // Plugins stop in reverse order. So these two still send the last Events of those below.
    uplinkPlugin,
    otlpExportPlugin,
    redactPlugin,
    identityPlugin,
    notifyPlugin,
    webPushPlugin,
    ...LIVE_PLUGINS,
    otlpIngestPlugin,
    tailscalePlugin,
    upstreamPlugin,
    followPlugin,
  ],
  // Not `redact`: hook calls depend on its settings to keep the user's secrets out of the history.
  optional: [
    'follow',
    'identity',
    'notify',
    'otlp-export',
    'otlp-ingest',
    'subscriptions',
    'tailscale',
    'uplink',
    'upstream',
    'web-push',
    'weida',
  ],
} as const;

/** The values of all settings of a collector. */
export type CollectorValues = DefinitionValues<typeof COLLECTOR>;

/** Settings for {@link startCollector}. */
export type CollectorSettings = GivenValues<typeof COLLECTOR>;

/** A running collector. */
export interface Collector extends Endpoint {
  /** Folder of the history. */
  readonly data: string;
}

/** Program that runs the collector. The page Settings needs it. */
export interface CollectorProgram {
  /** Sources of its settings. The page Settings writes to their file. */
  readonly sources: SettingSources;
  /** File with the whole hook command, for `installHooks` in `@aepkit/agents/hooks`. */
  readonly hookCommand: string;
  /** File that runs `aep`, so that hooks can start the collector. */
  readonly main: string;
}

/** Options of {@link startCollector}. */
export interface CollectorOptions {
  /** Default: nothing is logged. */
  readonly log?: Log | undefined;
  /** Without it, the page can neither connect agents nor change settings. */
  readonly program?: CollectorProgram | undefined;
  /** Folder of the page to serve, such as `consoleFolder()` of `@aepkit/console`. Default: none. */
  readonly page?: string | undefined;
}

/**
 * Starts a collector.
 *
 * @param settings those that differ from their defaults
 * @throws ConfigError, EndpointError, AccessConfigError
 *
 * @example
 * ```ts
 * const collector = await startCollector({ port: 0, data: '/tmp/history' });
 * console.log(collector.url);
 * await collector.close();
 * ```
 */
export async function startCollector(
  settings: CollectorSettings = {},
  { log, program, page }: CollectorOptions = {},
): Promise<Collector> {
  const sources = { ...program?.sources, options: settings };
  const { data } = loadSomeSettings(dataSettings, sources).values;
  const definition = withPage(program === undefined ? COLLECTOR : withProgram(program), page);
  return { ...(await startEndpoint({ ...definition, sources, log })), data };
}

/** Adds the plugin that serves the page in `folder`, if there is one. */
export function withPage(
  definition: EndpointDefinition,
  folder: string | undefined,
): EndpointDefinition {
  if (folder === undefined) return definition;
  return { ...definition, plugins: [...definition.plugins, createPagePlugin(folder)] };
}

/** Returns the collector with a first plugin that tells the others about the program. */
export function withProgram({ sources, hookCommand, main }: CollectorProgram): EndpointDefinition {
  // Flags and variables of this run are not part of the command with which hooks start the next.
  // It always names the settings file. Otherwise XDG_CONFIG_HOME of an agent could choose another
  // file, and so load a plugin from its project.
  const file = configPath(sources);
  const flags = file === undefined ? [] : ['--config', resolve(file)];
  const installation = new Installation(main);
  const plugin = definePlugin({
    name: 'program',
    provides: [PROGRAM, COMMAND_NAME],
    setup(host) {
      async function startCommand(): Promise<readonly [string, ...string[]]> {
        try {
          if (!installation.isKept) await installation.keep();
          return [nodePath(), installPaths().main, 'collector', ...flags];
        } catch (error) {
          host.log.warn({ err: error }, `hooks can start aepkit only as long as ${main} exists`);
          return [nodePath(), main, 'collector', ...flags];
        }
      }
      host.provide(PROGRAM, { hookCommand, installation, startCommand });
      host.provide(COMMAND_NAME, () => installation.commandName());
    },
  });
  return { ...COLLECTOR, plugins: [plugin, ...COLLECTOR.plugins] };
}
