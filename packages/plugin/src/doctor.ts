// Entry `@aepkit/plugin/doctor`: what a plugin needs for its part of `aep doctor`.

/** What the `doctor` of a plugin or store knows about the run of `aep doctor`. */
export interface DoctorContext {
  /** Address of the collector, and a token that can read. Undefined if it does not answer. */
  readonly collector: { readonly url: string; readonly token: string } | undefined;
  /** The collector that `AEP_URL` names instead. It may not answer. Default: none. */
  readonly remote?: { readonly url: string; readonly token: string | undefined } | undefined;
  /** Folder in which the command runs. Undefined if it was removed. */
  readonly cwd?: string | undefined;
  /** Whether a sandbox may make folders look read-only. Default false. */
  readonly mayBeSandboxed?: boolean;
}

/** Result of a check of `aep doctor`. */
export interface Finding {
  /**
   * With a `problem`, aepkit does not work. With a `warning` it does, but less well than it could.
   */
  readonly level: 'ok' | 'warning' | 'problem';
  readonly text: string;
  /** Action that helps. Missing if the level is `ok`. */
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
