import { type AepEvent, type Capture, sessionKey } from '@aepkit/envelope';
import type { History } from '@aepkit/history';
import type { Outgoing } from '@aepkit/history/storage/forwarder';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { BoundedMap, fitToHeap, parseJsonQuotingLongIds } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import { SessionSpans } from '../otlp/genai.js';
import type { Span } from '../otlp/index.js';

/** Evicted sessions are rebuilt from the history. */
const MAX_SESSIONS = 1000;
const MAX_BUFFERED_CHARS = fitToHeap(16 * 1024 ** 2);

interface SessionBatch {
  readonly source: string;
  readonly session: string;
  readonly events: AepEvent[];
  readonly offsets: Set<number>;
}

/** Finds the spans that a batch of Events completes. */
export class SpanFinder {
  readonly #history: Pick<History, 'events'>;
  readonly #ceiling: Capture;
  readonly #sessions = new BoundedMap<SessionSpans>(MAX_SESSIONS, { maxSize: MAX_BUFFERED_CHARS });
  readonly #slices = new Slices();

  constructor(history: Pick<History, 'events'>, ceiling: Capture) {
    this.#history = history;
    this.#ceiling = ceiling;
  }

  /**
   * Safe to call again with the same batch.
   *
   * @param through the offset at the end of the batch
   */
  async find(batch: readonly Outgoing[], through: number): Promise<Span[]> {
    const spansBySession: Span[][] = [];
    for (const [key, group] of groupBySession(batch)) {
      const cachedState = this.#sessions.get(key);
      // If this fails partway, the half-updated state must not be reused by a retry.
      this.#sessions.delete(key);
      const { state, spans } =
        (await this.#applyBatch(cachedState, group)) ?? (await this.#rebuild(group, through));
      this.#sessions.set(key, state, state.waitingChars);
      spansBySession.push(spans);
    }
    return spansBySession.flat();
  }

  /** Returns undefined if an Event is out of order or repeated. */
  async #applyBatch(state: SessionSpans | undefined, { events }: SessionBatch) {
    if (state === undefined) return undefined;
    const spans: Span[] = [];
    for (const event of events) {
      await this.#slices.next();
      if (!state.isNext(event)) return undefined;
      spans.push(...state.add(event));
    }
    return { state, spans };
  }

  /**
   * Replays a session in order, keeping only this batch's spans. Earlier ones were already sent.
   */
  async #rebuild({ source, session, offsets }: SessionBatch, through: number) {
    const state = new SessionSpans(source, session);
    const spans: Span[] = [];
    for await (const stored of this.#history.events({ source, session })) {
      await this.#slices.next();
      if (stored.offset > through || !state.isNext(stored.event)) continue;
      const endedSpans = state.add(
        parseJsonQuotingLongIds(gateTrusted(stored, this.#ceiling).json) as AepEvent,
      );
      if (offsets.has(stored.offset)) spans.push(...endedSpans);
    }
    return { state, spans };
  }
}

/** Skips Events that have no position in a session, such as commands. */
function groupBySession(batch: readonly Outgoing[]): Map<string, SessionBatch> {
  const sessions = new Map<string, SessionBatch>();
  for (const { wire, offset } of batch) {
    const { source, session, seq } = wire.event;
    if (session === undefined || seq === undefined) continue;
    const key = sessionKey({ source, session });
    const group = sessions.get(key) ?? { source, session, events: [], offsets: new Set() };
    group.events.push(parseJsonQuotingLongIds(wire.json) as AepEvent);
    group.offsets.add(offset);
    sessions.set(key, group);
  }
  return sessions;
}
