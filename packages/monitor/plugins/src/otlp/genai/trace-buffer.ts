import { fitToHeap } from '@aepkit/utils';

import type { AgentSpan } from './read-span.js';

/** How long to wait after a root span for others sent in concurrent requests. */
const AFTER_ROOT_MS = 1000;
/** How long to wait for an agent span's parent, if that may be in another process. */
const AFTER_AGENT_MS = 30_000;
/** After this time without a new span, a trace counts as complete. */
const IDLE_MS = 600_000;
const MAX_SPANS = 10_000;
/** Across all spans, at up to two bytes per character. */
const MAX_CHARS = fitToHeap(32 * 1024 ** 2);

/**
 * In the order of eviction. A `spare` trace has ended, or isn't about an agent. In a `rootless`
 * one, every agent that we know of has ended, but another may follow.
 */
const STAGES = ['spare', 'rootless', 'running'] as const;
type Stage = (typeof STAGES)[number];

export interface BufferedTrace<Caller> {
  readonly caller: Caller;
  readonly spans: readonly AgentSpan[];
}

/** A trace that's ready to read. It may have been returned before, with fewer spans. */
export interface DueTrace<Caller> extends BufferedTrace<Caller> {
  /** Whether the buffer has stopped waiting for more of its spans. */
  readonly isComplete: boolean;
  /** Whether it stopped in the middle of a turn, whose remaining spans will look like another. */
  readonly isAbandoned: boolean;
}

interface Trace<Caller> {
  readonly key: string;
  readonly owner: SenderTraces<Caller>;
  readonly spans: Map<string, AgentSpan>;
  /** The ids of the missing spans that would link a turn's parts to their agent span. */
  readonly awaited: Set<string>;
  caller: Caller;
  chars: number;
  hasRoot: boolean;
  hasAgent: boolean;
  lastAt: number;
  /** When to read the trace, even though more spans may follow. */
  dueAt: number;
}

interface SenderTraces<Caller> {
  readonly name: string;
  /** Least recently active first. */
  readonly traces: Map<string, Trace<Caller>>;
  /** The same traces by stage, in the same order. */
  readonly stages: Record<Stage, Set<Trace<Caller>>>;
  /** How much of the buffer's capacity this sender uses. */
  load: number;
}

/**
 * Collects spans into traces. Spans are sent as they end, so children arrive before their parents,
 * often in earlier requests. A trace is kept after it's due, so that late spans find their turn.
 *
 * Beyond either limit, the largest sender's traces are evicted, oldest first and running turns
 * last. There's no timer, so poll {@link takeDue}. All times are in milliseconds.
 */
export class TraceBuffer<Caller> {
  readonly #senders = new Map<string, SenderTraces<Caller>>();
  readonly #identify: (caller: Caller) => string;
  #spanCount = 0;
  #chars = 0;

  /** @param identify returns a caller's sender. Different senders' traces are never merged */
  constructor(identify: (caller: Caller) => string) {
    this.#identify = identify;
  }

  get size(): number {
    return this.#spanCount;
  }

