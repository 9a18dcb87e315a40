// The two ordered scales of an Event: its capture level and its severity.

/** How much content an Event contains, from `none` to `full` (AEP-0001 §8.2). */
export type Capture = 'none' | 'metadata' | 'redacted' | 'full';

/** The four levels in ascending order. The index is the rank. */
export const CAPTURES: readonly Capture[] = Object.freeze([
  'none',
  'metadata',
  'redacted',
  'full',
] as const);

/** Whether a value is a capture level. */
export function isCapture(value: unknown): value is Capture {
  return value === 'metadata' || value === 'redacted' || value === 'full' || value === 'none';
}

/** Level of an Event without `capture`: `metadata` (AEP-0001 §5.1). */
export const DEFAULT_CAPTURE: Capture = 'metadata';

/** Returns the capture level of an Event. Default `metadata` (AEP-0001 §5.1). */
export function captureOf(event: { readonly capture?: Capture }): Capture {
  return event.capture ?? DEFAULT_CAPTURE;
}

/** Returns the rank of a level, from 0 (`none`) to 3 (`full`), or −1 for an unknown one. */
export function captureRank(capture: Capture): number {
  return CAPTURES.indexOf(capture);
}

/** Severity of an Event, from `debug` up to `critical` (AEP-0001 §8.1). */
export type Severity = 'debug' | 'info' | 'notice' | 'warning' | 'error' | 'critical';

/** The six severities in ascending order. The index is the rank. */
export const SEVERITIES: readonly Severity[] = Object.freeze([
  'debug',
  'info',
  'notice',
  'warning',
  'error',
  'critical',
] as const);

/** Whether a value is a severity. */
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

/** Severity of an Event without `severity`: `info` (AEP-0001 §5.1). */
export const DEFAULT_SEVERITY: Severity = 'info';

/** Returns the severity of an Event. Default `info` (AEP-0001 §5.1). */
export function severityOf(event: { readonly severity?: Severity }): Severity {
  return event.severity ?? DEFAULT_SEVERITY;
}

/** Returns the rank of a severity, from 0 (`debug`) to 5 (`critical`), or −1 for an unknown one. */
export function severityRank(severity: Severity): number {
  return SEVERITIES.indexOf(severity);
}
