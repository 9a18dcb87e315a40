import { backgroundTimers, delay } from '@aepkit/utils';

import type { CatalogReader } from './catalog.js';

const POLL_INTERVAL_MS = 2000;

/**
 * Updates the catalog in the background, so that the first list after a start or an import doesn't
 * have to read every session. Returns a function that stops it.
 */
export function keepWarm(history: CatalogReader): () => Promise<void> {
  const controller = new AbortController();

  async function poll(): Promise<void> {
    let revision = 0;
    do {
      try {
        if (history.revision() === revision) continue;
        revision = history.revision();
        await history.catalog.costs(await history.catalog.entries());
      } catch {
        // The next request does the same work, and reports the error.
      }
    } while (await delay(backgroundTimers, POLL_INTERVAL_MS, controller.signal));
  }

  const loop = poll();
  return () => {
    controller.abort();
    return loop;
  };
}
