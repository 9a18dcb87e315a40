import { CodedError } from '@aepkit/utils';

/**
 * Code of a {@link GateError}.
 *
 * - `unknown-level`: the ceiling or level is not one of `none`, `metadata`, `redacted` and `full`.
 * - `text-mismatch`: `json` is not the text of one JSON object, so it does not belong to the Event.
 */
export type GateErrorCode = 'unknown-level' | 'text-mismatch';

/**
 * Thrown by {@link gate} and {@link gateData} instead of returning content that might be above the
 * level.
 */
export class GateError extends CodedError<GateErrorCode> {
  override readonly name = 'GateError';
}
