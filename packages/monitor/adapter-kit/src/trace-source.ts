/**
 * Host in the `source` of Events that are made from traces. A trace does not say where its agent
 * runs.
 */
export const TRACE_HOST = 'otlp';

/** Returns whether the Events of a source were made from traces. */
export function isFromTraces(source: string): boolean {
  return source.startsWith(`aep://${TRACE_HOST}/`);
}
