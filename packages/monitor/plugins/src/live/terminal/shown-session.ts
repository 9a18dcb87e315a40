// The rule for all typing. Having the agent in the foreground of a pane isn't enough, since one
// process can show several conversations in turn.
import type { Observation, Screen, ShowsSession } from '@aepkit/adapters/kit';

import type { SessionPane } from './pane.js';

interface Evidence {
  readonly observation: Observation | undefined;
  /** Undefined if the agent reports every switch, so that the observation is enough. */
  readonly showsSession: ShowsSession | undefined;
  /** The session's name in the history, for agents that don't publish it. */
  readonly storedName: string | undefined;
}

/** Returns a session's state, but only if the evidence says that the screen is showing it. */
export function readShownState(
  screen: Screen,
  { observation, showsSession, storedName }: Evidence,
): ReturnType<SessionPane['readState']> {
  if (observation === undefined) return undefined;
  const { state, name = storedName, isNameShared } = observation;
  if (state === 'unknown' || state === 'gone') return undefined;
  const shownState = state === 'idle' ? state : 'active';
  if (showsSession === undefined) return shownState;
  if (name === undefined || isNameShared === true) return undefined;
  return showsSession(screen, name) ? shownState : undefined;
}
