import { json } from '@aepkit/plugin';
import { systemTimers, within } from '@aepkit/utils';

import type { OpenStore } from './definition.js';
import type { EndpointHub } from './endpoint-hub.js';
import { describeStoreError } from './errors.js';
import { httpError } from './http-statuses.js';
import type { Watermarks } from './limits.js';
import { type Router, VERSION } from './router.js';

/** Well below the ten seconds after which Prometheus gives up on a scrape. */
export const STORE_TIMEOUT_MS = 5000;
/** A disk with less room than this can't take an Event of the default maximum size. */
const FULL_DISK_BYTES = 1_048_576;

export interface HealthSources {
  readonly hub: EndpointHub;
  readonly store: OpenStore;
  readonly watermarks: Watermarks;
}

/** Returns why the endpoint isn't ready, if it isn't. Both `/readyz` and `aep_ready` ask this. */
export async function findProblem(sources: HealthSources): Promise<string | undefined> {
  const { hub, store, watermarks } = sources;
  if (hub.problem !== undefined) return hub.problem;
  if ((watermarks.freeBytes ?? Infinity) < FULL_DISK_BYTES) {
    return 'the disk is full. Free some space';
  }
  if (store.checkHealth === undefined) return undefined;
  try {
    const check = store.checkHealth().then(() => true);
    const hasAnswered = await within(systemTimers, STORE_TIMEOUT_MS, check);
    return hasAnswered ? undefined : "Events cannot be read: the store isn't responding";
  } catch (error) {
    return describeStoreError('Events cannot be read', error);
  }
}

/** Adds `/healthz`, `/livez` and `/readyz`. */
export function addHealthRoutes({ route }: Router, sources: HealthSources): void {
  const startedAt = performance.now();
  const methods = ['GET', 'HEAD'];
  route('/healthz', methods, 'open', async () => {
    await sources.store.checkHealth?.();
    return json({
      status: 'ok',
      version: VERSION,
      uptime_ms: Math.round(performance.now() - startedAt),
    });
  });
  route('/livez', methods, 'open', () => json({ status: 'ok' }));
  route('/readyz', methods, 'open', async () => {
    const detail = await findProblem(sources);
    if (detail !== undefined) throw httpError('not-ready', detail, { 'retry-after': '1' });
    return json({ status: 'ok' });
  });
}
