// Nothing here is documented by Kimi Code, so anything unexpected means "unknown".
import { firstString, type Observe, own, type Sources, UNKNOWN } from '@aepkit/adapter-kit';
import { tryParseJson } from '@aepkit/utils';

import { readIndexEntry } from '../shared.js';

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
  const text = sources.readFile(`sessions/${workspace}/${sources.session}/state.json`);
  const state = tryParseJson(text ?? '');
  // Until a person or the model names the session, its title is the first prompt.
  return own(state, 'titleKind') === 'replaceable' ? undefined : firstString(state, 'title');
}

/** The index has a line for each session. */
function findWorkspace(sources: Sources): string | undefined {
  // The id becomes part of a path.
  if (!/^[\w-]+$/.test(sources.session)) return undefined;
  const folder = firstString(readIndexEntry(sources, 'sessionId'), 'sessionDir');
  return WORKSPACE.exec(folder ?? '')?.[1];
}
