/** How much content an Event contains, from `none` to `full` (AEP-0001 §8.2). */
export type Capture = 'none' | 'metadata' | 'redacted' | 'full';

/** The capture levels, in ascending order. */
export const CAPTURES: readonly Capture[] = Object.freeze([
  'none',
  'metadata',
  'redacted',
  'full',
] as const);

/** V8 searches a frozen array several times more slowly. */
const CAPTURE_RANKS = /* @__PURE__ */ CAPTURES.slice();

/** Whether a value is one of the {@link CAPTURES}. */
export function isCapture(value: unknown): value is Capture {
  return value === 'metadata' || value === 'redacted' || value === 'full' || value === 'none';
}

/** The capture level of an Event without a `capture` attribute. */
export const DEFAULT_CAPTURE: Capture = 'metadata';

/** Returns an Event's capture level, or `metadata` if it has none (AEP-0001 §5.1). */
export function captureOf(event: { readonly capture?: Capture | undefined }): Capture {
  return event.capture ?? DEFAULT_CAPTURE;
}

/** Returns the rank of a level, from 0 (`none`) to 3 (`full`). */
export function captureRank(capture: Capture): number {
  return CAPTURE_RANKS.indexOf(capture);
}

/** Severity of an Event, from `debug` up to `critical` (AEP-0001 §8.1). */
export type Severity = 'debug' | 'info' | 'notice' | 'warning' | 'error' | 'critical';

/** The severities, in ascending order. */
export const SEVERITIES: readonly Severity[] = Object.freeze([
  'debug',
  'info',
  'notice',
  'warning',
  'error',
  'critical',
] as const);

/** Whether a value is one of the {@link SEVERITIES}. */
export function isSeverity(value: unknown): value is Severity {
  return (
    value === 'info' ||
    value === 'debug' ||
    value === 'notice' ||
    value === 'warning' ||
    value === 'error' ||
    value === 'critical'
  );
}

/** The severity of an Event without a `severity` attribute. */
export const DEFAULT_SEVERITY: Severity = 'info';

/** Returns an Event's severity, or `info` if it has none (AEP-0001 §5.1). */
export function severityOf(event: { readonly severity?: Severity | undefined }): Severity {
  return event.severity ?? DEFAULT_SEVERITY;
}

/** Returns the rank of a severity, from 0 (`debug`) to 5 (`critical`). */
export function severityRank(severity: Severity): number {
  return SEVERITIES.indexOf(severity);
}
