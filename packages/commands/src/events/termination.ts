import { Readable } from 'node:stream';

import { abortable, after, backgroundTimers } from '@aepkit/utils';

import type { Context } from '../context.js';

/** How long delivery goes on. Supervisors commonly allow ten seconds in all. */
const SEND_GRACE_MS = 3_000;
/** The rest of the input is then only counted. */
const READ_GRACE_MS = 4_000;
/** The program that feeds the pipe may have got the same signal, and say how it ended. */
const IDLE_MS = 1_000;

/** Lets `aep emit -` deliver what it holds after SIGTERM, and count what it can't. */
export class Termination {
  /** Standard input, except that it ends soon after SIGTERM. */
  readonly input: Readable;
  /** Whether `input` has ended while lines were still arriving. */
  wasCutShort = false;
  readonly #context: Context;
  readonly #sending = new AbortController();
  readonly #reading = new AbortController();
  readonly #cancelTimers: (() => void)[] = [];
  #isTerminating = false;
  /** Aborted to give up on the chunk that's being awaited, if there is one. */
  #read: AbortController | undefined;

  constructor(context: Context) {
    this.#context = context;
    this.input = Readable.from(this.#chunks(), { highWaterMark: 0 });
    // Standard input is destroyed at the end, when nobody may be reading this stream any more.
    this.input.on('error', () => undefined);
    context.host.once('SIGTERM', this.#begin);
  }

  /** Aborts when it's time to stop sending. */
  get signal(): AbortSignal {
    return this.#sending.signal;
  }

  dispose(): void {
    this.#context.host.off('SIGTERM', this.#begin);
    for (const cancel of this.#cancelTimers) cancel();
  }

  readonly #begin = (): void => {
    this.#isTerminating = true;
    this.#abortAfter(SEND_GRACE_MS, this.#sending);
    this.#abortAfter(READ_GRACE_MS, this.#reading);
    if (this.#read !== undefined) this.#abortAfter(IDLE_MS, this.#read);
  };

  #abortAfter(ms: number, controller: AbortController): void {
    this.#cancelTimers.push(after(backgroundTimers, ms, () => controller.abort()));
  }

  async *#chunks(): AsyncGenerator {
    const chunks: AsyncIterator<unknown> = this.#context.stdin[Symbol.asyncIterator]();
    while (!this.#reading.signal.aborted) {
      this.#read = new AbortController();
      if (this.#isTerminating) this.#abortAfter(IDLE_MS, this.#read);
      const next = await abortable(chunks.next(), this.#read.signal);
      this.#read = undefined;
      if (next === undefined || next.done === true) return;
      yield next.value;
    }
    this.wasCutShort = true;
  }
}
