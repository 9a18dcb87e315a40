import type { EventLog } from '@aepkit/hub';
import type { Deletion } from '@aepkit/hub/durable';

/** The collector's settings that apply to any log. */
export interface LogOptions {
  /**
   * The `store` setting as written. It may list several hosts, which `new URL` rejects, and may
   * contain credentials, so keep it out of messages.
   */
  readonly url: string;
  /** The content of `store-password-file`. */
  readonly password: string | undefined;
  /** How many positions per session a replay by position reaches back: `buffer`. */
  readonly buffer: number;
  /** Maximum memory for buffered Events: `buffer-bytes`. */
  readonly bufferBytes: number;
  /** How long to keep Events: `store-days`. If it isn't set, keep them all. */
  readonly retentionMs: number | undefined;
  /** Logs a failure in the background, which the log is going to retry. */
  readonly onError: (error: unknown) => void;
  /** Logs advice for the operator. */
  readonly onWarning: (message: string) => void;
  /** Logs what a limit has deleted. Call it each time, since the collector sums it up. */
  readonly onDelete: (deleted: Deletion) => void;
}

/** An open log. If it's shared, the collector's health checks call its `sync`. */
export interface ProvidedLog extends EventLog {
  /**
   * Identifies the collector to its peers. All processes that share a log must have the same id.
   * @defaultValue a random id
   */
  readonly id?: string;
  /** The size beyond which the oldest Events are deleted early, for the startup message. */
  readonly maxBytes?: number;
  /** Called after the last commit, or if the log is refused. */
  close?(): Promise<void>;
}

/**
 * Opens the collector's log if `--store` is a URL with one of these schemes. The hub needs the log
 * first, so this happens before any plugin is set up.
 */
export interface LogProvider<Values> {
  /** In lowercase and without the colon, such as `nats`. No two plugins can have the same one. */
  readonly schemes: readonly string[];
  /**
   * Throws if the log cannot open with these options. It must not connect, because
   * `aep config check` calls it too.
   */
  check?(options: LogOptions, values: Values): void | Promise<void>;
  /** If it rejects, the collector prints the error's message and doesn't start. */
  open(options: LogOptions, values: Values): ProvidedLog | Promise<ProvidedLog>;
}
