// Commands over HTTP, since the page has no WebSocket. They go through the hub like any other.
import { OWNER, type Principal } from '@aepkit/access';
import { parseAccepts } from '@aepkit/binding/internal';
import type { HistoryReader, SessionSummary } from '@aepkit/history';
import { callbackSink, type Hub } from '@aepkit/hub';
import { type Abilities, ROUTES } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';
import { RouteError } from '@aepkit/plugin';

import { explainFailure, sendCommand } from '../../core/index.js';
import type { SessionName } from '../shared/session-name.js';
import { requireSummary } from '../shared/summaries.js';
import type { Channels } from './channels.js';
import { COMMAND_TYPES } from './commands.js';

export interface RouteDeps {
  readonly history: HistoryReader;
  readonly hub: Hub;
  /** This monitor's id. */
  readonly instance: string;
  readonly findChannels: (name: SessionName) => Channels | undefined;
}

export function commandRoutes(api: AddRoute, deps: RouteDeps): void {
  const { history, hub } = deps;
  api(
    ROUTES['GET /api/sessions/{sessionId}/commands'],
    async ({ sessionId }, caller) =>
      readSessionAbilities(await requireSummary(history, sessionId, caller), caller, deps),
    { obeysSenders: true },
  );

  api(
    ROUTES['POST /api/sessions/{sessionId}/commands'],
    async ({ sessionId, body: { command, turn } }, principal) => {
      const { session, activity } = await requireSummary(history, sessionId, principal);
      const targetTurn = activity?.recentTurns.find(({ number }) => number === turn);
      if (targetTurn?.outcome !== 'working' || targetTurn.run === null) {
        throw new RouteError(409, 'settled', 'this turn has ended');
      }
      const data = command === 'stop' ? { scope: 'run' } : {};
      const request = { session, run: targetTurn.run, data };
      const outcome = await sendCommand({ hub, principal, name: 'aepkit', session }, (sender) =>
        sender.command(COMMAND_TYPES[command], request),
      );
      if (outcome.type === 'accepted') return { outcome };
      throw new RouteError(409, 'not-accepted', explainFailure(outcome), { members: { outcome } });
    },
    { obeysSenders: true },
  );
}

async function readSessionAbilities(
  { agent, session, sender }: SessionSummary,
  principal: Principal,
  { hub, instance, findChannels }: RouteDeps,
): Promise<Abilities> {
  // Don't probe terminals and servers for a caller who can't send commands anyway.
  if (!principal.scopes.has('control')) return { stop: null, pause: false };
  const connection = hub.connect({ sink: callbackSink(() => undefined), principal });
  const entry = connection.roster()?.find((each) => each.session === session);
  connection.close();

  // For hooks, the roster lists what the agent supports in general. This session may offer less.
  if (entry?.instance === instance && sender === OWNER) {
    const channels = findChannels({ agent, session });
    if (channels === undefined) return { stop: null, pause: false };
    return { stop: (await channels.findStop())?.when ?? null, pause: channels.canPause() };
  }
  const accepts = entry?.instance === instance ? undefined : parseAccepts(entry);
  return {
    stop: accepts?.has(COMMAND_TYPES.stop) === true ? 'now' : null,
    pause: accepts?.has(COMMAND_TYPES.pause) === true,
  };
}
