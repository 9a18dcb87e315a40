import type { Client } from '@aepkit/client/resume';

/** The settings that the checks need. Pass all of them to `startCollector`. */
export interface CollectorSettings {
  readonly port: number;
  readonly data: string;
  readonly 'token-file': string;
  readonly 'max-event-bytes': number;
  readonly 'queue-bytes': number;
  readonly 'shutdown-ms': number;
  readonly buffer: number;
}

/** The part of the result of `startCollector` that the checks use. */
export interface RunningCollector {
  readonly url: string;
  reload(): Promise<void>;
  close(): Promise<void>;
}

/** Options for a client. They are those of `connect` in all clients of aepkit. */
export interface Caller {
  /** Undefined for a caller without a token. */
  readonly token: string | undefined;
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
}

/** A binding to check. */
export interface Binding {
  /**
   * Name under which its plugin advertises its address. Leave it out if its client takes the base
   * URL of the collector.
   */
  readonly name?: string;
  /**
   * Starts a collector with the plugin of the binding. It is called again for a restart.
   *
   * @param port for the binding: 0 at first, and then the port of its first address
   */
  start(settings: CollectorSettings, port: number): Promise<RunningCollector>;
  /** Creates a client for the address of the binding. */
  connect(url: string, caller: Caller): Client;
  /**
   * For a transport that proves its callers by keys, and sends no token. Returns the entry for the
   * key that `connect` will use in place of a token, such as `key:sha256:…`.
   */
  identify?(token: string): string | Promise<string>;
  /** Names of the checks to skip, each with the reason. Default: none. */
  readonly skip?: Readonly<Record<string, string>>;
  /** Longest time for one check, in milliseconds. Default: 60,000. */
  readonly timeoutMs?: number;
}
