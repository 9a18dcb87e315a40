// The collector and the monitor are easy to mix up, so each refuses what's meant for the other.
import { CliError, UsageError } from '@aepkit/commands';
import type { Server } from '@aepkit/commands/server';
import { type Settings, type SettingSources, string } from '@aepkit/config';
import { configPath, loadSomeSettings, lockSetting } from '@aepkit/config/internal';
import { describePlainCollector, findCollector } from '@aepkit/history/storage/running-collector';
import { ignoreErrors, quoteWord } from '@aepkit/utils';

import type { MonitorContext, Servers } from '../context.js';

/** All that's needed of the collector's setting, without loading the collector. */
const STORE = { store: string({ help: '' }) };

const FOR_COLLECTOR =
  'the monitor keeps its history in the data folder. For a store, run: aep collector --store PLACE';

/** @throws {@link ConfigError} if `sources` set something that only the collector has */
export function rejectCollectorSettings(
  { monitor, collector }: Servers,
  sources: SettingSources,
): void {
  reject(onlyIn(collector, monitor), sources, FOR_COLLECTOR);
}

/**
 * Variables are exempt, since people export some of the monitor's for their hooks.
 *
 * @throws {@link ConfigError} if a flag or the file sets something that only the monitor has
 * @throws {@link UsageError} if a store in the monitor's settings file would be ignored
 */
export function rejectMonitorSettings(
  { monitor, collector }: Servers,
  sources: SettingSources,
): void {
  const config = configPath(sources);
  const reason = 'only the monitor has this setting. Remove it, or run: aep monitor';
  reject(onlyIn(monitor, collector), { ...sources, config, env: {} }, reason);

  const { userConfig } = monitor.sources;
  if (config !== undefined || userConfig === undefined) return;
  // A mistake in the monitor's file is no reason to stop a collector.
  const stray = ignoreErrors(() => loadSomeSettings(STORE, { ...sources, userConfig }));
  if (stray?.origins.store !== 'file') return;
  throw new UsageError(
    `${userConfig} sets a store, but a collector only reads a file that you name. Remove that line, or run: aep collector --config ${quoteWord(userConfig)}`,
  );
}

/** Throws if the user's settings are a collector's, or one is running on their data folder. */
export async function requireMonitor(context: MonitorContext): Promise<void> {
  reject(STORE, context.sources, FOR_COLLECTOR);
  const { data } = context.settings();
  const running = await findCollector(data);
  if (running?.isPlain === true) throw new CliError(describePlainCollector(running, data));
}

function onlyIn(server: Server, other: Server): Settings {
  const list = ({ store, plugins }: Server) =>
    [store, ...plugins].flatMap(({ settings = {} }) => Object.entries(settings));
  const shared = list(other).map(([key]) => key);
  return Object.fromEntries(list(server).filter(([key]) => !shared.includes(key)));
}

function reject(settings: Settings, sources: SettingSources, reason: string): void {
  const locked = Object.entries(settings).map(([key, each]) => [key, lockSetting(each, reason)]);
  loadSomeSettings(Object.fromEntries(locked) as Settings, sources);
}
