// An agent's ack only means that an answer has arrived. Whether it took effect shows up later.
import { requestKey } from '@aepkit/client/internal/control';
import { oneLine, paint } from '@aepkit/commands';
import type { AepEvent, JsonObject } from '@aepkit/envelope';
import { CONFIRM_WITHIN_MS, nameDecision } from '@aepkit/model/activity';
import { after, backgroundTimers, ownString } from '@aepkit/utils';

const ELSEWHERE = 'the request was answered in the terminal, or is no longer open';
/** For a request that was closed by something other than our answer. */
export const ENDED_ELSEWHERE = `not confirmed: ${ELSEWHERE}`;
const NO_RESPONSE = `no response after ${CONFIRM_WITHIN_MS / 1000}s. Check the agent's terminal`;

interface SentAnswer {
  readonly title: string;
  readonly answer: JsonObject;
}

export function closesRequest({ type }: AepEvent): boolean {
  return type === 'attention.resolved' || type === 'attention.timeout';
}

/** Tracks sent answers until their agents confirm them. */
export class SentAnswers {
  /** Requests whose answer has no result yet, by `requestKey`. */
  readonly #pending = new Map<string, SentAnswer & { readonly tool: string | null }>();
  readonly #results: string[] = [];
  readonly #onResult: () => void;

  constructor(onResult: () => void) {
    this.#onResult = onResult;
  }

  /** Whether an agent has yet to confirm an answer. */
  get isWaiting(): boolean {
    return this.#pending.size > 0;
  }

  /** Call this before sending an answer, because its result can arrive ahead of the ack. */
  add(request: AepEvent, entry: SentAnswer): void {
    const key = requestKey(request);
    this.#pending.set(key, { ...entry, tool: request.subject ?? null });
    after(backgroundTimers, CONFIRM_WITHIN_MS, () => this.#settle(key, NO_RESPONSE));
  }

  /** Call this if the agent didn't accept the answer. */
  delete(request: AepEvent): void {
    this.#pending.delete(requestKey(request));
  }

  /** Handles a live Event. `isResult` is whether one of our commands caused it. */
  push(event: AepEvent, isResult: boolean): void {
    if (!closesRequest(event)) return;
    const key = requestKey({ ...event, id: event.subject ?? '' });
    this.#settle(key, isResult ? undefined : ELSEWHERE);
  }

  /** Returns a line for each result since the last call. */
  takeResults(): string[] {
    return this.#results.splice(0);
  }

  #settle(key: string, problem: string | undefined): void {
    const entry = this.#pending.get(key);
    if (entry === undefined) return;
    this.#pending.delete(key);
    const title = oneLine(entry.title);
    const decision = nameDecision({
      decision: ownString(entry.answer, 'option'),
      tool: entry.tool,
    }).label;
    this.#results.push(
      problem === undefined
        ? `${paint.green(decision)} · ${title}`
        : `${paint.red('Not confirmed')} · ${title} · ${problem}`,
    );
    this.#onResult();
  }
}
