import type { Principal, Scope } from '@aepkit/access';
import type { CloseReason, DeliveredPosition, Encoder, Sink } from '@aepkit/binding';
import type { Position, WireEvent } from '@aepkit/envelope';
import { tick } from '@aepkit/testkit';

import {
  type Admission,
  type CommittedBatch,
  createHub,
  type EventLog,
  type Exhausted,
  type Hub,
  type HubOptions,
  type Ingress,
  type LogOffset,
  type Loss,
  type Replayed,
  type ReplayFrom,
  type ReplayHint,
} from '../src/index.js';

export function principal(...scopes: Scope[]): Principal {
  return { name: 'tester', scopes: new Set(scopes), authenticated: true };
}

export const EVERYTHING: Principal = principal('emit', 'observe', 'control');
export const POST: Ingress = { principal: EVERYTHING, via: 'post' };

/** Waits a few ticks, until nothing that is queued runs any more. */
export async function settle(ticks = 6): Promise<void> {
  for (let i = 0; i < ticks; i++) await tick();
}

export const textEncoder: Encoder = (event) => new TextEncoder().encode(`${event.json}\n`);

interface Appended {
  readonly events: readonly WireEvent[];
  readonly settle: (answer: readonly Admission[] | Error) => void;
}

interface Held {
  readonly wire: WireEvent;
  readonly order: number;
}

/** Calls that a sink received, in order. */
export type Seen =
  | { readonly type: 'event'; readonly wire: WireEvent }
  | { readonly type: 'exhausted'; readonly marker: Exhausted; readonly sub: string }
  | {
      readonly type: 'close';
      readonly reason: CloseReason;
      readonly delivered: readonly DeliveredPosition[];
    };

/** A sink that accepts a given number of writes before it is full. Default: `Infinity`. */
export class TestSink implements Sink {
  readonly seen: Seen[] = [];
  readonly writes: WireEvent[][] = [];
  room: number;
  onWrite: (() => void) | undefined;
  #waiting: (() => void)[] = [];

  constructor(room = Infinity) {
    this.room = room;
  }

  get events(): WireEvent[] {
    return this.seen.flatMap((each) => (each.type === 'event' ? [each.wire] : []));
  }

  get ids(): string[] {
    return this.events.map(({ event }) => event.id);
  }

  get seqs(): (number | undefined)[] {
    return this.events.map(({ event }) => event.seq);
  }

  get markers(): Exhausted[] {
    return this.seen.flatMap((each) => (each.type === 'exhausted' ? [each.marker] : []));
  }

  get closing(): { reason: CloseReason; delivered: readonly DeliveredPosition[] } | undefined {
    const last = this.seen.at(-1);
    return last?.type === 'close' ? last : undefined;
  }

  write(batch: Parameters<Sink['write']>[0]): boolean {
    const wires = batch.deliveries.map(({ wire }) => wire);
    this.writes.push(wires);
    for (const wire of wires) this.seen.push({ type: 'event', wire });
    this.onWrite?.();
    return --this.room > 0;
  }

