import type { ChangedFiles } from '../routes/edits.js';
import type { Client, Input } from './client.js';

const ROUTE = 'GET /api/sessions/{sessionId}/files';
/** The largest value that the route accepts. */
const MAX_LINES = 100_000;

/**
 * Fetches all of a session's changed files, with their diffs.
 *
 * @throws {@link ApiError} if a request fails.
 */
export async function readChanges(
  client: Pick<Client, 'call'>,
  query: Omit<Input<typeof ROUTE>, 'from' | 'count' | 'lines'>,
): Promise<ChangedFiles> {
  const readPage = (from: number) => client.call(ROUTE, { ...query, from, lines: MAX_LINES });
  const first = await readPage(0);
  const files = [...first.files];
  for (let page = first; page.files.length > 0 && files.length < page.total;) {
    page = await readPage(files.length);
    files.push(...page.files);
  }
  return { ...first, files };
}
