import { after, backgroundTimers, ignoreErrors } from '@aepkit/utils';

import { TransportError } from './errors.js';
import { TIMEOUT_ISSUE, type TransportOptions } from './transport.js';

const POLL_MS = 100;

interface NodeGlobals {
  readonly process: { getActiveResourcesInfo(): string[] };
}

/**
 * Keeps an overdue request from holding up the exit. `fetch` can't unreference its socket, so Node
 * never says that the program has ended. Aborting at each deadline would starve a slow endpoint, so
 * this only aborts a request that seems to be all that's left.
 */
export class ExitGuard {
  /** If there's another request after an abort, the guess was wrong, so that one gets its time. */
  #hasAborted = false;

  async run(
    { signal, isOverdue }: TransportOptions,
    request: (signal: AbortSignal) => Promise<unknown>,
  ): Promise<void> {
    const controller = new AbortController();
    const poll = (): (() => void) =>
      after(backgroundTimers, POLL_MS, () => {
        if (isOverdue?.() === true && ignoreErrors(isOnlyRequestLeft) === true) controller.abort();
        else cancel = poll();
      });
    let cancel = this.#hasAborted ? undefined : poll();
    const abort = (): void => controller.abort(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    try {
      await request(controller.signal);
    } catch (error) {
      if (signal.aborted || !controller.signal.aborted) throw error;
      throw new TransportError(TIMEOUT_ISSUE.detail, { retryable: true, code: TIMEOUT_ISSUE.code });
    } finally {
      cancel?.();
      signal.removeEventListener('abort', abort);
      this.#hasAborted = controller.signal.aborted && !signal.aborted;
    }
  }
}

/** A request has a socket and a timer. Standard streams are listed even when they're idle. */
function isOnlyRequestLeft(): boolean {
  const { process: runtime } = globalThis as unknown as NodeGlobals;
  const names = runtime.getActiveResourcesInfo().filter((name) => !/^(Pipe|TTY)Wrap$/.test(name));
  return names.toSorted().join() === 'TCPSocketWrap,Timeout';
}
