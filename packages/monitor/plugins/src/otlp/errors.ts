import { CodedError } from '@aepkit/utils';

/**
 * Thrown when a body can't be decoded. The message never quotes the body.
 *
 * - `invalid-body`: it's malformed, or nested too deeply.
 * - `too-many-parts`: decoding it would take too much memory.
 */
export class OtlpError extends CodedError<'invalid-body' | 'too-many-parts'> {
  override readonly name = 'OtlpError';
}
