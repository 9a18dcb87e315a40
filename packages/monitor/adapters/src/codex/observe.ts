// None of this is documented, so anything unexpected means "unknown".
import { firstString, type Observe, type Sources, UNKNOWN } from '../kit/index.js';
import { readIndexEntry } from '../shared.js';

/** How many sessions of the same name are checked, latest first. */
const MAX_NAMESAKES = 20;

/**
 * Infers Codex's state from its transcript and child processes. Neither reveals a dialog, so it's
 * `busy` for the whole turn.
 */
export const observe: Observe = (sources) => {
  const { turn } = sources;
  const name = firstString(readIndexEntry(sources, 'id'), 'thread_name');
  const isNameShared = (name !== undefined && hasNamesake(sources, name)) || undefined;
  const details = { name, isNameShared, commands: sources.findCommands('CODEX_TOOL_CALL_ID') };
  if (turn === undefined) return { ...UNKNOWN, ...details };
  const { isOpen, since, run, isReviewed, subagents = [] } = turn;
  if (isOpen) return { state: 'busy', since, run, isReviewed, ...details };
  // After a crash, the transcript never records a subagent's end, but its lock file is gone.
  if (!subagents.some((id) => isLoaded(sources, id))) return { state: 'idle', since, ...details };
  // `since` is 0 so that the end of the turn isn't mistaken for an answer to a subagent's request.
  return { state: 'busy', since: 0, hasBackgroundWork: true, isReviewed, ...details };
};

function isLoaded(sources: Sources, id: string): boolean {
  return /^[\w-]+$/.test(id) && sources.readFile(`thread-writer-locks/${id}.lock`) !== undefined;
}

/** `/fork` switches to a new thread with the same name. */
function hasNamesake(sources: Sources, name: string): boolean {
  const index = sources.readFile('session_index.jsonl') ?? '';
  // Each part but the last ends with the id of a thread that has this name.
  const parts = index.split(`","thread_name":${JSON.stringify(name)}`).slice(0, -1);
  const ids = parts.slice(-MAX_NAMESAKES).map((part) => part.slice(part.lastIndexOf('"') + 1));
  return ids.some((id) => id !== sources.session && isLoaded(sources, id));
}
