import { CodedError } from '@aepkit/utils';

/**
 * A body that cannot be decoded. The message never quotes it.
 *
 * - `invalid-body`: it is not valid in its encoding, or is nested too deeply.
 * - `too-many-parts`: decoding it would take too much memory.
 */
export class OtlpError extends CodedError<'invalid-body' | 'too-many-parts'> {
  override readonly name = 'OtlpError';
}
