// Works out which session a command is about when its argument is omitted.
import { CliError, type EndpointFlags, UsageError } from '@aepkit/commands';
import type { Session } from '@aepkit/model/api';
import type { SessionQuery } from '@aepkit/model/api/client';

import { HistoryClient } from '../client/history-client.js';
import { hasTerminal, type MonitorContext } from '../context.js';
import { findProjectAround } from './filter.js';
import { MAX_CHOICES, pickSession } from './pick-session.js';

export const IN_A_TURN: SessionQuery = { outcome: ['needs-you', 'working'] };

/** Finds the session for a read-only command, defaulting to this project's latest. */
export async function findSessionOrLatest(
  history: HistoryClient,
  words: readonly string[],
): Promise<Session> {
  // If several sources report the session, the one with the latest Event is first.
  if (words.length > 0) return (await history.find(words.join(' '), { guess: true }))[0];

  const project = await findProjectAround(history.resolvePath('.'));
  const sessions = await history.sessions({ project, limit: MAX_CHOICES });
  // An agent that has just been started has nothing to show yet.
  const latest = sessions.find(({ turns }) => turns > 0) ?? sessions[0];
  if (latest !== undefined) return latest;
  throw new CliError(
    'this project has no sessions yet. To pick one from another project, run: aep sessions',
  );
}

/**
 * Asks which session to act on and returns its id. It never guesses, even if there's only one.
 *
 * @throws {@link CliError} with `problem` if there's no terminal, or no session to offer
 */
export async function askForSession(
  context: MonitorContext,
  flags: EndpointFlags,
  problem: string,
  query?: SessionQuery,
): Promise<string> {
  const history = new HistoryClient(context, flags);
  const sessions = hasTerminal(context)
    ? await history.sessions({ ...query, limit: MAX_CHOICES }).catch(() => [])
    : [];
  if (sessions.length === 0) throw new UsageError(problem);
  return (await pickSession(context, sessions, problem)).session;
}
