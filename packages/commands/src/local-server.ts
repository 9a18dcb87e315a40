import type { OwnerToken } from '@aepkit/access/internal/owner-token';
import type { WireEvent } from '@aepkit/envelope';

/** Lets commands find the user's own collector or monitor. Supplied by the host program. */
export interface LocalServer {
  /** Returns the file where the server writes its URL and owner token on startup. */
  ownerTokenFile(): string;
  /**
   * Reads the owner token file if the server is running and, when `url` is given, listening
   * there.
   */
  findOwner(url?: string): Promise<OwnerToken | undefined>;
  /**
   * Returns the key that any of the user's servers has left for its URL, once it has proved to be
   * that server. The key can only read and send Events.
   */
  findKey(url: string): Promise<Pick<OwnerToken, 'url' | 'token'> | undefined>;
  /**
   * Proves write access to an owner token file's folder in exchange for a token with full rights.
   * Returns undefined if the proof fails or the caller isn't entitled to them.
   */
  proveOwner(file: string, url: string): Promise<string | undefined>;
  /**
   * Sends a request to the server that `findOwner` has found. An owner must use its loopback
   * address, which a certificate for a host name doesn't cover.
   */
  fetch(
    url: string,
    request: OwnRequest,
  ): Promise<{ readonly status: number; text(): Promise<string> }>;
  /** Returns whether the running server has a history that sessions can be deleted from. */
  hasHistory(): Promise<boolean>;
  /** Returns what to try when a server doesn't respond. */
  unreachableAdvice(): string;
  /** Looks up a session by its number, id or short id. */
  resolveSession(
    name: string,
    flags: { readonly url?: string | undefined },
  ): Promise<NamedSession | undefined>;
  /**
   * Returns a function that reduces an Event to what the caller may see with the user's token, or
   * drops it. Undefined if the caller may see everything.
   */
  createScopeFilter(
    source: ScopeSource,
  ): Promise<((wire: WireEvent) => Promise<WireEvent | undefined>) | undefined>;
}

export interface OwnRequest {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly timeoutMs: number;
}

/** The server that knows each session's project. */
export interface ScopeSource {
  readonly findUrl: () => Promise<string>;
  /** Whether it's read with its local key, and so isn't the server of the data folder. */
  readonly hasLocalKey?: true | undefined;
  /** Called while it's unavailable. Resolves to false to give up, which hides the Event. */
  readonly waitToRetry: () => Promise<boolean>;
}

/** The session that a user has named. */
export interface NamedSession {
  /** Its whole id, even if that ends in a slash. */
  readonly session: string;
  /** Both are set if it was named by its number, since other sources may use the same id. */
  readonly source?: string;
  readonly sessionId?: number;
}
