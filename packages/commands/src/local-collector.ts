/** How commands find the user's own collector. The program that lists the commands supplies it. */
export interface LocalCollector {
  /** Returns the port in its settings. */
  port(): number;
  /** Returns the file to which it writes its address and owner token at each start. */
  ownerTokenFile(): string;
  /**
   * Proves write access to the folder of an owner token file, and returns the token with all
   * rights. Returns undefined if the proof fails, or if the caller must not have those rights.
   */
  proveOwner(file: string, url: string): Promise<string | undefined>;
  /** Returns what to try when a collector doesn't respond. */
  unreachableAdvice(): string;
  /** Expands a session id prefix. Returns an unknown id unchanged. */
  wholeId(id: string, flags: { readonly url?: string | undefined }): Promise<string>;
}
