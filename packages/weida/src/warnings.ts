import { sanitizeLine } from '@aepkit/utils';

import type { WeidaError } from './errors.js';
import type { Settings } from './options.js';

const MAX_PROBLEM_LENGTH = 1000;

/**
 * Passes a failed handler or a lost message to `onError`, or else warns once for each `cause`. A
 * peer must not be able to make up causes, or it could flood the console.
 */
export function reportError({ options, warn }: Settings, cause: string, error: WeidaError): void {
  if (options.onError === undefined) warn(cause, formatWarning(cause, error, 'onError'));
  else options.onError(error);
}

export function formatWarning(cause: string, error: WeidaError, callback: string): string {
  const problem = sanitizeLine(`${cause}: ${error.message}`, MAX_PROBLEM_LENGTH);
  return `weida: ${problem}. To handle this yourself, pass ${callback}`;
}
