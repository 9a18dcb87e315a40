// What the toy endpoint does with Events, whichever binding they came by.
import { parseEvent } from '@aepkit/envelope';
import { ignoreErrors, isObject } from '@aepkit/utils';

import { isValidFilter, type Json, matches } from './filter.js';
import type { Has } from './traits.js';

export const BUFFER = 20;
const CAPTURES: unknown[] = ['none', 'metadata', 'redacted', 'full'];

export interface Position {
  readonly session: string;
  readonly epoch?: number;
  readonly seq: number;
}

/** An Event with its text. */
export interface Item {
  readonly event: Json & Position;
  readonly text: string;
}

export interface Request {
  readonly filter: Json;
  readonly capture?: unknown;
  readonly from?: 'all' | readonly Position[] | undefined;
}

export interface Subscriber extends Request {
  send(item: Item): void;
  exhausted(earliest: Required<Position>): void;
}

export const toItem = (event: Json): Item => ({
  event: event as Item['event'],
  text: JSON.stringify(event),
});

export class Relay {
  readonly subscribers = new Set<Subscriber>();
  readonly #has: Has;
  #buffer: Item[] = [];
  /** The latest evicted Event of each session. */
  readonly #evicted = new Map<string, Position>();

  constructor(has: Has) {
    this.#has = has;
  }

  /** Returns undefined for an invalid Event. */
  parse(text: string): Item | undefined {
    const has = this.#has;
    const lenient = has('accepts any severity') ? text.replace('fatal', 'error') : text;
    const event = ignoreErrors(() => parseEvent(lenient).event);
    if (event === undefined) return undefined;
    if (has('rejects unusual session names') && /[^\w.-]/.test(event.session ?? '')) {
      return undefined;
    }
    if (has('insists on ULIDs') && event.id.length !== 26) return undefined;
    return { event: JSON.parse(text) as Item['event'], text };
  }

  /** Returns undefined for an invalid subscription. */
  check({ filter = {}, from, capture }: Json): Request | undefined {
    const has = this.#has;
    if (!isValidFilter(has, filter)) return undefined;
    if (has('has no buffer') || from === undefined) return { filter, capture };
    if (from === 'all' && has('takes from=all for live')) return { filter, capture };
    if (from === 'all') return has('has no replay-all') ? undefined : { filter, capture, from };
    if (Array.isArray(from) && !from.includes(null)) return { filter, capture, from };
    return has('ignores a malformed from') ? { filter, capture } : undefined;
  }

  ingest(received: Item): void {
    const has = this.#has;
    let item = this.#rewrite(received);
    const { event } = item;
    const session = this.#buffer.filter((each) => each.event.session === event.session);
    const isDuplicate = session.some(
      (each) =>
        each.event.id === event.id &&
        (each.event.source === event.source || has('deduplicates by id alone')),
    );
    if (isDuplicate && has('removes duplicates live')) return;
    if (has('drops Events after a gap in seq') && event.seq === 100) return;
    if ('seq' in event && (!isDuplicate || has('buffers duplicates'))) this.#admit(item, session);

    const matching = [...this.subscribers].filter(({ filter }) => matches(has, filter, event));
    if (has('serves only the first subscriber')) matching.length = 1;
    if (has('lowers an Event for all consumers')) {
      for (const { capture } of matching) item = this.#lower(item, capture);
    }
    for (const subscriber of matching) this.#send(subscriber, item, subscriber.capture);
  }

