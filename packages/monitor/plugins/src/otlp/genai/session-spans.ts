import { type AepEvent, digest, timeMs } from '@aepkit/envelope';
import {
  addEvent,
  type Call,
  type Change,
  emptyActivity,
  findForgottenRun,
  isNext,
  recallTurn,
  type Request,
  type SessionActivity,
  type Turn,
} from '@aepkit/model/activity';
import { BoundedMap, defined, own, ownString } from '@aepkit/utils';

import { OWN_SCOPE, parseTraceparent, type Span, type SpanLink } from '../span.js';
import {
  callSpan,
  readText,
  type SpanParts,
  subagentSpan,
  toAttributes,
  turnSpan,
  usageSpan,
  waitSpan,
} from './span-parts.js';

/** Outcomes that give a span an error status. */
const ERROR_OUTCOMES = new Set<string | undefined>(['failed', 'limited', 'crashed']);

/** An activity changes only its latest rows, so older ones can be forgotten. */
const MAX_ROWS = 300;
const MAX_SUBAGENTS = 100;
/** An import adds a subagent's calls to any turn of a session, after the last one has ended. */
const MAX_TURNS = 10_000;

type SpanIds = Pick<Span, 'traceId' | 'spanId' | 'parentSpanId' | 'links'>;

/** The span for a turn, call or wait. */
interface RowSpan {
  readonly ids: SpanIds;
  /** The prompt or the arguments, until the span has ended. */
  input: string | undefined;
  state: 'open' | 'ended' | 'failed';
  /** When the turn ended, if this call arrived afterward. */
  readonly turnEndedAt?: number | undefined;
}

interface Subagent {
  readonly ids: SpanIds;
  readonly type: string;
  readonly startMs: number;
  hasEnded: boolean;
}

/** The Event that is being added, and the spans that it ends. */
interface Step {
  readonly event: AepEvent;
  readonly time: number;
  readonly spans: Span[];
}

/**
 * Converts one session's Events to GenAI spans with deterministic ids. Each turn is one trace,
 * containing its calls, subagents, waits and token usage.
 *
 * Spans include the Events' text, so lower each Event first with `gate` from `@aepkit/taxonomy`.
 */
export class SessionSpans {
  readonly #activity: SessionActivity;
  readonly #rows = new BoundedMap<RowSpan>(MAX_ROWS);
  /** Keyed by run, with their text stripped. */
  readonly #endedTurns = new BoundedMap<Turn>(MAX_TURNS);
  readonly #subagents = new BoundedMap<Subagent>(MAX_SUBAGENTS);
  /** Caches the most recently used root span, whose ids are expensive to compute. */
  #root: { readonly name: string; readonly link: SpanLink } | undefined;

  constructor(source: string, session: string) {
    this.#activity = emptyActivity(source, session);
  }

