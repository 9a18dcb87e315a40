import { useEffect } from 'preact/hooks';

import { useLoad } from './load.js';
import { isPaired } from './source.js';

const POLL_MS = 500;

/**
 * Loads the latest import and polls while it's running. Change `revision` to check for a new one.
 */
export function useImport(revision?: unknown) {
  const { data, reload } = useLoad('GET /api/import', isPaired() ? {} : undefined, {
    revision,
    throttleMs: POLL_MS,
  });
  const job = data?.import ?? undefined;
  // Each response is a new object, which triggers the next request.
  useEffect(() => {
    if (job?.state === 'running') void reload();
  }, [job, reload]);
  return { job, reload };
}
