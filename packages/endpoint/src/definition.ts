// What a program passes to an endpoint: a store, and a list of plugins.
import type { EndpointValues, Settings, SettingSources, Values } from '@aepkit/config';
import type { RouterOptions } from '@aepkit/control';
import type { Commands, EventLog } from '@aepkit/hub';
import type {
  DoctorContext,
  Empty,
  Finding,
  Log,
  Notice,
  Plugin,
  PluginValues,
  Service,
  StoredSession,
} from '@aepkit/plugin';

/** A kind of endpoint, such as the collector. */
export interface EndpointDefinition {
  /** Its role in the discovery document, and its name in messages. */
  readonly role: 'collector' | 'relay';
  readonly store: Store;
  /** In startup order. Plugins from the `plugins` setting come after these. */
  readonly plugins: readonly Plugin[];
  /** Names of the plugins that the `disable-plugins` setting may turn off. Default: none. */
  readonly optional?: readonly string[];
}

/** A definition, with the settings and the log of one run. */
export interface EndpointOptions extends EndpointDefinition {
  /**
   * Where the settings come from. `options.plugins` can also contain plugins themselves. Default:
   * all settings have their defaults.
   */
  readonly sources?: SettingSources;
  /** Default: nothing is logged. */
  readonly log?: Log | undefined;
}

/**
 * Where an endpoint keeps Events. The hub needs it first, so it opens before any plugin is set up.
 */
export interface Store<S extends Settings = Settings> {
  readonly settings?: S;
  /** Services that the open store has for plugins. */
  readonly provides?: readonly Service[];
  /** Returns the files for tokens. Default: none. */
  tokenFiles?(values: PluginValues<S>): TokenFiles;
  /** Throws if the store cannot open with these values. It must have no side effects. */
  check?(values: PluginValues<S>): void | Promise<void>;
  /** Yields its part of `aep doctor`, as a plugin does. */
  doctor?(
    values: PluginValues<S>,
    context: DoctorContext,
  ): AsyncIterable<Finding> | Iterable<Finding>;
  /** Called after all checks, so that an invalid setting leaves no trace on disk. */
  open(values: PluginValues<S>, log: Log): OpenStore | Promise<OpenStore>;
}

/** Files of an endpoint that contain tokens. */
interface TokenFiles {
  /** File of tokens if the setting `token-file` names none. It may be missing. */
  readonly tokens?: string;
  /**
   * File for the owner token, which can emit and observe. The endpoint creates a new one at each
   * start. A caller who can also write beside this file gets all rights: see `proveOwner`.
   */
  readonly ownerToken?: string | undefined;
}

/** The log of an endpoint. If several processes share it, commands need its own router. */
export interface EndpointEvents extends EventLog {
  readonly createRouter?: (options: RouterOptions) => Commands;
}

/** Holds the plugin state that replicas share, as JSON text. Each write gets a unique version. */
export interface StateTable {
  /** Returns all states. `json` is null for those that have one of the `known` versions. */
  read(
    known: readonly string[],
  ): Promise<readonly { name: string; version: string; json: string | null }[]>;
  /** Writes a state unless it has changed since `version`, and returns whether it did. */
  write(name: string, json: string, version: string | undefined): Promise<boolean>;
}

/** A store that is open. */
export interface OpenStore {
  /** Identity of the endpoint, for consumers and for endpoints that subscribe to it. */
  readonly id: string;
  readonly events: EndpointEvents;
  /** Where `shared` plugin state goes. Default: the data folder, like all other state. */
  readonly states?: StateTable | undefined;
  /** The values for {@link Store.provides}, by the name of the service. */
  readonly services?: Readonly<Record<string, unknown>>;
  /** What the owner should know about the opening, such as that the history was lost. */
  readonly notices?: readonly Notice[];
  /** Maximum number of sessions in a full replay. Default: 0, for unknown. */
  readonly sessions?: number;
  /** Returns how far each session is stored from earlier runs. Default: what a replay shows. */
  readonly positions?: () => Promise<readonly StoredSession[]>;
  /** Rejects if Events cannot be read. The health checks call it. */
  readonly checkHealth?: () => Promise<unknown>;
  /** Returns the size of the store on disk, for `GET /metrics`. */
  readonly bytes?: () => Promise<number>;
  /** Called after the last commit. */
  readonly close?: () => Promise<void>;
}

/** Returns the store unchanged. It lets TypeScript infer the type of `values`. */
export function defineStore<S extends Settings = Empty>(store: Store<S>): Store<S> {
  return store;
}

/** The values of all settings of a definition. */
export type DefinitionValues<D extends EndpointDefinition> = EndpointValues &
  Intersection<OwnValues<D['store'] | D['plugins'][number]>>;

/** Settings that a program passes in code. It can pass plugins themselves, and their settings. */
export type GivenValues<D extends EndpointDefinition> = Partial<
  Omit<DefinitionValues<D>, 'plugins'>
> & {
  readonly plugins?: readonly (string | Plugin)[];
  readonly [key: string]: unknown;
};

type OwnValues<Owner> = Owner extends { readonly settings?: infer S extends Settings }
  ? Values<S>
  : never;

/** Turns `A | B` into `A & B`. */
type Intersection<Union> = (Union extends unknown ? (each: Union) => void : never) extends (
  all: infer All,
) => void
  ? All
  : never;
