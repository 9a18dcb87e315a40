// The public types. They import nothing, so that users don't need the types of `ws`.

/** An endpoint, and how to check it. */
export interface Target {
  /** Base URL of the endpoint, without `/events`. */
  readonly url: string;
  /** Token with the scopes `emit`, `observe` and `control`. Without it, some checks are skipped. */
  readonly token?: string | undefined;
  /** Longest wait for one response, in milliseconds. Default: 10 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * Whether a check may overfill the replay buffer of the endpoint. That can evict other Events.
   * Default: `false`.
   */
  readonly exhaust?: boolean;
  /** Names of the checks to run. Default: all. */
  readonly only?: readonly string[] | undefined;
}

/** Result of one check. */
export interface CheckResult {
  readonly name: string;
  /** What the check verifies, in one sentence. */
  readonly rule: string;
  /** Where the specification says so, such as `AEP-0003 §6.5`. */
  readonly section: string;
  /** `warning`: the endpoint conforms, but does something that isn't recommended. */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped';
  /** The reason for any result but `passed`. It can contain text of the endpoint. */
  readonly detail?: string;
}
