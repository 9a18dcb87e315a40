// Nothing here is documented by Codex, so anything unexpected means "unknown".
import { firstString, type Observe, type Sources, UNKNOWN } from '@aepkit/adapter-kit';
import { tryParseJson } from '@aepkit/utils';

/**
 * Says what Codex does, from its transcript and its commands. Read by the collector. Neither shows
 * a dialog, so Codex is `busy` from the start of a turn to its end.
 */
export const observe: Observe = (sources) => {
  const { turn } = sources;
  const seen = { name: readName(sources), commands: sources.findCommands('CODEX_TOOL_CALL_ID') };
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

/** Codex adds a line to its index each time that a session gets a name. */
function readName(sources: Sources): string | undefined {
  const index = sources.readFile('session_index.jsonl') ?? '';
  const start = index.lastIndexOf(`{"id":"${sources.session}"`);
  const end = index.indexOf('\n', start);
  if (start < 0 || end < 0) return undefined;
  const line = tryParseJson(index.slice(start, end));
  return firstString(line, 'thread_name');
}
