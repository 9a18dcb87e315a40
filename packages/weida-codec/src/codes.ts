import { type Uint } from './integers.js';

const APPLICATION_CODES = {
  noError: 0,
  internal: 1,
  protocolViolation: 2,
  canceled: 3,
  negotiationFailed: 4,
  limitExceeded: 5,
  shutdown: 6,
  rejected: 7,
  unknownEndpoint: 8,
  unsupported: 9,
  restarting: 10,
} as const;

/** Codes for `CONNECTION_CLOSE`, `RESET_STREAM` and `STOP_SENDING` (weida §7). Not the same as {@link ERROR_CODE}. */
export const APPLICATION_CODE: typeof APPLICATION_CODES = Object.freeze(APPLICATION_CODES);

/** One of {@link APPLICATION_CODE}. */
export type ApplicationCode = (typeof APPLICATION_CODE)[keyof typeof APPLICATION_CODE];

/** Codes of ERROR frames (weida §6.3). Not the same as {@link APPLICATION_CODE}. */
export const ERROR_CODE: { readonly unknownEndpoint: 1; readonly rejected: 2; readonly unsupported: 3; readonly internal: 4; readonly noReply: 5 } = Object.freeze({ unknownEndpoint: 1, rejected: 2, unsupported: 3, internal: 4, noReply: 5 });

/** Completion levels of weida. Levels from 16 belong to applications (weida §6.2). */
export const LEVEL: { readonly none: 0; readonly transportReceipt: 1; readonly accepted: 2; readonly stored: 3; readonly replicated: 4; readonly processed: 5 } = Object.freeze({ none: 0, transportReceipt: 1, accepted: 2, stored: 3, replicated: 4, processed: 5 });

/** One of {@link LEVEL}. */
export type CompletionLevel = (typeof LEVEL)[keyof typeof LEVEL];

/** Lowest level of applications. */
export const APPLICATION_LEVEL_FLOOR = 16;

/** Returns whether a report can be requested for this level: 0 to 5, or from 16. Levels from 6 to 15 are reserved. */
export function isLevel(level: Uint): boolean {
  return level <= LEVEL.processed || level >= APPLICATION_LEVEL_FLOOR;
}
