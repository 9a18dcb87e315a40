/** Default limit for a received header (weida §10). */
export const DEFAULT_MAX_HEADER_BYTES = 16_384;

/** Maximum number of items in a list (weida §5 D10). */
export const MAX_LIST_ITEMS = 64;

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

/** Maximum number of levels in `report` (weida §6.2 R3). */
export const MAX_REPORT_LEVELS = 16;

/** Size of `producer` in bytes (weida §6.2). */
export const PRODUCER_BYTES = 32;
