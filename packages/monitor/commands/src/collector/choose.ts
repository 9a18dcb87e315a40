// `aep collector` runs the monitor, or the kit's plain collector if a store is set.
import { CliError } from '@aepkit/commands';
import type { Server } from '@aepkit/commands/server';
import { type Settings, type SettingSources, string } from '@aepkit/config';
import { configPath, loadSomeSettings, lockSetting } from '@aepkit/config/internal';
import { describePlainCollector, findCollector } from '@aepkit/history/storage/running-collector';

import type { MonitorContext, Servers } from '../context.js';

/** All that's needed of the collector's setting, without loading the collector. */
const STORE = { store: string({ help: '' }) };

const NOT_WITH_STORE =
  "it's a setting of the monitor, which doesn't run with a store. Remove one of the two";
const NOT_WITH_MONITOR =
  'the monitor and its page keep their history in the data folder. For a collector with a store and no page, run: aep collector --store PLACE';

export function hasStore(sources: SettingSources): boolean {
  return loadSomeSettings(STORE, sources).values.store !== undefined;
}

/**
 * Returns the collector that these settings are for.
 *
 * @throws {@link ConfigError} if they include a setting that only the other one has
 */
export function chooseCollector(
  { monitor, collector }: Servers,
  sources: SettingSources,
  { needsMonitor = false, warn }: { needsMonitor?: boolean; warn?: (text: string) => void } = {},
): Server {
  const { store } = loadSomeSettings(STORE, sources).origins;
  if (needsMonitor || store === 'default') {
    reject(onlyIn(collector, monitor), sources, NOT_WITH_MONITOR);
    return monitor;
  }

  // Someone whose settings file is for their monitor can still try a store from the command line.
  const settings = onlyIn(monitor, collector);
  reject(
    settings,
    store === 'file' ? sources : { ...sources, userConfig: undefined },
    NOT_WITH_STORE,
  );
  const { origins } = loadSomeSettings(settings, sources);
  const ignored = Object.keys(settings).filter((key) => origins[key] === 'file');
  if (ignored.length > 0) {
    warn?.(
      `aep: warning: ignoring the monitor's settings in ${configPath(sources)}: ${ignored.join(', ')}`,
    );
  }
  return collector;
}

/** Throws if the user's collector is a plain one, by its settings or as it's running now. */
export async function requireMonitor(context: MonitorContext): Promise<void> {
  reject(STORE, context.sources, NOT_WITH_MONITOR);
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
