// Decides what a commit stores: who owns each session, and which Events have been stored before.
import { comparePositions, dedupeKey, positionOf, type WireEvent } from '@aepkit/envelope';
import type { Admission, Original, Sender } from '@aepkit/hub';
import { findWrittenSessions, sessionTakenError } from '@aepkit/hub/durable';
import { defined } from '@aepkit/utils';

import { hasSession } from './batches.js';
import { keyOfEvent, keyOfSession, type Row } from './index-part.js';
import type { Head, LogIndex } from './log-index.js';
import type { Contents } from './replay.js';

const STORED_WITHOUT_DETAILS: Original = {};

interface Submission {
  readonly events: readonly WireEvent[];
  readonly sender: Sender;
}

/** Returns a batch's admissions, or the error to reject it with. All but duplicates are stored. */
type Judge = (batch: Submission) => Admission[] | Error;

/** Looks up what a group of batches refers to. Pass each of them to the result, in order. */
export async function createJudge(
  contents: Contents,
  group: readonly Submission[],
): Promise<Judge> {
  const all = group.flatMap(({ events }) => events);
  const sessions = new Set<string>();
  let last: string | undefined;
  for (const { event } of all) {
    // Consecutive Events usually share a session, and comparing beats hashing.
    if (event.session !== undefined && event.session !== last) sessions.add(event.session);
    last = event.session;
  }
  const heads = await contents.index.loadHeads(sessions);
  const resent = await findResent(contents, all, heads);

  const claims = new Map<string, string>();
  const idsBySource = new Map<string, Set<string>>();
  const admit = (wire: WireEvent, sender: string): Admission => {
    const { source, id, session, seq } = wire.event;
    const ids = idsBySource.get(source) ?? new Set();
    if (resent.has(wire) || ids.has(id)) return 'duplicate';
    idsBySource.set(source, ids.add(id));
    if (session !== undefined && seq !== undefined) claims.set(session, sender);
    return hasSession(wire) ? 'admitted' : 'unbuffered';
  };
  return ({ events, sender }) => {
    const { name } = sender;
    const taken = findWrittenSessions(events, sender).filter(
      (session) => (claims.get(session) ?? heads.get(session)?.owner ?? name) !== name,
    );
    if (taken.length > 0) return sessionTakenError(taken, events);
    return events.map((wire) => admit(wire, name));
  };
}

/** Implements `EventLog.findOriginal`. */
export async function findOriginal(
  { index, buffer }: Contents,
  wire: WireEvent,
): Promise<Original | undefined> {
  for await (const { part, entry } of index.find(keyOfEvent(wire.event))) {
    // An entry only records the sender of its last row.
    const lastRow = [...part.rowsOf(entry)].slice(-1);
    for await (const original of readEvents(index, lastRow)) {
      const isSame = dedupeKey(original.event) === dedupeKey(wire.event);
      if (isSame) return defined({ wire: original, sender: entry.sender });
    }
  }
  if (!buffer.has(wire)) return undefined;
  return buffer.findForeign(wire) ?? STORED_WITHOUT_DETAILS;
}

/** A resend is unchanged, so beyond the buffer, it's enough to look at its own position. */
async function findResent(
  contents: Contents,
  events: readonly WireEvent[],
  heads: ReadonlyMap<string, Head>,
): Promise<Set<WireEvent>> {
  const { index, buffer } = contents;
  const resent = new Set<WireEvent>();
  const suspects = new Map<string, WireEvent[]>();
  const unpositioned: WireEvent[] = [];
  for (const wire of events) {
    const position = positionOf(wire.event);
    if (buffer.has(wire)) {
      resent.add(wire);
    } else if (position === undefined) {
      unpositioned.push(wire);
    } else if (!isAbovePeak(position, heads.get(position.session))) {
      const list = suspects.get(position.session) ?? [];
      suspects.set(position.session, list);
      list.push(wire);
    }
  }
  for (const wire of index.selectStored(unpositioned, ({ event }) => keyOfEvent(event))) {
    if ((await findOriginal(contents, wire)) !== undefined) resent.add(wire);
  }
  for (const [session, wires] of suspects) {
    for await (const wire of findInSession(index, session, wires)) resent.add(wire);
  }
  return resent;
}

function isAbovePeak(position: Head['peak'], head: Head | undefined): boolean {
  return head === undefined || comparePositions(position, head.peak) > 0;
}

/** Yields those of a session's Events that are in the files. */
async function* findInSession(
  index: LogIndex,
  session: string,
  wires: readonly WireEvent[],
): AsyncGenerator<WireEvent> {
  const seqs = wires.map(({ event }) => event.seq ?? 0).sort((a, b) => a - b);
  const wanted = new Set(seqs);
  const keys = new Set(wires.map(({ event }) => dedupeKey(event)));
  const range = [seqs[0] ?? 0, seqs.at(-1) ?? 0] as const;
  for await (const { part, entry } of index.find(keyOfSession(session), range)) {
    const rows: Row[] = [];
    for (const row of part.rowsOf(entry)) if (wanted.has(row.seq)) rows.push(row);
    for await (const { event } of readEvents(index, rows)) keys.delete(dedupeKey(event));
  }
  yield* wires.filter(({ event }) => !keys.has(dedupeKey(event)));
}

async function* readEvents(index: LogIndex, rows: readonly Row[]): AsyncGenerator<WireEvent> {
  for await (const page of index.read(rows)) yield* page.flatMap(({ wire }) => wire ?? []);
}
