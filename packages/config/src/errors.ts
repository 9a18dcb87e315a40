/**
 * Why settings were rejected.
 *
 * - `unreadable-file`: the settings file can't be read.
 * - `invalid-file`: the file isn't valid TOML. The message names the line and column.
 * - `unknown-key`: no setting has this name; `suggestion` is the closest match.
 * - `invalid-value`: the value has the wrong type or is out of range, and the message says what's
 *   allowed. Values in the file are typed, so `port = "80"` is invalid there.
 * - `unwritable-file`: the settings file can't be changed.
 * - `setting-fixed`: the change would have no effect, because a flag or variable overrides the
 *   file.
 */
export type ConfigErrorCode =
  | 'unreadable-file'
  | 'invalid-file'
  | 'unknown-key'
  | 'invalid-value'
  | 'unwritable-file'
  | 'setting-fixed';

/** Where a value came from. */
export type ConfigOrigin = 'flag' | 'environment' | 'file' | 'default';

/** Thrown for invalid settings. The message names the key, its origin and the allowed values. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  readonly code: ConfigErrorCode;
  /** The setting's name, or empty if the error concerns the whole file. */
  readonly key: string;
  /**
   * Undefined if the origin is unknown, because a program rejected the value after all sources were
   * merged.
   */
  readonly origin: ConfigOrigin | undefined;
  /** An existing name close to an unknown one. */
  readonly suggestion: string | undefined;

  constructor(
    code: ConfigErrorCode,
    key: string,
    origin: ConfigOrigin | undefined,
    message: string,
    suggestion?: string,
  ) {
    super(message);
    this.code = code;
    this.key = key;
    this.origin = origin;
    this.suggestion = suggestion;
  }
}
