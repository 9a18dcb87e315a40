import type { EndpointValues, Settings, Values } from '@aepkit/config';

import type { DoctorContext, Finding } from './doctor.js';
import type { Host } from './host.js';
import type { Needs, Service, Services } from './service.js';

/** The settings or needs of a plugin that has none. */
// eslint-disable-next-line @typescript-eslint/no-generated-empty-object-type -- it has no keys
export type Empty = Record<never, never>;

/** The values of the settings of a plugin, and of those that every plugin can read. */
export type PluginValues<S extends Settings> = Values<S> & EndpointValues;

/**
 * A binding or a feature of an endpoint. A package exports it as its default.
 *
 * An endpoint calls `check` of all plugins, then `setup` of all plugins, in the order of their
 * list. Then it listens, and runs their {@link Lifecycle}.
 */
export interface Plugin<S extends Settings = Settings, N extends Needs = Needs> {
  /** Name in messages. Lower-case letters, digits and dashes. It must be unique in an endpoint. */
  readonly name: string;
  /**
   * Its settings, made with `@aepkit/config`. The key `line-port` also gives the flag `--line-port`
   * and the variable `AEP_LINE_PORT`. No two plugins can have the same key.
   */
  readonly settings?: S;
  /**
   * Services of earlier plugins that `setup` gets. If one is missing, the endpoint does not start.
   */
  readonly needs?: N;
  /** Services that `setup` passes to {@link Host.provide}. */
  readonly provides?: readonly Service[];
  /**
   * Throws if the plugin cannot start with these values. It must change nothing, because
   * `aep config check` calls it, too.
   */
  check?(values: PluginValues<S>): void | Promise<void>;
  /** Adds routes and services. It starts nothing: no server, no timer, and no change of data. */
  setup(
    host: Host,
    values: PluginValues<S>,
    services: Services<N>,
  ): Lifecycle<S> | undefined | Promise<Lifecycle<S> | undefined>;
  /** Yields its part of `aep doctor`. It runs in that command, and not in the endpoint. */
  doctor?(
    values: PluginValues<S>,
    context: DoctorContext,
  ): AsyncIterable<Finding> | Iterable<Finding>;
}

/**
 * The work of a plugin, in the order of the calls. Plugins start in the order of their list, and
 * stop and close in reverse.
 *
 * If the start of the endpoint fails, it calls `stop` and `close` of every plugin that was set up.
 * So both must be safe without `start`.
 */
export interface Lifecycle<S extends Settings = Settings> {
  /**
   * Called when the endpoint listens at `url`. If it throws or takes more than 10 minutes, the
   * endpoint does not start.
   */
  start?(url: string): void | Promise<void>;
  /**
   * Called when all plugins have started. Work that cannot be undone begins here, such as deleting.
   */
  ready?(): void;
  /** Returns a few words for the start message, such as `reading from http://127.0.0.1:8787`. */
  describe?(): string | undefined;
  /**
   * Called when `public-url` or one of its settings with `live: true` has changed, and `check` has
   * passed. If it throws, the old values stay in force.
   */
  reload?(values: PluginValues<S>): void | Promise<void>;
  /** Called first at the end. Consumers are still connected, and Events can still be stored. */
  stop?(): void | Promise<void>;
  /** Called when the hub has closed all sinks. A binding closes its server here. */
  close?(): void | Promise<void>;
}

/**
 * Returns the plugin unchanged. It lets TypeScript infer the types of `values` and `services`.
 *
 * @example
 * export default definePlugin({
 *   name: 'hello',
 *   setup(host) {
 *     host.route('/hello', ['GET'], 'observe', () => json({ text: 'hello' }));
 *   },
 * });
 */
export function definePlugin<S extends Settings = Empty, N extends Needs = Empty>(
  plugin: Plugin<S, N>,
): Plugin<S, N> {
  return plugin;
}
