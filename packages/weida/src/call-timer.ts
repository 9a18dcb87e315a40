import { MAX_TIMER_MS } from '@aepkit/utils';

/** A call's timeout. It keeps the process alive during the call, even if it's `Infinity`. */
export class CallTimer {
  readonly #timer: NodeJS.Timeout;
  #isSuspended = false;

  constructor(timeoutMs: number, onTimeout: () => void) {
    const fire = (): void => {
      if (!this.#isSuspended && timeoutMs !== Infinity) onTimeout();
    };
    this.#timer = setTimeout(fire, Math.min(timeoutMs, MAX_TIMER_MS));
  }

  suspend(): void {
    this.#isSuspended = true;
  }

  restartIfSuspended(): void {
    if (this.#isSuspended) this.#timer.refresh();
    this.#isSuspended = false;
  }

  clear(): void {
    clearTimeout(this.#timer);
  }
}
