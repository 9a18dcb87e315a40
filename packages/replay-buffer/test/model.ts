import type { Position, WireEvent } from '@aepkit/envelope';
import { type Resolved } from '@aepkit/utils';

import type { Admission, ReplayBufferOptions } from '../src/index.js';
import {
  EVENT_OVERHEAD_BYTES,
  EVICTED_OVERHEAD_BYTES,
  FOREIGN_OVERHEAD_BYTES,
  SESSION_OVERHEAD_BYTES,
  SOURCE_OVERHEAD_BYTES,
} from '../src/memory.js';
import { word } from './events.js';

const foreignBytes = ({ id, source, session = '' }: WireEvent['event']): number =>
  FOREIGN_OVERHEAD_BYTES + 2 * (id.length + source.length + session.length);

interface Held {
  readonly wire: WireEvent;
  readonly epoch: number;
  readonly seq: number;
  readonly order: number;
  /** A command is in its anchor's buffer, and has its anchor's position. */
  readonly buffer: Buffer | undefined;
}

const hasPosition = (one: Held): boolean => one.wire.event.seq !== undefined;

interface Buffer {
  readonly session: string;
  readonly source: string;
  readonly born: number;
  evictedTo: Pair | undefined;
}

interface Pair {
  readonly epoch: number;
  readonly seq: number;
}

export type Snapshot = readonly { readonly words: string[]; readonly held: () => boolean }[];

const less = (a: Pair, b: Pair) => a.epoch < b.epoch || (a.epoch === b.epoch && a.seq < b.seq);
const cmp = (a: Pair, b: Pair) =>
  Math.sign(a.epoch === b.epoch ? a.seq - b.seq : a.epoch - b.epoch);

/**
 * The rules of AEP-0003 §5 in their simplest form: one list that is searched and sorted each time.
 */
export class Model {
  readonly #options: Resolved<
    Pick<ReplayBufferOptions, 'perSession' | 'maxSessions' | 'maxBytes' | 'maxEvictedSessions'>
  >;
  held: Held[] = [];
  /** The oldest write comes first. */
  buffers: Buffer[] = [];
  /** The first evicted session comes first. A session that is evicted again moves to the end. */
  gone: { readonly session: string; readonly source: string; readonly place: Pair }[] = [];
  readonly losses: number[] = [];
  order = 0;
  evicted = 0;

  constructor(
    options: Resolved<
      Pick<ReplayBufferOptions, 'perSession' | 'maxSessions' | 'maxBytes' | 'maxEvictedSessions'>
    >,
  ) {
    this.#options = options;
  }

  get bytes(): number {
    const names = (session: string, source: string) => 2 * (session.length + source.length);
    let sum = 0;
    for (const { wire } of this.held) {
      sum +=
        wire.json.length +
        EVENT_OVERHEAD_BYTES +
        (wire.event.seq === undefined ? foreignBytes(wire.event) : 0);
    }
    for (const { session, source } of this.buffers) {
      sum += SESSION_OVERHEAD_BYTES + names(session, source);
    }
    for (const source of new Set(this.held.map(({ wire }) => wire.event.source))) {
      sum += SOURCE_OVERHEAD_BYTES + 2 * source.length;
    }
    for (const { session, source } of this.gone) {
      sum += EVICTED_OVERHEAD_BYTES + names(session, source);
    }
    return sum;
  }

  admit(wire: WireEvent): Admission {
    const { session, source, id, seq, epoch = 0 } = wire.event;
    if (session === undefined) return 'unbuffered';
    if (this.held.some(({ wire: { event } }) => event.source === source && event.id === id)) {
      return 'duplicate';
    }
    if (seq === undefined) return this.#admitForeign(wire, session);
    return this.#admitNumbered(wire, session, { epoch, seq });
  }

  #admitForeign(wire: WireEvent, session: string): Admission {
    const order = this.order + 1;
    const owners = this.buffers.filter((buffer) => buffer.session === session);
    const [anchor] = owners
      .flatMap((buffer) => this.sequenced(buffer))
      .sort((a, b) => cmp(b, a) || a.buffer!.born - b.buffer!.born);
    const cost = wire.json.length + EVENT_OVERHEAD_BYTES + foreignBytes(wire.event);
    if (cost > this.#options.maxBytes * 0.875) return 'unbuffered';
    const one: Held = { epoch: 0, seq: 0, buffer: undefined, ...anchor, wire, order };
    this.held.push(one);
    if (this.#foreign(one.buffer).length > this.#options.perSession) {
      this.#drop(this.#foreign(one.buffer)[0]!);
    }
    while (this.bytes > this.#options.maxBytes && this.held.includes(one)) {
      const other = this.buffers.find((buffer) => buffer.session !== session);
      if (other !== undefined) {
        this.#evictWhole(other);
        continue;
      }
      const first = this.held.find((each) => each.wire.event.seq === undefined)!;
      const canGiveWay = one.buffer !== undefined && this.sequenced(one.buffer).length > 1;
      if (first === one && canGiveWay) this.#evictLowest(one.buffer!);
      else this.#drop(first);
    }
    return this.#close(one, 'unbuffered');
  }

