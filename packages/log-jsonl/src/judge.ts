// Decides what a commit stores: who owns each session, and which Events have been stored before.
import { comparePositions, dedupeKey, type WireEvent } from '@aepkit/envelope';
import { type Attributes, attributesOf, epochOf } from '@aepkit/envelope/internal';
import type { Admission, Original, Sender } from '@aepkit/hub';
import { findWrittenSessions, sessionTakenError } from '@aepkit/hub/durable';
import { defined, groupBy } from '@aepkit/utils';

import { concat } from './concat.js';
import { keyOfEvent, keyOfSession, type Row } from './index-part.js';
import type { Head, LogIndex, Place } from './log-index.js';
import { hashIdentity } from './recent-ids.js';

const STORED_WITHOUT_DETAILS: Original = {};

interface Submission {
  readonly events: readonly WireEvent[];
  readonly sender: Sender;
}

/** Returns a batch's admissions, or the error to reject it with. All but duplicates are stored. */
type Judge = (batch: Submission) => Admission[] | Error;

/** Looks up what a group of batches refers to. Pass each of them to the result, in order. */
export async function createJudge(index: LogIndex, group: readonly Submission[]): Promise<Judge> {
  // Taken once, since an Event gets new attributes if a user's code reads it in the meantime.
  const attributes = new Map(group.map((batch) => [batch, batch.events.map(attributesOf)]));
  const all = concat([...attributes.values()]);
  const sessions = listSessions(all);
  const heads = await index.loadHeads(sessions);
  const resent = await findResent(index, all, heads);

  const claims = new Map<string, string>();
  const admitted = new Map<number, Attributes>();
  const admit = (event: Attributes, sender: string): Admission => {
    if (resent.has(event) || !addOnce(admitted, event)) return 'duplicate';
    if (event.session === undefined) return 'unbuffered';
    if (event.seq !== undefined) claims.set(event.session, sender);
    return 'admitted';
  };
  return (batch) => {
    const { events, sender } = batch;
    const { name } = sender;
    const taken = findWrittenSessions(events, sender).filter(
      (session) => (claims.get(session) ?? heads.get(session)?.owner ?? name) !== name,
    );
    if (taken.length > 0) return sessionTakenError(taken, events);
    return (attributes.get(batch) ?? []).map((event) => admit(event, name));
  };
}

function listSessions(events: readonly Attributes[]): Set<string> {
  const sessions = new Set<string>();
  let last: string | undefined;
  for (const { session } of events) {
    // Consecutive Events usually share a session, and comparing beats hashing.
    if (session !== undefined && session !== last) sessions.add(session);
    last = session;
  }
  return sessions;
}

/** Returns false if the map has the Event. One whose hash is taken gets the next free number. */
function addOnce(byHash: Map<number, Attributes>, event: Attributes): boolean {
  for (let key = hashIdentity(event); ; key += 1) {
    const other = byHash.get(key);
    if (other === undefined) {
      byHash.set(key, event);
      return true;
    }
    if (isSameEvent(other, event)) return false;
  }
}

function isSameEvent(a: Attributes, b: Attributes): boolean {
  return a.id === b.id && a.source === b.source;
}

/** Implements `EventLog.findOriginal`. */
export async function findOriginal(
  index: LogIndex,
  wire: WireEvent,
): Promise<Original | undefined> {
  const event = attributesOf(wire);
  const original = await findUnpositioned(index, event);
  if (original !== undefined) return original;
  const recent = await confirmRecent(index, [event]);
  return recent.size > 0 ? STORED_WITHOUT_DETAILS : undefined;
}

async function findUnpositioned(index: LogIndex, event: Attributes): Promise<Original | undefined> {
  for await (const { part, entry } of index.find(keyOfEvent(event))) {
    // An entry only records the sender of its last row.
    const lastRow = [...part.rowsOf(entry)].slice(-1);
    for await (const wire of readEvents(index, lastRow)) {
      if (isSameEvent(attributesOf(wire), event)) return defined({ wire, sender: entry.sender });
    }
  }
  return undefined;
}

/** A resend is unchanged, so beyond the latest Events, it's enough to look at its own position. */
async function findResent(
  index: LogIndex,
  events: readonly Attributes[],
  heads: ReadonlyMap<string, Head>,
): Promise<Set<Attributes>> {
  const resent = await confirmRecent(index, events);
  const suspects = events.filter((event) => !isAbovePeak(event, heads) && !resent.has(event));
  if (suspects.length === 0) return resent;

  const unpositioned = suspects.filter(({ seq }) => seq === undefined);
  for (const event of index.selectStored(unpositioned, keyOfEvent)) {
    if ((await findUnpositioned(index, event)) !== undefined) resent.add(event);
  }
  const positioned = suspects.filter(({ seq }) => seq !== undefined);
  for (const [session, list] of groupBy(positioned, ({ session = '' }) => session)) {
    for (const event of await findInSession(index, session, list)) resent.add(event);
  }
  return resent;
}

/** Returns the Events whose source and id one of the latest stored Events has. */
async function confirmRecent(
  index: LogIndex,
  events: readonly Attributes[],
): Promise<Set<Attributes>> {
  const candidates = findCandidates(index, events);
  const confirmed = new Set<Attributes>();
  if (candidates.length === 0) return confirmed;
  for await (const page of index.read(candidates)) {
    for (const { row, wire } of page) {
      if (wire && isSameEvent(attributesOf(wire), row.event)) confirmed.add(row.event);
    }
  }
  return confirmed;
}

function findCandidates({ recent }: LogIndex, events: readonly Attributes[]) {
  const candidates: (Place & { readonly event: Attributes })[] = [];
  for (const event of events) {
    for (const { part, position, size } of recent.find(hashIdentity(event))) {
      if (!part.isExpired) candidates.push({ part, position, size, event });
    }
  }
  return candidates;
}

function isAbovePeak(event: Attributes, heads: ReadonlyMap<string, Head>): boolean {
  const { session, seq } = event;
  if (session === undefined || seq === undefined) return false;
  const head = heads.get(session);
  return head === undefined || comparePositions({ epoch: epochOf(event), seq }, head.peak) > 0;
}

/** Returns those of a session's Events that are in the files. */
async function findInSession(
  index: LogIndex,
  session: string,
  events: readonly Attributes[],
): Promise<Attributes[]> {
  const seqs = events.map(({ seq = 0 }) => seq).sort((a, b) => a - b);
  const wanted = new Set(seqs);
  const keys = new Set(events.map(dedupeKey));
  const range = [seqs[0] ?? 0, seqs.at(-1) ?? 0] as const;
  for await (const { part, entry } of index.find(keyOfSession(session), range)) {
    const rows: Row[] = [];
    for (const row of part.rowsOf(entry)) if (wanted.has(row.seq)) rows.push(row);
    for await (const wire of readEvents(index, rows)) keys.delete(dedupeKey(attributesOf(wire)));
  }
  return events.filter((event) => !keys.has(dedupeKey(event)));
}

async function* readEvents(index: LogIndex, rows: readonly Row[]): AsyncGenerator<WireEvent> {
  for await (const page of index.read(rows)) yield* page.flatMap(({ wire }) => wire ?? []);
}
