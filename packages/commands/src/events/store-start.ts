import { bearer, responseText } from '@aepkit/utils/http';

import type { Address } from '../endpoint.js';
import { formatTime } from '../time.js';

const GAUGE = /^aep_store_start_time_seconds (\d{1,11}(?:\.\d+)?)$/m;
const TIMEOUT_MS = 10_000;
const MAX_METRICS_BYTES = 1_048_576;

/**
 * Returns a notice if an endpoint's store starts after `since`. There's none if the endpoint won't
 * tell: it may not be ours, and it refuses its metrics to a token that can't read every session.
 */
export async function describeLateStart(
  { url, token }: Address,
  since: number,
  signal: AbortSignal,
): Promise<string | undefined> {
  const metrics = await fetch(new URL('metrics', url), {
    headers: bearer(token),
    redirect: 'error',
    signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]),
  })
    .then((response) => responseText(response, MAX_METRICS_BYTES))
    .catch(() => undefined);
  const seconds = GAUGE.exec(metrics ?? '')?.[1];
  if (seconds === undefined) return undefined;

  const start = Math.round(Number(seconds) * 1000);
  // Printed times have whole seconds, and the first Event's can be passed back.
  if (start - (start % 1000) <= since) return undefined;
  return `the store starts at ${formatTime(start, Date.now())}, so earlier Events may be missing`;
}
