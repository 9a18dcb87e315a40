// What a process knows of the stream. The window is simply its last messages, and the rest is in
// each snapshot, so a process that has just started knows the same as one that has always run.
import { comparePositions, positionOf, type SeqPosition, type WireEvent } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import type { Admission } from '@aepkit/hub';
import { findWrittenSessions, sessionTakenError } from '@aepkit/hub/durable';
import { FairMap, type PendingBatch, toKey } from '@aepkit/hub/internal';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { Losses } from '@aepkit/replay-buffer/internal';
import { BoundedMap, Fifo } from '@aepkit/utils';

import type { Entry } from './entries.js';
import { type Batch, type Commit, findIds, NO_TAG, SLOTS } from './format.js';
import type { Settings } from './settings.js';
import { type EventId, type Ids, StoredIds } from './stored-ids.js';
import { TextBlocks } from './text-blocks.js';

const MAX_OWNERS = 100_000;
/** A replay by position has to start within this many messages of its subscription. */
const MAX_MARKS = 100_000;

interface Owner {
  readonly sender: string;
  /** The last message that added to the session. */
  readonly seq: number;
  /** The session's highest position. Snapshots from before it was recorded lack it. */
  readonly peak: SeqPosition | undefined;
  /** The highest position that has left the window. */
  passed: SeqPosition | undefined;
}

/** The numbers are the epoch and seq of `peak`, and then of `passed` if the window has the rest. */
type SavedOwner = readonly [key: string, sender: string, seq: number, ...positions: number[]];

interface WindowMessage {
  readonly seq: number;
  readonly weight: number;
  readonly ids: readonly Ids[];
  /** Its highest position in each session. */
  readonly peaks: ReadonlyMap<string, SeqPosition>;
}

/** What can't be learned from the window, as of the message `seq`. */
export interface Snapshot {
  readonly seq: number;
  readonly windowStart: number;
  readonly losses?: readonly number[];
  readonly owners: readonly SavedOwner[];
}

export const NO_SNAPSHOT: Snapshot = { seq: 0, windowStart: 1, owners: [] };

export class View {
  readonly streamId: string;
  /** The last message that has been applied. */
  seq: number;
  tag: string = NO_TAG;
  readonly losses: Losses;
  /** The weight of the messages since the last snapshot. */
  unsavedWeight = 0;
  /** Serves replays by position. It has no say in verdicts. */
  readonly buffer: ReplayBuffer;
  readonly #windowBytes: number;
  readonly #snapshotSeq: number;
  readonly #owners = new FairMap<Owner>(MAX_OWNERS);
  readonly #window = new Fifo<WindowMessage>();
  #windowWeight = 0;
  /** The message that stored each Event in the window. */
  readonly #stored = new StoredIds();
  /** The buffer's own offset after each recent message. */
  readonly #marks = new BoundedMap<number>(MAX_MARKS);
  /** Each session's highest position before this view began, until the buffer has been told. */
  readonly #unread = new Map<string, SeqPosition>();
  #hasSkipped: boolean;
  /** The owners of messages before this one have been deleted. */
  #prunedTo = 0;

  /** @param first the first message that the stream still has */
  constructor(streamId: string, snapshot: Snapshot, first: number, settings: Settings) {
    const { buffer: perSession, bufferBytes: maxBytes } = settings;
    this.streamId = streamId;
    this.seq = Math.max(snapshot.windowStart, first) - 1;
    this.losses = new Losses(snapshot.losses);
    this.buffer = new ReplayBuffer({ perSession, maxBytes, maxSessions: Infinity });
    this.buffer.keepTextsIn(new TextBlocks());
    this.#windowBytes = settings.windowBytes;
    this.#snapshotSeq = snapshot.seq;
    this.#hasSkipped = this.seq > 0;
    this.#marks.set(String(this.seq), 0);
    for (const [key, sender, seq, ...numbers] of snapshot.owners) {
      const peak = toPosition(numbers);
      const passed = seq <= this.seq ? peak : toPosition(numbers.slice(2));
      this.#owners.set(key, { sender, seq, peak, passed }, sender);
      if (passed !== undefined) this.#unread.set(key, passed);
    }
  }

  /** Whether the buffer has every Event that the stream has ever had. */
  get isComplete(): boolean {
    return !this.#hasSkipped && this.buffer.stats().evicted === 0;
  }

  toBufferOffset(offset: number): number | undefined {
    return this.#marks.get(String(Math.floor(offset / SLOTS)));
  }

  /** @param first messages before this one have expired, and so don't count */
  findOwner(session: string, first: number): string | undefined {
    const owner = this.#owners.get(toKey(session));
    return owner !== undefined && owner.seq >= first ? owner.sender : undefined;
  }

  /** Returns a session's highest position, unless that may have been stored after an offset. */
  findPeak(session: string, upTo: number): SeqPosition | undefined {
    const owner = this.#owners.get(toKey(session));
    return owner !== undefined && owner.seq * SLOTS <= upTo ? owner.peak : undefined;
  }

  /** Returns the message that has stored an Event, if that's in the window. */
  findStored(event: EventId, first: number): number | undefined {
    const seq = this.#stored.find(event);
    return seq !== undefined && seq >= first ? seq : undefined;
  }

