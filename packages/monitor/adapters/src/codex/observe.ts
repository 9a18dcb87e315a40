// Nothing here is documented by Codex, so anything unexpected means "unknown".
import { firstString, type Observe, UNKNOWN } from '@aepkit/adapter-kit';

import { readIndexEntry } from '../shared.js';

/**
 * Says what Codex does, from its transcript and its commands. Read by the collector. Neither shows
 * a dialog, so Codex is `busy` from the start of a turn to its end.
 */
export const observe: Observe = (sources) => {
  const { turn } = sources;
  const name = firstString(readIndexEntry(sources, 'id'), 'thread_name');
  const seen = { name, commands: sources.findCommands('CODEX_TOOL_CALL_ID') };
  if (turn === undefined) return { ...UNKNOWN, ...seen };
  const { isOpen, since, run, isReviewed, subagents = [] } = turn;
  if (isOpen) return { state: 'busy', since, run, isReviewed, ...seen };
  // After a crash, the transcript never says that a subagent has ended. But its lock is gone.
  const isLoaded = (id: string): boolean =>
    /^[\w-]+$/.test(id) && sources.readFile(`thread-writer-locks/${id}.lock`) !== undefined;
  if (!subagents.some(isLoaded)) return { state: 'idle', since, ...seen };
  // The end of the turn has answered no request of a subagent, so it must not count as a change.
  return { state: 'busy', since: 0, hasBackgroundWork: true, isReviewed, ...seen };
};
