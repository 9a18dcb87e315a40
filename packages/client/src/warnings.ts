import type { Capture } from '@aepkit/envelope';
import { errorMessage, oncePerCause, printWarning, sanitizeLine } from '@aepkit/utils';

import { MAX_DETAIL_LENGTH } from './errors.js';
import type { Closed, NameStatus, SubscriptionStatus } from './resume/items.js';

/** With the default backoff, this many in a row take a few seconds. A reconnect is routine. */
const FAILURES_BEFORE_WARNING = 4;

/** The options with which a subscriber accepts a loss. */
interface AcceptedLosses {
  readonly capture?: Capture | undefined;
  readonly resume?: string | undefined;
  readonly delivery?: string | undefined;
}

/** Takes each change of one connection. */
export type OutageWatcher = (status: Closed | { readonly type: 'open' }) => void;

/** What a client prints if the program has no callback for it, once for each cause. */
export class Warnings {
  readonly #warn = oncePerCause(printWarning);

  /** Warns if a status means that Events or their content are missing. */
  checkLoss(status: SubscriptionStatus, { capture, resume, delivery }: AcceptedLosses): void {
    if (status.type === 'gap') {
      if (status.reason === 'not-listed' && resume === 'positions') return;
      if (status.reason === 'dropped' && delivery === 'best_effort') return;
      this.#status(status.reason, `a subscription may have missed Events (gap: ${status.reason})`);
    } else if (status.type === 'invalid') {
      this.#status('invalid', `a subscription dropped an invalid message (${status.code})`);
    } else if (status.type === 'withheld' && capture !== 'none' && capture !== 'metadata') {
      this.#warn(
        'withheld',
        "the server is withholding the content of Events. Connect with a token, or subscribe with capture: 'metadata'",
      );
    }
  }

  checkName({ type, name }: NameStatus): void {
    if (type === 'waiting') {
      this.#status(`waiting ${name}`, `another process holds the name ${name}, so this one waits`);
    } else if (type === 'lost') {
      const advice = 'If your handler blocks, raise holdMs';
      this.#status(`lost ${name}`, `another process has taken over the name ${name}. ${advice}`);
    }
  }

  watchOutages(): OutageWatcher {
    let failures = 0;
    return (status) => {
      failures = status.type === 'open' ? 0 : failures + 1;
      if (status.type === 'open' || failures !== FAILURES_BEFORE_WARNING) return;
      this.#status('outage', `still trying to connect: ${status.detail ?? status.reason}`);
    };
  }

  /** For a callback that has stopped getting calls, while no loop or promise can report why. */
  stopped(name: string, error: unknown): void {
    this.#failure(`${name} won't be called again`, error);
  }

  /** Calls a handler at once, and warns if it throws or rejects. */
  async callHandler(name: string, call: () => unknown): Promise<void> {
    try {
      await call();
    } catch (error) {
      this.#failure(`${name} failed`, error);
    }
  }

  #failure(problem: string, error: unknown): void {
    this.#warn(problem, `${problem}: ${sanitizeLine(errorMessage(error), MAX_DETAIL_LENGTH)}`);
  }

  #status(cause: string, problem: string): void {
    this.#warn(
      cause,
      `${sanitizeLine(problem, MAX_DETAIL_LENGTH)}. To handle this yourself, pass onStatus`,
    );
  }
}
