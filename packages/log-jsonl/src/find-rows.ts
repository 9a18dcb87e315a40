// Turns a replay's hint into lookups in the index.
import { SEVERITIES } from '@aepkit/envelope';
import type { LogOffset, ReplayHint } from '@aepkit/hub';
import { wantsSession } from '@aepkit/replay-buffer/internal';

import type { Entry } from './index-file.js';
import { keyOfKind, keyOfSession, type Part, type Row } from './index-part.js';
import type { PageSizes } from './page-sizes.js';

type EntryFinder = (part: Part) => Promise<Entry[]>;
/** Returns a part's rows in `(after, end]`, in log order. */
type RowFinder = (part: Part, after: LogOffset, end: LogOffset) => Promise<Row[]>;

export function namesSessions({ sessions, sessionPrefixes }: ReplayHint): boolean {
  return sessions !== undefined || sessionPrefixes !== undefined;
}

export function namesKinds({ typePrefixes, severities }: ReplayHint): boolean {
  return typePrefixes !== undefined || severities !== undefined;
}

/** Finds all the rows that a hint wants. If it names sessions, a few may be of other kinds. */
export function rowFinder(hint: ReplayHint, { pageRows }: PageSizes): RowFinder {
  const byKind = toRowFinder(kindFinder(hint));
  if (!namesSessions(hint)) return byKind;
  const bySession = toRowFinder(sessionFinder(hint));
  return async (part, after, end) => {
    const rows = await bySession(part, after, end);
    // One page of Events is quicker to read than the list of a common kind.
    if (!namesKinds(hint) || rows.length <= pageRows) return rows;
    const offsets = new Set(rows.map(({ offset }) => offset));
    return (await byKind(part, after, end)).filter(({ offset }) => offsets.has(offset));
  };
}

function toRowFinder(findEntries: EntryFinder): RowFinder {
  return async (part, after, end) =>
    (await findEntries(part))
      .flatMap((entry) => [...part.rowsOf(entry)])
      .filter(({ offset }) => offset > after && offset <= end)
      .sort((a, b) => a.offset - b.offset);
}

function kindFinder({ typePrefixes = [''], severities }: ReplayHint): EntryFinder {
  const starts = [...(severities ?? SEVERITIES)]
    .flatMap((severity) => typePrefixes.map((prefix) => keyOfKind(severity, prefix)))
    .sort();
  return (part) => part.findStarting(starts);
}

function sessionFinder(hint: ReplayHint): EntryFinder {
  const { sessions, sessionPrefixes = [] } = hint;
  if (sessions === undefined) return (part) => part.findUnder(sessionPrefixes);
  const keys = [...sessions].filter((session) => wantsSession(hint, session)).map(keyOfSession);
  return async (part) => {
    const entries: Entry[] = [];
    for (const key of keys) {
      const entry = part.mayHave(key) ? await part.find(key) : undefined;
      if (entry !== undefined) entries.push(entry);
    }
    return entries;
  };
}
