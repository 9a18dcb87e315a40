// The CBOR key of each field of a header (weida §6).

export const HELLO_KEY = {
  versions: 0,
  maxHeaderBytes: 1,
  maxTransfers: 2,
  capabilities: 3,
  requiredCapabilities: 4,
  guaranteesOffered: 5,
  guaranteesRequired: 6,
} as const;

export const DATA_KEY = {
  endpoint: 0,
  contentLen: 1,
  contentType: 2,
  traceparent: 3,
  tracestate: 4,
  topic: 5,
  sequence: 6,
  producer: 7,
  achieved: 8,
  reportId: 9,
  report: 10,
  reportMode: 11,
  deliveryAttempt: 12,
} as const;

export const ERROR_KEY = { code: 0, message: 1 } as const;

/** For SUBSCRIBE, UNSUBSCRIBE and CREDIT. Only CREDIT has a `limit`. */
export const SUBSCRIPTION_KEY = { endpoint: 0, filter: 1, limit: 2 } as const;

export const CURSOR_KEY = { reportId: 0 } as const;
