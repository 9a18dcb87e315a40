import type { OwnerToken } from '@aepkit/access/owner-token';
import type { WireEvent } from '@aepkit/envelope';

/** How commands find the user's own collector. The program that lists the commands supplies it. */
export interface LocalCollector {
  /** Returns the file to which it writes its address and owner token at each start. */
  ownerTokenFile(): string;
  /** Returns the content of that file if the collector is running, and at `url` if there is one. */
  findOwner(url?: string): Promise<OwnerToken | undefined>;
  /**
   * Proves write access to the folder of an owner token file, and returns the token with all
   * rights. Returns undefined if the proof fails, or if the caller must not have those rights.
   */
  proveOwner(file: string, url: string): Promise<string | undefined>;
  /** Returns what to try when a collector doesn't respond. */
  unreachableAdvice(): string;
  /** Expands a session id prefix. Returns an unknown id unchanged. */
  wholeId(id: string, flags: { readonly url?: string | undefined }): Promise<string>;
  /**
   * Returns a function that reduces an Event to what the caller may see with the user's token, or
   * drops it. Undefined if the caller may see everything.
   */
  limitEvents(
    url: string,
  ): Promise<((wire: WireEvent) => Promise<WireEvent | undefined>) | undefined>;
}