  /** How many characters of text are buffered for open spans. */
  get waitingChars(): number {
    let chars = 0;
    for (const { input } of this.#rows.values()) chars += input?.length ?? 0;
    return chars;
  }

  /** Returns whether an Event belongs to this session, and follows all those added so far. */
  isNext(event: AepEvent): boolean {
    return isNext(this.#activity, event);
  }

  /**
   * Adds the next Event and returns the spans that it ends. Each span is only returned once, so a
   * failure discovered later becomes a child span.
   *
   * @throws RangeError if {@link isNext} is false for the Event
   */
  add(event: AepEvent): Span[] {
    const evictedTurn = this.#endedTurns.get(findForgottenRun(this.#activity, event) ?? '');
    if (evictedTurn !== undefined) recallTurn(this.#activity, evictedTurn);
    const changes = addEvent(this.#activity, event);
    const step: Step = { event, time: timeMs(event.time), spans: [] };
    if (event.type === 'delegation.subagent.started') this.#startSubagent(step);
    if (event.type === 'delegation.subagent.stopped') {
      this.#endSubagent(step, this.#subagents.get(event.subject ?? ''), 'finished');
    }
    for (const change of changes) this.#addChange(step, change);
    return step.spans;
  }

  #addChange(step: Step, { kind, row }: Change): void {
    switch (kind) {
      case 'turn':
        this.#updateTurn(step, row);
        break;
      case 'call':
        this.#updateCall(step, row);
        break;
      case 'request':
        this.#updateWait(step, row);
        break;
      case 'correction':
        if (row.outcome !== 'failed') break;
        this.#addFailure(step, this.#rows.get(`call ${row.number}`), null);
        break;
      case 'usage': {
        // One Event can report several models.
        const ids = this.#childIds(step, row.turn, `usage ${step.spans.length}`);
        this.#addSpan(step, ids, usageSpan(row));
        break;
      }
      default:
    }
  }

  #updateTurn(step: Step, turn: Turn): void {
    const { data, traceparent } = step.event;
    const previousTurn = this.#endedTurns.get(turn.run ?? '');
    if (turn.run !== null && turn.outcome !== 'working') {
      this.#endedTurns.set(turn.run, { ...turn, prompt: null, answer: null, error: null });
    }
    // Only the totals changed, and the span has already been emitted.
    if (previousTurn?.number === turn.number && previousTurn.outcome === turn.outcome) return;
    const span = this.#getOrCreateRow(`turn ${turn.number}`, () => ({
      ids: { ...this.#rootIds(turn.run ?? turn.number), links: toLinks(traceparent) },
      input: readText(data, 'prompt'),
    }));
    if (turn.outcome === 'working') return;

    for (const subagent of this.#subagents.values()) {
      const isInTurn = subagent.ids.traceId === span.ids.traceId;
      if (isInTurn && span.state === 'open') this.#endSubagent(step, subagent, 'unfinished');
    }
    const texts = { input: span.input, output: readText(data, 'summary') };
    this.#endRow(step, span, turnSpan(turn, this.#activity.agent, texts));
  }

