// Finds the turns in the tree of a trace.
import type { AgentSpan } from './read-span.js';

/** A span remembers this many of the nearest spans above it that have tokens. */
const MAX_TOTALS = 4;

/** The spans of one turn. */
export interface TurnSpans {
  /** Undefined for tool and model spans that have no agent span above them. */
  readonly span: AgentSpan | undefined;
  readonly parts: Part[];
  readonly usages: Usage[];
}

/** A tool call, a request to a model, or a subagent. */
export interface Part {
  readonly span: AgentSpan;
  readonly children: readonly AgentSpan[];
  /** Span id of the subagent that it belongs to, or that it is. */
  readonly subagent: string | undefined;
}

/** A span whose tokens count, or a request that has none. */
export interface Usage extends Pick<Context, 'subagent' | 'model' | 'totals'> {
  readonly span: AgentSpan;
}

/** What the spans above a span say about it. */
interface Context {
  readonly turn: TurnSpans;
  readonly subagent?: string | undefined;
  /** The nearest part, in this turn or subagent. */
  readonly below?: 'tool' | 'model' | undefined;
  /** The nearest name of a model. */
  readonly model?: string | undefined;
  /** Ids of spans that may include its tokens in their own. */
  readonly totals: readonly string[];
}

/**
 * Returns the turns of a trace. Spans in a cycle of parents are in none.
 *
 * A span's tokens count if no span below it has any. Frameworks repeat sums on their agent spans,
 * and two libraries often report the same request, one inside the other.
 *
 * @param isComplete whether no more spans are expected. Until then, a span with a missing parent
 *   waits, because that parent can make it part of another turn
 */
export function findTurns(
  spans: readonly AgentSpan[],
  { isComplete }: { readonly isComplete: boolean },
): TurnSpans[] {
  const childrenOf = Map.groupBy(spans, ({ parentSpanId }) => parentSpanId);
  const aboveTokens = findSpansAboveTokens(spans);
  const loose: TurnSpans = { span: undefined, parts: [], usages: [] };
  const turns: TurnSpans[] = [];

  function place(span: AgentSpan, context: Context): Context {
    const { turn, subagent, below } = context;
    const children = childrenOf.get(span.spanId) ?? [];
    if (span.role === 'tool' || span.role === 'model') {
      turn.parts.push({ span, children, subagent });
      return { ...context, below: span.role };
    }
    if (span.role !== 'agent' && span.role !== 'chain') return context;

    if (below === 'tool') {
      turn.parts.push({ span, children, subagent: span.spanId });
      return { ...context, subagent: span.spanId, below: undefined };
    }
    if (turn !== loose || subagent !== undefined) return context;
    const started: TurnSpans = { span, parts: [], usages: [] };
    turns.push(started);
    return { ...context, turn: started, below: undefined };
  }

  function visit(span: AgentSpan, outer: Context): Context {
    const context = { ...place(span, outer), model: span.model ?? outer.model };
    const { turn, subagent, model, totals } = context;
    const isRequest = span.role === 'model' && outer.below !== 'model';
    if ((span.tokens !== undefined || isRequest) && !aboveTokens.has(span.spanId)) {
      turn.usages.push({ span, subagent, model, totals });
    }
    if (span.tokens === undefined) return context;
    return { ...context, totals: [span.spanId, ...totals].slice(0, MAX_TOTALS) };
  }

  // The sender chooses the depth, so this is a queue and not a recursion.
  const queue = findTops(spans, isComplete).map((span) => {
    const totals = span.parentSpanId === undefined ? [] : [span.parentSpanId];
    const context: Context = { turn: loose, totals };
    return { span, context };
  });
  for (const next of queue) {
    const inner = visit(next.span, next.context);
    for (const span of childrenOf.get(next.span.spanId) ?? []) queue.push({ span, context: inner });
  }
  return loose.parts.length === 0 ? turns : [...turns, loose];
}

function findSpansAboveTokens(spans: readonly AgentSpan[]): ReadonlySet<string | undefined> {
  const parentOf = new Map(spans.map(({ spanId, parentSpanId }) => [spanId, parentSpanId]));
  const withTokens = spans.filter(({ tokens }) => tokens !== undefined);
  const above = new Set(withTokens.map(({ parentSpanId }) => parentSpanId));
  // The loop also visits what it adds, and each id once.
  for (const id of above) above.add(parentOf.get(id ?? ''));
  return above;
}

function findTops(spans: readonly AgentSpan[], isComplete: boolean): AgentSpan[] {
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const tops = spans.filter(({ parentSpanId = '' }) => !ids.has(parentSpanId));
  if (isComplete) return tops;
  const roots = tops.filter(({ isRoot }) => isRoot);
  return roots.length > 0 ? roots : tops.filter(({ role }) => role === 'agent');
}
