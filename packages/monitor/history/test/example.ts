import { parseEvent } from '@aepkit/envelope';

import { openHistory } from '../src/index.js';

/** Stores one Event and returns all stored Events of its session. */
export async function storeEvent(json: string, session: string): Promise<string[]> {
  const history = await openHistory({ path: 'data/history.db' });
  await history.append([parseEvent(json)]);
  const events = await Array.fromAsync(history.events({ session }), (event) => event.json);
  await history.close();
  return events;
}
