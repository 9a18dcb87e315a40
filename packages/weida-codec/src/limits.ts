/** Default limit for a received header (weida §10). */
export const DEFAULT_MAX_HEADER_BYTES = 16_384;

/** The maximum length of a list, and the rule that sets it. */
export interface ListLimit {
  readonly maxItems: number;
  readonly clause: string;
}

/** The limit for most lists (weida §5 D10). */
export const LIST_LIMIT: ListLimit = { maxItems: 64, clause: 'W-173' };

/** The limit for the levels in `report` (weida §6.2 R3). */
export const REPORT_LIMIT: ListLimit = { maxItems: 16, clause: 'W-236' };

/** Maximum length of strings in bytes (weida §6). */
export const MAX_TEXT_BYTES = {
  endpoint: 512,
  contentType: 256,
  traceparent: 128,
  tracestate: 512,
  topic: 256,
  filter: 256,
  message: 1024,
} as const;

/** Size of `producer` in bytes (weida §6.2). */
export const PRODUCER_BYTES = 32;
