import type { SavedPosition } from '@aepkit/binding-sse/client';
import { backoffMs, delay, systemTimers } from '@aepkit/envelope/internal';
import type { Hub } from '@aepkit/hub';

import type { EndpointLog } from '../endpoint-log.js';
import { reason } from '../errors.js';
import { type OwnChain, readChain } from './chain.js';
import { type InspectOptions, inspectUpstream, LoopWatch, type LoopWatchOptions, UpstreamRejected } from './inspect-upstream.js';
import { LinkIngest } from './link-ingest.js';
import { type Upstream, withOwnerToken } from './load-upstreams.js';
import { openUpstream, RETRY_MS, type UpstreamItem, type UpstreamStream } from './upstream-stream.js';

/** Gaps of one connection that are logged one by one. An upstream can report any number. */
const MAX_LOGGED_GAPS = 20;

/** State of a link. `rejected`: the upstream rejects this endpoint, or cannot be read as it is. */
export type LinkState = 'connecting' | 'open' | 'rejected';

/** Options of {@link Link}. */
export interface LinkOptions extends Pick<InspectOptions, 'discover'>, Pick<LoopWatchOptions, 'recheckMs' | 'now'> {
  readonly upstream: Upstream;
  readonly hub: Pick<Hub, 'ingest' | 'missed'>;
  readonly chain: OwnChain;
  readonly log: EndpointLog;
  /** How far each session is stored here already. Default: nothing is. */
  readonly positions?: readonly SavedPosition[];
  /** Maximum number of sessions whose position is remembered. The Events of others arrive again after a break. */
  readonly maxSessions: number;
  /** Replaced in tests. */
  readonly open?: typeof openUpstream;
}

/**
 * Reads all Events of an upstream until it is closed: those that the upstream has stored, then new ones. After a break it reconnects and
 * continues. Events that the upstream has dropped meanwhile count as evicted here (O-98).
 */
export class Link {
  readonly url: string;
  readonly #options: LinkOptions;
  readonly #ingest: LinkIngest;
  readonly #stop = new AbortController();
  readonly #running: Promise<void>;
  #positions: readonly SavedPosition[];
  #state: LinkState = 'connecting';
  /** Each attempt meets the same problem, so it is logged once. */
  #reported: string | undefined;

  constructor(options: LinkOptions) {
    const { upstream, hub, log, positions = [] } = options;
    this.url = upstream.url;
    this.#options = options;
    this.#positions = positions;
    this.#ingest = new LinkIngest({ hub, log, upstream: upstream.url });
    this.#running = this.#run();
  }

  get state(): LinkState {
    return this.#state;
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    const backoff = { minMs: RETRY_MS.minBackoffMs, maxMs: RETRY_MS.maxBackoffMs, random: Math.random };
    let failures = 0;
    do failures = (await this.#connect()) ? 0 : failures + 1;
    while (await delay(systemTimers, backoffMs(failures, backoff), signal));
    this.#options.chain.delete(this.url);
    await this.#ingest.flush();
  }

  /** Reads until the stream ends. Returns whether it was open. */
  async #connect(): Promise<boolean> {
    const { chain, discover, maxSessions, open = openUpstream } = this.#options;
    const { signal } = this.#stop;
    let stream: UpstreamStream | undefined;
    let wasOpen = false;
    try {
      const upstream = await withOwnerToken(this.#options.upstream);
      const inspect = { upstream, chain, signal, ...(discover === undefined ? {} : { discover }) };
      const found = await inspectUpstream(inspect);
      stream = open({ upstream, found, id: chain.id, positions: this.#positions, maxSessions });
      await this.#read(stream, upstream.token !== undefined, async () => readChain((await inspectUpstream(inspect)).capabilities), () => (wasOpen = true));
      this.#state = 'connecting';
    } catch (error) {
      if (!signal.aborted) this.#failed(error);
    }
    // A stream that did not open has no positions.
    const positions = stream?.positions() ?? [];
    if (positions.length > 0) this.#positions = positions;
    return wasOpen;
  }

  #failed(error: unknown): void {
    const { log } = this.#options;
    const info = { upstream: this.url, reason: reason(error) };
    this.#state = error instanceof UpstreamRejected ? 'rejected' : 'connecting';
    if (this.#reported === info.reason) return;
    this.#reported = info.reason;
    if (this.#state === 'rejected') log.error(info, 'cannot read from this upstream; trying again');
    else log.warn(info, 'the upstream does not answer; trying again');
  }

  async #read(stream: UpstreamStream, hasToken: boolean, inspect: () => Promise<unknown>, opened: () => void): Promise<void> {
    const { log, recheckMs, now } = this.#options;
    const { signal } = this.#stop;
    const upstream = this.url;
    const close = (): void => void stream.close();
    const rejections: UpstreamRejected[] = [];
    const watch = new LoopWatch({
      inspect,
      recheckMs,
      now,
      onRejected: (error) => {
        rejections.push(error);
        close();
      },
    });
    let gaps = 0;
    let sawInvalid = false;
    signal.addEventListener('abort', close);
    if (signal.aborted) close();
    try {
      for await (const item of stream) {
        switch (item.type) {
          case 'event':
            if (item.redelivered === true) watch.redelivered();
            await this.#ingest.add(item.event);
            break;
          case 'open':
            // Before the first Event: another process may have taken the place of the one that was inspected.
            await watch.check();
            if (rejections.length > 0) break;
            gaps = 0;
            opened();
            this.#state = 'open';
            this.#reported = undefined;
            log.info({ upstream }, 'reading from upstream');
            if (!hasToken) log.warn({ upstream }, 'there is no token for this upstream, so it may send names and numbers only. For content, set upstream-token-file to a file with one of its tokens');
            break;
          case 'gap':
            await this.#gap(item, ++gaps);
            break;
          case 'closed':
            this.#state = 'connecting';
            log.warn({ upstream, reason: [item.reason, item.detail].filter((part) => part !== undefined).join(': ') }, 'lost the connection to the upstream; trying again');
            break;
          case 'refused':
            throw new UpstreamRejected(`it rejects the connection: ${item.code}: ${item.detail}`.slice(0, 300));
          case 'invalid':
            if (!sawInvalid) log.warn({ upstream, code: item.code }, 'the upstream sent something that is not an Event');
            sawInvalid = true;
            break;
          case 'exhausted':
            // The gap that follows says more.
            break;
        }
        if (rejections[0] !== undefined) throw rejections[0];
      }
      if (rejections[0] !== undefined) throw rejections[0];
    } finally {
      watch.stop();
      signal.removeEventListener('abort', close);
      await stream.close();
    }
  }

  async #gap({ reason: cause, session, earliest }: Extract<UpstreamItem, { type: 'gap' }>, count: number): Promise<void> {
    const { log } = this.#options;
    const upstream = this.url;
    if (count <= MAX_LOGGED_GAPS) log.warn({ upstream, reason: cause, session: session?.slice(0, 200), earliest }, 'Events are missing, because the upstream has dropped them');
    if (count === MAX_LOGGED_GAPS) log.warn({ upstream }, 'further gaps of this connection are not logged');
    if (session !== undefined && earliest !== undefined) await this.#ingest.missed({ session, epoch: earliest.epoch, seq: earliest.seq });
  }
}
