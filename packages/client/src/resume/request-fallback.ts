import { type ResumeOptions, resumePlan, type ResumeRequest } from './resume-plan.js';

/** Goes through a connection's possible requests, and remembers what the endpoint doesn't take. */
export class RequestFallback {
  /** The current request, then its alternatives. */
  #requests: ResumeRequest[] = [];
  /**
   * Whether the endpoint accepts `from: 'all'`. A `rejected` request only proves it `unsupported`
   * once an alternative succeeds, since the filter could be at fault.
   */
  #replayAll: 'assumed' | 'rejected' | 'unsupported' = 'assumed';
  /** The length of the list that the endpoint accepted, after it had rejected a longer one. */
  #maxPositions = Infinity;
  #hasRejectedPositions = false;

  /** Undefined once all have been rejected. */
  get current(): ResumeRequest | undefined {
    return this.#requests[0];
  }

  /** Starts over for a new connection. */
  plan(options: ResumeOptions & Required<Pick<ResumeOptions, 'all' | 'fit'>>): void {
    if (this.#replayAll === 'rejected') this.#replayAll = 'assumed';
    this.#hasRejectedPositions = false;
    this.#requests = resumePlan({
      ...options,
      all: options.all && this.#replayAll !== 'unsupported',
      fit: (positions) => Math.min(options.fit(positions), this.#maxPositions),
    });
  }

  /** Moves on to the next request. */
  rejected(): void {
    const resume = this.#requests.shift()?.resume;
    if (resume === 'all') this.#replayAll = 'rejected';
    if (resume === 'positions') this.#hasRejectedPositions = true;
  }

  accepted({ positions }: ResumeRequest): void {
    if (this.#hasRejectedPositions && positions.length > 0) this.#maxPositions = positions.length;
    if (this.#replayAll === 'rejected') this.#replayAll = 'unsupported';
  }
}
