import type { Principal } from '@aepkit/access';
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import type { HistoryReader, StoredRow } from '@aepkit/history';
import {
  findInput,
  findResult,
  readEvents,
  type Reading,
  type SessionStatus,
  type TodoChange,
  viewTurn,
} from '@aepkit/model/activity';
import type { Conversation } from '@aepkit/model/api';
import { mayReadContent } from '@aepkit/model/api/server';
import { BoundedMap } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import { readNumbered } from '../read-rows.js';
import { findSummary, statusOf, unknownSession } from '../views.js';
import { buildEntries, type Entry, type EntryOptions, toEnd } from './entries.js';
import { readSessionRows, type SessionRows } from './session-rows.js';

/** Number of sessions to cache. */
const MAX_SESSIONS = 8;

/** Shared by all callers. */
interface CachedSession {
  readonly revision: number;
  readonly rows: SessionRows;
  readonly entries: readonly Entry[];
  /** Each call's effect on the to-do list, keyed by its number and start time. */
  readonly todoChanges: Map<string, TodoChange | undefined>;
}

/** A call's full input and result, unless they weren't stored or are hidden. */
interface CallPayload {
  readonly input: JsonValue | undefined;
  readonly result: JsonValue | undefined;
}

/** A session as seen by one caller. */
export interface OpenSession extends CachedSession {
  readonly status: SessionStatus;
  readonly textState: Conversation['textState'];
  /** Returns an Event's data, or undefined if the caller lacks content access. */
  readData(event: string | null): Promise<JsonObject | undefined>;
  readPayload(call: StoredRow<'calls'>): Promise<CallPayload>;
  /** Every caller gets the same `counts`, but `lines` requires content access. */
  readDiffs<Result>(reading: Reading<Result>, purpose: 'counts' | 'lines'): Promise<Result>;
  /** Returns whole rows, by their numbers. */
  readRows<Table extends 'calls' | 'turns'>(
    table: Table,
    numbers: readonly number[],
  ): Promise<ReadonlyMap<number, StoredRow<Table>>>;
}

/** Opens a session. Rejects with `unknown-session`. */
export type SessionOpener = (sessionId: number, caller: Principal) => Promise<OpenSession>;

export function createSessionOpener(
  history: HistoryReader,
  options: EntryOptions = {},
): SessionOpener {
  const cache = new BoundedMap<CachedSession>(MAX_SESSIONS);

  return async (sessionId, caller) => {
    const summary = await findSummary(history, sessionId);
    if (summary?.activity === undefined) {
      cache.delete(String(sessionId));
      throw unknownSession();
    }
    const { activity, revision, source } = summary;

    let cached = cache.get(String(sessionId));
    if (cached?.revision !== revision) {
      const rows = await readSessionRows(history, { sessionId, activity }, cached?.rows);
      const todoChanges = cached?.todoChanges ?? new Map<string, TodoChange | undefined>();
      cached = { revision, rows, entries: buildEntries(rows, options), todoChanges };
    }
    cache.set(String(sessionId), cached);

    // The response schema hides strings, but text lengths and list shapes would still leak.
    const mayRead = mayReadContent(caller);
    const readData = async (id: string | null): Promise<JsonObject | undefined> =>
      id === null || !mayRead ? undefined : (await history.event(source, id))?.event.data;
    const slices = new Slices();
    const visibility = mayRead ? 'shown' : 'hidden';

    // An open turn can end through inactivity alone, without any row changing.
    const status = statusOf(summary);
    const turn = cached.rows.turns.at(-1);
    const isInterrupted = turn?.outcome === 'working' && status.state === 'quiet';

    return {
      ...cached,
      entries: isInterrupted ? [...cached.entries, toEnd(viewTurn(turn, status))] : cached.entries,
      status,
      textState: activity.hasText ? visibility : 'not-stored',
      readData,
      async readPayload({ startEvent, endEvent }) {
        const [start, end] = await Promise.all([readData(startEvent), readData(endEvent)]);
        return { input: findInput(start), result: findResult(end) };
      },
      async readDiffs(reading, purpose) {
        await slices.next();
        return await readEvents(reading, async (id) => {
          await slices.next();
          return mayRead || purpose === 'counts'
            ? (await history.event(source, id))?.json
            : undefined;
        });
      },
      readRows: (table, numbers) =>
        readNumbered(history, table, { sessionId }, numbers) as Promise<Map<number, never>>,
    };
  };
}
