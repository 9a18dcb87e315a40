// These types import nothing, so that users don't need `@types/ws`.

/** The `agent` of all Events that the checks send. */
export const AGENT = 'aep-conformance';
/** How the names of the checks' sessions start. */
export const SESSION_PREFIX = 'conformance-';

/** An endpoint, and how to check it. */
export interface Target {
  /** Base URL of the endpoint, without `/events`. */
  readonly url: string;
  /** A check is skipped if it needs a token, or a scope that this one lacks. */
  readonly token?: string | undefined;
  /**
   * Skips the checks that need a token anyway. Set it if `token` only gets you in, and the endpoint
   * hasn't been set up to check tokens.
   * @internal
   */
  readonly skipsTokenChecks?: boolean | undefined;
  /**
   * Called before each request or connection. If it rejects, nothing is sent and the check fails,
   * so it can keep the token from whoever took a stopped server's port.
   */
  readonly beforeRequest?: (() => Promise<unknown>) | undefined;
  /**
   * Timeout per response, in milliseconds.
   *
   * @defaultValue 10_000
   */
  readonly timeoutMs?: number | undefined;
  /**
   * Allows a check to overfill the replay buffer, which can evict unrelated Events.
   *
   * @defaultValue false
   */
  readonly exhaust?: boolean;
  /**
   * Names of the checks to run.
   *
   * @defaultValue all
   */
  readonly only?: readonly string[] | undefined;
}

/** Result of one check. */
export interface CheckResult {
  readonly name: string;
  /** What the check verifies, in one sentence. */
  readonly rule: string;
  /** The relevant section of the specification, such as `AEP-0003 §6.5`. */
  readonly section: string;
  /** `warning`: the endpoint conforms, but does something that isn't recommended. */
  readonly result: 'passed' | 'warning' | 'failed' | 'skipped';
  /** Explains any result other than `passed`. May contain untrusted text from the endpoint. */
  readonly detail?: string;
}
