import { findFailure, hasSucceeded } from './find-failure.js';
import type { AgentSpan } from './read-span.js';

/** How many of its nearest ancestors with token counts a span remembers. */
const MAX_TOTALS = 4;

export interface TurnSpans {
  /** The agent span, or undefined for tool and model spans that have no such ancestor. */
  readonly span: AgentSpan | undefined;
  /** The span whose error or cancellation ended the turn. */
  readonly failure?: AgentSpan | undefined;
  /** The input of its agent span, or of the workflow that this only wraps. */
  readonly prompt?: AgentSpan['input'];
  readonly parts: Part[];
  readonly usages: Usage[];
}

/** A tool call, model request or subagent. */
export interface Part {
  readonly span: AgentSpan;
  readonly children: readonly AgentSpan[];
  /** The span id of the enclosing subagent, or its own if it is one. */
  readonly subagent: string | undefined;
}

/** A span whose tokens should be counted, or a model request that reports none. */
export interface Usage extends Pick<Context, 'subagent' | 'model' | 'totals'> {
  readonly span: AgentSpan;
}

/** What a span inherits from its ancestors. */
interface Context {
  readonly turn: TurnSpans;
  readonly subagent?: string | undefined;
  /** The nearest enclosing part within this turn or subagent. */
  readonly enclosingRole?: 'tool' | 'model' | undefined;
  readonly model?: string | undefined;
  /** The ids of ancestors whose totals may include this span's tokens. */
  readonly totals: readonly string[];
}

/**
 * Groups spans into turns, dropping any whose parents form a cycle. Unless the trace `isComplete`,
 * spans with a missing parent are held back, since that parent may put them in another turn.
 */
export function findTurns(
  spans: readonly AgentSpan[],
  { isComplete }: { readonly isComplete: boolean },
): TurnSpans[] {
  const childrenOf = Map.groupBy(spans, ({ parentSpanId }) => parentSpanId);
  const uncounted = findUncounted(spans);
  const orphanTurn: TurnSpans = { span: undefined, parts: [], usages: [] };
  const turns: TurnSpans[] = [];

  function assignToTurn(span: AgentSpan, context: Context): Context {
    const { turn, subagent, enclosingRole } = context;
    const children = childrenOf.get(span.spanId) ?? [];
    if (span.role === 'tool' || span.role === 'model') {
      turn.parts.push({ span, children, subagent });
      return { ...context, enclosingRole: span.role };
    }
    if (span.role === 'guardrail' && turn !== orphanTurn) {
      // Its tokens count, but its text is neither the prompt nor the answer.
      return { ...context, turn: { ...turn, parts: [] } };
    }
    if (span.role !== 'agent' && span.role !== 'chain') return context;

    if (enclosingRole === 'tool') {
      turn.parts.push({ span, children, subagent: span.spanId });
      return { ...context, subagent: span.spanId, enclosingRole: undefined };
    }
    if (turn !== orphanTurn || subagent !== undefined) return context;
    const wrapped = children.length === 1 ? children[0] : undefined;
    const newTurn: TurnSpans = {
      span,
      prompt: span.input ?? (wrapped?.role === 'agent' ? wrapped.input : undefined),
      failure: findFailure(span, childrenOf),
      parts: [],
      usages: [],
    };
    turns.push(newTurn);
    return { ...context, turn: newTurn, enclosingRole: undefined };
  }

  function visit(span: AgentSpan, parentContext: Context): Context {
    const context = {
      ...assignToTurn(span, parentContext),
      model: span.model ?? parentContext.model,
    };
    const { turn, subagent, model, totals } = context;
    const isRequest = span.role === 'model' && parentContext.enclosingRole !== 'model';
    if ((span.tokens !== undefined || isRequest) && !uncounted.has(span.spanId)) {
      turn.usages.push({ span, subagent, model, totals });
    }
    if (span.tokens === undefined) return context;
    return { ...context, totals: [span.spanId, ...totals].slice(0, MAX_TOTALS) };
  }

  // The sender controls the depth, so use a queue rather than recursion.
  const queue = findEntrySpans(spans, isComplete).map((span) => {
    const totals = span.parentSpanId === undefined ? [] : [span.parentSpanId];
    const context: Context = { turn: orphanTurn, totals };
    return { span, context };
  });
  for (const next of queue) {
    const childContext = visit(next.span, next.context);
    for (const span of childrenOf.get(next.span.spanId) ?? []) {
      queue.push({ span, context: childContext });
    }
  }
  return orphanTurn.parts.length === 0 ? turns : [...turns, orphanTurn];
}

/**
 * Returns the ids of the spans whose tokens don't count.
 *
 * - Those with a descendant that has any, because frameworks repeat totals on agent spans, and
 *   nested libraries often report the same request.
 * - Agents that were cancelled before any request completed. Their totals come from earlier turns.
 */
function findUncounted(spans: readonly AgentSpan[]): ReadonlySet<string | undefined> {
  const uncounted = findAncestors(spans, ({ tokens }) => tokens !== undefined);
  const cancelled = findAncestors(
    spans,
    ({ role, ending }) => role === 'model' && ending === 'cancelled',
  );
  const completed = findAncestors(spans, (span) => span.role === 'model' && hasSucceeded(span));
  for (const { spanId, role, ending } of spans) {
    if (role === 'model' || completed.has(spanId)) continue;
    if (ending === 'cancelled' || cancelled.has(spanId)) uncounted.add(spanId);
  }
  return uncounted;
}

function findAncestors(
  spans: readonly AgentSpan[],
  isWanted: (span: AgentSpan) => boolean,
): Set<string | undefined> {
  const parentOf = new Map(spans.map(({ spanId, parentSpanId }) => [spanId, parentSpanId]));
  const ancestors = new Set(spans.filter(isWanted).map(({ parentSpanId }) => parentSpanId));
  // Iterating a Set also visits entries added along the way, once each.
  for (const id of ancestors) ancestors.add(parentOf.get(id ?? ''));
  return ancestors;
}

function findEntrySpans(spans: readonly AgentSpan[], isComplete: boolean): AgentSpan[] {
  const ids = new Set(spans.map(({ spanId }) => spanId));
  const topLevelSpans = spans.filter(({ parentSpanId = '' }) => !ids.has(parentSpanId));
  if (isComplete) return topLevelSpans;
  const roots = topLevelSpans.filter(({ isRoot }) => isRoot);
  return roots.length > 0 ? roots : topLevelSpans.filter(({ role }) => role === 'agent');
}
