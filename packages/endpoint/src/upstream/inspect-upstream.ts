import { discover, DiscoverError, type Discovery } from '@aepkit/binding-http/client';
import { SUPPORTED_VERSIONS } from '@aepkit/envelope';

import { type OwnChain, readChain } from './chain.js';
import type { Upstream } from './load-upstreams.js';

/** An upstream that cannot be read as it is. The message says why, for people. */
export class UpstreamRejected extends Error {}

/** Options of {@link inspectUpstream}. */
export interface InspectOptions {
  readonly upstream: Upstream;
  /** Gets the chain of the upstream. */
  readonly chain: OwnChain;
  readonly signal: AbortSignal;
  /** Replaced in tests. */
  readonly discover?: typeof discover;
}

/**
 * Reads the discovery document of an upstream and checks that this endpoint can read from it.
 *
 * Adds the chain of the upstream to ours before any Event is read. If two endpoints inspect each other at the same moment, at least one of them
 * then sees the loop at its next check.
 *
 * @throws UpstreamRejected, DiscoverError
 */
export async function inspectUpstream({ upstream: { url, token }, chain, signal, discover: find = discover }: InspectOptions): Promise<Discovery> {
  const found = await find(new URL('events', url), { signal, ...(token === undefined ? {} : { token }) }).catch((error: unknown) => {
    throw error instanceof DiscoverError && error.code === 'unauthorized' ? new UpstreamRejected(`it does not accept the token (${error.message})`) : error;
  });
  const theirs = readChain(found.capabilities);
  if (theirs === 'invalid') throw new UpstreamRejected('it does not say clearly which endpoints it reads from, so the link could create a loop');
  if (theirs !== undefined && chain.wouldLoop(theirs)) {
    chain.delete(url);
    throw new UpstreamRejected(theirs.id === chain.id ? 'it is this program itself' : 'the link would create a loop: that endpoint already reads from this one');
  }
  if (!found.versions.some((version) => SUPPORTED_VERSIONS.includes(version))) {
    throw new UpstreamRejected(`it speaks AEP ${found.versions.join(', ')}, and this program AEP ${SUPPORTED_VERSIONS.join(', ')}`);
  }
  const { socket, stream } = found.endpoints;
  const elsewhere = [socket, stream].find((each) => each !== undefined && new URL(each.replace(/^ws/, 'http')).origin !== new URL(url).origin);
  // The token is for the host that the user named.
  if (elsewhere !== undefined) throw new UpstreamRejected(`it sends clients to another address, ${new URL(elsewhere).origin}; use that as the upstream`);
  if (theirs !== undefined) chain.set(url, theirs);
  return found;
}

/** Longest time between two checks, in milliseconds. */
const RECHECK_MS = 10_000;
/** Time to the next check if the chain of the upstream has changed, in milliseconds: others that saw it change their own. */
const RECHECK_SOON_MS = 500;
/** Events that arrived again before an early check. */
const SUSPICIOUS_EVENTS = 64;
/** Shortest time between two early checks, in milliseconds. */
const SUSPICION_MS = 1000;

/** Options of {@link LoopWatch}. */
export interface LoopWatchOptions {
  /** Returns the chain of the upstream. */
  readonly inspect: () => Promise<unknown>;
  readonly onRejected: (error: UpstreamRejected) => void;
  /** Default 10,000. */
  readonly recheckMs?: number | undefined;
  /** Default `performance.now`. */
  readonly now?: (() => number) | undefined;
}

/**
 * Inspects an upstream repeatedly while it is read. A link between two other endpoints can create a loop at any time, and then redelivered
 * Events would travel for ever.
 */
export class LoopWatch {
  readonly #options: LoopWatchOptions;
  readonly #now: () => number;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;
  #pauseMs = RECHECK_SOON_MS;
  #chain = '';
  #redelivered = 0;
  #checkedAt: number;

  constructor(options: LoopWatchOptions) {
    this.#options = options;
    this.#now = options.now ?? (() => performance.now());
    this.#checkedAt = this.#now();
    this.#schedule();
  }

  async check(): Promise<void> {
    try {
      const chain = JSON.stringify(await this.#options.inspect());
      this.#pauseMs = chain === this.#chain ? this.#pauseMs * 2 : RECHECK_SOON_MS;
      this.#chain = chain;
    } catch (error) {
      // If the upstream does not answer, its stream tells.
      if (error instanceof UpstreamRejected) this.#options.onRejected(error);
    }
  }

  /** Call this for each Event that arrived again. Many of them are a sign of a loop. */
  redelivered(): void {
    this.#redelivered++;
    if (this.#redelivered < SUSPICIOUS_EVENTS || this.#now() - this.#checkedAt < SUSPICION_MS) return;
    this.#redelivered = 0;
    this.#checkedAt = this.#now();
    void this.check();
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  #schedule(): void {
    if (this.#stopped) return;
    const ms = Math.min(this.#pauseMs, this.#options.recheckMs ?? RECHECK_MS);
    this.#timer = setTimeout(() => void this.check().then(() => this.#schedule()), ms).unref();
  }
}
