// The file format. Each batch ends with a marker, so a torn batch is ignored as a whole. The marker
// is itself an Event, which keeps the files readable by any AEP tool. It can't be forged: it has no
// session, and Events without a session are never stored for a sender.
import { createReadStream } from 'node:fs';

import { readJsonl } from '@aepkit/binding-jsonl/reader';
import { AEP_VERSION, createId, type WireEvent } from '@aepkit/envelope';
import type { Exhausted, LogOffset } from '@aepkit/hub';
import { isCount, isObject } from '@aepkit/utils';

const SENDER = 'aepkit.sender';
const AFTER = 'aepkit.after';
const MISSED = 'aepkit.missed';

export interface StoredBatch {
  readonly events: readonly WireEvent[];
  readonly sender: string;
  /** The offset before the commit that the batch was part of. */
  readonly after: LogOffset;
  /** A loss that an upstream has reported. */
  readonly missed?: Exhausted | 'unknown' | undefined;
}

export function toLines({ events, sender, after, missed }: StoredBatch): WireEvent[] {
  if (events.length === 0 && missed === undefined) return [];
  const event = {
    aep: AEP_VERSION,
    id: createId(),
    type: 'agent.heartbeat',
    time: new Date().toISOString(),
    source: 'aep://localhost/agent/aepkit',
    agent: 'aepkit',
    data: {
      [SENDER]: sender,
      [AFTER]: after,
      ...(missed && { [MISSED]: missed === 'unknown' ? missed : { ...missed } }),
    },
  } as const;
  return [...events, { event, json: JSON.stringify(event) }];
}

/** Yields a file's complete batches. `isDamaged` is set if a batch had an unreadable line. */
export async function* readBatches(
  path: string,
): AsyncGenerator<StoredBatch & { readonly isDamaged: boolean }> {
  const events: WireEvent[] = [];
  let isDamaged = false;
  for await (const line of readJsonl(createReadStream(path), { maxLineBytes: Infinity })) {
    if (line.type !== 'event') {
      isDamaged ||= line.type !== 'tail' && line.type !== 'note';
    } else if (line.event.session !== undefined) {
      events.push(line);
    } else {
      const { [SENDER]: sender, [AFTER]: after, [MISSED]: loss } = line.event.data ?? {};
      if (typeof sender !== 'string' || !isCount(after)) {
        isDamaged = true;
        continue;
      }
      yield { events: events.splice(0), sender, after, missed: readLoss(loss), isDamaged };
      isDamaged = false;
    }
  }
  // The damaged line may be the last marker.
  if (isDamaged) yield { events: [], sender: '', after: 0, isDamaged };
}

function readLoss(value: unknown): StoredBatch['missed'] {
  if (value === 'unknown') return value;
  if (!isObject(value)) return undefined;
  const { session, epoch, seq } = value;
  return typeof session === 'string' && isCount(epoch) && isCount(seq)
    ? { session, epoch, seq }
    : undefined;
}
