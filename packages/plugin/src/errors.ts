import { CodedError } from '@aepkit/utils';

/**
 * Why a plugin's state can't be used. Its file is left untouched.
 *
 * - `newer-schema`: it was saved by a definition with a higher `version`.
 * - `migration-failed`: `migrate` threw the error in `cause`, or its result failed the schema.
 */
export type StateErrorCode = 'newer-schema' | 'migration-failed';

/** Stored state is of a version that can't be used. The message names the file and a fix. */
export class StateError extends CodedError<StateErrorCode> {
  override readonly name = 'StateError';
}
