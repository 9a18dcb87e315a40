import type { Client } from '@aepkit/client/resume';

/** The settings that the checks need. For `startRelay`, pass `data` as `store`. */
export interface CollectorSettings {
  readonly port: number;
  readonly data: string;
  readonly 'token-file': string;
  readonly 'max-event-bytes': number;
  readonly 'queue-bytes': number;
  readonly 'shutdown-ms': number;
  readonly buffer: number;
}

/** What the checks need from the running relay or collector. */
export interface RunningCollector {
  readonly url: string;
  reload(): Promise<void>;
  close(): Promise<void>;
}

/** The client options that the checks set, named as in every aepkit client's `connect`. */
export interface Caller {
  /** Undefined for a caller without a token. */
  readonly token: string | undefined;
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
}

/** A binding to check. */
export interface Binding {
  /**
   * The name under which the plugin advertises its address. Omit it if the client connects to the
   * collector's base URL.
   */
  readonly name?: string;
  /**
   * Starts a collector with the binding's plugin. Called again to test restarts.
   *
   * @param port the port for the binding: 0 the first time, and its previous port on a restart
   */
  start(settings: CollectorSettings, port: number): Promise<RunningCollector>;
  /** Creates a client for the binding's address. */
  connect(url: string, caller: Caller): Client;
  /**
   * For transports that authenticate with keys instead of tokens. Returns the token file entry,
   * such as `key:sha256:…`, for the key that `connect` will use in place of this token.
   */
  identify?(token: string): string | Promise<string>;
  /** Maps the names of checks to skip to the reason. */
  readonly skip?: Readonly<Record<string, string>>;
  /**
   * Timeout per check, in milliseconds.
   *
   * @defaultValue 60_000
   */
  readonly timeoutMs?: number;
}
