import type { HookAdapter } from '@aepkit/adapters/kit';
import type { WireEvent } from '@aepkit/envelope';
import type { History } from '@aepkit/history';

import { FROM_HOOKS } from '../ingest/hook-principal.js';
import type { ControlTargets } from './control-targets.js';
import type { LiveSession } from './live-session.js';

/**
 * Claims a session whose turn began before this monitor started, so that it can be stopped even
 * during a long command that makes no hook calls. Claiming requires an Event, so this resends the
 * turn's start, which the history drops as a duplicate.
 */
export async function claimOpenTurn(
  live: LiveSession,
  history: Pick<History, 'events'>,
  targets: Pick<ControlTargets, 'find'>,
): Promise<void> {
  const { agent, session } = live.name;
  const connection = live.running && targets.find(agent);
  if (connection === undefined) return;
  const findStart = async (adapter: HookAdapter): Promise<readonly WireEvent[]> => {
    const run = adapter.openRun(session);
    if (run === undefined) return [];
    const starts = history.events({ session, types: ['run.started'], order: 'descending' });
    for await (const start of starts) {
      if (start.event.run === run && start.event.agent === agent) return [start];
    }
    return [];
  };
  await live.store(findStart, { ...FROM_HOOKS, connection });
}
