// An agent first accepts an answer. Whether the answer has counted shows only later.
import { CONFIRM_WITHIN_MS } from '@aepkit/activity';
import { escapeText } from '@aepkit/commands';
import { type AepEvent, dedupeKey } from '@aepkit/envelope';
import { after, backgroundTimers } from '@aepkit/utils';

/** Says that a question has ended in another way than by our answer. */
export const ENDED_ELSEWHERE =
  'not confirmed: the request was answered in the terminal, or is no longer open';
const NO_SIGN = `not confirmed after ${CONFIRM_WITHIN_MS / 1000}s. Check the agent's terminal`;

/** Returns whether an Event closes a request. */
export function closesRequest({ type }: AepEvent): boolean {
  return type === 'attention.resolved' || type === 'attention.timeout';
}

/** Follows the answers that this command has sent, until their agents confirm them. */
export class SentAnswers {
  /** Requests whose answer has no result yet, by their dedupe key. */
  readonly #waiting = new Map<string, AepEvent>();
  readonly #results: string[] = [];
  readonly #onResult: () => void;

  constructor(onResult: () => void) {
    this.#onResult = onResult;
  }

  /** Whether an agent has yet to confirm an answer. */
  get isWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  /** Call it before you send an answer, because its result can overtake the ack. */
  add(request: AepEvent): void {
    const key = dedupeKey(request);
    this.#waiting.set(key, request);
    after(backgroundTimers, CONFIRM_WITHIN_MS, () => this.#settle(key, NO_SIGN));
  }

  /** Call it if the agent has not accepted the answer. */
  delete(request: AepEvent): void {
    this.#waiting.delete(dedupeKey(request));
  }

  /** Takes the next Event. `isResult`: it follows from a command that we have sent. */
  push(event: AepEvent, isResult: boolean): void {
    if (!closesRequest(event)) return;
    const key = dedupeKey({ source: event.source, id: event.subject ?? '' });
    this.#settle(key, isResult ? 'confirmed' : ENDED_ELSEWHERE);
  }

  /** Returns a line for each result since the last call. */
  takeResults(): string[] {
    return this.#results.splice(0);
  }

  #settle(key: string, result: string): void {
    const request = this.#waiting.get(key);
    if (request === undefined) return;
    this.#waiting.delete(key);
    this.#results.push(escapeText(`your answer to ${request.agent} (${request.id}): ${result}`));
    this.#onResult();
  }
}