  #admitNumbered(wire: WireEvent, session: string, place: Pair): Admission {
    const { source } = wire.event;
    const buffer = this.buffers.find((each) => each.session === session && each.source === source);
    const gone = this.gone.find((each) => each.session === session && each.source === source);
    const evictedTo = buffer === undefined ? gone?.place : buffer.evictedTo;
    if (evictedTo !== undefined && !less(evictedTo, place)) return 'late';
    if (
      buffer !== undefined &&
      this.sequenced(buffer).length >= this.#options.perSession &&
      less(place, this.sequenced(buffer)[0]!)
    ) {
      this.#raise(buffer, place);
      return 'late';
    }
    if (
      wire.json.length +
        EVENT_OVERHEAD_BYTES +
        SESSION_OVERHEAD_BYTES +
        2 * (session.length + source.length) >
      this.#options.maxBytes * 0.875
    ) {
      if (buffer === undefined) this.#remember(session, source, place);
      else {
        const own = buffer;
        while (this.sequenced(own).some((each) => less(each, place))) this.#evictLowest(own);
        this.#raise(own, place);
        if (this.sequenced(own).length === 0) this.#evictWhole(own);
      }
      return 'unbuffered';
    }
    return this.#store(wire, buffer ?? this.#createBuffer(wire, session), place);
  }

  #createBuffer({ event: { source } }: WireEvent, session: string): Buffer {
    if (this.buffers.length >= this.#options.maxSessions) this.#evictWhole(this.buffers[0]!);
    const known = this.gone.find((each) => each.session === session && each.source === source);
    this.gone = this.gone.filter((each) => each !== known);
    return {
      session,
      source,
      born: this.order + 1,
      evictedTo: known?.place,
    };
  }

  #store(wire: WireEvent, own: Buffer, place: Pair): Admission {
    this.buffers = [...this.buffers.filter((each) => each !== own), own];
    const one: Held = { wire, ...place, order: this.order + 1, buffer: own };
    this.held.push(one);
    if (this.sequenced(own).length > this.#options.perSession) this.#evictLowest(own);
    while (this.bytes > this.#options.maxBytes) {
      const first = this.held.find((each) => each.wire.event.seq === undefined);
      if (this.buffers[0] !== own) this.#evictWhole(this.buffers[0]!);
      else if (first !== undefined && first.buffer !== own) this.#drop(first);
      else this.#evictLowest(own);
      if (this.sequenced(own).length === 0) {
        this.#evictWhole(own);
        break;
      }
    }
    return this.#close(one, 'late');
  }

  readonly named: (Position & { readonly order: number })[] = [];

  missed({ session, epoch, seq }: Position): void {
    this.losses.push(++this.order);
    this.named.push({ session, epoch, seq, order: this.order });
  }

  /** Names of the stored sessions, oldest write first. */
  sessions(): string[] {
    return [...new Set(this.buffers.map(({ session }) => session))];
  }

  /** Result of a replay of one session that starts now. */
  replay(
    session: string,
    after: Position | undefined,
    upTo: number,
  ): { readonly events: Snapshot; readonly end: () => string[] } {
    const sorted = this.held
      .filter(({ buffer, order }) => buffer?.session === session && order <= upTo)
      .sort((a, b) => cmp(a, b) || a.order - b.order);
    const toStep = (one: Held, marker: string[] = []) => ({
      words: [...marker, word({ type: 'event', wire: one.wire })],
      held: () => this.held.includes(one),
    });
    if (after === undefined) {
      return { events: sorted.map((one) => toStep(one)), end: () => [`.${session}`] };
    }

    const numbered = sorted.filter(hasPosition);
    const later = numbered.filter((one) => less(after, one));
    const distinct = later.filter((one, i) => i === 0 || less(later[i - 1]!, one));
    const { perSession } = this.#options;
    const floor = distinct.at(-perSession) ?? after;
    const evicted = [
      ...this.buffers.flatMap((each) => (each.session === session ? (each.evictedTo ?? []) : [])),
      ...this.gone.flatMap((each) => (each.session === session ? each.place : [])),
    ];
    const isDue = (one: Held) => !less(one, floor) && (!hasPosition(one) || less(after, one));
    let hasGap = distinct.length > perSession || evicted.some((place) => less(after, place));
    let previous = numbered.findLast((one) => !less(after, one));
    let reached: Pair = after;
    const isUnknown = () => previous === undefined && evicted.length === 0;
    const named = this.named.filter((loss) => loss.session === session && loss.order <= upTo);
    const isAhead = (loss: Pair) => less({ ...reached, seq: reached.seq + 1 }, loss);
    const sources = new Set(previous && [previous.wire.event.source]);
    const isGapBefore = (one: Held): boolean => {
      if (!isAhead(one)) return false;
      if (named.some((loss) => isAhead(loss) && (!less(one, loss) || one.order > loss.order))) {
        return true;
      }
      const { type, source } = one.wire.event;
      if (type === 'session.started') return false;
      if (isUnknown()) return one.epoch + one.seq > 0;
      return one.seq > 0 && sources.size > 0 && !sources.has(source);
    };
    const toMarker = ({ epoch, seq }: Pair) => `!${session} ${epoch}:${seq}`;
    const events = sorted.filter(isDue).map((one) => {
      if (!hasPosition(one)) return toStep(one);
      const marker = hasGap || isGapBefore(one) ? [toMarker(one)] : [];
      hasGap = false;
      previous = reached = one;
      sources.add(one.wire.event.source);
      return toStep(one, marker);
    });
    const end = (): string[] => {
      const lost = named.filter(isAhead).sort(cmp).at(-1);
      if (!hasGap && lost !== undefined) return [toMarker(lost), `.${session}`];
      if (!hasGap) return [`.${session}${isUnknown() ? '~' : ''}`];
      const next = this.#numbered(session)
        .filter((one) => isDue(one) && one.order > upTo)
        .sort(cmp)[0];
      return next === undefined ? [`.${session}?`] : [toMarker(next), `.${session}`];
    };
    return { events, end };
  }

  #numbered(session: string): Held[] {
    return this.held.filter((one) => hasPosition(one) && one.buffer?.session === session);
  }

  isHeld(order: number): Held | undefined {
    return this.held.find((one) => one.order === order);
  }

  sequenced(buffer: Buffer): Held[] {
    return this.held
      .filter((one) => one.wire.event.seq !== undefined && one.buffer === buffer)
      .sort((a, b) => cmp(a, b) || a.order - b.order);
  }

  #foreign(buffer: Buffer | undefined): Held[] {
    return this.held
      .filter((one) => one.wire.event.seq === undefined && one.buffer === buffer)
      .sort((a, b) => a.order - b.order);
  }

  #close(one: Held, otherwise: Admission): Admission {
    if (!this.held.includes(one)) return otherwise;
    this.order = one.order;
    return 'admitted';
  }

  #drop(one: Held): void {
    this.held = this.held.filter((each) => each !== one);
    if (one.order <= this.order) this.evicted += 1;
  }

  #raise(buffer: Buffer, { epoch, seq }: Pair): void {
    if (buffer.evictedTo === undefined || less(buffer.evictedTo, { epoch, seq })) {
      buffer.evictedTo = { epoch, seq };
    }
  }

  #evictLowest(buffer: Buffer): void {
    const lowest = this.sequenced(buffer)[0]!;
    this.#raise(buffer, lowest);
    this.#drop(lowest);
    const first = this.sequenced(buffer)[0];
    if (first === undefined) return;
    for (const one of this.#foreign(buffer)) {
      if (less(one, first)) this.#drop(one);
    }
  }

  #evictWhole(buffer: Buffer): void {
    for (const one of this.sequenced(buffer)) {
      this.#raise(buffer, one);
      this.#drop(one);
    }
    for (const one of this.#foreign(buffer)) this.#drop(one);
    this.buffers = this.buffers.filter((each) => each !== buffer);
    if (buffer.evictedTo !== undefined) {
      this.#remember(buffer.session, buffer.source, buffer.evictedTo);
    }
  }

  #remember(session: string, source: string, place: Pair): void {
    const known = this.gone.filter((each) => each.session === session);
    const entry = { session, source, place: { epoch: place.epoch, seq: place.seq } };
    const own = known.some((each) => each.source === source)
      ? known.map((each) => (each.source === source && less(each.place, place) ? entry : each))
      : [...known, entry];
    this.gone = [...this.gone.filter((each) => each.session !== session), ...own];
    const cost = () =>
      this.gone.reduce(
        (sum, each) =>
          sum + EVICTED_OVERHEAD_BYTES + 2 * (each.session.length + each.source.length),
        0,
      );
    while (
      this.gone.length > this.#options.maxEvictedSessions ||
      (cost() > this.#options.maxBytes / 8 && this.gone.length > 1)
    ) {
      this.gone.shift();
    }
  }
}
