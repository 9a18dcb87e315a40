// Nothing here is documented by Kimi Code, so anything unexpected means "unknown".
import { firstString, type Observe, own, type Sources, UNKNOWN } from '@aepkit/adapter-kit';
import { tryParseJson } from '@aepkit/utils';

/** Finds the folder of a workspace in the absolute path of one of its sessions. */
const WORKSPACE = /[\\/]sessions[\\/](\w[^\\/]*)[\\/][^\\/]+$/;

/**
 * Says what Kimi Code does, from its transcript. Read by the collector. Hooks report each dialog
 * and its answer, so Kimi Code is `busy` from the start of a turn to its end.
 */
export const observe: Observe = (sources) => {
  const { turn } = sources;
  const name = readName(sources);
  if (turn === undefined) return { ...UNKNOWN, name };
  return { state: turn.isOpen ? 'busy' : 'idle', since: turn.since, name };
};

function readName(sources: Sources): string | undefined {
  const workspace = findWorkspace(sources);
  if (workspace === undefined) return undefined;
  const state = parse(sources.readFile(`sessions/${workspace}/${sources.session}/state.json`));
  // Until a person or the model names the session, its title is the first prompt.
  return own(state, 'titleKind') === 'replaceable' ? undefined : firstString(state, 'title');
}

/** The index has a line for each session. */
function findWorkspace(sources: Sources): string | undefined {
  // The id becomes part of a path.
  if (!/^[\w-]+$/.test(sources.session)) return undefined;
  const index = sources.readFile('session_index.jsonl') ?? '';
  const start = index.lastIndexOf(`{"sessionId":"${sources.session}"`);
  const end = index.indexOf('\n', start);
  if (start < 0 || end < 0) return undefined;
  return WORKSPACE.exec(firstString(parse(index.slice(start, end)), 'sessionDir') ?? '')?.[1];
}

function parse(json = ''): unknown {
  return tryParseJson(json);
}
