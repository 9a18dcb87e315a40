import { CodedError } from '@aepkit/utils';

/**
 * - `unsupported`: the agent is unknown, or doesn't support this hook, option or add-on.
 * - `invalid-settings`: the settings file is malformed, or can't be edited safely.
 * - `unreadable`: the settings file is inaccessible, too large or not UTF-8.
 * - `unwritable`: the settings file, its backup or the hook folder can't be written.
 * - `changed`: another program modified the file during the edit.
 */
export type HookErrorCode =
  'unsupported' | 'invalid-settings' | 'unreadable' | 'unwritable' | 'changed';

/** Thrown when hooks can't be installed, checked or removed. The settings file is unchanged. */
export class HookError extends CodedError<HookErrorCode> {
  override readonly name = 'HookError';
}

/** Completes a {@link HookError} such as "is not valid JSON" with the file that it's about. */
export function withFilePath(error: unknown, file: string): unknown {
  if (!(error instanceof HookError)) return error;
  return new HookError(error.code, `${file} ${error.message}`, { cause: error });
}