  replay(subscriber: Subscriber): void {
    const has = this.#has;
    const { from = [], filter, capture } = subscriber;
    const sessions = new Set(this.#buffer.map(({ event }) => event.session));
    const positions =
      from === 'all' ? [...sessions].map((session) => ({ session, seq: -1 })) : from;
    for (const position of positions.slice(
      0,
      has('resumes only the first session') ? 1 : undefined,
    )) {
      const items = this.#buffer.filter(
        ({ event }) => event.session === position.session && this.#isAfter(event, position),
      );
      const [first] = items;
      if (first !== undefined && this.#isExhausted(position, from === 'all')) {
        const { session, epoch = 0, seq } = first.event;
        const offset = has('reports the wrong earliest position') ? 1 : 0;
        subscriber.exhausted({ session, epoch, seq: seq - offset });
      }
      for (const item of items) {
        if (!matches(has, filter, item.event) && !has('replays without the filter')) continue;
        this.#send(subscriber, item, has('replays without the ceiling') ? undefined : capture);
      }
    }
  }

  #admit(item: Item, session: readonly Item[]): void {
    const [oldest, ...rest] = this.#has('counts its buffer globally') ? this.#buffer : session;
    if (oldest !== undefined && rest.length + 1 >= BUFFER) {
      this.#buffer = this.#buffer.filter((each) => each !== oldest);
      this.#evicted.set(oldest.event.session, oldest.event);
    }
    this.#buffer.push(item);
  }

  #isExhausted(position: Position, isAll: boolean): boolean {
    if (isAll) return this.#has('reports replay-exhausted for from=all');
    if (this.#has('always reports replay-exhausted')) return true;
    const evicted = this.#evicted.get(position.session);
    return (
      evicted !== undefined && this.#isAfter(evicted, position) && !this.#has('evicts silently')
    );
  }

  #isAfter({ epoch: a = 0, seq }: Position, { epoch: b = 0, seq: last }: Position): boolean {
    const has = this.#has;
    if (has('packs epoch and seq into one number')) return a * 2 ** 32 + seq > b * 2 ** 32 + last;
    if (a !== b && !has('ignores the epoch')) return a > b;
    if (has('compares seq as text')) return String(seq) > String(last);
    return has('replays the position itself') ? seq >= last : seq > last;
  }

  #rewrite(item: Item): Item {
    const has = this.#has;
    const { event, text } = item;
    if (has('rounds large numbers')) return toItem(event);
    if (has('changes data')) return { event, text: text.replace('1.50', '2') };
    if (has('lowers every Event to none')) {
      // Filters still see the level that the Event came with.
      return { event, text: JSON.stringify({ ...event, capture: 'none', data: undefined }) };
    }
    if (has('drops extension attributes')) {
      return { event, text: text.replace(/"aepkit\w+":true,|,"aepkit\w+":true/, '') };
    }
    if (has('normalizes the time')) {
      return {
        event,
        text: text.replace(String(event.time), new Date(String(event.time)).toJSON()),
      };
    }
    return has('adds an extension attribute')
      ? { event, text: text.replace('{', '{"toyhop":1,') }
      : item;
  }

  #send(subscriber: Subscriber, item: Item, ceiling: unknown): void {
    const lowered = this.#lower(item, ceiling);
    subscriber.send(lowered);
    if (this.#has('delivers everything twice')) subscriber.send(lowered);
  }

  #lower(item: Item, ceiling: unknown): Item {
    const has = this.#has;
    const event = JSON.parse(item.text) as Json;
    if (ceiling === undefined || has('ignores the ceiling')) return item;
    if (CAPTURES.indexOf(event.capture ?? 'metadata') <= CAPTURES.indexOf(ceiling)) {
      return has('raises the label to the ceiling') ? toItem({ ...event, capture: ceiling }) : item;
    }
    if (ceiling === 'redacted' && has('labels raw text as redacted')) {
      return toItem({ ...event, capture: ceiling });
    }
    const data = isObject(event.data) ? { ...event.data, prompt: undefined } : {};
    if (!has('strips only the top level of data')) Object.assign(data, { error: undefined });
    const hasData = ceiling !== 'none' || has('keeps data at the ceiling none');
    const capture = ceiling === 'none' ? 'none' : 'metadata';
    return toItem({ ...event, capture, data: hasData ? data : undefined });
  }
}
