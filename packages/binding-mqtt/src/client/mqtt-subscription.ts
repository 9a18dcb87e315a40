import {
  type ClientOptions,
  describeNetworkError,
  type OpenedStream,
  type ResumeRequest,
  type StreamOptions,
  StreamSubscription,
  toStreamFailure,
} from '@aepkit/client/resume';
import type { Position } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

import { toStreamTopic } from '../protocol.js';
import { Link, type Message } from './link.js';

/** Limits the positions in a topic, because every message in the stream repeats that topic. */
const MAX_POSITION_CHARS = 2048;

type Options = StreamOptions & ClientOptions;

/** A subscription on a dedicated connection. */
export class MqttSubscription extends StreamSubscription<Message> {
  readonly #url: string;
  readonly #options: Options;

  constructor(url: string, options: Options) {
    // MQTT has its own keepalive, so a quiet stream isn't a dead one.
    super({ ...options, idleTimeoutMs: Infinity });
    this.#url = url;
    this.#options = options;
    this.start();
  }

  protected fit(positions: readonly Position[]): number {
    let chars = 0;
    const index = positions.findIndex((position) => {
      chars += encodeURIComponent(`${JSON.stringify(position)},`).length;
      return chars > MAX_POSITION_CHARS;
    });
    return index < 0 ? positions.length : index;
  }

  protected async open(
    { resume, positions }: ResumeRequest,
    signal: AbortSignal,
  ): Promise<OpenedStream<Message>> {
    const { token, capture } = this.#options;
    const from = { live: undefined, all: 'all', positions: JSON.stringify(positions) }[resume];
    const live = this.#options.live === false ? '0' : undefined;
    const topic = toStreamTopic(
      defined({ filter: this.filter, from, capture, live, cursor: this.cursor }),
    );
    try {
      const link = new Link(this.#url, token, signal);
      const rejection = await link.subscribe(topic);
      if (rejection !== undefined) return toStreamFailure(rejection);
      const messages: AsyncIterator<Message> = link.messages[Symbol.asyncIterator]();
      return { type: 'stream', read: () => messages.next() };
    } catch (error) {
      return { type: 'closed', reason: 'no-response', detail: describeNetworkError(error) };
    }
  }

  protected createParser(): (message: Message) => void {
    return (message) => {
      if (Buffer.isBuffer(message)) this.receiveText(message);
      else if (message.type === 'withheld') this.push(message);
      else if (message.type === 'replay-exhausted') this.receiveGapMarker(message);
      else if (message.type === 'cursor') this.receiveCursor(message.cursor);
      else if (message.type === 'closing') this.receiveClosing(message.reason);
    };
  }
}
