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

/**
 * QUIC application error codes, sent when closing a connection or resetting or stopping a stream
 * (weida §7). They're numbered differently from {@link ERROR_CODE}.
 */
export const APPLICATION_CODE: typeof APPLICATION_CODES = Object.freeze(APPLICATION_CODES);

/** One of {@link APPLICATION_CODE}. */
export type ApplicationCode = (typeof APPLICATION_CODE)[keyof typeof APPLICATION_CODE];

const ERROR_CODES = {
  unknownEndpoint: 1,
  rejected: 2,
  unsupported: 3,
  internal: 4,
  noReply: 5,
} as const;

/** Codes of ERROR frames (weida §6.3). Not the same as {@link APPLICATION_CODE}. */
export const ERROR_CODE: typeof ERROR_CODES = Object.freeze(ERROR_CODES);
