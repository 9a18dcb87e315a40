// The collector and the monitor are easy to mix up, so each refuses what's meant for the other.
import { CliError, UsageError } from '@aepkit/commands';
import type { Server } from '@aepkit/commands/server';
import { endpointSettings, type Settings, type SettingSources, string } from '@aepkit/config';
import { configPath, loadSomeSettings, lockSetting } from '@aepkit/config/internal';
import { describeCollector, findRunningServer } from '@aepkit/history/storage/running-server';
import { ignoreErrors } from '@aepkit/utils';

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
 */
export function rejectMonitorSettings(
  { monitor, collector }: Servers,
  sources: SettingSources,
): void {
  const config = configPath(sources);
  const reason = 'only the monitor has this setting. Remove it, or run: aep monitor';
  reject(onlyIn(monitor, collector), { ...sources, config, env: {} }, reason);
}

/**
 * Warns about settings in the monitor's file that a collector has too, since it won't read them.
 *
 * @throws {@link UsageError} if one is the store, because Events would go somewhere else
 */
export function checkUnreadSettings(
  context: MonitorContext,
  collector: Server,
  sources: SettingSources,
): void {
  if (configPath(sources) !== undefined) return;
  const file = context.settingsFile;
  const settings = { ...endpointSettings, ...Object.fromEntries(listSettings(collector)) };
  // A mistake in the monitor's file is no reason to stop a collector.
  const loaded = ignoreErrors(() =>
    loadSomeSettings<Settings>(settings, { ...sources, config: file }),
  );
  const unread = Object.keys(settings).filter((key) => loaded?.origins[key] === 'file');
  if (unread.length === 0) return;
  const problem = `${file} sets ${unread.join(', ')}, but a collector only reads a file that you name with --config`;
  if (unread.includes('store')) throw new UsageError(problem);
  context.say(`aep: warning: ${problem}`);
}

/** Throws if the user's settings are a collector's, or one is running on their data folder. */
export async function requireMonitor(context: MonitorContext): Promise<void> {
  reject(STORE, context.sources, FOR_COLLECTOR);
  const { data } = context.settings();
  const running = await findRunningServer(data);
  if (running?.isCollector === true) throw new CliError(describeCollector(running, data));
}

function listSettings({ store, plugins }: Server) {
  return [store, ...plugins].flatMap(({ settings = {} }) => Object.entries(settings));
}

function onlyIn(server: Server, other: Server): Settings {
  const shared = listSettings(other).map(([key]) => key);
  return Object.fromEntries(listSettings(server).filter(([key]) => !shared.includes(key)));
}

function reject(settings: Settings, sources: SettingSources, reason: string): void {
  const locked = Object.entries(settings).map(([key, each]) => [key, lockSetting(each, reason)]);
  loadSomeSettings(Object.fromEntries(locked) as Settings, sources);
}
