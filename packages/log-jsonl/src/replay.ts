// The files hold everything, in log order. The buffer is a cache of them, which also sorts each
// session by position.
import type { LogOffset, Replayed, ReplayFrom, ReplayHint } from '@aepkit/hub';
import { type ReplayBuffer, ReplayEvictedError } from '@aepkit/replay-buffer';

import type { Segments } from './segments.js';

type OffsetFrom = Omit<Extract<ReplayFrom, { type: 'offset' }>, 'type'>;
type Step = Required<Extract<Replayed, { type: 'event' }>>;

export interface Contents {
  readonly segments: Segments;
  readonly buffer: ReplayBuffer;
}

/** Implements `EventLog.replay`. */
export async function* replay(
  contents: Contents,
  from: ReplayFrom,
  upTo: LogOffset,
  hint: ReplayHint | undefined,
): AsyncGenerator<readonly Replayed[]> {
  if (from.type === 'offset') yield* replayLog(contents, from, upTo);
  else if (from.type === 'all') yield* replayAll(contents, upTo, hint);
  else yield* contents.buffer.replay(from, upTo, hint);
}

/** Reads from the buffer if it has everything, and otherwise from the files. */
async function* replayAll(
  { segments, buffer }: Contents,
  upTo: LogOffset,
  hint: ReplayHint | undefined,
): AsyncGenerator<readonly Replayed[]> {
  if (buffer.stats().evicted === 0) {
    yield* buffer.replay({ type: 'all' }, upTo, hint);
    // The buffer passes over what a session has lost before its turn.
    if (buffer.stats().evicted > 0) throw new ReplayEvictedError();
    return;
  }
  // A quiet session can stay in the buffer after its file has been deleted.
  const { start } = segments;
  if (start > 0) yield* buffer.replay({ type: 'all' }, Math.min(start, upTo), hint);
  if (start < Math.min(segments.start, upTo)) throw new ReplayEvictedError();
  for await (const page of readFiles(segments, { offset: start, skipEvicted: true }, upTo)) {
    yield page.filter(({ wire }) => hint?.sessions?.has(wire.event.session ?? '') !== false);
  }
}

/** Reads from the buffer until it lacks an Event, and from the files from there on. */
async function* replayLog(
  { segments, buffer }: Contents,
  { offset: after, skipEvicted = false }: OffsetFrom,
  upTo: LogOffset,
): AsyncGenerator<readonly Replayed[]> {
  let offset = skipEvicted ? Math.max(after, segments.start) : after;
  try {
    // With a hint, the buffer would pass over Events that it has never seen.
    for (const chunk of buffer.replay({ type: 'offset', offset }, upTo)) {
      offset = chunk.findLast((step) => step.type === 'event')?.offset ?? offset;
      yield chunk;
    }
  } catch (error) {
    if (!(error instanceof ReplayEvictedError)) throw error;
    if (offset < segments.start) throw error;
    yield* readFiles(segments, { offset, skipEvicted }, upTo);
  }
}

async function* readFiles(
  segments: Segments,
  { offset: after, skipEvicted = false }: OffsetFrom,
  upTo: LogOffset,
): AsyncGenerator<readonly Step[]> {
  let offset = Math.max(after, segments.start);
  while (offset < upTo) {
    const { steps, end } = await readPage(segments, offset, upTo);
    // Checked after the read, since the file may have been deleted during it.
    if (offset < segments.start) throw new ReplayEvictedError();
    // Any offset that has neither an Event nor a loss is a damaged line.
    const offsets = [offset, ...steps.map((step) => step.offset), end + 1];
    const damage = skipEvicted
      ? -1
      : offsets.slice(1).findIndex((next, i) => !segments.losses.fill(offsets[i] ?? 0, next - 1));
    yield damage < 0 ? steps : steps.slice(0, damage);
    if (damage >= 0) throw new ReplayEvictedError();
    offset = end;
  }
}

/** Returns the readable Events after an offset, up to an `end` of its own choosing. */
async function readPage(
  segments: Segments,
  after: LogOffset,
  upTo: LogOffset,
): Promise<{ readonly steps: readonly Step[]; readonly end: LogOffset }> {
  const block = segments.findBlock(after);
  if (block === undefined) return { steps: [], end: upTo };
  const end = Math.min(block.end, upTo);
  const steps: Step[] = [];
  let length = 0;
  for (const batch of await segments.read(block)) {
    for (const [index, wire] of batch.events.entries()) {
      const offset = batch.end - batch.events.length + index + 1;
      if (offset <= after || offset > end) continue;
      steps.push({ type: 'event', wire, offset });
      length += wire.json.length;
      if (length >= segments.pageSizes.pageLength) return { steps, end: offset };
    }
  }
  return { steps, end };
}
