import { type Principal, senderOf } from '@aepkit/access';
import { FairBudget } from '@aepkit/binding';
import type { History } from '@aepkit/history';
import { type Changes, ROUTES } from '@aepkit/model/api';
import type { AddRoute, StreamMessage } from '@aepkit/model/api/server';
import { delay, systemTimers, within } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { limitHistory, type People, selectSenders } from './limited-history.js';
import type { CatalogReader } from './sessions/catalog.js';
import { viewSessions } from './sessions/rows.js';

/** Minimum interval between updates to one client. */
const UPDATE_MS = 250;
/** Idle time before a heartbeat comment is sent. */
const HEARTBEAT_MS = 15_000;
/** Maximum sessions per update. The rest follow in the next one. */
const MAX_SESSIONS = 500;
const MAX_CLIENTS = 100;

/**
 * Each message's `id` is the revision to resume from, so a slow or sleeping client gets a single
 * update, however much has happened.
 */
export function changeRoutes(
  api: AddRoute,
  history: History & CatalogReader,
  readPeople: () => People,
): { stop(): void } {
  const stopping = new AbortController();
  const budget = new FairBudget(MAX_CLIENTS);

  api(
    ROUTES['GET /api/changes'],
    ({ after, person }, caller, c) => {
      const senders = selectSenders(caller, person, readPeople());
      const scopedHistory = senders === undefined ? history : limitHistory(history, senders);
      if (!budget.take(senderOf(caller))) {
        throw new RouteError(
          503,
          'unavailable',
          'too many clients are following changes. Close some aepkit tabs',
          { headers: { 'retry-after': '10' } },
        );
      }

      // An `EventSource` reconnects with its original URL, so `Last-Event-ID` is newer than
      // `after`.
      const lastId = c.req.header('last-event-id') ?? '';
      const revision = /^\d{1,16}$/.test(lastId) ? Number(lastId) : (after ?? history.revision());

      return async function* (disconnectSignal) {
        const signal = AbortSignal.any([disconnectSignal, stopping.signal]);
        try {
          yield* streamUpdates(scopedHistory, revision, caller, signal);
        } finally {
          budget.release(senderOf(caller));
        }
      };
    },
    { obeysSenders: true },
  );

  return { stop: () => stopping.abort() };
}

async function* streamUpdates(
  history: History & CatalogReader,
  after: number,
  caller: Principal,
  signal: AbortSignal,
): AsyncGenerator<StreamMessage<Changes>> {
  let revision = after;
  yield { comment: 'open' };

  while (!signal.aborted) {
    if (history.revision() === revision) {
      const hasChanged = await waitForChange(history, signal);
      if (!hasChanged) yield { comment: 'alive' };
      continue;
    }

    const now = Date.now();
    const changes = await history.changes(revision, MAX_SESSIONS);
    const sessions = await viewSessions(history, changes.sessions, caller);
    revision = changes.revision;
    yield { id: revision, data: { now, revision, sessions, deleted: changes.deleted } };
    await delay(systemTimers, UPDATE_MS, signal);
  }
}

/** Returns false if it is time for a heartbeat, or if the signal aborts. */
async function waitForChange(history: History, signal: AbortSignal): Promise<boolean> {
  const changed = Promise.withResolvers<true>();
  const removeListener = history.onChange(() => changed.resolve(true));
  try {
    return (await within(systemTimers, HEARTBEAT_MS, changed.promise, signal)) === true;
  } finally {
    removeListener();
  }
}
