import { createId } from '@aepkit/envelope';
import type { Notice } from '@aepkit/plugin';
import { readState, stateFile, writeState } from '@aepkit/plugin/internal/state-files';

import { historyFile } from './data-folder.js';

/** The ULID that identifies this endpoint to others. It's saved once a history exists. */
const ENDPOINT_ID = {
  name: 'endpoint-id',
  schema: (value: unknown): value is string =>
    typeof value === 'string' && /^[0-9A-HJKMNP-TV-Z]{26}$/.test(value),
};

/**
 * Loads or creates the monitor's id, with notices about anything lost since its last run.
 *
 * @param hadHistory whether the history had content before it was opened
 */
export async function loadIdentity(
  data: string,
  hadHistory: boolean,
): Promise<{ id: string; notices: Notice[] }> {
  const { value, damage } = await readState(data, ENDPOINT_ID);
  const id = value ?? createId();
  if (value === undefined) await writeState(data, ENDPOINT_ID, id);

  const notices: Notice[] = [];
  if (!hadHistory && (value ?? damage) !== undefined) {
    notices.push({
      id: 'history-lost',
      text: `Your history is gone: ${historyFile(data)} was missing or empty, so aepkit started a new one.`,
      remedy:
        "If you have a backup, stop the monitor and run: aep history restore FILE. To bring back what your agents' transcripts still have, run: aep history import",
    });
  }
  if (damage !== undefined) {
    notices.push({
      id: `state-${ENDPOINT_ID.name}`,
      text: `${stateFile(data, ENDPOINT_ID.name)} ${damage}, so this monitor has a new id.`,
      remedy: 'Endpoints that read from it will see it as a new one. Your history is not affected.',
    });
  }
  return { id, notices };
}
