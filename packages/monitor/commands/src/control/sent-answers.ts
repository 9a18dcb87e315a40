// An agent first accepts an answer. Whether the answer has counted shows only later.
import { CONFIRM_WITHIN_MS, nameDecision } from '@aepkit/activity';
import { oneLine, paint } from '@aepkit/commands';
import { type AepEvent, dedupeKey, type JsonObject } from '@aepkit/envelope';
import { after, backgroundTimers, ownString } from '@aepkit/utils';

const ELSEWHERE = 'the request was answered in the terminal, or is no longer open';
/** Says that a request has ended in another way than by our answer. */
export const ENDED_ELSEWHERE = `not confirmed: ${ELSEWHERE}`;
const NO_RESPONSE = `no response after ${CONFIRM_WITHIN_MS / 1000}s. Check the agent's terminal`;

/** An answer, and the title of its session. */
interface Sent {
  readonly title: string;
  readonly answer: JsonObject;
}

/** Returns whether an Event closes a request. */
export function closesRequest({ type }: AepEvent): boolean {
  return type === 'attention.resolved' || type === 'attention.timeout';
}

/** Follows the answers that this command has sent, until their agents confirm them. */
export class SentAnswers {
  /** Requests whose answer has no result yet, by their dedupe key. */
  readonly #waiting = new Map<string, Sent & { readonly tool: string | null }>();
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
  add(request: AepEvent, sent: Sent): void {
    const key = dedupeKey(request);
    this.#waiting.set(key, { ...sent, tool: request.subject ?? null });
    after(backgroundTimers, CONFIRM_WITHIN_MS, () => this.#settle(key, NO_RESPONSE));
  }

  /** Call it if the agent has not accepted the answer. */
  delete(request: AepEvent): void {
    this.#waiting.delete(dedupeKey(request));
  }

  /** Takes the next Event. `isResult`: it follows from a command that we have sent. */
  push(event: AepEvent, isResult: boolean): void {
    if (!closesRequest(event)) return;
    const key = dedupeKey({ source: event.source, id: event.subject ?? '' });
    this.#settle(key, isResult ? undefined : ELSEWHERE);
  }

  /** Returns a line for each result since the last call. */
  takeResults(): string[] {
    return this.#results.splice(0);
  }

  #settle(key: string, problem: string | undefined): void {
    const sent = this.#waiting.get(key);
    if (sent === undefined) return;
    this.#waiting.delete(key);
    const title = oneLine(sent.title);
    const decision = nameDecision(ownString(sent.answer, 'option'), sent.tool);
    this.#results.push(
      problem === undefined
        ? `${paint.green(decision)} · ${title}`
        : `${paint.red('Not confirmed')} · ${title} · ${problem}`,
    );
    this.#onResult();
  }
}
