// Finds the questions that an answer is about. A log can't look an Event up by its id, and reading
// a large one takes many seconds, so only a question from before this process is searched for.
import type { WireEvent } from '@aepkit/envelope';
import { attributesOf, parseStored, seal, textOf } from '@aepkit/envelope/internal';
import { REQUEST_ENDS } from '@aepkit/taxonomy/internal';
import { BoundedMap } from '@aepkit/utils';

import type { CommittedBatch, EventLog } from './event-log.js';

export const QUESTION = 'attention.requested';
export const MAX_QUESTIONS = 10_000;
export const MAX_TOTAL_CHARS: number = 16 * 1024 ** 2;

/** How far back each round of a search goes: a minute, ten, two hours, a day, and then all. */
const AGES_MS = [60_000, 600_000, 7_200_000, 86_400_000, Infinity];

export class OpenQuestions {
  readonly #log: EventLog;
  /** An answer names no source, so several questions can have its id. Empty once they've closed. */
  readonly #byId = new BoundedMap<readonly WireEvent[]>(MAX_QUESTIONS, {
    maxSize: MAX_TOTAL_CHARS,
  });

  constructor(log: EventLog) {
    this.#log = log;
  }

  observe({ events, admissions }: CommittedBatch): void {
    for (let index = 0; index < events.length; index += 1) {
      const wire = events[index];
      if (wire === undefined || !isAttention(wire)) continue;
      // A duplicate may say something else than the question that's stored.
      if (admissions[index] !== 'duplicate') this.#apply(wire);
    }
  }

  /** Returns none for a closed question. Its agent acknowledges a retry, and rejects the rest. */
  async find(session: string, id: string): Promise<readonly WireEvent[]> {
    await this.#log.shared?.sync();
    return this.#byId.get(toKey(session, id)) ?? (await this.#search(session, id));
  }

  #apply(wire: WireEvent): void {
    const { type, session, source, id, subject } = attributesOf(wire);
    if (type === QUESTION) {
      const key = toKey(session, id);
      // The original may hold on to its whole request.
      const copy = seal({ json: wire.json, event: parseStored(wire.json) });
      this.#set(key, [...(this.#byId.get(key) ?? []), copy]);
    } else if (REQUEST_ENDS.has(type)) {
      const key = toKey(session, subject);
      const others = this.#byId.get(key)?.filter((each) => attributesOf(each).source !== source);
      if (others !== undefined) this.#set(key, others);
    }
  }

  #set(key: string, questions: readonly WireEvent[]): void {
    const size = questions.reduce((sum, { json }) => sum + json.length, key.length);
    this.#byId.set(key, questions, size);
  }

  /** Reads the newest part of the log first, since an open question is usually recent. */
  async #search(session: string, id: string): Promise<WireEvent[]> {
    const closedSources = new Set<string>();
    const questions: WireEvent[] = [];
    let upTo = this.#log.offset();
    for (const ageMs of AGES_MS) {
      const start = ageMs === Infinity ? 0 : await this.#log.findOffset?.(Date.now() - ageMs);
      const offset = start ?? 0;
      if (offset >= upTo) continue;
      for await (const wire of this.#read(session, offset, upTo)) {
        const event = attributesOf(wire);
        if (event.type === QUESTION && event.id === id) questions.push(wire);
        if (REQUEST_ENDS.has(event.type) && event.subject === id) closedSources.add(event.source);
      }
      if (questions.length > 0) break;
      upTo = offset;
    }
    return questions.filter((wire) => !closedSources.has(attributesOf(wire).source));
  }

  async *#read(session: string, offset: number, upTo: number): AsyncGenerator<WireEvent> {
    const hint = { sessions: new Set([session]), typePrefixes: ['attention.'] };
    const from = { type: 'offset', offset, skipEvicted: true } as const;
    for await (const items of this.#log.replay(from, upTo, hint)) {
      for (const item of items) {
        if (item.type === 'event' && attributesOf(item.wire).session === session) yield item.wire;
      }
    }
  }
}

export function toKey(session = '', id = ''): string {
  return JSON.stringify([session, id]);
}

/** A replica gets the others' Events as text, and parsing each would take a quarter of its time. */
function isAttention(wire: WireEvent): boolean {
  const text = textOf(wire);
  // The type could be written with escapes.
  const mayBe = typeof text !== 'string' || text.includes('attention.') || text.includes('\\u00');
  return mayBe && attributesOf(wire).type.startsWith('attention.');
}
