// Finds the turns in the tree of a trace.
import type { AgentSpan } from './read-span.js';

/** The spans of one turn. */
export interface TurnSpans {
  /** Undefined for tool and model spans that have no agent span above them. */
  readonly span: AgentSpan | undefined;
  readonly parts: Part[];
}

/** A tool call, a request to a model, or a subagent. */
export interface Part {
  readonly span: AgentSpan;
  readonly children: readonly AgentSpan[];
  /** Span id of the subagent that it belongs to, or that it is. */
  readonly subagent: string | undefined;
}

/** The spans above a span. */
interface Context {
  readonly turn: TurnSpans;
  readonly subagent?: string | undefined;
  /** The nearest part, in this turn or subagent. */
  readonly below?: 'tool' | 'model' | undefined;
}

/**
 * Returns the turns of a trace. Spans in a cycle of parents are in none.
 *
 * @param isComplete whether no more spans are expected. Until then, a span with a missing parent
 *   waits, because that parent can make it part of another turn
 */
export function findTurns(spans: readonly AgentSpan[], isComplete: boolean): TurnSpans[] {
  const childrenOf = Map.groupBy(spans, ({ parentSpanId }) => parentSpanId);
  const loose: TurnSpans = { span: undefined, parts: [] };
  const turns: TurnSpans[] = [];

  function visit(span: AgentSpan, context: Context): Context {
    const { turn, subagent, below } = context;
    const children = childrenOf.get(span.spanId) ?? [];
    // If two libraries report one request, its tokens count once.
    if (span.role === 'tool' || (span.role === 'model' && below !== 'model')) {
      turn.parts.push({ span, children, subagent });
      return { turn, subagent, below: span.role };
    }
    if (span.role !== 'agent' && span.role !== 'chain') return context;

    if (below === 'tool') {
      turn.parts.push({ span, children, subagent: span.spanId });
      return { turn, subagent: span.spanId };
    }
    if (turn !== loose || subagent !== undefined) return context;
    const started: TurnSpans = { span, parts: [] };
    turns.push(started);
    return { turn: started };
  }

  // The sender chooses the depth, so this is a queue and not a recursion.
  const context: Context = { turn: loose };
  const queue = findTops(spans, isComplete).map((span) => ({ span, context }));
  for (const next of queue) {
    const inner = visit(next.span, next.context);
    for (const span of childrenOf.get(next.span.spanId) ?? []) queue.push({ span, context: inner });
  }
  return loose.parts.length === 0 ? turns : [...turns, loose];
}

function findTops(spans: readonly AgentSpan[], isComplete: boolean): AgentSpan[] {
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const tops = spans.filter(({ parentSpanId = '' }) => !ids.has(parentSpanId));
  if (isComplete) return tops;
  const roots = tops.filter(({ isRoot }) => isRoot);
  return roots.length > 0 ? roots : tops.filter(({ role }) => role === 'agent');
}
