import { checkInteger, checkLimit, ignoreErrors, MAX_TIMER_MS, resolveLimits } from '@aepkit/utils';

import type { JsonlWriteError } from './errors.js';
import { OUTPUT_LIMITS } from './jsonl-output.js';

/**
 * When lines are flushed to the disk.
 *
 * - `never`: the system decides. Lines survive a crash of the process, but not of the machine.
 * - a number: at most this many milliseconds after the write.
 * - `always`: before `append` resolves.
 */
export type FsyncPolicy = 'never' | 'always' | number;

/** A renamed file. */
export interface JsonlRotation {
  readonly path: string;
  /** Its new path. */
  readonly to: string;
}

/** Common options of {@link JsonlWriter} and {@link JsonlLog}. */
export interface JsonlCommonOptions extends Partial<Readonly<typeof OUTPUT_LIMITS>> {
  /**
   * Maximum size of a file in bytes. The writer renames the file before a write that would exceed
   * it. Default: no limit.
   */
  readonly rotateBytes?: number;
  /** When lines are flushed to the disk. Default: `never`. */
  readonly fsync?: FsyncPolicy;
  /** Permissions of new files. Default: 0o600, so only the owner can read them. */
  readonly fileMode?: number;
  /** Permissions of new folders. Default: 0o700. */
  readonly directoryMode?: number;
  /** Called after each rotation by this writer. Exceptions are ignored. */
  readonly onRotate?: (rotation: JsonlRotation) => void;
  /** Called for errors from rotation and delayed `fsync`. Exceptions are ignored. */
  readonly onError?: (error: JsonlWriteError) => void;
}

/** Options of {@link JsonlWriter}. */
export interface JsonlWriterOptions extends JsonlCommonOptions {
  /** Path of the file. Missing folders are created. */
  readonly path: string;
}

/** Options of {@link JsonlLog}. */
export interface JsonlLogOptions extends JsonlCommonOptions {
  /** Folder of the logs. The file of a session is `{root}/{agent}/{session}.jsonl`. */
  readonly root: string;
  /** Maximum number of open files. Default: 64. */
  readonly maxOpenFiles?: number;
}

/** {@link JsonlCommonOptions} with defaults. */
export type WriterSettings = Required<JsonlCommonOptions>;

/** Adds defaults. Throws RangeError or TypeError. */
export function resolveWriterOptions(options: JsonlCommonOptions): WriterSettings {
  const {
    fsync = 'never',
    rotateBytes = Infinity,
    fileMode = 0o600,
    directoryMode = 0o700,
    onRotate,
    onError,
  } = options;
  if (fsync !== 'never' && fsync !== 'always') checkInteger('fsync', fsync, 1, MAX_TIMER_MS);
  return {
    fsync,
    ...resolveLimits(options, OUTPUT_LIMITS),
    rotateBytes: checkLimit('rotateBytes', rotateBytes),
    fileMode: checkInteger('fileMode', fileMode, 0, 0o7777),
    directoryMode: checkInteger('directoryMode', directoryMode, 0, 0o7777),
    onRotate: (rotation) => ignoreErrors(() => onRotate?.(rotation)),
    onError: (error) => ignoreErrors(() => onError?.(error)),
  };
}