  /** Adds spans, ignoring duplicates. Returns any traces that were evicted to make room. */
  add(spans: readonly AgentSpan[], caller: Caller, now: number): DueTrace<Caller>[] {
    for (const span of spans) this.#addSpan(span, caller, now);

    const evicted: DueTrace<Caller>[] = [];
    while (this.#spanCount > MAX_SPANS || this.#chars > MAX_CHARS) {
      const largest = [...this.#senders.values()].reduce((a, b) => (b.load > a.load ? b : a));
      const [oldest] =
        STAGES.map((stage) => largest.stages[stage]).find(({ size }) => size > 0) ?? [];
      if (oldest !== undefined) evicted.push(this.#remove(oldest));
    }
    return evicted;
  }

  /** Returns all traces, or only those with these spans' trace ids. */
  list(of?: readonly AgentSpan[]): BufferedTrace<Caller>[] {
    const keys = of && new Set(of.map(toKey));
    return [...this.#senders.values()]
      .flatMap(({ traces }) => [...(keys ?? traces.keys())].flatMap((key) => traces.get(key) ?? []))
      .map(({ caller, spans }) => ({ caller, spans: [...spans.values()] }));
  }

  /** Returns the traces that are due. Pass `Infinity` to drain the buffer. */
  takeDue(now: number): DueTrace<Caller>[] {
    const dueTraces: DueTrace<Caller>[] = [];
    for (const { traces } of this.#senders.values()) {
      for (const trace of traces.values()) {
        if (now >= trace.lastAt + IDLE_MS) {
          dueTraces.push(this.#remove(trace));
        } else if (now >= trace.dueAt) {
          trace.dueAt = Infinity;
          dueTraces.push({
            caller: trace.caller,
            spans: [...trace.spans.values()],
            isComplete: false,
            isAbandoned: false,
          });
        }
      }
    }
    return dueTraces;
  }

  #addSpan(span: AgentSpan, caller: Caller, now: number): void {
    const trace = this.#getOrCreateTrace(span, caller);
    if (trace.spans.has(span.spanId)) return;
    const chars = JSON.stringify(span).length;
    trace.owner.stages[stageOf(trace)].delete(trace);
    trace.spans.set(span.spanId, span);
    trace.caller = caller;
    trace.chars += chars;
    trace.hasRoot ||= span.isRoot;
    trace.hasAgent ||= span.role === 'agent';
    updateAwaited(trace, span);
    trace.lastAt = now;
    if (trace.hasRoot) trace.dueAt = now + AFTER_ROOT_MS;
    else trace.dueAt = span.role === 'agent' && !span.isNested ? now + AFTER_AGENT_MS : Infinity;

    trace.owner.traces.delete(trace.key);
    trace.owner.traces.set(trace.key, trace);
    trace.owner.stages[stageOf(trace)].add(trace);
    this.#adjustLoad(trace.owner, 1, chars);
  }

  #getOrCreateTrace(span: AgentSpan, caller: Caller): Trace<Caller> {
    const name = this.#identify(caller);
    const owner: SenderTraces<Caller> = this.#senders.get(name) ?? {
      name,
      traces: new Map(),
      stages: { spare: new Set(), rootless: new Set(), running: new Set() },
      load: 0,
    };
    this.#senders.set(name, owner);
    const key = toKey(span);
    const initialState = { chars: 0, hasRoot: false, hasAgent: false, lastAt: 0, dueAt: Infinity };
    return (
      owner.traces.get(key) ?? {
        key,
        owner,
        caller,
        spans: new Map(),
        awaited: new Set(),
        ...initialState,
      }
    );
  }

  #remove(trace: Trace<Caller>): DueTrace<Caller> {
    const { key, owner, caller, spans, chars } = trace;
    const stage = stageOf(trace);
    owner.stages[stage].delete(trace);
    owner.traces.delete(key);
    if (owner.traces.size === 0) this.#senders.delete(owner.name);
    this.#adjustLoad(owner, -spans.size, -chars);
    return {
      caller,
      spans: [...spans.values()],
      isComplete: true,
      isAbandoned: stage === 'running',
    };
  }

  #adjustLoad(owner: SenderTraces<Caller>, spans: number, chars: number): void {
    this.#spanCount += spans;
    this.#chars += chars;
    owner.load += spans / MAX_SPANS + chars / MAX_CHARS;
  }
}

/** Traces are split by service, so that no turn is counted in two sessions. */
function toKey({ agent, traceId }: AgentSpan): string {
  return `${agent} ${traceId}`;
}

/**
 * The root doesn't tell us whether a turn has ended: it may never be sent here, or be an HTTP
 * request that returned while the agent kept working.
 */
function updateAwaited({ awaited, spans }: Trace<unknown>, span: AgentSpan): void {
  const { spanId, parentSpanId, role, isRoot } = span;
  const wasAwaited = awaited.delete(spanId);
  if (role === 'agent' || isRoot || parentSpanId === undefined || spans.has(parentSpanId)) return;
  if (wasAwaited || role !== undefined) awaited.add(parentSpanId);
}

function stageOf({ awaited, hasAgent, hasRoot }: Trace<unknown>): Stage {
  if (awaited.size > 0) return 'running';
  return hasAgent && !hasRoot ? 'rootless' : 'spare';
}
