// Sends the model's text as it comes, and then whole (AEP-0007). A message is the text of one
// response, up to its end or its next tool call. The emitter decides how much of it may be sent.
import type { Emission, Run, Session } from '@aepkit/emitter';
import { after, backgroundTimers, defined } from '@aepkit/utils';

const PIECE_INTERVAL_MS = 100;
const HALF_CHARACTER = /[\uD800-\uDBFF]$/;

type MessageType = 'x.aepkit.message.delta' | 'x.aepkit.message.replied';

/** A provider's response: `stream` for `streamText`, and `content` for `generateText`. */
interface ModelResponse {
  stream?: ReadableStream<Part>;
  readonly content?: readonly Part[];
}

interface Part {
  readonly type: string;
  readonly text?: string;
  readonly delta?: string;
}

export class Messages {
  readonly #session: Session;
  readonly #run: Run;
  #count = 0;
  #text = '';
  /** The end of `#text` that no piece has carried yet. */
  #unsent = '';
  /** Set while it's too early for another piece. */
  #cancelWait: (() => void) | undefined;
  #isClosed = false;

  constructor(session: Session, run: Run) {
    this.#session = session;
    this.#run = run;
  }

  /** Sees each part before the SDK does, so a message always precedes the call that ends it. */
  read(response: ModelResponse): void {
    for (const part of response.content ?? []) this.#add(part);
    // This also ends what's left of a response that the SDK has abandoned, to retry it.
    this.#endMessage();
    if (response.stream === undefined) return;
    const tap = new TransformStream<Part, Part>({
      transform: (part, controller) => {
        this.#add(part);
        controller.enqueue(part);
      },
    });
    response.stream = response.stream.pipeThrough(tap);
  }

  /** A stopped or failed answer keeps the text that it had. */
  close(): void {
    this.#endMessage();
    this.#isClosed = true;
  }

  #add({ type, text = '', delta = '' }: Part): void {
    if (this.#isClosed) return;
    if (type === 'text') {
      this.#text += text;
    } else if (type === 'text-delta') {
      this.#text += delta;
      this.#unsent += delta;
      if (this.#cancelWait === undefined) this.#sendPiece();
    } else if (type === 'tool-call' || type === 'finish') {
      this.#endMessage();
    }
  }

  /** Models often write a blank line before a tool call, which isn't worth a message. */
  get #isBlank(): boolean {
    return !/\S/.test(this.#text);
  }

  #sendPiece(): void {
    this.#cancelWait?.();
    this.#cancelWait = undefined;
    // An Event can't hold half of a surrogate pair, so that waits for the other half.
    const text = this.#unsent.replace(HALF_CHARACTER, '');
    if (text === '' || this.#isBlank) return;
    this.#unsent = this.#unsent.slice(text.length);
    this.#cancelWait = after(backgroundTimers, PIECE_INTERVAL_MS, () => this.#sendPiece());
    // A full queue drops `debug` Events first, and the whole message makes up for them.
    this.#emit('x.aepkit.message.delta', { severity: 'debug', data: { text, chars: text.length } });
  }

  #endMessage(): void {
    this.#sendPiece();
    this.#cancelWait?.();
    this.#cancelWait = undefined;
    if (!this.#isBlank) {
      const data = { message_id: this.#id, text: this.#text, chars: this.#text.length };
      this.#emit('x.aepkit.message.replied', { data });
      this.#count += 1;
    }
    this.#text = '';
    this.#unsent = '';
  }

  /** Providers number their blocks anew in each response, so their ids won't do. */
  get #id(): string {
    return `${this.#run.id}-${this.#count}`;
  }

  /** Like the rest of a turn's reporting, this never throws into the call. */
  #emit<Type extends MessageType>(type: Type, emission: Emission<Type>): void {
    const { id: run, traceparent } = this.#run;
    try {
      this.#session.emit<MessageType>(type, {
        ...emission,
        ...defined({ subject: this.#id, run, traceparent }),
      });
    } catch (error) {
      this.#session.warn(`a message wasn't reported: ${String(error)}`);
    }
  }
}
