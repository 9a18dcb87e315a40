import type { ScopeSource } from '@aepkit/commands';
import type { WireEvent } from '@aepkit/envelope';
import { listSessions } from '@aepkit/model/api/client';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { BoundedMap } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { findSelection } from './agent-scope.js';
import { RequestError } from './api.js';
import { HistoryClient, isUnavailable } from './history-client.js';

/** `unknown`: the session has no folder, or none yet. `failed`: it couldn't be looked up. */
type SessionScope = 'inside' | 'outside' | 'unknown' | 'failed';

const MAX_SESSIONS = 10_000;
/** How long to cache `unknown` before looking the session up again. */
const RECHECK_MS = 1000;

/**
 * Returns a function that hides the Events of other projects from an agent. Those without a
 * project, such as the ones it has emitted itself, keep only their metadata. Returns undefined if a
 * person is running the command.
 */
export async function createScopeFilter(
  context: MonitorContext,
  { findUrl, hasLocalKey, waitToRetry }: ScopeSource,
) {
  const selection = await findSelection(context, hasLocalKey);
  if (selection === undefined) return undefined;
  const { includes, description } = selection;
  const cache = new BoundedMap<{ scope: SessionScope; expiresAt: number }>(MAX_SESSIONS);

  async function lookUp(prefix: string) {
    do {
      try {
        const history = new HistoryClient(context, { url: await findUrl() });
        return await listSessions(history.unlimited, { prefix });
      } catch (error) {
        // A relay or a collector knows no projects.
        if (error instanceof RequestError && error.cause.status === 404) return { sessions: [] };
        if (!isUnavailable(error)) break;
      }
    } while (await waitToRetry());
    return undefined;
  }

  async function loadScope(id: string): Promise<SessionScope> {
    const list = await lookUp(id);
    if (list === undefined) return 'failed';
    // Several sources can report one session.
    const sessions = list.sessions.filter(({ session }) => session === id);
    if (sessions.length > 0 && sessions.every(includes)) return 'inside';
    return sessions.some(({ folder }) => folder !== null) ? 'outside' : 'unknown';
  }

  function withoutText(wire: WireEvent): WireEvent {
    if (wire.event.capture === 'redacted' || wire.event.capture === 'full') {
      context.sayOnce(
        'Text in sessions without a project is hidden from agents. To read it, ask your user to run: aep tail',
      );
    }
    return gateTrusted(wire, 'metadata');
  }

  return async (wire: WireEvent): Promise<WireEvent | undefined> => {
    const { source, session } = wire.event;
    if (session === undefined) return withoutText(wire);
    // A source in another project can reuse a session's name.
    const key = `${source} ${session}`;
    let entry = cache.get(key);
    if (entry === undefined || performance.now() > entry.expiresAt) {
      const scope = await loadScope(session);
      if (scope === 'failed') {
        context.sayOnce("Some Events are hidden, because their project couldn't be looked up.");
        return undefined;
      }
      entry = { scope, expiresAt: scope === 'unknown' ? performance.now() + RECHECK_MS : Infinity };
      cache.set(key, entry);
    }
    if (entry.scope === 'inside') return wire;
    context.sayOnce(`Showing ${description}.`);
    return entry.scope === 'unknown' ? withoutText(wire) : undefined;
  };
}
