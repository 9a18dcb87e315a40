import { once } from 'node:events';

import {
  ClientError,
  Reconnector,
  type ResumeRequest,
  type SubscribeOptions,
  Subscription,
} from '@aepkit/client/resume';
import { EnvelopeError, parseEvent, type Position } from '@aepkit/envelope';
import { defined, Wakeup } from '@aepkit/utils';

import { toStreamTopic } from '../protocol.js';
import { isTemporary, Link } from './link.js';
import type { MqttClientOptions } from './options.js';

/** Maximum length of the positions in a topic. Each message of the stream repeats that topic. */
const MAX_POSITION_CHARS = 2048;
/** Size of unread Events at which reading pauses, in bytes. */
const MAX_UNREAD_BYTES = 1_048_576;

type Options = MqttClientOptions & SubscribeOptions & { readonly url: string };

/**
 * A subscription with a connection of its own. The base class drops duplicates, remembers
 * positions and offers the iterators. This class only adds the transport.
 */
export class MqttSubscription extends Subscription {
  readonly #options: Options;
  readonly #reconnector: Reconnector;
  readonly #idle = new Wakeup();
  /** Why the endpoint says that it ends the current connection. */
  #closingReason: string | undefined;

  constructor(options: Options) {
    super(options);
    this.#options = options;
    this.#reconnector = new Reconnector(options, () => this.connect());
    this.ended.addEventListener('abort', () => {
      this.#reconnector.cancel();
      this.#idle.wake();
    });
    this.start();
  }

  protected connect(): void {
    this.#read().catch((error: unknown) => this.#finish(error));
  }

  protected fit(positions: readonly Position[]): number {
    let chars = 0;
    const index = positions.findIndex((position) => {
      chars += encodeURIComponent(`${JSON.stringify(position)},`).length;
      return chars > MAX_POSITION_CHARS;
    });
    return index < 0 ? positions.length : index;
  }

  protected override onIdle(): void {
    this.#idle.wake();
  }

  /** Reads one connection. Always rejects, with the reason for its end. */
  async #read(): Promise<void> {
    const link = await Link.open({
      url: this.#options.url,
      token: this.#options.token,
      signal: this.ended,
      onEvent: (text) => this.#handleEvent(text),
      onStatus: (status) => {
        if (status.type === 'closing') this.#closingReason = status.reason;
        else if (status.type === 'withheld') this.push(status);
        else this.receiveGapMarker(status);
      },
    });
    // Every endpoint of aepkit can replay, so the best request needs no alternative.
    const request = this.firstRequest() ?? { resume: 'live', positions: [], unlisted: true };
    await link.subscribe(this.#toTopic(request));
    this.counts.opened += 1;
    this.accept(request);
    if (!link.ended.aborted) await once(link.ended, 'abort');
    throw link.ended.reason;
  }

  #toTopic({ resume, positions }: ResumeRequest): string {
    const from = { live: undefined, all: 'all', positions: JSON.stringify(positions) }[resume];
    return toStreamTopic(defined({ filter: this.filter, from, capture: this.#options.capture }));
  }

  async #handleEvent(text: Buffer): Promise<void> {
    try {
      if (this.receive(parseEvent(text, { maxBytes: Infinity }))) this.#reconnector.reset();
    } catch (error) {
      if (!(error instanceof EnvelopeError)) this.end({ error });
      else this.push({ type: 'invalid', code: error.code, detail: error.message });
    }
    // While this waits, the socket fills, and the hub treats us as a slow consumer.
    if (this.queuedBytes > MAX_UNREAD_BYTES && !this.ended.aborted) await this.#idle.wait();
  }

  /** Reports the end of a connection, and plans the next one. */
  #finish(error: unknown): void {
    if (this.ended.aborted) return;
    if (!(error instanceof ClientError)) {
      this.end({ error });
    } else if (isTemporary(error)) {
      const reason = this.#closingReason ?? error.code;
      this.#closingReason = undefined;
      const retryInMs = this.#reconnector.schedule();
      this.push({ type: 'closed', reason, detail: error.message, retryInMs });
    } else {
      this.push({ type: 'rejected', code: error.reason ?? error.code, detail: error.message });
    }
  }
}