  /** Returns each batch with its admissions, or the error to reject it with. Changes nothing. */
  judge(group: readonly PendingBatch[], first: number): (Batch | Error)[] {
    const claims = new Map<string, string>();
    const seen = new StoredIds();
    const admit = (wire: WireEvent): Admission => {
      const event = attributesOf(wire);
      if ((seen.find(event) ?? this.findStored(event, first)) !== undefined) return 'duplicate';
      seen.add(event.source, event.id, 0);
      return event.session === undefined ? 'unbuffered' : 'admitted';
    };
    return group.map(({ events, sender }) => {
      const { name } = sender;
      const sessions = findWrittenSessions(events, sender);
      const taken = sessions.filter(
        (session) => (claims.get(session) ?? this.findOwner(session, first) ?? name) !== name,
      );
      if (taken.length > 0) return sessionTakenError(taken, events);
      for (const session of sessions) claims.set(session, name);
      return { sender: name, sessions, admissions: events.map(admit), events };
    });
  }

  apply({ seq, tag, type, weight, ids, claims, commit }: Entry): void {
    this.seq = seq;
    this.tag = tag;
    this.unsavedWeight = type === 'snapshot' ? 0 : this.unsavedWeight + weight;
    const valid = type === 'commit' ? commit : undefined;
    const peaks = findPeaks(valid);
    // Events without a session are in the window, but not in a footprint. That would change which
    // commits of an existing stream are void, only to keep two processes from storing one heartbeat
    // at the same time.
    const stored = valid === undefined ? [] : [ids, findIds(valid, 'unbuffered')];
    this.#slideWindow({ seq, weight, ids: stored.filter(({ size }) => size > 0), peaks });
    this.#hasSkipped ||= type === 'lost';
    if (valid !== undefined) {
      this.#reportUnread(peaks.keys());
      this.#cache(valid);
      this.#pruneOwners(valid.first);
      if (valid.missed !== undefined) this.losses.add(seq * SLOTS);
      if (seq > this.#snapshotSeq) this.#recordOwners(seq, claims, peaks);
    }
    this.#marks.set(String(seq), this.buffer.offset);
  }

  toSnapshot(): Snapshot {
    const windowStart = this.#window.first?.seq ?? this.seq + 1;
    return {
      seq: this.seq,
      windowStart,
      losses: this.losses.list(),
      owners: Array.from(this.#owners.entries(), ([key, { sender, seq, peak, passed }]) => [
        key,
        sender,
        seq,
        ...toNumbers(peak),
        ...toNumbers(seq < windowStart ? undefined : passed),
      ]),
    };
  }

  #recordOwners(seq: number, claims: Entry['claims'], peaks: WindowMessage['peaks']): void {
    for (const [session, sender] of claims) {
      const key = toKey(session);
      const { peak, passed } = this.#owners.get(key) ?? {};
      this.#owners.set(
        key,
        { sender, seq, peak: higher(peak, peaks.get(session)), passed },
        sender,
      );
    }
  }

  /** The buffer can't see for itself that it lacks the end of an epoch. */
  #reportUnread(sessions: Iterable<string>): void {
    for (const session of sessions) {
      const key = toKey(session);
      const last = this.#unread.get(key);
      if (last === undefined) continue;
      this.#unread.delete(key);
      this.buffer.markEvicted(session, last);
    }
  }

  /** Only a commit may trigger this, or processes would differ in whom a full map evicts. */
  #pruneOwners(first: number): void {
    if (first > this.#prunedTo) this.#owners.prune(({ seq }) => seq < first);
    this.#prunedTo = Math.max(this.#prunedTo, first);
  }

  #slideWindow(message: WindowMessage): void {
    for (const bySource of message.ids) {
      for (const [source, ids] of bySource) {
        for (const id of ids) this.#stored.add(source, id, message.seq);
      }
    }
    this.#window.push(message);
    this.#windowWeight += message.weight;
    for (let oldest = this.#window.first; oldest !== undefined; oldest = this.#window.first) {
      if (this.#windowWeight - oldest.weight < this.#windowBytes) return;
      this.#window.shift();
      this.#windowWeight -= oldest.weight;
      for (const bySource of oldest.ids) {
        for (const [source, ids] of bySource) this.#stored.delete(source, ids, oldest.seq);
      }
      for (const [session, peak] of oldest.peaks) {
        const owner = this.#owners.get(toKey(session));
        if (owner?.peak !== undefined) owner.passed = higher(owner.passed, peak);
      }
    }
  }

  #cache({ batches, missed }: Commit): void {
    for (const { sender, admissions, events } of batches) {
      for (const [index, wire] of events.entries()) {
        if (admissions[index] !== 'admitted') continue;
        if (this.buffer.admitTrusted(wire, sender) !== 'admitted') this.#hasSkipped = true;
      }
    }
    if (typeof missed === 'object') this.buffer.missed(missed);
    else if (missed !== undefined) this.buffer.markLoss();
  }
}

function findPeaks(commit: Commit | undefined): Map<string, SeqPosition> {
  const peaks = new Map<string, SeqPosition>();
  for (const { events, admissions } of commit?.batches ?? []) {
    events.forEach((wire, index) => {
      const position = admissions[index] === 'admitted' && positionOf(attributesOf(wire));
      if (!position) return;
      const { session, epoch, seq } = position;
      if (higher(peaks.get(session), position) === position) peaks.set(session, { epoch, seq });
    });
  }
  return peaks;
}

function higher(a: SeqPosition | undefined, b: SeqPosition | undefined): SeqPosition | undefined {
  return a === undefined || (b !== undefined && comparePositions(a, b) < 0) ? b : a;
}

function toPosition([epoch, seq]: readonly number[]): SeqPosition | undefined {
  return epoch === undefined || seq === undefined ? undefined : { epoch, seq };
}

function toNumbers(position: SeqPosition | undefined): number[] {
  return position === undefined ? [] : [position.epoch, position.seq];
}
