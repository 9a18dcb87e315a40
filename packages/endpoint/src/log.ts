import type { Log } from '@aepkit/plugin';

/** A log that drops everything. */
export const SILENT_LOG: Log = {
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  debug: () => undefined,
};
