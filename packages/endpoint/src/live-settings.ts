import { unwatchFile, watchFile } from 'node:fs';

import { configPath, loadSettings } from '@aepkit/config';
import type { Log } from '@aepkit/plugin';
import { serial } from '@aepkit/utils';

import type { AllValues, Configuration } from './configuration.js';
import { checkTokenSetting } from './endpoint-access.js';
import type { PluginRunner } from './plugin-runner.js';

/** How often the endpoint looks whether the settings file has changed, in milliseconds. */
const WATCH_MS = 1000;

/** Applies the settings with `live: true` while an endpoint runs. */
export class LiveSettings {
  readonly #configuration: Configuration;
  readonly #plugins: PluginRunner;
  readonly #log: Log;
  readonly #keys: readonly string[];
  readonly #inOrder = serial();
  #values: AllValues;

  constructor(configuration: Configuration, plugins: PluginRunner, log: Log) {
    const { settings, values } = configuration;
    this.#configuration = configuration;
    this.#plugins = plugins;
    this.#log = log;
    this.#keys = Object.keys(settings).filter((key) => settings[key]?.live === true);
    this.#values = values;
  }

  /**
   * Reads the settings, and applies the live ones. Resolves with all values that it has read.
   * Rejects if they are invalid.
   */
  reload(): Promise<AllValues> {
    return this.#inOrder(async () => {
      const { settings, sources } = this.#configuration;
      const loaded = loadSettings(settings, sources);
      checkTokenSetting(loaded);
      const read = loaded.values as AllValues;
      const live = Object.fromEntries(this.#keys.map((key) => [key, read[key]]));
      const next = { ...this.#values, ...live };
      await this.#plugins.reload(this.#values, next);
      this.#values = next;
      return read;
    });
  }

  /** Reloads after each change of the settings file. Returns a function that ends this. */
  watch(): () => void {
    const file = configPath(this.#configuration.sources);
    if (file === undefined || this.#keys.length === 0) return () => undefined;
    const onChange = (): void => {
      this.reload().catch((error: unknown) => {
        this.#log.warn(
          { err: error },
          'cannot apply the changed settings file: the old settings stay in force',
        );
      });
    };
    watchFile(file, { interval: WATCH_MS, persistent: false }, onChange);
    return () => unwatchFile(file, onChange);
  }
}
