// The stream holds everything, in log order. The buffer has the latest Events, sorted by position.
import { comparePositions, type Position, type SeqPosition } from '@aepkit/envelope';
import { attributesOf, detach, headOf, lowestPositions, textOf } from '@aepkit/envelope/internal';
import type { LogOffset, Replayed, ReplayFrom, ReplayHint } from '@aepkit/hub';
import { evictedError, wantsSession } from '@aepkit/hub/durable';
import { withLogErrors } from '@aepkit/hub/internal';

import { type Row, SLOTS, toRows } from './format.js';
import type { Reader } from './reader.js';

/** A chunk ends after this many messages, even if it's empty, so the hub can end the replay. */
const CHUNK_MESSAGES = 256;

type OffsetFrom = Omit<Extract<ReplayFrom, { type: 'offset' }>, 'type'>;

/** Implements `EventLog.replay`. */
export async function* replay(
  reader: Reader,
  from: ReplayFrom,
  upTo: LogOffset,
  hint: ReplayHint = {},
): AsyncGenerator<readonly Replayed[]> {
  const { view, stream } = reader;
  const end = Math.min(upTo, view.seq * SLOTS);
  const bufferEnd = view.toBufferOffset(end);
  if (from.type === 'offset') {
    yield* readStream(reader, from, end, hint);
  } else if (from.type === 'positions') {
    if (bufferEnd === undefined) throw evictedError();
    const findPeak = (session: string) =>
      wantsSession(hint, session) ? view.findPeak(session, end) : undefined;
    const chunks = withLogErrors(view.buffer.replay(from, bufferEnd, hint));
    yield* markMissingEnds(chunks, from.positions, findPeak);
  } else if (bufferEnd !== undefined && view.isComplete && stream.first === 1) {
    for (const chunk of withLogErrors(view.buffer.replay(from, bufferEnd, hint))) {
      // The buffer passes over what a session has lost before its turn, which the stream still has.
      if (view.buffer.stats().evicted > 0) throw evictedError();
      yield chunk;
    }
  } else {
    yield* readStream(reader, { offset: 0, skipEvicted: true }, end, hint);
  }
}

/**
 * Adds a gap marker if a session's last Events aren't in the buffer. The hub would hold it back
 * until the session's next Event, which a finished session never has.
 */
function* markMissingEnds(
  chunks: Iterable<readonly Replayed[]>,
  positions: readonly Position[],
  findPeak: (session: string) => SeqPosition | undefined,
): Generator<readonly Replayed[]> {
  const reached = lowestPositions(positions);
  for (const chunk of chunks) {
    yield chunk.flatMap((step): Replayed | Replayed[] => {
      if (step.type === 'event') {
        const { session, epoch, seq } = headOf(step.wire);
        if (session !== undefined && seq !== undefined) {
          reached.set(session, { session, epoch, seq });
        }
      }
      if (step.type !== 'session-end') return step;
      const { session } = step;
      const peak = findPeak(session);
      if (peak === undefined || comparePositions(peak, reached.get(session) ?? peak) <= 0) {
        return step;
      }
      const marker = { type: 'exhausted', session, epoch: peak.epoch, seq: peak.seq + 1 } as const;
      return [marker, step.after === undefined ? step : { ...step, after: peak }];
    });
  }
}

async function* readStream(
  reader: Reader,
  from: OffsetFrom,
  upTo: LogOffset,
  hint: ReplayHint,
): AsyncGenerator<readonly Replayed[]> {
  const isWanted = ({ wire, offset, admission }: Row): boolean =>
    admission === 'admitted' &&
    offset > from.offset &&
    offset <= upTo &&
    wantsSession(hint, attributesOf(wire).session ?? '');
  let chunk: Replayed[] = [];
  let length = 0;
  for await (const { seq, rows } of readRows(reader, from, upTo)) {
    if (rows === undefined) {
      yield chunk;
      throw evictedError();
    }
    const wanted = rows.filter(isWanted);
    for (const { wire, offset } of wanted) {
      // Otherwise a chunk could keep a whole commit in memory for each of its Events.
      if (wanted.length < rows.length) detach(wire);
      chunk.push({ type: 'event', wire, offset });
      length += textOf(wire).length;
      if (length < reader.settings.pageLength) continue;
      yield chunk;
      [chunk, length] = [[], 0];
    }
    if (seq % CHUNK_MESSAGES !== 0) continue;
    yield chunk;
    [chunk, length] = [[], 0];
  }
  if (chunk.length > 0) yield chunk;
}

/** Yields each message's Events, or no `rows` at all for a loss that mustn't be skipped. */
async function* readRows(
  { stream, entries }: Reader,
  { offset, skipEvicted = false }: OffsetFrom,
  upTo: LogOffset,
): AsyncGenerator<{ seq: number; rows?: Row[] }> {
  const findFirst = async () => (await stream.bounds()).first;
  const first = Math.max(Math.floor(offset / SLOTS) + 1, skipEvicted ? await findFirst() : 0);
  let hasStarted = false;
  for await (const { seq, type, commit } of entries.read(first, Math.ceil(upTo / SLOTS))) {
    if (type === 'lost') {
      // Once it has started, retention can only have removed a message by overtaking the replay.
      if (!skipEvicted || (hasStarted && seq < (await findFirst()))) yield { seq };
    } else {
      hasStarted = true;
      yield { seq, rows: type === 'commit' && commit !== undefined ? toRows(seq, commit) : [] };
    }
  }
}