  #updateCall(step: Step, call: Call): void {
    const { data } = step.event;
    const span = this.#getOrCreateRow(`call ${call.number}`, () => {
      const ids = this.#childIds(step, call.turn, 'call');
      const subagent = this.#subagents.touch(call.subagent ?? '')?.ids;
      const isBelowSubagent = subagent?.traceId === ids.traceId;
      return {
        ids: isBelowSubagent ? { ...ids, parentSpanId: subagent.spanId } : ids,
        input: readText(data, 'args', 'args_redacted'),
        turnEndedAt: this.#findTurnEnd(call),
      };
    });
    // A call that an import adds after its turn is `unfinished` until its end follows.
    if (['running', 'held'].includes(call.outcome) || call.startEvent === step.event.id) return;

    // Had the Events come in order, the end of the turn would have ended this span.
    if (span.state === 'open' && step.time > (span.turnEndedAt ?? Infinity)) {
      const unfinishedCall = {
        ...call,
        outcome: 'unfinished',
        endedAt: null,
        error: null,
      } as const;
      const texts = { input: span.input, output: undefined };
      this.#endRow(step, span, callSpan(unfinishedCall, span.turnEndedAt ?? step.time, texts));
    }
    const isEndEvent = call.endEvent === step.event.id;
    const output = isEndEvent ? readText(data, 'result', 'result_redacted') : undefined;
    this.#endRow(step, span, callSpan(call, step.time, { input: span.input, output }));
  }

  #findTurnEnd({ turn, startedAt }: Call): number | undefined {
    const endedAt = this.#activity.recentTurns.find(({ number }) => number === turn)?.endedAt ?? -1;
    return startedAt <= endedAt ? endedAt : undefined;
  }

  #updateWait(step: Step, request: Request): void {
    const span = this.#getOrCreateRow(`wait ${request.number}`, () => ({
      ids: this.#childIds(step, request.turn, 'wait'),
      input: undefined,
    }));
    // An answer that's been sent but not confirmed has no outcome yet.
    const isOpen = request.outcome === 'open' || request.outcome === 'sent';
    if (!isOpen) this.#endRow(step, span, waitSpan(request));
  }

  #startSubagent(step: Step): void {
    const { subject, data } = step.event;
    if (subject === undefined) return;
    this.#subagents.set(subject, {
      ids: this.#childIds(step, this.#activity.recentTurns.at(-1)?.number ?? null, 'subagent'),
      type: readText(data, 'agent_type') ?? 'subagent',
      startMs: step.time,
      hasEnded: false,
    });
  }

  #endSubagent(step: Step, subagent: Subagent | undefined, outcome: string): void {
    if (subagent === undefined || subagent.hasEnded) return;
    subagent.hasEnded = true;
    const { type, startMs, ids } = subagent;
    this.#addSpan(step, ids, subagentSpan(type, { startMs, endMs: step.time, outcome }));
  }

  #getOrCreateRow(key: string, start: () => Omit<RowSpan, 'state'>): RowSpan {
    const span = this.#rows.get(key) ?? { ...start(), state: 'open' };
    this.#rows.set(key, span);
    return span;
  }

  #endRow(step: Step, span: RowSpan, parts: SpanParts): void {
    const hasFailed = ERROR_OUTCOMES.has(parts.outcome);
    if (span.state !== 'open') {
      if (hasFailed) this.#addFailure(step, span, parts.error);
      return;
    }
    span.state = hasFailed ? 'failed' : 'ended';
    span.input = undefined;
    this.#addSpan(step, span.ids, parts);
  }

  /** Exported spans are immutable, so a late failure is added as a child. */
  #addFailure(step: Step, span: RowSpan | undefined, error: SpanParts['error']): void {
    if (span?.state !== 'ended') return;
    span.state = 'failed';
    const { traceId, spanId: parentSpanId } = span.ids;
    const ids = { traceId, spanId: this.#toSpanId('failure', parentSpanId), parentSpanId };
    const times = { startMs: step.time, endMs: step.time };
    this.#addSpan(step, ids, {
      name: 'failure',
      ...times,
      attributes: {},
      outcome: 'failed',
      error,
    });
  }

  #addSpan({ event, spans }: Step, ids: SpanIds, parts: SpanParts): void {
    const { name, startMs, endMs, attributes, outcome } = parts;
    const { agent, session } = this.#activity;
    const hasFailed = ERROR_OUTCOMES.has(outcome);
    const errorType = ownString(own(event.data, 'error'), 'type') ?? '_OTHER';
    spans.push({
      ...ids,
      name,
      startMs,
      endMs: Math.max(startMs, endMs),
      attributes: defined({
        ...attributes,
        ...toAttributes({ session }),
        'session.id': session,
        'aep.outcome': outcome,
        'error.type': hasFailed ? errorType : undefined,
      }),
      error: hasFailed ? (parts.error ?? '') : undefined,
      resource: { 'service.name': agent },
      scope: OWN_SCOPE,
    });
  }

  /** Positions a span that this Event starts. Outside a turn, it gets its own trace. */
  #childIds({ event }: Step, turn: number | null, kind: string): SpanIds {
    const spanId = this.#toSpanId(kind, event.id);
    const links = toLinks(event.traceparent);
    // A late Event names its run, even if the activity has forgotten that turn.
    const recentTurn = this.#activity.recentTurns.find(({ number }) => number === turn);
    const turnName = event.run ?? recentTurn?.run ?? turn;
    if (turnName === null) return { traceId: this.#toId('trace', spanId), spanId, links };

    const root = this.#rootIds(turnName);
    return { traceId: root.traceId, spanId, parentSpanId: root.spanId, links };
  }

  /** @param turn the run id, or else the turn number */
  #rootIds(turn: string | number): SpanLink {
    const name = JSON.stringify(turn);
    if (this.#root?.name !== name) {
      const link = { traceId: this.#toId('trace', name), spanId: this.#toSpanId('turn', name) };
      this.#root = { name, link };
    }
    return this.#root.link;
  }

  #toSpanId(kind: string, name: string): string {
    return this.#toId(kind, name).slice(0, 16);
  }

  #toId(kind: string, name: string): string {
    return digest([this.#activity.source, this.#activity.session, kind, name]);
  }
}

function toLinks(traceparent: string | undefined): SpanLink[] | undefined {
  const parent = parseTraceparent(traceparent);
  return parent && [{ traceId: parent.traceId, spanId: parent.spanId }];
}
