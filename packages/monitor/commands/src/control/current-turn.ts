import { OWNER } from '@aepkit/access/internal/principal';
import { AGENTS } from '@aepkit/agents';
import { CliError, type EndpointFlags, EXIT, findEndpoint } from '@aepkit/commands';
import { storedEvents } from '@aepkit/commands/control';
import type { Session } from '@aepkit/model/api';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';

/** What a command is addressed to. */
interface Target {
  /** The session's full id. */
  readonly session: string;
  /** The turn's id. Absent for a program that isn't a coding agent. */
  readonly run?: string;
}

/**
 * Finds a session and, for a coding agent, its latest turn. A command that names this turn is
 * rejected if it arrives after the turn has ended, instead of hitting the next one. For other
 * programs, the protocol applies a command to the whole session.
 */
export async function findCurrentTurn(
  context: MonitorContext,
  id: string,
  flags: EndpointFlags,
): Promise<Target> {
  const history = new HistoryClient(context, flags);
  const session = await history.expandId(id);
  const latest = await readTurnFromHistory(history, session).catch(() =>
    readTurnFromEvents(context, session, flags),
  );
  if (latest === undefined || !AGENTS.has(latest.agent)) return { session };
  if (latest.run === undefined) throw new CliError("the agent isn't working", EXIT.rejected);
  return { session, run: latest.run };
}

interface LatestTurn {
  readonly agent: string;
  readonly run?: string | undefined;
}

async function readTurnFromHistory(
  history: HistoryClient,
  session: string,
): Promise<LatestTurn | undefined> {
  const candidates = await history.sessions({ prefix: session });
  const matches = candidates.filter((each) => each.session === session);
  // Another sender can report a session with the same id.
  const match = matches.find(({ sender }) => sender === OWNER) ?? matches[0];
  return match && { agent: match.agent, run: match.turn?.run ?? undefined };
}

/** The fallback for a relay, or for a token that can't read the history. */
async function readTurnFromEvents(
  context: MonitorContext,
  session: string,
  flags: EndpointFlags,
): Promise<LatestTurn | undefined> {
  const endpoint = await findEndpoint(context, flags);
  let latest: LatestTurn | undefined;
  for await (const { event } of storedEvents(context, endpoint, { type: 'run.started', session })) {
    latest = event;
  }
  return latest;
}

/** At capture level `none`, a turn has no phase, and only its last status's cause shows a pause. */
export async function hasUnnamedPause(
  context: MonitorContext,
  { session, turn }: Session,
  flags: EndpointFlags,
): Promise<boolean> {
  if (turn?.outcome !== 'working') return false;
  const filter = { type: ['control.pause', 'progress.status'], session };
  const pauses = new Set<string>();
  let isPaused = false;
  for await (const { event } of storedEvents(context, await findEndpoint(context, flags), filter)) {
    if (event.type === 'control.pause') pauses.add(event.id);
    else if (event.run === turn.run && event.subject === 'steering') {
      isPaused = event.data === undefined && pauses.has(event.cause ?? '');
    }
  }
  return isPaused;
}
