import { groupBy } from '@aepkit/utils';

import type { LogOffset } from '../event-log.js';
import { replayRemaining } from '../log-order.js';
import type { Entry, TurnContext } from './contracts.js';
import type { Range } from './session-queue.js';

/** For more sessions than this, a scan is quicker than looking each one up in the log's index. */
const MAX_HINTED_SESSIONS = 16;

/** A session whose Events were left to the log. */
export interface Rereader {
  readonly session: string | undefined;
  /** What it wants to read now. */
  readonly wanted: Range | undefined;
  /** Takes its Events from the start of `wanted`, which has been read up to `offset`. */
  load(entries: readonly Entry[], offset: LogOffset): void;
  reportLoss(): void;
}

/**
 * Reads the next page for `first`, and for each of the `others` that's within that page. After an
 * outage, thousands of sessions may need the same part of the log.
 */
export async function rereadPage(
  context: TurnContext,
  first: Rereader,
  others: readonly Rereader[],
): Promise<void> {
  const own = first.wanted;
  if (own === undefined) return;
  const ends = others.map(({ wanted }) => (wanted && startsIn(wanted, own) ? wanted.upTo : 0));
  const range = { ...own, upTo: ends.reduce((a, b) => Math.max(a, b), own.upTo) };
  const readers = new Set([first, ...others.filter(({ wanted }) => startsIn(wanted, range))]);
  const sessions = new Set([...readers].map(({ session = '' }) => session));
  const hint = sessions.size > MAX_HINTED_SESSIONS ? {} : { sessions };

  let entries: readonly Entry[] = [];
  for await (const chunk of replayRemaining(context.log, range.after, range.upTo, hint)) {
    if (context.ended.aborted) return;
    if (chunk === 'gap') {
      // Only a read for one session can tell whose Events are gone.
      if (readers.size > 1) {
        await rereadPage(context, first, []);
        return;
      }
      first.reportLoss();
    } else if (chunk.length > 0) {
      entries = chunk;
      break;
    }
  }
  share(entries, { after: range.after, upTo: entries.at(-1)?.offset ?? range.upTo }, readers);
}

function share(entries: readonly Entry[], page: Range, readers: Iterable<Rereader>): void {
  const bySession = groupBy(entries, ({ wire }) => wire.event.session);
  for (const reader of readers) {
    // It may have changed during the read.
    const { wanted } = reader;
    if (wanted === undefined || !startsIn(wanted, page)) continue;
    const upTo = Math.min(page.upTo, wanted.upTo);
    const isWanted = ({ offset = 0 }: Entry): boolean => offset > wanted.after && offset <= upTo;
    reader.load(bySession.get(reader.session)?.filter(isWanted) ?? [], upTo);
  }
}

function startsIn(wanted: Range | undefined, { after, upTo }: Range): boolean {
  return wanted !== undefined && wanted.after >= after && wanted.after < upTo;
}
