import { CodedError } from '@aepkit/utils';

/** Why hooks cannot be installed, checked or removed. The README explains each code. */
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