  drained(): Promise<void> {
    if (this.room > 0) return Promise.resolve();
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  exhausted(marker: Exhausted, sub: string): void {
    this.seen.push({ type: 'exhausted', marker, sub });
  }

  close(reason: CloseReason, delivered: readonly DeliveredPosition[]): void {
    this.seen.push({ type: 'close', reason, delivered });
    this.drain(Infinity);
  }

  /** Makes room for `writes` writes. */
  drain(room: number): void {
    this.room = room;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

/**
 * A log that a test commits by hand. It stores `depth` Events per session, by position. It reads
 * late and in chunks of two, with ticks in between, as a log on disk does.
 */
export class TestLog implements EventLog {
  readonly buffer: number;
  readonly replays: { from: ReplayFrom; upTo: LogOffset; hint: ReplayHint | undefined }[] = [];
  chunk = 2;
  failing: Error | undefined;
  failReplay: Error | undefined;
  #order = 0;
  #listeners = new Set<(batch: CommittedBatch) => void>();
  #waiting: Appended[] = [];
  #stored: { group: Appended[]; answers: Admission[][]; offset: LogOffset }[] = [];
  #held = new Map<string, Held[]>();
  #evicted = new Map<string, Held>();
  #ids = new Set<string>();

  constructor(depth = Infinity) {
    this.buffer = depth;
  }

  // The tests of cursors, bookmarks and retried commands use `memoryLog`.
  cursor = (): string => `test:${this.#order}`;
  resolveCursor = (): Promise<undefined> => Promise.resolve(undefined);
  missed = async (loss: Loss = 'unknown'): Promise<void> => {
    const offset = ++this.#order;
    for (const listener of this.#listeners) listener({ events: [], admissions: [], offset, loss });
  };
  findLoss = (): Promise<undefined> => Promise.resolve(undefined);
  bookmark = (): Promise<undefined> => Promise.resolve(undefined);
  setBookmark = (): Promise<void> => Promise.resolve();
  findOriginal = (): Promise<undefined> => Promise.resolve(undefined);

  get waiting(): number {
    return this.#waiting.length;
  }

  append(events: readonly WireEvent[]): Promise<readonly Admission[]> {
    return new Promise((resolve, reject) => {
      const settle = (answer: readonly Admission[] | Error): void =>
        answer instanceof Error ? reject(answer) : resolve(answer);
      this.#waiting.push({ events, settle });
    });
  }

  /** Commits everything that waits, or the first `count` batches, as one group. */
  commit(count = Infinity): void {
    this.store(count);
    this.announce();
  }

  /** Stores the Events without calling the listeners. */
  store(count = Infinity): void {
    const group = this.#waiting.splice(0, count);
    if (group.length === 0) return;
    if (this.failing !== undefined) {
      for (const each of group) each.settle(this.failing);
      return;
    }
    const answers = group.map(({ events }) => events.map((wire) => this.#admit(wire)));
    this.#stored.push({ group, answers, offset: this.#order });
  }

  /** Calls the listeners for everything that was stored. */
  announce(): void {
    for (const { group, answers, offset } of this.#stored.splice(0)) {
      const batch = {
        events: group.flatMap(({ events }) => [...events]),
        admissions: answers.flat(),
        offset,
      };
      for (const listener of this.#listeners) listener(batch);
      for (const [i, each] of group.entries()) each.settle(answers[i]!);
    }
  }

  onCommit(listener: (batch: CommittedBatch) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  get listeners(): number {
    return this.#listeners.size;
  }

  offset(): LogOffset {
    return this.#order;
  }

  evictAll(session: string): void {
    const held = this.#held.get(session) ?? [];
    const last = held.at(-1);
    if (last !== undefined) this.#evicted.set(session, last);
    this.#held.delete(session);
  }

  async *replay(
    from: ReplayFrom,
    upTo: LogOffset,
    hint?: ReplayHint,
  ): AsyncGenerator<readonly Replayed[]> {
    this.replays.push({ from, upTo, hint });
    await tick();
    if (this.failReplay !== undefined) throw this.failReplay;
    let chunk: Replayed[] = [];
    for (const step of this.#steps(from, upTo)) {
      chunk.push(step);
      if (chunk.length < this.chunk) continue;
      yield chunk;
      chunk = [];
      await tick();
    }
    if (chunk.length > 0) yield chunk;
  }

  *#steps(from: ReplayFrom, upTo: LogOffset): Generator<Replayed> {
    if (from.type === 'offset') {
      const all = [...this.#held.values()].flat().sort((a, b) => a.order - b.order);
      const isAhead = ({ order }: Held) => order > from.offset && order <= upTo;
      if (
        from.skipEvicted !== true &&
        [...this.#evicted.values()].some(({ order }) => order > from.offset)
      ) {
        throw evictedError();
      }
      for (const { wire, order } of all.filter(isAhead)) {
        yield { ...this.#still(wire), offset: order };
      }
      return;
    }
    const starts =
      from.type === 'all'
        ? [...this.#held.keys()].map((session) => ({ session, epoch: 0, seq: -1 }))
        : from.positions;
    for (const start of starts) yield* this.#sessionSteps(start, upTo, from.type !== 'all');
  }

  *#sessionSteps(start: Position, upTo: LogOffset, reportsGaps: boolean): Generator<Replayed> {
    const { session } = start;
    const held = (this.#held.get(session) ?? []).filter(({ order }) => order <= upTo);
    const evicted = this.#evicted.get(session);
    const first = held[0]?.wire.event;
    const lost = reportsGaps && evicted !== undefined && before(start, evicted.wire.event);
    if (lost && first !== undefined) {
      yield { type: 'exhausted', session, epoch: first.epoch ?? 0, seq: first.seq! };
    }
    for (const { wire } of held) if (before(start, wire.event)) yield this.#still(wire);
    yield lost && first === undefined
      ? { type: 'session-end', session, gap: true }
      : { type: 'session-end', session };
  }

  /** Events that were evicted after the replay began are missing. */
  #still(wire: WireEvent): Extract<Replayed, { type: 'event' }> {
    const last = this.#evicted.get(wire.event.session!);
    if (last !== undefined && !before(last.wire.event, wire.event)) throw evictedError();
    return { type: 'event', wire };
  }

  #admit(wire: WireEvent): Admission {
    const { source, id, session, seq } = wire.event;
    const key = JSON.stringify([source, id]);
    if (this.#ids.has(key)) return 'duplicate';
    if (session === undefined || seq === undefined) return 'unbuffered';
    const evicted = this.#evicted.get(session);
    if (evicted !== undefined && !before(evicted.wire.event, wire.event)) {
      this.#order += 1;
      return 'late';
    }
    this.#ids.add(key);
    const held = this.#held.get(session) ?? [];
    this.#held.set(session, held);
    held.push({ wire, order: ++this.#order });
    held.sort((a, b) => (before(a.wire.event, b.wire.event) ? -1 : 1));
    if (held.length > this.buffer) this.#evicted.set(session, held.shift()!);
    return 'admitted';
  }
}

function evictedError(): Error {
  return Object.assign(new Error('evicted'), { code: 'replay-evicted' });
}

function before(a: { epoch?: number; seq?: number }, b: { epoch?: number; seq?: number }): boolean {
  const [ea, eb] = [a.epoch ?? 0, b.epoch ?? 0];
  return ea < eb || (ea === eb && (a.seq ?? -1) < (b.seq ?? -1));
}

export interface TestEndpoint {
  readonly hub: Hub;
  readonly log: TestLog;
  /** Ingests and commits each batch as a group of its own. */
  publish(...events: WireEvent[]): Promise<readonly Admission[]>;
}

export function testEndpoint(options: Partial<HubOptions> & { depth?: number } = {}): TestEndpoint {
  const { depth, ...rest } = options;
  const log = new TestLog(depth);
  const hub = createHub({ events: log, id: 'test', ...rest });
  return {
    hub,
    log,
    publish: async (...events) => {
      const receipt = hub.ingest(events, POST);
      log.commit();
      return (await receipt).admissions;
    },
  };
}
