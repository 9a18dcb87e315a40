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
