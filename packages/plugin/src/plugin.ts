import type { EndpointValues, Settings, Values } from '@aepkit/config';

import type { DoctorContext, Finding } from './doctor.js';
import type { Host } from './host.js';
import type { LogProvider } from './log-provider.js';
import type { Needs, Service, Services } from './service.js';

/** The settings or needs of a plugin that has none. */
// eslint-disable-next-line @typescript-eslint/no-generated-empty-object-type -- it has no keys
export type Empty = Record<never, never>;

/**
 * The values of a plugin's own settings, plus the shared ones, such as `port`, `public-url` and
 * `max-event-bytes`. In a collector, they include `data`.
 */
export type PluginValues<S extends Settings> = Values<S> & EndpointValues;

/**
 * A binding, a log or a feature of an endpoint. It's a package's default export.
 *
 * An endpoint calls every plugin's `check` and then every plugin's `setup`, in list order. It then
 * starts listening and runs each {@link Lifecycle}.
 *
 * A plugin that is missing, has the wrong shape, lacks a service or throws in `setup` aborts
 * startup. All plugins are then closed, and nothing is deleted.
 */
export interface Plugin<S extends Settings = Settings, N extends Needs = Needs> {
  /** A unique name for messages, made of lowercase letters, digits and dashes. */
  readonly name: string;
  /**
   * Its settings, made with `@aepkit/config`. The key `line-port` also defines the flag
   * `--line-port` and the variable `AEP_LINE_PORT`. No two plugins can use the same key.
   */
  readonly settings?: S;
  /**
   * Services from earlier plugins, which are passed to `setup`. If one is missing, the endpoint
   * does not start.
   */
  readonly needs?: N;
  /** Services that `setup` passes to {@link Host.provide}. */
  readonly provides?: readonly Service[];
  /** Adds a log that a collector's `store` setting can name. Such a plugin needs no `setup`. */
  readonly store?: LogProvider<PluginValues<S>>;
  /**
   * Throws if the plugin cannot start with these values. It must have no side effects, because
   * `aep config check` calls it too.
   */
  check?(values: PluginValues<S>): void | Promise<void>;
  /** Adds routes and services. It must not start servers or timers, or change any data. */
  setup?(
    host: Host,
    values: PluginValues<S>,
    services: Services<N>,
  ): Lifecycle<S> | undefined | Promise<Lifecycle<S> | undefined>;
  /**
   * Yields its part of `aep doctor`. It runs in that command's process, not in the endpoint.
   *
   * That command only checks the monitor. Read your state with `readState`.
   */
  doctor?(
    values: PluginValues<S>,
    context: DoctorContext,
  ): AsyncIterable<Finding> | Iterable<Finding>;
}

/**
 * A plugin's lifecycle hooks, in the order they're called. Plugins start in list order, and stop
 * and close in reverse.
 *
 * If startup fails, the endpoint calls `stop` and `close` on every plugin that was set up, so both
 * must be safe to call without `start`.
 *
 * `stop` and `close` time out after 30 seconds.
 */
export interface Lifecycle<S extends Settings = Settings> {
  /**
   * Called once the endpoint is listening at `url`. If it throws or takes more than 10 minutes, the
   * endpoint does not start.
   */
  start?(url: string): void | Promise<void>;
  /** Called once all plugins have started. Begin irreversible work, such as deleting, here. */
  ready?(): void;
  /** Returns a few words for the startup message, such as `reading from http://127.0.0.1:8787`. */
  describe?(): string | undefined;
  /**
   * Called when `public-url` or one of its settings with `live: true` has changed, and `check` has
   * passed. If it throws, the old values stay in effect.
   */
  reload?(values: PluginValues<S>): void | Promise<void>;
  /** Called when shutdown begins. Consumers are still connected, and Events can still be stored. */
  stop?(): void | Promise<void>;
  /** Called when the hub has closed all sinks. A binding closes its server here. */
  close?(): void | Promise<void>;
}

/**
 * Returns the plugin unchanged. It lets TypeScript infer the types of `values` and `services`.
 *
 * @example
 * ```ts
 * export default definePlugin({
 *   name: 'hello',
 *   setup(host) {
 *     host.route('/hello', ['GET'], 'observe', () => json({ text: 'hello' }));
 *   },
 * });
 * ```
 */
export function definePlugin<S extends Settings = Empty, N extends Needs = Empty>(
  plugin: Plugin<S, N>,
): Plugin<S, N> {
  return plugin;
}
