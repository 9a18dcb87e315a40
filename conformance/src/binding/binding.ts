import type { Backend } from '@aepkit/binding';
import type { Client } from '@aepkit/client/resume';

/** A binding's running server. */
export interface BindingServer {
  /** The address to pass to `connect`. */
  readonly url: string;
  /** Drops all connections and frees the port. The backend has been closed by then. */
  close(): unknown;
}

/** The client options that the checks set, named as in every aepkit client's `connect`. */
export interface CallerOptions {
  /** Undefined for a caller without a token. */
  readonly token: string | undefined;
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
  readonly maxAttempts?: number;
}

/** A binding to check. */
export interface Binding {
  /**
   * Starts the binding's server. Called again to test restarts.
   *
   * Existing clients have to reach the new server. If `url` is a broker's address, `port` is the
   * broker's too, so ignore it.
   *
   * @param port 0 the first time, and on a restart the port in the `url` that it returned
   */
  serve(backend: Backend, port: number): BindingServer | Promise<BindingServer>;
  /** Creates a client for the binding's address. */
  connect(url: string, options: CallerOptions): Client;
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
   * If your server relies on a lease to end the subscriptions of readers that left, the check
   * `close` needs that lease to be shorter.
   *
   * @defaultValue 60_000
   */
  readonly timeoutMs?: number;
}
