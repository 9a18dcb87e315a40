// Entry `@aepkit/plugin/doctor`: what a plugin needs for its part of `aep doctor`.

/** What a plugin's or store's `doctor` knows about the current `aep doctor` run. */
export interface DoctorContext {
  /** Address of the collector, and a token that can read. Undefined if it isn't responding. */
  readonly collector: { readonly url: string; readonly token: string } | undefined;
  /** The collector that `AEP_URL` names instead. It may not answer. Default: none. */
  readonly remote?: { readonly url: string; readonly token: string | undefined } | undefined;
  /** Folder in which the command runs. Undefined if it was removed. */
  readonly cwd?: string | undefined;
  /** Whether a sandbox may make folders look read-only. Default false. */
  readonly mayBeSandboxed?: boolean;
}

/** The result of one `aep doctor` check. */
export interface Finding {
  /**
   * A `problem` means that aepkit doesn't work. A `warning` means that it works, but not as well as
   * it could.
   */
  readonly level: 'ok' | 'warning' | 'problem';
  readonly text: string;
  /** How to fix it. Absent if the level is `ok`. */
  readonly remedy?: string;
}

/** Returns a finding that needs no action. */
export const ok = (text: string): Finding => ({ level: 'ok', text });

/** Returns a finding that does not change the exit code. */
export const warning = (text: string, remedy: string): Finding => ({
  level: 'warning',
  text,
  remedy,
});

/** Returns a finding that makes the exit code 1. */
export const problem = (text: string, remedy: string): Finding => ({
  level: 'problem',
  text,
  remedy,
});
