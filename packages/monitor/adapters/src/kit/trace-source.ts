/** The `source` host for Events derived from traces, which don't say where the agent runs. */
export const TRACE_HOST = 'otlp';

/** Returns whether a source's Events were derived from traces. */
export function isFromTraces(source: string): boolean {
  return source.startsWith(`aep://${TRACE_HOST}/`);
}
