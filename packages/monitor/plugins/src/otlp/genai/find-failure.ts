// Not every framework marks a turn's own span when the turn ends badly, but most errors further
// down are ones that it recovered from. So only the spans that it ends with count.
import type { AgentSpan } from './read-span.js';

type ChildrenOf = ReadonlyMap<string | undefined, readonly AgentSpan[]>;

/**
 * Returns the span whose error or cancellation ended a turn, if any. The outermost one decides: a
 * timeout cancels the request, but fails the agent.
 */
export function findFailure(turnSpan: AgentSpan, childrenOf: ChildrenOf): AgentSpan | undefined {
  if (!hasSucceeded(turnSpan)) return turnSpan;
  // The turn's span, its last child, that one's last child, and so on.
  const path = [turnSpan];
  for (const span of path) {
    if (span.output !== undefined || !isGroup(span)) break;
    const last = findLastChild(span, childrenOf);
    if (last !== undefined) path.push(last);
  }
  const agent = path.findLast(({ role }) => role === 'agent') ?? turnSpan;
  const isAnswered =
    path.some(({ ending }) => ending === 'answered') ||
    hasAnswer(listBelow(agent, childrenOf, isGroup));
  const cause = path.find(endsTurn);
  return findFailedAgent(path) ?? (isAnswered ? undefined : cause);
}

export function hasSucceeded({ ending }: AgentSpan): boolean {
  return ending !== 'failed' && ending !== 'cancelled';
}

/** A failed call is a result for the model, but a cancelled one means that the turn stopped. */
function endsTurn(span: AgentSpan): boolean {
  if (span.role === 'tool') return span.ending === 'cancelled';
  return span.role === 'model' && !hasSucceeded(span);
}

/** OpenAI Agents marks an agent's span as failed, but not the workflow around it. */
function findFailedAgent([, ...inner]: readonly AgentSpan[]): AgentSpan | undefined {
  for (const [index, span] of inner.entries()) {
    if (span.role !== 'agent' && span.role !== 'chain') break;
    // A guardrail only fails an inner agent's step. A graph's node also fails when it just pauses.
    const isAgentOrItsStep = span.role === 'agent' || inner[index - 1]?.role === 'agent';
    if (isAgentOrItsStep && !hasSucceeded(span)) return span;
  }
  return undefined;
}

/**
 * A request that succeeded after the last call is an answer, even if its text wasn't recorded. Any
 * that fails beside or after it is a side request, such as one for the chat's title.
 */
function hasAnswer(spans: readonly AgentSpan[]): boolean {
  const callMs = spans
    .filter(({ role }) => role === 'tool')
    .reduce((latest, { startMs }) => Math.max(latest, startMs), 0);
  return spans
    .filter((span) => span.role === 'model' && span.ending !== 'calls' && hasSucceeded(span))
    .some(({ startMs, endMs }) => startMs >= callMs && endMs > callMs);
}

function findLastChild(span: AgentSpan, childrenOf: ChildrenOf): AgentSpan | undefined {
  const children = listBelow(span, childrenOf, ({ role }) => role === undefined);
  const last = children.sort((a, b) => a.endMs - b.endMs || a.startMs - b.startMs).at(-1);
  if (last?.ending !== 'cancelled') return last;
  // The losers of a race are cancelled after the winner has ended.
  const winner = children.findLast((child) => child.role === last.role && hasSucceeded(child));
  return winner !== undefined && winner.endMs > last.startMs ? winner : last;
}

/** Returns a span's children, with each wrapper replaced by what's inside it. */
function listBelow(
  parent: AgentSpan,
  childrenOf: ChildrenOf,
  isWrapper: (span: AgentSpan) => boolean,
): AgentSpan[] {
  const spans = [...(childrenOf.get(parent.spanId) ?? [])];
  for (const span of spans) {
    if (!isWrapper(span)) continue;
    for (const child of childrenOf.get(span.spanId) ?? []) spans.push(child);
  }
  return spans.filter((span) => !isWrapper(span));
}

/** What happens inside a call, a request or a guardrail doesn't decide how the turn ends. */
function isGroup({ role }: AgentSpan): boolean {
  return role === undefined || role === 'agent' || role === 'chain' || role === 'step';
}
