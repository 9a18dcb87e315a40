import type { AgentSpan } from './read-span.js';

/** Wait after a root, for spans in other requests that were sent at the same time. */
const AFTER_ROOT_MS = 1000;
/** Wait after an agent span whose parent has not come. That may be in another program. */
const AFTER_AGENT_MS = 30_000;
/** After this time without a new span, a trace counts as complete. */
const IDLE_MS = 600_000;
const MAX_SPANS = 10_000;
/** Characters in all spans. Each can take two bytes. */
const MAX_CHARS = 32 * 1024 ** 2;

/** The spans of a trace that should be read now. It may have been due before, with fewer. */
export interface DueTrace<Caller> {
  readonly caller: Caller;
  readonly spans: readonly AgentSpan[];
  /** Whether the buffer has stopped waiting for more of its spans. */
  readonly isComplete: boolean;
}

interface Trace<Caller> {
  readonly key: string;
  readonly owner: SenderTraces<Caller>;
  readonly spans: Map<string, AgentSpan>;
  caller: Caller;
  chars: number;
  hasRoot: boolean;
  /** When the last new span came. */
  lastAt: number;
  /** When to read the trace, although more may come. */
  dueAt: number;
}

interface SenderTraces<Caller> {
  readonly name: string;
  /** The one that has been idle for longest comes first. */
  readonly traces: Map<string, Trace<Caller>>;
  /** The share of the limits that its traces take. */
  load: number;
}

/**
 * Collects spans into traces. A span is sent when it ends, so children come before their parents,
 * often in earlier requests. A trace stays after it was due, so that a late span finds its turn.
 *
 * It keeps 10,000 spans and 64 MB. Beyond that, the sender with the most gives up its oldest trace.
 * It has no timer: call {@link takeDue} often. Times are in milliseconds.
 */
export class TraceBuffer<Caller> {
  readonly #senders = new Map<string, SenderTraces<Caller>>();
  readonly #identify: (caller: Caller) => string;
  #spans = 0;
  #chars = 0;

  /** @param identify returns the name of a sender. Traces of different senders never mix */
  constructor(identify: (caller: Caller) => string) {
    this.#identify = identify;
  }

  /** Number of spans in the buffer. */
  get size(): number {
    return this.#spans;
  }

  /** Adds spans, and ignores those that it has. Returns the traces that had to make room. */
  add(spans: readonly AgentSpan[], caller: Caller, now: number): DueTrace<Caller>[] {
    for (const span of spans) this.#addSpan(span, caller, now);

    const evicted: DueTrace<Caller>[] = [];
    while (this.#spans > MAX_SPANS || this.#chars > MAX_CHARS) {
      const largest = [...this.#senders.values()].reduce((a, b) => (b.load > a.load ? b : a));
      const [oldest] = largest.traces.values();
      if (oldest !== undefined) evicted.push(this.#remove(oldest));
    }
    return evicted;
  }

  /** Returns the traces that are due. With `Infinity`, that is all of them. */
  takeDue(now: number): DueTrace<Caller>[] {
    const due: DueTrace<Caller>[] = [];
    for (const { traces } of this.#senders.values()) {
      for (const trace of traces.values()) {
        if (now >= trace.lastAt + IDLE_MS) {
          due.push(this.#remove(trace));
        } else if (now >= trace.dueAt) {
          trace.dueAt = Infinity;
          due.push({ caller: trace.caller, spans: [...trace.spans.values()], isComplete: false });
        }
      }
    }
    return due;
  }

  #addSpan(span: AgentSpan, caller: Caller, now: number): void {
    const trace = this.#findTrace(span, caller);
    if (trace.spans.has(span.spanId)) return;
    const chars = JSON.stringify(span).length;
    trace.spans.set(span.spanId, span);
    trace.caller = caller;
    trace.chars += chars;
    trace.hasRoot ||= span.isRoot;
    trace.lastAt = now;
    if (trace.hasRoot) trace.dueAt = now + AFTER_ROOT_MS;
    else trace.dueAt = span.role === 'agent' ? now + AFTER_AGENT_MS : Infinity;

    trace.owner.traces.delete(trace.key);
    trace.owner.traces.set(trace.key, trace);
    this.#count(trace.owner, 1, chars);
  }

  /** Each service of a trace has its own turns, so that none is counted in two sessions. */
  #findTrace({ agent, traceId }: AgentSpan, caller: Caller): Trace<Caller> {
    const name = this.#identify(caller);
    const traces = new Map<string, Trace<Caller>>();
    const owner = this.#senders.get(name) ?? { name, traces, load: 0 };
    this.#senders.set(name, owner);
    const key = `${agent} ${traceId}`;
    const empty = { chars: 0, hasRoot: false, lastAt: 0, dueAt: Infinity };
    return owner.traces.get(key) ?? { key, owner, caller, spans: new Map(), ...empty };
  }

  #remove({ key, owner, caller, spans, chars }: Trace<Caller>): DueTrace<Caller> {
    owner.traces.delete(key);
    if (owner.traces.size === 0) this.#senders.delete(owner.name);
    this.#count(owner, -spans.size, -chars);
    return { caller, spans: [...spans.values()], isComplete: true };
  }

  #count(owner: SenderTraces<Caller>, spans: number, chars: number): void {
    this.#spans += spans;
    this.#chars += chars;
    owner.load += spans / MAX_SPANS + chars / MAX_CHARS;
  }
}
