// `@aepkit/plugin/doctor`: helpers for a plugin's `aep doctor` checks.
export { type LoadedState, readState } from './state-files.js';

/** What a plugin's or store's `doctor` knows about the current `aep doctor` run. */
export interface DoctorContext {
  /** The monitor's URL and a read token, or undefined if it isn't responding. */
  readonly monitor: { readonly url: string; readonly token: string } | undefined;
  /** @internal The remote monitor in `AEP_URL`, if any. It may be unreachable. */
  readonly remote?: { readonly url: string; readonly token: string | undefined } | undefined;
  /** The command's working directory, or undefined if it was deleted. */
  readonly cwd?: string | undefined;
  /**
   * Whether a sandbox may make folders look read-only.
   * @defaultValue false
   * @internal
   */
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
