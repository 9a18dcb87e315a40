import { unwatchFile, watchFile } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';

import { readSettings, replaceSettings } from '@aepkit/agents/hooks';
import type { Chosen } from '@aepkit/api';
import {
  changeSettings,
  collectorSettings,
  type CollectorValues,
  configPath,
  loadSettings,
  type SettingChanges,
  type SettingSources,
} from '@aepkit/config';
import { type EndpointLog, RouteError } from '@aepkit/endpoint';
import { serial } from '@aepkit/utils';

import { CAPTURE_KEYS } from './hooks/settings.js';
import { checkNotifySettings, NOTIFY_KEYS } from './notify/settings.js';

/** How often the collector looks whether the settings file has changed, in milliseconds. */
const WATCH_MS = 1000;

/** Settings that take effect while the collector runs. */
export const LIVE_KEYS: readonly (keyof CollectorValues)[] = [
  ...CAPTURE_KEYS,
  ...NOTIFY_KEYS,
  'autostart',
];

/** Settings that set-up asks for. */
const CHOICES = ['capture', 'autostart'] as const;

/**
 * The settings of a collector. Some of them can change while it runs: by set-up, or because the
 * settings file was edited.
 */
export type LiveSettings = ReturnType<typeof createLiveSettings>;

/**
 * Creates {@link LiveSettings}. Without `sources` the settings never change. Throws ConfigError.
 */
export function createLiveSettings(
  values: CollectorValues,
  sources: SettingSources | undefined,
  log: EndpointLog,
) {
  checkNotifySettings(values);
  const file = sources && configPath(sources);
  const listeners: ((values: CollectorValues) => void | Promise<void>)[] = [];
  let current = values;
  const inOrder = serial();

  const reload = (): Promise<void> =>
    inOrder(async () => {
      if (sources === undefined) return;
      const read = loadSettings(collectorSettings, sources).values;
      const changed = {
        ...current,
        ...Object.fromEntries(LIVE_KEYS.map((key) => [key, read[key]])),
      };
      if (isDeepStrictEqual(changed, current)) return;
      checkNotifySettings(changed);
      for (const apply of listeners) await apply(changed);
      current = changed;
    });
  const onFile = (): void => {
    reload().catch((error: unknown) => {
      log.warn(
        { err: error },
        'cannot apply the changed settings file: the old settings stay in force',
      );
    });
  };

  return {
    /** Returns the settings in force. */
    current: () => current,
    /**
     * Calls `apply` for each change. `current` keeps the old values during the call, and for good
     * if `apply` throws. Earlier listeners are not undone.
     */
    onChange: (apply: (typeof listeners)[number]) => void listeners.push(apply),
    /** Reads the settings file now, and applies it. Rejects with ConfigError. */
    reload,
    /** Returns the settings that set-up asks for. */
    choices(): Chosen {
      const origins = sources && loadSettings(collectorSettings, sources).origins;
      // Without `sources`, a program has passed the values. The page cannot change them, as with
      // flags.
      const choice = <Key extends keyof Chosen>(key: Key) => ({
        value: current[key],
        origin: origins?.[key] ?? ('flag' as const),
      });
      return { capture: choice('capture'), autostart: choice('autostart') };
    },
    /**
     * Writes settings that set-up asks for into the file, and applies them. Throws RouteError
     * `setting-fixed` if a flag or a variable beats the file.
     */
    async choose(changes: { capture?: string; autostart?: boolean }): Promise<void> {
      if (sources === undefined || file === undefined) {
        throw new RouteError(409, 'setting-fixed', 'this collector has no settings file');
      }
      const { origins } = loadSettings(collectorSettings, sources);
      const fixed = CHOICES.find(
        (key) => key in changes && ['flag', 'environment'].includes(origins[key]),
      );
      if (fixed !== undefined) {
        const by = origins[fixed] === 'flag' ? `--${fixed}` : collectorSettings[fixed].env;
        throw new RouteError(
          409,
          'setting-fixed',
          `${by} decides this. To choose it here, start the collector without ${by}`,
        );
      }
      await saveSettings(file, changes);
      await reload();
    },
    start() {
      if (file !== undefined) watchFile(file, { interval: WATCH_MS, persistent: false }, onFile);
    },
    close() {
      if (file !== undefined) unwatchFile(file, onFile);
    },
  };
}

/**
 * Writes settings into a settings file, which only its owner can read if it is new. Throws
 * ConfigError and HookError.
 */
export async function saveSettings(file: string, changes: SettingChanges): Promise<void> {
  const before = await readSettings(file);
  const after = changeSettings(collectorSettings, { text: before ?? '', name: file }, changes);
  if (after !== before) await replaceSettings(file, { before, after });
}
