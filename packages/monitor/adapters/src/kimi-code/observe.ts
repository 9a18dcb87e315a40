// None of this is documented, so anything unexpected means "unknown".
import { tryParseJson } from '@aepkit/utils';

import { firstString, type Observe, own, type Sources, UNKNOWN } from '../kit/index.js';
import { readIndexEntry } from '../shared.js';

/** Extracts the workspace folder's name from a session's absolute path. */
const WORKSPACE = /[\\/]sessions[\\/](\w[^\\/]*)[\\/][^\\/]+$/;

/**
 * Infers Kimi Code's state from its transcript. It's `busy` for the whole turn, since hooks already
 * report dialogs and their answers.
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
  // Until the user or the model names the session, its title is just the first prompt.
  return own(state, 'titleKind') === 'replaceable' ? undefined : firstString(state, 'title');
}

function findWorkspace(sources: Sources): string | undefined {
  // The id becomes part of a path.
  if (!/^[\w-]+$/.test(sources.session)) return undefined;
  const folder = firstString(readIndexEntry(sources, 'sessionId'), 'sessionDir');
  return WORKSPACE.exec(folder ?? '')?.[1];
}
