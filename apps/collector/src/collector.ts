import { resolve } from 'node:path';

import { Installation, installPaths, nodePath } from '@aepkit/agents/installation';
import { weidaPlugin } from '@aepkit/binding-weida/plugin';
import { configPath, dataSettings, loadSomeSettings, type SettingSources } from '@aepkit/config';
import {
  type DefinitionValues,
  type Endpoint,
  type EndpointDefinition,
  type GivenValues,
  httpPlugin,
  startEndpoint,
} from '@aepkit/endpoint';
import {
  identityPlugin,
  redactPlugin,
  subscriptionsPlugin,
  upstreamPlugin,
} from '@aepkit/endpoint/plugins';
import { historyStore } from '@aepkit/history/storage';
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
} from '@aepkit/monitor-plugins/core';
import { followPlugin } from '@aepkit/monitor-plugins/follow';
import { LIVE_PLUGINS, PROGRAM } from '@aepkit/monitor-plugins/live';
import { notifyPlugin } from '@aepkit/monitor-plugins/notify';
import { otlpExportPlugin } from '@aepkit/monitor-plugins/otlp-export';
import { otlpIngestPlugin } from '@aepkit/monitor-plugins/otlp-ingest';
import { tailscalePlugin } from '@aepkit/monitor-plugins/tailscale';
import { uplinkPlugin } from '@aepkit/monitor-plugins/uplink';
import { webPushPlugin } from '@aepkit/monitor-plugins/web-push';
import { definePlugin, type Log } from '@aepkit/plugin';

/** The collector: an endpoint that stores Events on disk and accepts agents' hook calls. */
export const COLLECTOR = {
  role: 'collector',
  store: historyStore,
  plugins: [
    // Plugins close in reverse order, and a socket's last Events still have to be redacted.
    redactPlugin,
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
    // Plugins stop in reverse order, so these two can still forward the final Events of later ones.
    uplinkPlugin,
    otlpExportPlugin,
    identityPlugin,
    notifyPlugin,
    webPushPlugin,
    ...LIVE_PLUGINS,
    otlpIngestPlugin,
    tailscalePlugin,
    upstreamPlugin,
    followPlugin,
  ],
  // `redact` isn't optional: hook calls rely on its settings to keep secrets out of the history.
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

/** A collector's resolved settings. */
export type CollectorValues = DefinitionValues<typeof COLLECTOR>;

/** Overrides for any of the collector's settings. */
export type CollectorSettings = GivenValues<typeof COLLECTOR>;

/** A running collector. */
export interface Collector extends Endpoint {
  /** The folder that holds the history. */
  readonly data: string;
}

/** Describes the program that hosts the collector, for the Settings page. */
export interface CollectorProgram {
  /** Where its settings come from. The Settings page writes to the file named here. */
  readonly sources: SettingSources;
  /** Path to the bundled hook command, for `installHooks` in `@aepkit/agents/hooks`. */
  readonly hookCommand: string;
  /** Path to the `aep` entry point, which hooks use to start the collector. */
  readonly main: string;
}

export interface CollectorOptions {
  /** Nothing is logged without one. */
  readonly log?: Log | undefined;
  /** Without it, the page can neither connect agents nor change settings. */
  readonly program?: CollectorProgram | undefined;
  /** The built page to serve, such as `consoleFolder()` from `@aepkit/console`. */
  readonly page?: string | undefined;
}

/**
 * Starts a collector.
 *
 * @throws ConfigError if a setting is invalid.
 * @throws AccessConfigError if the address requires a token or TLS.
 * @throws EndpointError if the address, the store or a plugin is unusable.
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

/** Prepends a plugin that describes the host program to the other plugins. */
export function withProgram({ sources, hookCommand, main }: CollectorProgram): EndpointDefinition {
  // Hooks restart the collector without this run's flags and variables, but always with its
  // settings file. Otherwise an agent could set XDG_CONFIG_HOME to load a plugin from its project.
  const file = configPath(sources);
  const flags = file === undefined ? [] : ['--config', resolve(file)];
  const installation = new Installation(main);
  const plugin = definePlugin({
    name: 'program',
    provides: [PROGRAM, COMMAND_NAME],
    setup(host) {
      async function startCommand(): Promise<readonly [string, ...string[]]> {
        try {
          if (!installation.hasCopy) await installation.installCopy();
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
