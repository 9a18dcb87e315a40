// None of this is documented, so anything unexpected means "unknown".
import { firstString, type Observe, UNKNOWN } from '../kit/index.js';
import { readIndexEntry } from '../shared.js';

/**
 * Infers Codex's state from its transcript and child processes. Neither reveals a dialog, so it's
 * `busy` for the whole turn.
 */
export const observe: Observe = (sources) => {
  const { turn } = sources;
  const name = firstString(readIndexEntry(sources, 'id'), 'thread_name');
  const details = { name, commands: sources.findCommands('CODEX_TOOL_CALL_ID') };
  if (turn === undefined) return { ...UNKNOWN, ...details };
  const { isOpen, since, run, isReviewed, subagents = [] } = turn;
  if (isOpen) return { state: 'busy', since, run, isReviewed, ...details };
  // After a crash, the transcript never records a subagent's end, but its lock file is gone.
  const isLoaded = (id: string): boolean =>
    /^[\w-]+$/.test(id) && sources.readFile(`thread-writer-locks/${id}.lock`) !== undefined;
  if (!subagents.some(isLoaded)) return { state: 'idle', since, ...details };
  // `since` is 0 so that the end of the turn isn't mistaken for an answer to a subagent's request.
  return { state: 'busy', since: 0, hasBackgroundWork: true, isReviewed, ...details };
};
